// Dead letters are allowed while a fault lasts. Once it has healed, new inputs must reach their usual output again.

import { isStore } from '@actorlog/chaos/plan'
import { seconds } from '@actorlog/io-interfaces/wording'
import type { ApplicationEvidence, Located } from '../facts/evidence.ts'
import { type Disturbance, disturbancesOf } from '../facts/exposure.ts'
import { eventText, labelsOf, storyOf } from '../facts/story.ts'
import { rolesOf } from '../roles/roles.ts'
import { originFinder } from '../roles/row-origins.ts'
import { type Check, type Found, named } from './finding.ts'
import { tracedHops } from './ledger/ledger.ts'

/** Fewer dead letters in a row may be records that the application rejects in any case. */
const DIVERTED_MIN = 10

/** The partitions of one input that have had only dead letters since the last fault. */
interface Diversion {
  readonly fault: Disturbance
  readonly usual: readonly string[]
  readonly deadLetters: readonly string[]
  /** Those that were first fetched after the fault had healed, in that order. */
  readonly inputs: readonly (Located & { readonly atMs: number })[]
}

/** Only in the battery: the faults of a file may overlap, and need not have an end. */
export function diversionsOf(evidence: ApplicationEvidence): Diversion[] {
  const { history } = evidence
  const step = history.events.filter((event) => event.type === 'step').at(-1)
  const faults = disturbancesOf(history).filter(({ kind }) => kind !== 'exit')
  const fault = faults.toSorted((a, b) => a.toMs - b.toMs).at(-1)
  if (step?.name === undefined || fault === undefined) return []
  const deadLetters = rolesOf(evidence).flatMap((it) => (it.role === 'dead-letters' ? it.name : []))
  if (deadLetters.length === 0) return []
  return tracedHops(evidence).flatMap(({ comparison, rows }) => {
    const diverted = history.reads.flatMap((reads) => {
      const times = reads.firstFetchTimes()
      const finished = rows.flatMap((row) => {
        const [[first], { outputs }] = [row.input.inputs, row.input]
        const input =
          first && isStore(first.topic) ? originFinder(evidence)(first)[0]?.located : first
        const isDone = outputs[0] ?? (row.fate === 'set-aside' && row.place)
        if (!input || !isDone || history.readsOf(input) !== reads) return []
        const isUsual = outputs.some(({ topic }) => !deadLetters.includes(topic))
        return { ...input, isUsual, atMs: times.get(input.record.offset) ?? 0 }
      })
      const last = finished.findLastIndex(({ isUsual }) => isUsual)
      return (finished[last]?.atMs ?? Infinity) > fault.toMs ? [] : finished.slice(last + 1)
    })
    const inputs = diverted.filter(({ atMs }) => atMs > fault.toMs).sort((a, b) => a.atMs - b.atMs)
    const usual = comparison.targets.filter((each) => !deadLetters.includes(each))
    return diverted[0] && usual[0] ? { fault, usual, deadLetters, inputs } : []
  })
}

export const outputDiverted: Check = {
  name: 'output-diverted',
  promise: 'after a fault, inputs reach their usual output again',
  breach: 'after a fault, inputs go only to dead letters',
  applies: () => undefined,
  find: (evidence) =>
    diversionsOf(evidence).flatMap(({ fault, usual, deadLetters, inputs }): Found[] => {
      const [last, { withinMs }] = [inputs.at(-1), evidence.plan.healing]
      const sinceMs = Math.max(fault.toMs, evidence.history.lockedUntilMs)
      if (!last || inputs.length < DIVERTED_MIN || last.atMs < sinceMs + withinMs) return []
      const went = `went to ${deadLetters.join(' or ')}, and not to ${usual.join(' or ')}`
      const steps = [
        { atMs: fault.event.atMs, text: eventText(fault.event) },
        { atMs: fault.toMs, text: 'the fault was healed' },
      ]
      const late = `fetched ${seconds(last.atMs - fault.toMs)} later, it still ${went}`
      return [
        {
          severity: 'violation',
          blame: 'application',
          summary: (some) =>
            `after the fault had healed, ${some('record')} of ${last.topic} ${went}`,
          count: inputs.length,
          record: named(last),
          inputs: labelsOf(inputs),
          to: usual,
          story: storyOf(steps, late, last.atMs),
          cause: 'diverted',
          remedy:
            'open a failed connection again, as a pool does, or exit; if the application needs longer to recover, raise heal.within',
        },
      ]
    }),
}

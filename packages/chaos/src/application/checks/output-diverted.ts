// Dead letters are allowed while a fault lasts. Once it has healed, new inputs must reach their usual output again.
import type { ApplicationEvidence, Located } from '../facts/evidence.ts'
import { type Disturbance, disturbancesOf } from '../facts/exposure.ts'
import { eventText, labelsOf, seconds, storyOf } from '../facts/story.ts'
import { type Check, type Found, named } from './finding.ts'
import { tracedHops } from './ledger/ledger.ts'
import { deadLettersOf, reachedBy } from './ledger/paths.ts'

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
  return tracedHops(evidence).flatMap(({ comparison }) => {
    const deadLetters = deadLettersOf(evidence, comparison)
    const diverted = (deadLetters[0] ? history.reads : []).flatMap((reads) => {
      const times = reads.firstFetchTimes()
      const finished = comparison.matches.flatMap((match) => {
        const [[input], reached] = [match.inputs, reachedBy(comparison, match)]
        if (!input || !reached[0] || history.readsOf(input) !== reads) return []
        const isUsual = reached.some((topic) => !deadLetters.includes(topic))
        return { ...input, isUsual, atMs: times.get(input.record.offset) ?? 0 }
      })
      const last = finished.findLastIndex(({ isUsual }) => isUsual)
      return (finished[last]?.atMs ?? Infinity) > fault.toMs ? [] : finished.slice(last + 1)
    })
    const inputs = diverted.filter(({ atMs }) => atMs > fault.toMs).sort((a, b) => a.atMs - b.atMs)
    const usual = comparison.targets.filter((each) => !deadLetters.includes(each))
    return diverted[0] ? { fault, usual, deadLetters, inputs } : []
  })
}

export const outputDiverted: Check = {
  name: 'output-diverted',
  promise: 'after a fault, inputs reach their usual output again',
  applies: () => undefined,
  find: (evidence) =>
    diversionsOf(evidence).flatMap(({ fault, usual, deadLetters, inputs }): Found[] => {
      const [last, { withinMs }] = [inputs.at(-1), evidence.plan.healing]
      if (!last || inputs.length < DIVERTED_MIN || last.atMs < fault.toMs + withinMs) return []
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

// The paths of one application, read from its ledger.

import { isStore } from '@actorlog/chaos/plan'
import type { Scenario } from '@actorlog/chaos/scenario'
import { inputTopics } from '../../facts/backlog.ts'
import type { Pairing } from '../../facts/compare.ts'
import { inputTopicsOf, type Path } from '../../facts/coverage.ts'
import { type ApplicationEvidence, onceForEach } from '../../facts/evidence.ts'
import { isMadeUp } from '../../facts/feed.ts'
import { MAIN_SHARE, mainOutput, withInferredExpectations } from '../../facts/infer.ts'
import { tableOf } from '../../facts/tables.ts'
import { isConstant } from '../../facts/totals.ts'
import { wrapsValue } from '../../roles/kept-values.ts'
import { rolesOf } from '../../roles/roles.ts'
import { ledgerOf, type RecordHop, tracedHops } from './ledger.ts'

type Source = Pick<Path, 'input' | 'from'>

const REQUESTS: Source = { input: 'requests', from: 'accepted requests' }
const UNSEEN = { output: 'unseen', to: 'the application' } as const

/** The topics and stores that have the id of an input. */
function reachedBy(row: RecordHop['rows'][number]): string[] {
  // The dead letter for a stored row lies on the path of its input.
  const isRecord = !isStore(row.input.inputs[0]?.topic)
  const aside =
    isRecord && row.fate === 'set-aside' && row.place?.kind === 'topic' ? [row.place.name] : []
  return [...row.input.outputs.map(({ topic }) => topic), ...aside]
}

/** Each input has a path, even if none of its ids is followed. */
export const pathsOf: (evidence: ApplicationEvidence) => readonly Path[] = onceForEach((given) => {
  const evidence = withInferredExpectations(given)
  const { history } = evidence
  const { requests, totals } = ledgerOf(evidence)
  const hops = tracedHops(evidence)
  const isDead = (to: string): boolean =>
    rolesOf(evidence).some(
      ({ kind, name, role }) =>
        role === 'dead-letters' &&
        name === (kind === 'topic' ? to : tableOf(evidence.plan, to)?.name),
    )
  const pathTo = (source: Source, to: string): Path => ({
    ...source,
    output: isDead(to) ? 'dead-letters' : isStore(to) ? 'store' : 'topic',
    to,
  })
  const fetched = [...inputTopics(evidence)].filter((topic) =>
    history.reads.some((it) => it.topic === topic && it.fetchedEnd > 0),
  )
  const sources = [
    ...fetched.map((from): Source => ({ input: 'topic', from })),
    ...(history.http.accepted[0] ? [REQUESTS] : []),
  ]
  // A sum that stays the same does not show that an input has reached it.
  const isRejected = (from: string): boolean =>
    hops.some(
      ({ comparison, rows }) =>
        comparison.expectation.from === from &&
        rows.length > 0 &&
        rows.filter((row) => reachedBy(row).some(isDead)).length >= MAIN_SHARE * rows.length,
    )
  const followed = [
    ...requests.flatMap(({ comparison: { targets, accepted } }) =>
      accepted.some(({ isStored }) => isStored) ? targets.map((to) => pathTo(REQUESTS, to)) : [],
    ),
    ...hops.flatMap((hop) => {
      const { from = '' } = hop.comparison.expectation
      const reached = [...new Set(hop.rows.flatMap(reachedBy))]
      // The library's dead letters are a path only if they are all that an input has reached.
      const own = reached.filter((to) => !(isDead(to) && history.library.owns(to)))
      return (own[0] ? own : reached).map((to) =>
        pathTo({ input: isStore(from) ? 'store' : 'topic', from }, to),
      )
    }),
    ...totals.flatMap(({ name, title = name, measure }) =>
      sources
        .filter(({ from }) =>
          isConstant(measure) ? !isRejected(from) : measure.factors.get(from) !== 0,
        )
        .map((source): Path => ({ ...source, output: 'store', to: title })),
    ),
  ]
  const unseen = sources.filter(({ from }) => followed.every((path) => path.from !== from))
  const all = [...followed, ...unseen.map((source) => ({ ...source, ...UNSEEN }))]
  if (all[0]) return [...new Map(all.map((path) => [JSON.stringify(path), path])).values()]
  const [sent, read] = [mainOutput(history), history.reads.find((it) => it.fetchedEnd > 0)]
  if (sent) return [pathTo({ input: 'none', from: 'the application' }, sent.topic)]
  return read ? [{ input: 'topic', from: read.topic, ...UNSEEN }] : []
})

/**
 * The inputs that reach only topics which are not the usual output of another input. No request tells an application
 * that forwards records from an application that rejects them, so a pass names them, unless they are declared in the
 * user's `expect`. Real values are named only if they are passed on as they came, or if another input is stored.
 */
export function perhapsRejected(
  given: ApplicationEvidence,
  written: Scenario | undefined,
): string[] {
  const declared = (written?.expect ?? []).map((each) => 'from' in each && each.from)
  const evidence = withInferredExpectations(given)
  const paths = pathsOf(given).filter(({ input }) => input === 'topic')
  const hops = tracedHops(evidence).map(({ comparison }) => comparison)
  const isUsual = ({ from, to }: Path): boolean =>
    hops.some(({ expectation, matches }) => {
      const there = matches.filter(({ outputs }) => outputs.some(({ topic }) => topic === to))
      return expectation.from === from && there.length >= MAIN_SHARE * matches.length
    })
  const isCopied = ({ from, to }: Path): boolean =>
    hops.every((hop) => hop.expectation.from !== from || getsCopies(hop, to))
  return inputTopicsOf(paths).flatMap((topic) => {
    const own = paths.filter(({ from }) => from === topic)
    const others = paths.filter(({ from, output }) => from !== topic && output !== 'unseen')
    const isApart = ({ output, to }: Path): boolean =>
      output === 'topic' && !others.some((each) => each.to === to && isUsual(each))
    const isKnown = declared.includes(topic) || evidence.relayed?.includes(topic)
    if (isKnown || others.length === 0 || !own.every(isApart)) return []
    const reached = `reached only ${own.map(({ to }) => to).join(', ')}`
    if (isMadeUp(evidence.plan, topic))
      return `real records of ${topic}, whose made-up records ${reached} (add --feed ${topic}=FILE)`
    return own.every(isCopied) || others.some(({ output }) => output === 'store')
      ? `other records of ${topic}, whose records ${reached} (if that is their output, name it in expect)`
      : []
  })
}

/** Whether a topic gets the values as they came, perhaps wrapped. */
function getsCopies({ matches }: Pairing, topic: string): boolean {
  return matches.every(({ inputs: [input], outputs }) =>
    outputs.every(
      (it) => it.topic !== topic || wrapsValue(it.record.text?.value, input?.record.text?.value),
    ),
  )
}

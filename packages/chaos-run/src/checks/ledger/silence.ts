// The times in which an application had every chance to make a missing output.

import { servesOnly } from '../../facts/accepted.ts'
import { outputTopics } from '../../facts/backlog.ts'
import { type ApplicationEvidence, onceForEach } from '../../facts/evidence.ts'
import { disturbancesOf, firstFaultMs } from '../../facts/exposure.ts'
import { finalExit } from '../../facts/progress.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'
import type { Allowance, QuietPeriod, Silence } from './fate.ts'
import { finishTimes } from './work.ts'

/** No input is given less time than the harness takes to look again. */
const PERIOD_MS_MIN = 100
/** A consumer may join anew on a timer. So short a join takes no time from its work. */
const SHORT_JOIN_MS = 1_000

export type Span = readonly [fromMs: number, toMs: number]

/** `within` is that of an entry of `expect`. */
export function allowanceOf({ plan }: ApplicationEvidence, within?: number): Allowance {
  return within === undefined
    ? { ms: plan.healing.withinMs, field: 'heal.within' }
    : { ms: within, field: 'within' }
}

/** Past periods stay, so a loss that has ended the faults is still a loss when the application goes back to work. */
export const silenceOf: (evidence: ApplicationEvidence) => Silence = onceForEach((evidence) => {
  const { history, endMs, policy } = evidence
  const healedMs = history.events.findLast(({ type }) => type === 'healed')?.atMs
  // The faults of a file may overlap, and need not have an end.
  const fileMs = policy.awaitsRecovery
    ? history.events.find((it) => it.type === 'step' && it.name === undefined)?.atMs
    : 0
  // An application that only writes an outbox depends on its relay.
  const relays = servesOnly(history) ? (evidence.others ?? []) : []
  const exit = finalExit(history)
  const outputs = outputTopics(evidence.plan)
  const spans: Span[] = [
    [0, Math.min(firstFaultMs(history), healedMs ?? endMs)],
    [0, history.lockedUntilMs],
    ...(fileMs === undefined ? [] : [[fileMs, healedMs ?? endMs] as const]),
    ...[history, ...relays].flatMap((each) => [
      ...disturbancesOf(each).map(({ fromMs, toMs }): Span => [fromMs, toMs]),
      ...startsOf(each, evidence),
    ]),
    ...relays
      .flatMap(({ sends }) => sends.all.filter(({ topic }) => outputs.includes(topic)))
      .map(({ atMs }) => [atMs, atMs] as const),
    ...(exit?.isFailure ? [[exit.atMs, endMs] as const] : []),
    ...finishTimes(evidence).map((atMs) => [atMs, atMs] as const),
  ]
  return {
    periods: periodsBetween(spans, endMs),
    isHealed: healedMs !== undefined,
    exit: exit && (exit.isFailure ? 'failed' : 'clean'),
  }
})

/** Its starts and its joins. A lease or a timer begins anew with each process. */
export function startsOf(
  history: ApplicationHistory,
  { endMs, plan }: ApplicationEvidence,
): Span[] {
  const { events, http, joins, joinEnds } = history
  const starts = events.filter((event) => event.type === 'started')
  // A relay need not connect until it has something to send.
  const isRelay = history.worksAtPolls && history.reads.length + http.accepted.length === 0
  const starting = starts.map(({ atMs, instance }, at): Span => {
    const number = instance ?? at + 1
    const signs = [
      history.firstRequestsMs.get(number),
      http.accepted.find((it) => it.atMs >= atMs && (it.instance ?? number) === number)?.endMs,
      events.find((it) => it.type !== 'started' && 'instance' in it && it.instance === number)
        ?.atMs,
    ]
    // One of several instances may be a standby, which never connects.
    const latestMs = (plan.instances ?? 1) > 1 ? atMs + plan.healing.withinMs : endMs
    const knownMs = Math.min(...signs.map((each) => each ?? Infinity))
    return [atMs, isRelay ? atMs : Number.isFinite(knownMs) ? knownMs : latestMs]
  })
  const joining = joins.map((atMs): Span => [atMs, joinEnds.find((ms) => ms >= atMs) ?? endMs])
  const isFirstJoin = (at: number): boolean =>
    starts.some(({ atMs }) => (joins[at - 1] ?? -1) < atMs && atMs <= (joins[at] ?? 0))
  return [
    ...starting,
    ...joining.filter((span, at) => isFirstJoin(at) || span[1] - span[0] >= SHORT_JOIN_MS),
  ]
}

function periodsBetween(spans: readonly Span[], endMs: number): QuietPeriod[] {
  const periods: QuietPeriod[] = []
  let busyMs = 0
  for (const [fromMs, toMs] of spans.toSorted(([a], [b]) => a - b)) {
    if (fromMs > endMs) break
    if (fromMs - busyMs >= PERIOD_MS_MIN) periods.push({ fromMs: busyMs, toMs: fromMs })
    busyMs = Math.max(busyMs, toMs)
  }
  return [...periods, { fromMs: Math.min(busyMs, endMs), toMs: endMs }]
}

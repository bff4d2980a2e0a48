// Which input records a fault can have touched. The others show what the application does without faults, and only a
// difference between the two lets a fault be named as a cause.

import type { ApplicationHistory } from '../tap/application-history.ts'
import type { RunEvent, Timed } from '../tap/events.ts'
import type { PartitionReads } from '../tap/reads.ts'
import { isToStore, type Match, outputMs, type Pairing } from './compare.ts'
import type { ApplicationEvidence, Located } from './evidence.ts'

/** Records that are processed together may leave the client in any order within this time. */
const IN_FLIGHT_MS = 500
/** For a fault of the cluster that states no duration. */
const FAULT_MS = 5_000
/** Clients find a new leader or coordinator within this time after a fault of the cluster. */
const RECOVERY_MS = 3_000

/** A fault of the cluster or of the application, and the time in which it acts. */
export interface Disturbance {
  readonly event: Timed<RunEvent>
  /** The fault's name in a scenario. */
  readonly kind: string
  readonly fromMs: number
  readonly toMs: number
}

const KINDS = { crashed: 'crash-client', paused: 'pause-client', terminated: 'deployment' }

/** The faults of a run, in the order of time. An exit with an error counts too: it ends the work in hand. */
export function disturbancesOf({ events }: ApplicationHistory): readonly Disturbance[] {
  return events.flatMap((event): Disturbance[] => {
    const during = (kind: string, ms: number): Disturbance[] => [
      { event, kind, fromMs: event.atMs, toMs: event.atMs + ms },
    ]
    if (event.type === 'fault') return during(event.kind ?? 'the faults', event.forMs ?? FAULT_MS)
    if (event.type === 'exited') return event.isFailure ? during('exit', 0) : []
    const isOfApplication =
      event.type === 'crashed' || event.type === 'paused' || event.type === 'terminated'
    return isOfApplication ? during(KINDS[event.type], event.forMs ?? 0) : []
  })
}

/** The same, with each crash from the time since which what it destroyed had been held back. */
export function withHolds(history: ApplicationHistory): readonly Disturbance[] {
  return disturbancesOf(history).map((each) =>
    each.event.type === 'crashed'
      ? { ...each, fromMs: each.event.heldSinceMs ?? each.fromMs }
      : each,
  )
}

/** Whether it is the end of a process. */
export function isEnd({ event }: Disturbance): boolean {
  return event.type !== 'fault' && event.type !== 'paused'
}

/** The end of an instance; if that is unknown, the first end at or after a time. */
export function endAfter(
  { history }: ApplicationEvidence,
  instance: number | undefined,
  atMs: number,
): Disturbance | undefined {
  return disturbancesOf(history)
    .filter(isEnd)
    .find(({ event }) =>
      instance === undefined
        ? event.atMs >= atMs
        : 'instance' in event && event.instance === instance,
    )
}

/** Whether it makes the calls to a service fail. */
export function failsCalls({ kind }: Disturbance): boolean {
  return kind.includes('service')
}

/** Why the harness restarts an application that has no traffic yet. It is no fault. */
export const FOR_NEW_TOPICS = 'so that it finds its new topics'

/** When the first fault began; Infinity if none has. */
export function firstFaultMs(history: ApplicationHistory): number {
  const first = disturbancesOf(history).find(
    ({ kind, event }) => kind !== 'exit' && !('text' in event && event.text === FOR_NEW_TOPICS),
  )
  return first?.fromMs ?? Number.POSITIVE_INFINITY
}

/** The faults that acted within a span of time. */
export function within(all: readonly Disturbance[], fromMs: number, toMs: number): Disturbance[] {
  return all.filter(
    (each) =>
      each.fromMs <= toMs &&
      each.toMs + (each.event.type === 'crashed' ? 0 : RECOVERY_MS) >= fromMs,
  )
}

/**
 * For inputs without offsets, such as requests and rows: whether a fault has come since one arrived, and an input that
 * arrived after that fault has its output. `deliveredMs` are the arrivals of the inputs with output.
 */
export function passedAfterFaultTest(
  { history, others = [] }: ApplicationEvidence,
  deliveredMs: readonly number[],
): (arrivedMs: number) => boolean {
  const lastMs = deliveredMs.reduce((a, b) => Math.max(a, b), 0)
  const faultMs = [history, ...others]
    .flatMap(disturbancesOf)
    .reduce((ms, { toMs }) => (toMs < lastMs ? Math.max(ms, toMs) : ms), -1)
  return (arrivedMs) => arrivedMs <= faultMs
}

/** When one input was fetched and its output sent, and when that of its neighbours in the partition was. */
interface Span {
  readonly match: Match
  readonly fetchedMs: number
  readonly sentMs: number | undefined
  /** The output of the nearest earlier record that has some. */
  previousMs: number
  /** The first output of any later record. */
  nextMs: number
}

function spansOf(
  { endMs }: ApplicationEvidence,
  comparison: Pairing,
  reads: PartitionReads,
): Span[] {
  const times = reads.firstFetchTimes()
  const spans = comparison.matches
    .flatMap((match) => match.inputs.map((input) => ({ match, input })))
    .filter(({ input }) => input.partition === reads.partition)
    .sort((a, b) => a.input.record.offset - b.input.record.offset)
    .flatMap(({ match, input }): Span[] => {
      const fetchedMs = times.get(input.record.offset)
      if (fetchedMs === undefined) return []
      const sentMs = outputMs(comparison, match, fetchedMs)
      return [{ match, fetchedMs, sentMs, previousMs: 0, nextMs: endMs }]
    })
  let [previousMs, nextMs] = [0, endMs]
  for (const span of spans) {
    span.previousMs = previousMs
    previousMs = span.sentMs ?? previousMs
  }
  for (const span of spans.toReversed()) {
    span.nextMs = Math.max(span.fetchedMs, nextMs)
    nextMs = Math.min(nextMs, span.sentMs ?? nextMs)
  }
  return spans
}

/**
 * For each match, the faults that acted while the application may have been working on its input: after it had come to
 * the record before, and until it had gone on to later ones. That does not depend on whether the record had output.
 */
export function exposureOf(
  evidence: ApplicationEvidence,
  comparison: Pairing,
): ReadonlyMap<Match, readonly Disturbance[]> {
  const all = withHolds(evidence.history)
  const spans = evidence.history.reads
    .filter(({ topic }) => topic === comparison.expectation.from)
    .flatMap((reads) => spansOf(evidence, comparison, reads))
  // Workers and retries let an output follow later ones by as much as they were seen to.
  const lateMs = spans.reduce((most, { fetchedMs, sentMs = 0, nextMs }) => {
    const isLater = sentMs - nextMs > most && within(all, fetchedMs, sentMs).length === 0
    return isLater ? sentMs - nextMs : most
  }, IN_FLIGHT_MS)
  const quickestMs = spans.reduce(
    (least, { fetchedMs, sentMs = Number.POSITIVE_INFINITY }) =>
      Math.min(least, sentMs - fetchedMs),
    evidence.endMs,
  )
  const exposure = new Map<Match, readonly Disturbance[]>()
  for (const { match, fetchedMs, previousMs, nextMs } of spans) {
    // A row is seen only at the next read, so it does not tell when the application came to the next record.
    const cameMs = isToStore(comparison.expectation) ? 0 : Math.min(previousMs, nextMs)
    const fromMs = Math.max(fetchedMs, cameMs - quickestMs - lateMs)
    const met = within(all, fromMs, nextMs + lateMs)
    const acting = met[0] ? met : endsBeforeRebalance(evidence.history, all, fetchedMs)
    if (acting.length > 0 && !exposure.has(match)) exposure.set(match, acting)
  }
  return exposure
}

/** The ends of processes whose rebalance was still to come at this time. Other instances go on fetching until then. */
function endsBeforeRebalance(
  { joinEnds }: ApplicationHistory,
  all: readonly Disturbance[],
  atMs: number,
): Disturbance[] {
  return all
    .filter((it) => isEnd(it) && it.fromMs <= atMs && atMs <= it.toMs + RECOVERY_MS)
    .filter(({ toMs }) => joinEnds.some((ms) => atMs < ms && ms <= toMs + RECOVERY_MS))
}

/** The end of the instance that committed an input: nothing that it still held can come later. */
export function endOfHolder(
  { history }: ApplicationEvidence,
  ends: readonly Disturbance[],
  input: Located | undefined,
): Disturbance | undefined {
  const commit = input && history.readsOf(input)?.commitOf(input.record.offset)
  return (
    commit &&
    ends.find(
      ({ event }) =>
        event.type !== 'paused' && 'instance' in event && event.instance === commit.instance,
    )
  )
}

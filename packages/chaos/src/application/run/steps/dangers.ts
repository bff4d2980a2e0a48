// The conditions from which steps make their dangers. They read only the history, so they are cheap amid a run.
import { type Danger, type Encounter, inputTopicsOf, type Path } from '../../facts/coverage.ts'
import { partitionName } from '../../tap/events.ts'
import type { Fetched, PartitionReads } from '../../tap/reads.ts'
import type { Send } from '../../tap/sends.ts'

/** A fault that a request has made due is noted within this time of that request. */
const SAME_MS = 50
/** Where no commit shows the end of the work on an input, it is taken to last this long. */
const WORK_MS = 1_000
/** Traffic counts from so long before a fault until so long after it, when held requests are let through. */
const AROUND_MS = { before: 1_000, after: 2_000 }

/** Dead letters are rare, so only the steps that aim at sends apply to them. */
export function isUsual({ output }: Path): boolean {
  return output !== 'dead-letters'
}

export function isFromTopic(path: Path): boolean {
  return path.input === 'topic' && isUsual(path)
}

export function isToTopic({ output }: Path): boolean {
  return output === 'topic' || output === 'dead-letters'
}

/** The partitions of the path's input. */
export function readsOf({ history, path }: Encounter): PartitionReads[] {
  return history.reads.filter(({ topic }) => topic === path.from)
}

/** The instance that a crash, a pause or a SIGTERM has hit. */
export function instanceOf({ fault: { event } }: Encounter): number | undefined {
  return 'instance' in event ? event.instance : undefined
}

/** The last fetch up to a time, by this instance or by any. */
export function lastFetch(
  { fetches }: PartitionReads,
  atMs: number,
  instance?: number,
): Fetched | undefined {
  return fetches.findLast((it) => it.atMs <= atMs && (instance ?? it.instance) === it.instance)
}

/** The sends to the path's output during the fault, or just before it. */
export function sendsAt({ history, path, fault }: Encounter): Send[] {
  return history.sends.all.filter(
    ({ topic, atMs }) => topic === path.to && atMs >= fault.fromMs - SAME_MS && atMs <= fault.toMs,
  )
}

/** Whether an input of the path was received and not finished at some time of a span. */
function isUnfinished(at: Encounter, fromMs: number, toMs: number, instance?: number): boolean {
  const { history, path } = at
  if (path.input === 'requests')
    return [history.http.accepted, history.http.unknown].some((requests) =>
      requests.some(({ atMs, endMs }) => atMs <= toMs && endMs + WORK_MS >= fromMs),
    )
  if (path.input !== 'topic')
    return history.sends.all.some(
      ({ topic, atMs }) => topic === path.to && atMs <= toMs && atMs + WORK_MS >= fromMs,
    )
  return readsOf(at).some((reads) => {
    const fetched = lastFetch(reads, toMs, instance)
    if (fetched === undefined) return false
    const doneMs =
      history.counts.commits > 0 ? reads.commitOf(fetched.to - 1)?.atMs : fetched.atMs + WORK_MS
    return (doneMs ?? Infinity) >= fromMs
  })
}

/** No call or send names its input. So it counts for the input topic from which records were fetched last. */
export function isLatestInput(at: Encounter): boolean {
  const { history, path, paths, fault } = at
  const lastMs = (topic: string): number =>
    Math.max(
      ...history.reads
        .filter((reads) => reads.topic === topic)
        .map((reads) => lastFetch(reads, fault.event.atMs, instanceOf(at))?.atMs ?? 0),
    )
  return (
    path.input !== 'topic' || inputTopicsOf(paths).every((it) => lastMs(it) <= lastMs(path.from))
  )
}

/** The instance had an unfinished input of the path, or its call or send for such an input was held back. */
export function isAmidWork(at: Encounter): boolean {
  const { event } = at.fault
  return 'heldSinceMs' in event
    ? isLatestInput(at)
    : isUnfinished(at, event.atMs, event.atMs, instanceOf(at))
}

/** As `isAmidWork`, but not for finished records that only wait for the timer of commits. */
export function isAmidBatch(at: Encounter): boolean {
  const { event } = at.fault
  if ('heldSinceMs' in event || at.path.input !== 'topic') return isAmidWork(at)
  const isAtWork = (reads: PartitionReads): boolean => {
    const fetched = lastFetch(reads, event.atMs, instanceOf(at))
    if (fetched === undefined) return false
    const isPartlyCommitted = reads.commits.some(
      ({ atMs, offset }) => atMs > fetched.atMs && offset > fetched.from && offset < fetched.to,
    )
    return isPartlyCommitted || event.atMs - fetched.atMs <= WORK_MS
  }
  return isAmidWork(at) && readsOf(at).some(isAtWork)
}

/** A send to the path's output was held back, and lost in the crash. */
export function hasLostSend(at: Encounter): boolean {
  const lost = at.history.dropped.filter(
    ({ instance }) => (instance ?? instanceOf(at)) === instanceOf(at),
  )
  // Of a large send, only the beginning may have been read.
  const outputs = at.paths.filter(({ from, output }) => from === at.path.from && output === 'topic')
  return lost.length === 0
    ? isUsual(at.path) && outputs.length === 1
    : lost.some(({ topic }) => topic === at.path.to)
}

/** The last commit of the instance was for the path's input. */
export function isAtCommit(at: Encounter): boolean {
  const { atMs } = at.fault.event
  const lastMs = (all: readonly PartitionReads[]): number =>
    Math.max(...all.map(({ commits }) => commits.findLast((it) => it.atMs <= atMs)?.atMs ?? 0))
  const own = readsOf(at)
  // An acknowledgement that is kept from the broker is not recorded.
  return own[0]?.isShared ? isLatestInput(at) : lastMs(own) >= lastMs(at.history.reads)
}

/** The danger of a step whose faults act only at a call to a service. */
export function atCall(text: string): Danger {
  // A worker calls after the commit of its input, so any input of the step will do. The rows of a store come unseen.
  const hasHadInput = (at: Encounter): boolean =>
    !['topic', 'requests'].includes(at.path.input) || isUnfinished(at, at.stepMs, at.fault.toMs)
  return { text, appliesTo: isUsual, isMet: (at) => isLatestInput(at) && hasHadInput(at) }
}

/** The danger of a step whose faults hit all paths at once. `what` begins its text. */
export function amidTraffic(what: string, appliesTo: Danger['appliesTo'] = isUsual): Danger {
  const isMet = (at: Encounter): boolean => {
    const { fault, history } = at
    const [fromMs, toMs] = [fault.fromMs - AROUND_MS.before, fault.toMs + AROUND_MS.after]
    // Records that arrive while the application is down, or out of its group, wait for it.
    const isFed = (reads: PartitionReads): boolean =>
      (history.feedEnds.get(partitionName(reads)) ?? []).some(
        ({ atMs }) => atMs >= fromMs && atMs <= toMs,
      )
    return 'heldSinceMs' in fault.event || isUnfinished(at, fromMs, toMs) || readsOf(at).some(isFed)
  }
  return { text: `${what} while inputs were on their way`, appliesTo, isMet }
}

/** The danger of a step whose fault shows only in the work that follows it. */
export function beforeWork(text: string, appliesTo: Danger['appliesTo'] = isUsual): Danger {
  return { text, appliesTo, isMet: (at) => isUnfinished(at, at.fault.fromMs, Infinity) }
}

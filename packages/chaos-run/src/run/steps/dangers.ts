// The conditions from which steps make their dangers. They read only the history, so they are cheap amid a run.
import { type Danger, type Encounter, inputTopicsOf, type Path } from '../../facts/coverage.ts'
import { partitionName } from '../../tap/events.ts'
import type { Fetched, PartitionReads } from '../../tap/reads.ts'
import type { Send } from '../../tap/sends.ts'

/** A fault that a request has made due is noted within this time of that request. */
const SAME_MS = 50
/** Where no commit shows the end of the work on an input, it is taken to last this long. */
const WORK_MS = 1_000
/** What a fault has kept back is let through within this time after it. */
const RELEASE_MS = 2_000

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

/** No request shows when an input of the path arrives. */
function comesUnseen({ input }: Path): boolean {
  return input === 'store' || input === 'none'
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

/** Whether a call or send can have been for an input of the path, and not only for a timer. */
export function isForInput(at: Encounter): boolean {
  // A worker calls after the commit of its input, so any input of the step will do. The rows of a store come unseen.
  return isLatestInput(at) && (comesUnseen(at.path) || isUnfinished(at, at.stepMs, at.fault.toMs))
}

/** The instance had an unfinished input of the path, or its call or send for such an input was held back. */
export function isAmidWork(at: Encounter): boolean {
  const { event } = at.fault
  return 'heldSinceMs' in event
    ? isForInput(at)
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

/** The last commit was for the path's input, and came within the step. */
export function isAtCommit(at: Encounter): boolean {
  const { atMs } = at.fault.event
  const lastMs = (all: readonly PartitionReads[]): number =>
    Math.max(...all.map(({ commits }) => commits.findLast((it) => it.atMs <= atMs)?.atMs ?? 0))
  const own = readsOf(at)
  // An acknowledgement that is kept from the broker is not recorded.
  return own[0]?.isShared
    ? isForInput(at)
    : lastMs(own) >= Math.max(at.stepMs, lastMs(at.history.reads))
}

/** The danger of a step whose faults act only at a call to a service. */
export function atCall(text: string): Danger {
  return { text, appliesTo: isUsual, isMet: isForInput }
}

/** Whether an input of the path was unfinished, or waited in its topic, at some time of a span. */
function isOnItsWay(at: Encounter, fromMs: number, toMs: number): boolean {
  const isWaiting = (reads: PartitionReads): boolean => {
    const fed = at.history.feedEnds.get(partitionName(reads))?.findLast(({ atMs }) => atMs <= toMs)
    return fed !== undefined && fed.endOffset > (lastFetch(reads, fromMs)?.to ?? 0)
  }
  return isUnfinished(at, fromMs, toMs) || readsOf(at).some(isWaiting)
}

/** The danger of a step whose faults hit all paths at once. `what` begins its text. */
export function amidTraffic(what: string, appliesTo: Danger['appliesTo'] = isUsual): Danger {
  const isMet = (at: Encounter): boolean => {
    const { fromMs, toMs, event } = at.fault
    // An input that comes unseen during the fault shows only in its send, which the fault may keep back.
    const lateMs = comesUnseen(at.path) && toMs > fromMs ? RELEASE_MS : 0
    return (
      ('heldSinceMs' in event && isForInput(at)) || isOnItsWay(at, fromMs - SAME_MS, toMs + lateMs)
    )
  }
  return { text: `${what} while inputs were on their way`, appliesTo, isMet }
}

/**
 * The danger of faults whose purpose is unknown, as those of a file. Such a fault may be meant for the work that
 * follows it, as new partitions are, so the inputs around it count.
 */
export const NEAR_TRAFFIC: Danger = {
  text: 'a fault acted within 2 s of an input',
  appliesTo: isUsual,
  isMet: (at) =>
    'heldSinceMs' in at.fault.event ||
    isOnItsWay(at, at.fault.fromMs - WORK_MS, at.fault.toMs + RELEASE_MS),
}

/** The danger of a step whose fault shows only in the work that follows it. */
export function beforeWork(text: string, appliesTo: Danger['appliesTo'] = isUsual): Danger {
  const isMet = ({ history, path, fault }: Encounter): boolean => {
    const isLater = ({ atMs }: { readonly atMs: number }): boolean => atMs > fault.fromMs
    if (path.input === 'requests') return history.http.accepted.some(isLater)
    if (comesUnseen(path))
      return history.sends.all.some((it) => it.topic === path.to && isLater(it))
    return history.reads.some(({ topic, fetches }) => topic === path.from && fetches.some(isLater))
  }
  return { text, appliesTo, isMet }
}

// Whether the application has got over a fault. A restart or a rebalance cures a consumer that an error has stopped,
// so the next fault waits for this.

import { partitionName } from '../../tap/events.ts'
import type { FedPartition } from '../inputs/feeds.ts'
import type { SharedFeeds } from '../inputs/shared-feeds.ts'
import type { RunnerContext } from '../runner/context.ts'
import type { Services } from '../services/services.ts'

/** After a fault, a group can wait a whole session for a member that is gone: 45 s by the default of most clients. */
export const REJOIN_MS = 50_000
/** A partition that has had no record for so long, or an application that has sent none, cannot show more. */
const IDLE_MS = 1_500
/** More records of one partition than an application that keeps up leaves uncommitted. */
const BACKLOG_MIN = 30
/** Longer than the usual interval of automatic commits. */
const COMMIT_MS = 6_000
/** Of each partition, enough to show how the application commits. */
const RECENT_COMMITS = 16

/** How far the application had come at some time. */
export interface Mark {
  readonly atMs: number
  readonly done: ReadonlyMap<string, number>
  readonly acknowledged: number
}

/** Without commits, `done` is what the client has fetched, and it may go on with that for a handler that hangs. */
function finishedOf({ done, outputEnd }: FedPartition): number {
  return outputEnd ?? done
}

function hasWorked(partition: FedPartition, mark: Mark): boolean {
  const { reads } = partition
  return finishedOf(partition) > (mark.done.get(partitionName(reads)) ?? 0)
}

/** The offset of the last commit that was accepted. */
export function committedOf({ commits }: FedPartition['reads']): number {
  return commits.findLast(({ errorCode }) => errorCode === 0)?.offset ?? 0
}

/** What a recovery reads of its run. */
export interface RecoveryContext {
  readonly world: Pick<RunnerContext['world'], 'nowMs'>
  readonly history: RunnerContext['history']
  readonly waits: Pick<RunnerContext['waits'], 'until' | 'isOver'>
}

type Inputs = Pick<SharedFeeds, 'partitions' | 'ownPartitions'>

/** Follows one application. */
export class Recovery {
  readonly #context: RecoveryContext
  readonly #feeds: Inputs
  readonly #services: Services | undefined
  #last: Mark | undefined

  constructor(context: RecoveryContext, feeds: Inputs, services?: Services) {
    this.#services = services
    this.#context = context
    this.#feeds = feeds
  }

  /**
   * It has fetched from every fed partition since the last fault, and has finished further records of each. It also
   * goes on with what it writes for itself.
   */
  get isComplete(): boolean {
    const mark = this.#last
    if (mark === undefined) return true
    const { partitions, ownPartitions: own } = this.#feeds
    if (!own.every((each) => this.#readsOwn(each, mark)) && !this.#isSlow(this.#followed, mark))
      return false
    if (partitions.length > 0)
      return partitions.every((each) => this.#goesOn(each, mark)) || this.#isSlow(partitions, mark)
    return this.#context.history.sends.counts.acknowledged > mark.acknowledged || this.#isIdle(mark)
  }

  /** A fault has acted, or has ended. */
  disturbed(): Mark {
    const { world, history } = this.#context
    // Output is seen late, so only that of a record which has not been fetched yet is certain to come after this.
    const doneOf = ({ reads, done, outputEnd }: FedPartition): number =>
      outputEnd === undefined ? done : reads.fetchedEnd
    const done = new Map(this.#followed.map((it) => [partitionName(it.reads), doneOf(it)]))
    this.#last = { atMs: world.nowMs, done, acknowledged: history.sends.counts.acknowledged }
    return this.#last
  }

  hasFetchedSince(mark: Mark): boolean {
    return this.#feeds.partitions.every((each) => this.#fetches(each, mark))
  }

  /**
   * Waits until it is complete, and for as long as the application is merely slow. Resolves to the time of the last
   * fault if it is stuck instead: a partition that it has not resumed has not advanced for `ms` since then.
   */
  async stuckSince(signal: AbortSignal, ms: number = REJOIN_MS): Promise<number | undefined> {
    const { waits, history, world } = this.#context
    while (!this.isComplete && !signal.aborted && !waits.isOver) {
      const mark = this.#last
      const committed = new Map(this.#followed.map((it) => [it.reads, committedOf(it.reads)]))
      const before = new Map(this.#followed.map((it) => [it.reads, finishedOf(it)]))
      // An error of a later request begins the time anew.
      const isOver = await waits.until(() => this.isComplete || this.#last !== mark, ms, signal)
      if (isOver || mark === undefined || signal.aborted) continue
      if (history.lockedUntilMs > Math.max(0, world.nowMs - ms)) continue
      const isStuck = (each: FedPartition): boolean => finishedOf(each) === before.get(each.reads)
      const waiting = [
        ...this.#feeds.partitions.filter((each) => !this.#goesOn(each, mark)),
        ...this.#feeds.ownPartitions.filter((each) => !this.#readsOwn(each, mark)),
      ]
      const isBusy = (each: FedPartition): boolean =>
        finishedOf(each) === before.get(each.reads)
          ? // It has gone back, and is on its way to where it was.
            committedOf(each.reads) > (committed.get(each.reads) ?? 0)
          : each.endOffset - finishedOf(each) > BACKLOG_MIN
      if (waiting.some(isStuck) && !this.#followed.some(isBusy)) return mark.atMs
    }
    return undefined
  }

  get #followed(): readonly FedPartition[] {
    return [...this.#feeds.partitions, ...this.#feeds.ownPartitions]
  }

  /** No output is traced to the records that it writes for itself, so its calls show its work before a commit does. */
  #readsOwn(partition: FedPartition, mark: Mark): boolean {
    const { callsPerInput = 0, respondedMs = 0 } = this.#services ?? {}
    const lacksCalls = callsPerInput > 0 && respondedMs <= mark.atMs
    const hasFinished = finishedOf(partition) >= partition.endOffset
    return (
      this.#fetches(partition, mark) && (!lacksCalls || hasFinished || hasWorked(partition, mark))
    )
  }

  /** It is working off the backlog of one partition, and the others may be waiting for their turn. */
  #isSlow(partitions: readonly FedPartition[], mark: Mark): boolean {
    const { history, world } = this.#context
    const { sent } = history.activity.between(world.nowMs - IDLE_MS, world.nowMs)
    if (sent === 0 || world.nowMs - mark.atMs < COMMIT_MS) return false
    return partitions.some(
      (partition) =>
        hasWorked(partition, mark) && partition.endOffset - partition.done > BACKLOG_MIN,
    )
  }

  /** Its commits show at once whether it works, while its client may go on fetching in the background. */
  get #commitsEachRecord(): boolean {
    const { reads } = this.#context.history
    const steps = reads.flatMap(({ commits }) =>
      commits.slice(-RECENT_COMMITS).map((it, at, all) => it.offset - (all[at - 1]?.offset ?? 0)),
    )
    const single = steps.filter((step) => step === 1).length
    return single >= RECENT_COMMITS / 2 && single > steps.length / 2
  }

  #goesOn(partition: FedPartition, mark: Mark): boolean {
    const { endOffset, hasOutput } = partition
    // Its work shows only in commits, which may be minutes apart.
    const isHidden =
      !hasOutput && !this.#commitsEachRecord && this.#context.world.nowMs - mark.atMs >= COMMIT_MS
    const hasFinished = finishedOf(partition) >= endOffset && this.#isIdle(mark)
    const hasResumed =
      hasWorked(partition, mark) || hasFinished || isHidden || this.#isUnseen(partition, mark)
    return this.#fetches(partition, mark) && hasResumed
  }

  /** A busy machine reads the output seldom. Until it has, the calls for new records show that work goes on. */
  #isUnseen({ outputEnd, reads }: FedPartition, mark: Mark): boolean {
    const services = this.#services
    if (outputEnd === undefined || services === undefined || services.poll) return false
    return (
      services.respondedMs >= Math.max(reads.lastNewAtMs, mark.atMs + IDLE_MS) &&
      !this.#feeds.partitions.some((each) => hasWorked(each, mark))
    )
  }

  /** A member that joins its group again may have gone on for a moment before it, and never afterwards. */
  #fetches({ reads, endOffset }: FedPartition, mark: Mark): boolean {
    const { history } = this.#context
    const atMs = Math.max(mark.atMs, history.joins.at(-1) ?? 0)
    if (reads.lastNewAtMs > atMs) return true
    if (reads.next < endOffset) return false
    return (this.#isIdle({ atMs }) && this.#asksForRecords) || this.#hasEndedIdle(mark)
  }

  /** A job exits with 0 when it is idle. Each restart joins again, so no process of it may ever be seen to idle. */
  #hasEndedIdle({ atMs }: Mark): boolean {
    const exit = this.#context.history.events.findLast(({ type }) => type === 'exited')
    return exit?.type === 'exited' && !exit.isFailure && exit.atMs > atMs
  }

  /** While the feed waits, only this tells an idle consumer from one that its start or join has stopped. */
  get #asksForRecords(): boolean {
    const { joins, firstRequestsMs, lastFetchAtMs } = this.#context.history
    return lastFetchAtMs >= Math.max(joins.at(-1) ?? 0, ...firstRequestsMs.values())
  }

  #isIdle({ atMs }: Pick<Mark, 'atMs'>): boolean {
    return this.#context.world.nowMs - atMs >= IDLE_MS
  }
}

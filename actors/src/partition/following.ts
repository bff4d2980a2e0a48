// What a replica does with its leader's answers while it follows. `followerEffects` decides, this performs.
import { sometimes } from '@actorlog/assert'
import type { PartitionImage } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { RecordBatch } from '@actorlog/records'
import { type FollowerEffect, followerEffects } from '@actorlog/replication'
import type { BaseContext } from '@actorlog/runtime'
import type { Log } from '@actorlog/storage'
import type { FetchPosition, LeaderNews } from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'

/** The replica that follows. */
export interface FollowingReplica {
  readonly log: Log
  /** The log was truncated below its recovery point, which a checkpoint must say before it grows again. */
  readonly recoveryPointFell: () => void
  readonly view: Pick<BrokerView, 'brokerId'>
}

/** Applies what the leader sent. No result: the log's end tells. */
export function follow(
  replica: FollowingReplica,
  partition: Pick<PartitionImage, 'isr' | 'leaderEpoch'>,
  news: LeaderNews,
  context: BaseContext,
): void {
  let recordsSizeBytes = 0
  for (const view of news.records) recordsSizeBytes += view.length
  const answer = {
    errorCode: news.errorCode,
    leaderEpoch: news.leaderEpoch,
    asked: news.asked,
    highWatermark: news.highWatermark,
    logStartOffset: news.logStartOffset,
    divergingEpoch: news.divergingEpoch,
    recordsSizeBytes,
  }
  for (const effect of followerEffects(answer, partition.leaderEpoch, replica.log)) {
    perform(replica, partition, effect, news, context)
  }
}

/** Where a follower's next Fetch begins. */
export function fetchPosition(log: Log, leaderEpoch: number): FetchPosition {
  return {
    errorCode: errorCodes.NONE,
    leaderEpoch,
    fetchOffset: log.endOffset,
    lastFetchedEpoch: log.latestEpoch ?? -1,
    logStartOffset: log.logStartOffset,
    highWatermark: log.highWatermark,
  }
}

/** The position of a replica whose disk has failed, or that is being removed. */
export function nowhere(errorCode: number): FetchPosition {
  return {
    errorCode,
    leaderEpoch: -1,
    fetchOffset: -1,
    lastFetchedEpoch: -1,
    logStartOffset: -1,
    highWatermark: -1,
  }
}

function perform(
  replica: FollowingReplica,
  { isr }: Pick<PartitionImage, 'isr'>,
  effect: FollowerEffect,
  news: LeaderNews,
  context: BaseContext,
): void {
  const { log } = replica
  switch (effect.type) {
    case 'append':
      return append(replica, effect.leaderEpoch, news, context)
    case 'truncate':
      context.trace(`truncate ${log.folder} from ${log.endOffset} to ${effect.offset}`)
      // An in-sync follower may be elected before it has refetched lost records. If the truncation would drop committed
      // ones because of damage, it must wait until the leader has removed the follower from the ISR.
      log.truncateTo(effect.offset, {
        timestamp: context.timestamp,
        keepTo: isr.includes(replica.view.brokerId) ? log.highWatermark : 0,
      })
      return
    case 'restart':
      return log.truncateFullyAndStartAt(effect.offset, context)
    case 'moveHighWatermark':
      log.highWatermark = effect.offset
      return
    case 'advanceLogStart':
      // The fetch was sent when this log was longer, so the leader's start may lie beyond its end now.
      return log.advanceLogStart(Math.min(effect.offset, log.endOffset))
    default:
      return effect satisfies never
  }
}

/** Appends the views as they came: the log writes them all in one call, without copying. */
function append(
  replica: FollowingReplica,
  leaderEpochLimit: number,
  news: LeaderNews,
  context: BaseContext,
): void {
  const { log } = replica
  const { records, isLent = false } = news
  const options = { leaderEpochLimit, timestamp: context.timestamp, checkCrc: !isLent }
  const { batches, stopped } = log.appendAsFollower(records, options)
  if (stopped === 'offset-below-end' && batches === 0 && beginsWithin(log, records)) {
    sometimes('replica.beginsWithinBatch')
    const { logStartOffset } = log
    log.truncateFullyAndStartAt(RecordBatch.baseOffset(records[0] as Uint8Array, 0), context)
    replica.recoveryPointFell()
    append(replica, leaderEpochLimit, news, context)
    // Deleted records of that batch stay deleted.
    return log.advanceLogStart(Math.min(logStartOffset, log.endOffset))
  }
  // What does not fit is fetched again; a leader that keeps sending it shows up in the counter.
  if (stopped === 'corrupt' || stopped === 'offset-below-end') context.count('replication.refused')
}

/** DeleteRecords cuts at any offset, so an empty log may begin within a batch: then its files begin with that batch. */
function beginsWithin(log: Log, [first]: readonly Uint8Array[]): boolean {
  const { endOffset, logStartOffset } = log
  if (first === undefined || endOffset !== logStartOffset) return false
  return (
    RecordBatch.baseOffset(first, 0) < endOffset && RecordBatch.lastOffset(first, 0) >= endOffset
  )
}

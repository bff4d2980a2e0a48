// ListOffsets v0 for one partition: the first offsets of the segments that were last written before a time, newest
// first.
import { errorCodes } from '@actorlog/protocol'
import { ListedTimestamp } from './list-offsets.ts'
import { CONSUMER_ID, DEBUGGING_CONSUMER_ID } from './read-bounds.ts'

/** The query for one partition. */
export interface SegmentQuery {
  readonly timestamp: number
  readonly maxNumOffsets: number
  readonly replicaId: number
}

/** The answer for one partition; no offsets with an error. */
export interface SegmentOffsets {
  readonly errorCode: number
  readonly offsets: readonly number[]
}

interface SegmentedReplica {
  readonly isLeader: boolean
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly endOffset: number
  /** Oldest first. */
  readonly segments: readonly { readonly baseOffset: number; readonly modifiedAt: number }[]
}

/** The end of the log counts as a segment that is written at `now`. */
export function segmentOffsets(
  { timestamp, maxNumOffsets, replicaId }: SegmentQuery,
  replica: SegmentedReplica,
  now: number,
): SegmentOffsets {
  const { logStartOffset, highWatermark, endOffset, segments } = replica
  if (!replica.isLeader && replicaId !== DEBUGGING_CONSUMER_ID)
    return { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, offsets: [] }
  const starts =
    segments.at(-1)?.baseOffset === endOffset
      ? segments
      : [...segments, { baseOffset: endOffset, modifiedAt: now }]
  const isListed = ({ modifiedAt }: { readonly modifiedAt: number }): boolean =>
    timestamp === ListedTimestamp.latest || modifiedAt <= timestamp
  const last = timestamp === ListedTimestamp.earliest ? 0 : starts.findLastIndex(isListed)
  const offsets = starts
    .slice(0, last + 1)
    .reverse()
    .slice(0, Math.max(0, maxNumOffsets))
    .map(({ baseOffset }) => Math.max(baseOffset, logStartOffset))
  const visible = offsets.filter((offset) => replicaId !== CONSUMER_ID || offset <= highWatermark)
  return {
    errorCode: errorCodes.NONE,
    offsets: visible.length < offsets.length ? [highWatermark, ...visible] : visible,
  }
}

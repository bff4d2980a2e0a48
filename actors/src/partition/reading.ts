// What a replica answers to readers: consumers read up to the high watermark or the last stable offset, followers and
// loading coordinators to the end of the log.
import { NO_LEADER, type PartitionImage } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import {
  DEBUGGING_CONSUMER_ID,
  fetchOffsetError,
  leaderEpochError,
  lineage,
  readBound,
} from '@actorlog/replication'
import type { PushedRecords } from '../protocols/fetch-protocol.ts'
import type { PartitionFetch, PartitionFetched } from '../protocols/partition-protocol.ts'
import type { LogRead, Regions, ReplicaLog } from './replica-log.ts'

const AGREES = { epoch: -1, endOffset: -1 }

type Leadership = Pick<PartitionImage, 'leader' | 'leaderEpoch'>

/** The replica that is read. */
export interface ReadReplica {
  readonly data: ReplicaLog
  readonly partition: PartitionImage
  readonly isLeader: boolean
}

/** The reason to refuse a read, or the point where the reader's log diverges; without records. */
export function obstacle(
  fetch: PartitionFetch,
  replica: ReadReplica,
): PartitionFetched | undefined {
  const { log } = replica.data
  const epochError = leaderEpochError(fetch.currentLeaderEpoch, replica.partition.leaderEpoch)
  if (epochError !== errorCodes.NONE) return fetched(epochError, replica)
  // Debugging readers may ask any replica: that is how coordinators load. So may consumers that know of follower
  // fetching.
  const mayFollow = fetch.replicaId === DEBUGGING_CONSUMER_ID || fetch.rack !== undefined
  if (!replica.isLeader && !mayFollow) {
    return fetched(errorCodes.NOT_LEADER_OR_FOLLOWER, replica)
  }
  // The leader's metadata does not list this replica yet. The follower must ask again: with nothing new to fetch, it
  // would never report its position another time, and never join the in-sync set.
  if (fetch.replicaId >= 0 && !replica.partition.replicas.includes(fetch.replicaId)) {
    return fetched(errorCodes.UNKNOWN_LEADER_EPOCH, replica)
  }
  const { lastFetchedEpoch, fetchOffset } = fetch
  const ownEnd = lastFetchedEpoch < 0 ? AGREES : log.endOffsetForEpoch(lastFetchedEpoch)
  const compared = lineage(fetchOffset, lastFetchedEpoch, ownEnd)
  // Below the log start, epochs do not matter: the records are gone.
  if (compared.type === 'unknown' || fetchOffset < log.logStartOffset) {
    return fetched(errorCodes.OFFSET_OUT_OF_RANGE, replica)
  }
  if (compared.type === 'diverging') return fetched(errorCodes.NONE, replica, NOTHING, compared.at)
  const offsetError = fetchOffsetError(fetchOffset, log)
  return offsetError === errorCodes.NONE ? undefined : fetched(offsetError, replica)
}

/** Reads from the given offset up to what the reader may see. With `regions`, the result may be a region. */
export function read(
  fetch: PartitionFetch,
  replica: ReadReplica,
  regions?: Regions,
): PartitionFetched {
  const { data } = replica
  const { log } = data
  const upTo = readBound(fetch, log)
  const found = data.read(fetch, upTo, regions)
  if (found === undefined) return fetched(errorCodes.CORRUPT_MESSAGE, replica)
  const { views, region, sizeBytes, endOffset } = found
  const abortedTransactions = fetch.readCommitted
    ? sizeBytes === 0
      ? []
      : log.abortedTransactions({
          fromOffset: fetch.fetchOffset,
          toOffset: endOffset < 0 ? upTo : endOffset,
        })
    : null
  const isWithheld = sizeBytes === 0 && !fetch.minOneBatch && fetch.fetchOffset < upTo
  const endsSegment = log.isBeforeSegmentOf(upTo, fetch.fetchOffset)
  const isAtLimit = sizeBytes > 0 && endOffset < upTo
  // Field by field: spreading one object into a larger one costs V8 8 µs, as much as the whole read.
  const about = {
    caughtUpOffset: fetch.watchesEnd === true && replica.isLeader && endOffset === upTo ? upTo : -1,
    abortedTransactions,
    isWithheld,
    endsSegment,
    isAtLimit,
    views,
    region,
    lentRegion: found.lentRegion,
    regionEnd: found.regionEnd,
    sizeBytes,
    endOffset,
    isLent: fetch.borrows === true,
  }
  return fetched(errorCodes.NONE, replica, about)
}

/** What followers would read from `baseOffset`, where the last append began; undefined if that needs the file. */
export function pushedRecords(
  baseOffset: number,
  data: ReplicaLog,
  partition: Leadership,
): PushedRecords | undefined {
  const tail = data.readTail(baseOffset)
  if (tail === undefined) return undefined
  const { views, sizeBytes, endOffset } = tail
  const about = {
    caughtUpOffset: endOffset,
    abortedTransactions: null,
    isWithheld: false,
    endsSegment: false,
    isAtLimit: false,
    views,
    sizeBytes,
    endOffset,
    isLent: true,
  }
  return { baseOffset, found: fetched(errorCodes.NONE, { data, partition }, about) }
}

/** Another replica is closer to the reader, and has the records. */
export function nearerElsewhere(brokerId: number, replica: ReadReplica): PartitionFetched {
  return { ...fetched(errorCodes.NONE, replica), preferredReadReplica: brokerId }
}

/** The partition cannot be read at all: its log has failed. */
export function unreadable(errorCode: number): PartitionFetched {
  return {
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: AGREES,
    leaderId: NO_LEADER,
    leaderEpoch: -1,
    caughtUpOffset: -1,
    regionEnd: undefined,
    abortedTransactions: null,
    preferredReadReplica: -1,
    isWithheld: false,
    endsSegment: false,
    isAtLimit: false,
    records: [],
    region: undefined,
    lentRegion: undefined,
    sizeBytes: 0,
    isLent: false,
  }
}

/** The result of one read. */
interface Found extends LogRead {
  readonly caughtUpOffset: number
  readonly abortedTransactions: PartitionFetched['abortedTransactions']
  readonly isWithheld: boolean
  readonly endsSegment: boolean
  readonly isAtLimit: boolean
  readonly isLent: boolean
}

const NOTHING: Found = {
  caughtUpOffset: -1,
  abortedTransactions: null,
  isWithheld: false,
  endsSegment: false,
  isAtLimit: false,
  views: [],
  region: undefined,
  sizeBytes: 0,
  endOffset: -1,
  isLent: false,
}

// Every field by name, in one order, to keep one shape: made for each partition of each Fetch, and read all the way to
// the socket.
function fetched(
  errorCode: number,
  { data, partition }: { readonly data: ReplicaLog; readonly partition: Leadership },
  found: Found = NOTHING,
  divergingEpoch: PartitionFetched['divergingEpoch'] = AGREES,
): PartitionFetched {
  const { log } = data
  const isKnown = errorCode === errorCodes.NONE || errorCode === errorCodes.OFFSET_OUT_OF_RANGE
  return {
    errorCode,
    highWatermark: isKnown ? log.highWatermark : -1,
    lastStableOffset: isKnown ? log.lastStableOffset : -1,
    logStartOffset: isKnown ? log.logStartOffset : -1,
    divergingEpoch,
    leaderId: partition.leader,
    leaderEpoch: partition.leaderEpoch,
    caughtUpOffset: found.caughtUpOffset,
    regionEnd: found.regionEnd,
    abortedTransactions: found.abortedTransactions,
    preferredReadReplica: -1,
    isWithheld: found.isWithheld,
    endsSegment: found.endsSegment,
    isAtLimit: found.isAtLimit,
    records: found.views,
    region: found.region,
    lentRegion: found.lentRegion,
    sizeBytes: found.sizeBytes,
    isLent: found.isLent,
  }
}

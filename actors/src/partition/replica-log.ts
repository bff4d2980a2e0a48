// One replica's log as its actor uses it: what a leader validates and appends, what readers may see, where a follower
// stands. Every method may throw StorageError, after which the replica is offline.
import { firstBytes } from '@actorlog/bytes'
import type { TopicConfig } from '@actorlog/config'
import { errorCodes } from '@actorlog/protocol'
import {
  BATCH_BYTES_MAX,
  type BatchRules,
  type BatchVerdict,
  type CodecName,
  codecOf,
  intactBytes,
  RecordBatch,
  rewriteBatch,
  targetCodec,
  validateBatch,
} from '@actorlog/records'
import type { Block, Memory } from '@actorlog/runtime'
import type {
  AppendResult,
  LentRegion,
  Log,
  LogRegion,
  LogSlice,
  RegionEvents,
} from '@actorlog/storage'
import type {
  AppendAnswer,
  AppendRequest,
  PartitionFetch,
} from '../protocols/partition-protocol.ts'
import { appended, BEYOND_ANY_SETTING, refused, rejected } from './append-answers.ts'
import type { CheckedAppend } from './append-group.ts'
import { Flushing } from './flushing.ts'
import type { SyncQueue } from './sync-queue.ts'
import { Tail } from './tail.ts'

/** The share of the arena that reads may fill: the rest is for passing records on. Beyond it they go to the heap. */
const READING_SHARE_MAX = 0.7

const WITHOUT_START: ReadonlySet<number> = new Set([
  errorCodes.CORRUPT_MESSAGE,
  errorCodes.MESSAGE_TOO_LARGE,
  errorCodes.RECORD_LIST_TOO_LARGE,
])

/** The time and the leadership of an append. */
export interface AppendMoment {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly timestamp: number
}

/** The result of a read: views of memory that stays valid until `endRead`. */
export interface LogRead {
  readonly views: readonly Uint8Array[]
  /** In place of the views. */
  readonly region?: LogRegion | undefined
  readonly lentRegion?: LentRegion | undefined
  readonly regionEnd?: number | undefined
  readonly sizeBytes: number
  /** The offset after the last record; -1 without any, or if a region does not know it. */
  readonly endOffset: number
}

/** How a replica gives regions: `lent` to another thread, or else with these events. */
export type Regions = RegionEvents | 'lent'

const NOTHING_READ: LogRead = { views: [], sizeBytes: 0, endOffset: -1 }

/** Compressing is much slower than decompressing: a small batch that inflates beyond this would stall the thread. */
const REWRITTEN_BYTES_MAX = 32 * 1024 * 1024

/** A replica's log together with the newest batches in memory. */
export class ReplicaLog {
  readonly log: Log
  readonly flushing: Flushing
  readonly #arena: Memory
  readonly #tail = new Tail()
  #config: TopicConfig
  /** The memory of the read in progress. */
  #readBlock: Block | undefined

  constructor(log: Log, syncs: SyncQueue, arena: Memory, config: TopicConfig) {
    this.log = log
    this.flushing = new Flushing(log, syncs, config)
    this.#arena = arena
    this.#config = config
  }

  get minInsyncReplicas(): number {
    return this.#config.minInsyncReplicas
  }

  get config(): TopicConfig {
    return this.#config
  }

  set config(config: TopicConfig) {
    this.#config = config
    this.flushing.config = config
  }

  /** Assigns offsets, and writes the batches that their producers' state admits, in one call. */
  append(appends: readonly CheckedAppend[], at: AppendMoment): AppendAnswer[] {
    const [first] = appends
    if (first === undefined) return []
    const { origin, transaction } = first.request
    const batches: Uint8Array[] = []
    for (const { batch } of appends) batches.push(batch)
    const results = this.log.appendAll(batches, {
      leaderEpoch: at.leaderEpoch,
      timestamp: at.timestamp,
      origin,
      markersRaiseEpoch: transaction?.type === 'marker' && transaction.raisesEpoch,
    })
    const answers: AppendAnswer[] = []
    for (const result of results)
      answers.push(this.#answerOf(batches[answers.length] as Uint8Array, result, at))
    return answers
  }

  /** Validates one batch as a leader does: the batch to store, or its refusal. */
  check(request: AppendRequest, at: AppendMoment): Uint8Array | AppendAnswer {
    const { records } = request
    if (records === null || records.length === 0) {
      return {
        ...refused(errorCodes.INVALID_RECORD, at),
        errorMessage: 'the partition has no records',
      }
    }
    const verdict = validateBatch(records, 0, records.length, this.#rules(request, at.timestamp))
    if (verdict.errorCode !== 0) return this.#withStart(rejected(verdict, at))
    const batch = this.#asStored(records, verdict, at.timestamp)
    return batch instanceof Uint8Array ? batch : this.#withStart(rejected(batch, at))
  }

  #answerOf(batch: Uint8Array, result: AppendResult, at: AppendMoment): AppendAnswer {
    if (result.error !== undefined) return this.#withStart(refused(errorCodes[result.error], at))
    const { baseOffset, lastOffset, duplicate, maxTimestamp } = result
    const endOffset = lastOffset + 1
    if (!duplicate) this.#tail.push(baseOffset, endOffset, batch, this.#arena.blockOf(batch))
    // Kafka reports the time of a duplicate in any case.
    const hasTime = duplicate || this.#config.isLogAppendTime
    const logAppendTimeMs = hasTime ? maxTimestamp : -1
    const { logStartOffset } = this.log
    const answer = appended({ baseOffset, endOffset, logAppendTimeMs, logStartOffset })
    return duplicate ? { ...answer, isDuplicate: true } : answer
  }

  /**
   * Serves records from the memory in which they arrived, if still there; else from the file. A borrowing follower does
   * not check CRCs again, so it only gets intact batches; undefined when there is none.
   */
  read(fetch: PartitionFetch, upTo: number, regions?: Regions): LogRead | undefined {
    const { fetchOffset, minOneBatch, borrows = false, replicaId } = fetch
    // More could not pass to a reader on another thread.
    const maxBytes = Math.min(fetch.maxBytes, BATCH_BYTES_MAX)
    if (fetchOffset >= upTo) return NOTHING_READ
    const recent = borrows ? this.#tail.from(fetchOffset, upTo, maxBytes) : undefined
    if (recent !== undefined && (minOneBatch || recent.sizeBytes <= maxBytes)) return recent
    const slice = this.log.read(fetchOffset, { maxBytes, upTo, minOneBatch })
    if (slice === undefined || slice.sizeBytes === 0) return NOTHING_READ
    const isLarge = slice.sizeBytes >= (fetch.regionBytesMin ?? Number.POSITIVE_INFINITY)
    const inFile = isLarge && regions !== undefined ? regionOf(slice, regions) : undefined
    if (inFile !== undefined) return inFile
    if (borrows) this.#readBlock = this.#arena.allocate(slice.sizeBytes, READING_SHARE_MAX)
    const target = this.#readBlock?.bytes ?? Buffer.allocUnsafeSlow(slice.sizeBytes)
    const { sizeBytes: filled, endOffset } = slice.readInto(target)
    const sizeBytes = borrows && replicaId >= 0 ? intactBytes(target, filled) : filled
    if (filled > 0 && sizeBytes === 0) return undefined
    return { views: [firstBytes(target, sizeBytes)], sizeBytes, endOffset }
  }

  /** Everything from `offset` on, if a batch that is still in memory begins there. */
  readTail(offset: number): LogRead | undefined {
    return this.#tail.from(offset, this.log.endOffset, Number.POSITIVE_INFINITY)
  }

  /** Follows every read, once its result is sent: the reply holds the memory from then on. */
  endRead(): void {
    this.#readBlock?.release()
    this.#readBlock = undefined
  }

  /** Everything below is replicated: no follower needs it from memory. */
  replicatedTo(offset: number): void {
    this.#tail.dropBelow(offset)
  }

  /** The tail belongs to one leadership. */
  forgetTail(): void {
    this.#tail.clear()
  }

  #rules({ origin, zstdAllowed }: AppendRequest, timestamp: number): BatchRules {
    const config = this.#config
    return {
      timestamp,
      maxMessageBytes: config.maxMessageBytes,
      inflatedRecordBytesMax: config.maxDecompressedMessageBytes,
      segmentBytes: config.segmentBytes,
      compacted: config.isCompacted,
      logAppendTime: config.isLogAppendTime,
      timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
      timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
      zstdAllowed,
      fromClient: origin === 'client',
      thorough: false,
    }
  }

  /** Kafka reports the log start with every refusal, unless the batch is damaged or too large. */
  #withStart(refusal: AppendAnswer): AppendAnswer {
    const isBare = WITHOUT_START.has(refusal.errorCode)
    return isBare ? refusal : { ...refusal, logStartOffset: this.log.logStartOffset }
  }

  /** The batch as the topic stores it: the client's own bytes, unless codec, offsets or timestamps must change. */
  #asStored(
    records: Uint8Array,
    verdict: BatchVerdict,
    timestamp: number,
  ): Uint8Array | BatchVerdict {
    const config = this.#config
    const wanted = targetCodec(records, 0, config.compressionType)
    const mustRewrite = wanted !== undefined || verdict.needsRewrite
    const batch = mustRewrite ? this.#rewritten(records, wanted) : records
    if (!(batch instanceof Uint8Array)) return batch
    if (batch.length > BATCH_BYTES_MAX)
      return refusal(errorCodes.MESSAGE_TOO_LARGE, BEYOND_ANY_SETTING)
    if (config.isLogAppendTime) RecordBatch.setLogAppendTime(batch, 0, timestamp)
    else if (verdict.maxTimestamp >= 0 && !mustRewrite) {
      RecordBatch.setMaxTimestamp(batch, 0, verdict.maxTimestamp)
    }
    return batch
  }

  #rewritten(records: Uint8Array, wanted: CodecName | undefined): Uint8Array | BatchVerdict {
    const codec = wanted ?? codecOf(RecordBatch.codecId(records, 0))?.name ?? 'none'
    const level = this.#levelOf(codec)
    const { maxMessageBytes } = this.#config
    const inflatedBytesMax = Math.max(REWRITTEN_BYTES_MAX, 4 * maxMessageBytes)
    const packing = { codec, inflatedBytesMax }
    const {
      batch,
      fault,
      errorCode = errorCodes.INVALID_RECORD,
    } = rewriteBatch(records, 0, level === undefined ? packing : { ...packing, level })
    if (batch === undefined) return refusal(errorCode, fault)
    if (batch.length <= maxMessageBytes) return batch
    const why = `compressed as ${codec}, the batch has ${batch.length} bytes; max.message.bytes is ${maxMessageBytes}`
    return refusal(errorCodes.MESSAGE_TOO_LARGE, why)
  }

  #levelOf(codec: CodecName): number | undefined {
    const config = this.#config
    if (codec === 'gzip') return config.compressionGzipLevel
    if (codec === 'lz4') return config.compressionLz4Level
    return codec === 'zstd' ? config.compressionZstdLevel : undefined
  }
}

function regionOf(slice: LogSlice, regions: Regions): LogRead | undefined {
  const own = regions === 'lent' ? undefined : slice.region(regions)
  const lent = regions === 'lent' ? slice.lend() : undefined
  const found = own ?? lent
  if (found === undefined) return undefined
  return {
    views: [],
    region: own?.region,
    lentRegion: lent?.region,
    sizeBytes: found.region.length,
    endOffset: found.endOffset,
    regionEnd: found.nextOffset,
  }
}

function refusal(errorCode: number, errorMessage: string): BatchVerdict {
  return { errorCode, errorMessage, recordErrors: [], needsRewrite: false, maxTimestamp: -1 }
}

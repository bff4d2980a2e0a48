// Hands fetched records to the loop, one record or one batch at a time, and tracks which are done. A record is done
// when the next one is asked for.

import type { Millis } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/io-node/errors'
import { errorCodes } from '@actorlog/protocol'
import type { RecordHeader } from '@actorlog/records'
import { bytesToDecode, type Codec } from '../codec.ts'
import { ActorlogError } from '../errors.ts'
import { RecordHeaders } from '../record-headers.ts'
import type { AnyTopic } from '../topic.ts'
import type { ConsumedBatch, ConsumedRecord } from './consumer.ts'
import { copiedHeaders, decodeKey, decodeValue, keepsBytes, transferred } from './encoded-record.ts'
import type { FetchedChunk } from './fetched-chunk.ts'
import { noteGaps } from './gap-listeners.ts'
import type { PartitionFlow } from './partition-flow.ts'
import { noteProducerBatches } from './producer-batches.ts'
import { fetchedAt, hasRecordReader, noteRecordReader, RecordReader } from './record-reader.ts'

/** What a small record counts for in a batch of limited size: about its length when printed with its metadata. */
const RECORD_BYTES_MIN = 256

type AnyRecord = ConsumedRecord<unknown, unknown>
type AnyBatch = ConsumedBatch<unknown, unknown>

/** Records that are made in a row, and their offsets. */
interface Ahead {
  readonly records: readonly AnyRecord[]
  readonly offsets: readonly number[]
  /** The next one to deliver. */
  at: number
}

/**
 * Making records in a row costs less than one between every two promises. More than this gain nothing, and live longer.
 */
const aheadMax = 64
const nothingAhead: Ahead = { records: [], offsets: [], at: 0 }

interface Queued {
  readonly flow: PartitionFlow
  readonly round: number
  readonly chunk: FetchedChunk
  readonly typed: AnyTopic
  /** Set if the chunk's current record is not delivered yet, as when a codec looks something up for it. */
  lookup: 'pending' | 'done' | undefined
  /** No code of the application sees when a record is made, so that may precede its turn. */
  readonly readsAhead: boolean
  /** Read from the chunk's current batch, but not delivered. Only the oldest chunk has any, and only within a loop. */
  ahead: Ahead
}

/** How the consumer learns that a codec's lookup has ended. */
interface LookupHooks {
  readonly signal: AbortSignal
  readonly done: () => void
  readonly failed: (error: unknown) => void
}

/** What the loop is processing. One object serves all records. */
class Out {
  /** Undefined while the loop holds nothing. */
  flow: PartitionFlow | undefined = undefined
  round = 0
  startOffset = 0
  doneOffset = 0
  leaderEpoch = -1
  since: Millis = 0
}

/** A record as it is stored. */
export interface StoredRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

/** Its headers as a handler would get them. */
export function storedHeaders({ headers }: StoredRecord): RecordHeaders {
  return new RecordHeaders(headers.map((it) => [it.key, it.value]))
}

/** A record for a run. If a codec refused it, `decoded` is undefined and `error` says why. */
export interface TakenRecord {
  readonly raw: StoredRecord
  readonly decoded: AnyRecord | undefined
  readonly error?: unknown
  /** For a retry: the record as it was before a handler changed it. */
  decodeAgain(): AnyRecord
}

/** A step through a partition, which counts as done only when its taker says so. */
export interface Taken {
  readonly flow: PartitionFlow
  readonly round: number
  readonly nextOffset: number
  readonly leaderEpoch: number
  /** Undefined at the end of a chunk, which may lie behind transaction markers. */
  readonly record: TakenRecord | undefined
}

/** The queue in front of the loop. */
export class Delivery {
  readonly #topicNamed: (name: string) => AnyTopic
  readonly #released: (flow: PartitionFlow, chunk: FetchedChunk) => void
  readonly #lookups: LookupHooks
  #queue: Queued[] = []
  /** The chunks of partitions that a run has refused, out of the queue so that `take` passes them only once. */
  readonly #refused = new Map<PartitionFlow, Queued[]>()
  readonly #out = new Out()

  constructor(
    topicNamed: (name: string) => AnyTopic,
    released: (flow: PartitionFlow, chunk: FetchedChunk) => void,
    lookups: LookupHooks,
  ) {
    this.#lookups = lookups
    this.#topicNamed = topicNamed
    this.#released = released
  }

  /** When the loop received what it is processing; undefined if it holds nothing. */
  get processingSince(): Millis | undefined {
    return this.#out.flow === undefined ? undefined : this.#out.since
  }

  arrived(flow: PartitionFlow, chunk: FetchedChunk): void {
    const typed = this.#topicNamed(flow.topic)
    noteGaps(typed, chunk)
    this.#queue.push({
      flow,
      round: flow.round,
      chunk,
      typed,
      lookup: undefined,
      readsAhead: keepsBytes(typed.key) && keepsBytes(typed.value),
      ahead: nothingAhead,
    })
  }

  /** The loop asks for the next item, so the previous one is done. */
  settle(): void {
    const out = this.#out
    if (out.round === out.flow?.round) out.flow.done(out.doneOffset, out.leaderEpoch)
    out.flow = undefined
  }

  /** The loop's batch is done before `offset`, so only its rest can be taken back. */
  settleBefore(offset: number, leaderEpoch: number): void {
    const out = this.#out
    if (out.round === out.flow?.round) out.flow.done(offset, leaderEpoch)
    out.startOffset = offset
  }

  /** The loop ended without asking again: its last item is not done and is delivered again. */
  takeBack(): void {
    const out = this.#out
    if (out.round === out.flow?.round) out.flow.rewind(out.startOffset)
    out.flow = undefined
    // Batches and runs read from the chunk, which is past these records.
    const queued = this.#queue[0]
    if (queued === undefined || queued.round !== queued.flow.round) return
    const { flow, ahead } = queued
    const offset = ahead.offsets[ahead.at]
    if (offset !== undefined) flow.rewind(flow.position ?? offset)
  }

  /** The next record; undefined if none is buffered. */
  nextRecord(now: Millis): AnyRecord | undefined {
    const queued = this.#head()
    if (queued === undefined) return undefined
    const { ahead } = queued
    if (ahead.at === ahead.offsets.length) return this.#readRecord(now)
    const offset = ahead.offsets[ahead.at] as number
    if (queued.chunk.isDetached) throw detached(queued.flow, offset)
    this.#hand(queued, offset, offset + 1, now)
    return ahead.records[ahead.at++]
  }

  #readRecord(now: Millis): AnyRecord | undefined {
    for (;;) {
      const queued = this.#head()
      if (queued === undefined) return undefined
      const { chunk } = queued
      const record = this.#read(queued)
      if (record === undefined) {
        if (queued.lookup !== undefined) return undefined
        this.#finish(queued)
        continue
      }
      this.#hand(queued, chunk.offset, chunk.nextOffset, now)
      if (queued.readsAhead && chunk.hasMoreInBatch) queued.ahead = readAhead(queued)
      return record
    }
  }

  /** The next batch: the records that one fetch returned for one partition, up to a size. */
  nextBatch(now: Millis, bytesMax: number): AnyBatch | undefined {
    for (;;) {
      const queued = this.#head()
      if (queued === undefined) return undefined
      const { chunk, typed } = queued
      const { topic, partition, end } = chunk
      const reader = hasRecordReader(typed)
        ? new RecordReader(chunk, queued.flow.topicId)
        : undefined
      const { records, isFull } = this.#readUpTo(queued, reader ? 0 : bytesMax)
      const first = records[0]
      if (first === undefined) {
        if (queued.lookup !== undefined) return undefined
        this.#finish(queued)
        continue
      }
      const isWhole = queued.round === queued.flow.round && queued.lookup === undefined
      const to =
        reader?.endOffset ?? (isWhole ? chunk.nextOffset : Number(records.at(-1)?.offset) + 1)
      this.#hand(queued, Number(first.offset), to, now)
      const batch = { topic, partition, records, lag: BigInt(Math.max(0, end - to)) }
      noteProducerBatches(typed, batch, chunk.bytes)
      if (reader !== undefined) noteRecordReader(batch, reader)
      const mayHaveMore = reader === undefined && isFull
      if (queued.lookup === undefined && !mayHaveMore) this.#drop(queued)
      return batch
    }
  }

  /**
   * The next step in the first partition that `accepts`; undefined if nothing of those is buffered. A partition that
   * is refused stays so until `offer`.
   */
  take(accepts: (flow: PartitionFlow) => boolean): Taken | undefined {
    let queued = this.#head()
    for (; queued !== undefined; queued = this.#head()) {
      const refused = this.#refused.get(queued.flow)
      if (refused === undefined && accepts(queued.flow)) break
      this.#queue.shift()
      if (refused === undefined) this.#refused.set(queued.flow, [queued])
      else refused.push(queued)
    }
    if (queued === undefined) return undefined
    const { flow, round, chunk } = queued
    const record = this.#readWith(queued, takenAt)
    if (queued.lookup !== undefined) return undefined
    const { nextOffset, leaderEpoch } = chunk
    flow.position = nextOffset
    if (record === undefined) this.#drop(queued)
    return { flow, round, nextOffset, leaderEpoch, record }
  }

  /** Puts the refused chunks of a partition, or those of all, back at the front of the queue. */
  offer(flow?: PartitionFlow): void {
    if (this.#refused.size === 0) return
    if (flow === undefined) {
      this.#queue = [...this.#refused.values(), this.#queue].flat()
      return this.#refused.clear()
    }
    this.#queue.unshift(...(this.#refused.get(flow) ?? []))
    this.#refused.delete(flow)
  }

  /** Drops everything queued, and what the loop holds. */
  clear(): void {
    this.offer()
    for (const queued of [...this.#queue]) this.#drop(queued)
    this.#out.flow = undefined
  }

  /** The oldest chunk that is not stale. */
  #head(): Queued | undefined {
    for (;;) {
      const queued = this.#queue[0]
      if (queued === undefined || queued.round === queued.flow.round) return queued
      this.#drop(queued)
    }
  }

  #hand({ flow, chunk }: Queued, from: number, to: number, since: Millis): void {
    const out = this.#out
    flow.position = to
    out.flow = flow
    out.round = flow.round
    out.startOffset = from
    out.doneOffset = to
    out.leaderEpoch = chunk.leaderEpoch
    out.since = since
  }

  /** The chunk has no more records: its end offset is done, once everything before it is. */
  #finish(queued: Queued): void {
    const { flow, chunk } = queued
    flow.position = chunk.nextOffset
    flow.done(chunk.nextOffset, chunk.leaderEpoch)
    this.#drop(queued)
  }

  #drop(queued: Queued): void {
    const at = this.#queue.indexOf(queued)
    if (at < 0) return
    if (at === 0) this.#queue.shift()
    else this.#queue.splice(at, 1)
    if (queued.round === queued.flow.round) queued.flow.buffered -= 1
    this.#released(queued.flow, queued.chunk)
  }

  /** So many records of the chunk, or those before an unreadable one; the next call throws for that one. */
  #readUpTo(queued: Queued, bytesMax: number): { records: AnyRecord[]; isFull: boolean } {
    const { chunk } = queued
    const records: AnyRecord[] = []
    let bytes = 0
    try {
      for (let next = this.#read(queued); next !== undefined; next = this.#read(queued)) {
        records.push(next)
        bytes += Math.max(RECORD_BYTES_MIN, chunk.recordSizeBytes)
        if (bytes >= bytesMax) return { records, isFull: true }
      }
    } catch (error) {
      if (records.length === 0) throw error
    }
    return { records, isFull: false }
  }

  #read(queued: Queued): AnyRecord | undefined {
    return this.#readWith(queued, recordAt)
  }

  #readWith<T>(queued: Queued, at: (typed: AnyTopic, chunk: FetchedChunk) => T): T | undefined {
    const { chunk, flow, typed } = queued
    if (queued.lookup === 'pending') return undefined
    const isCurrent = queued.lookup === 'done'
    const before = isCurrent ? chunk.offset : chunk.nextOffset
    queued.lookup = undefined
    try {
      if (!isCurrent && !chunk.next()) return undefined
      const lookup = lookupAt(typed, chunk, this.#lookups.signal)
      if (lookup === undefined) return at(typed, chunk)
      queued.lookup = 'pending'
      lookup.then(
        () => {
          queued.lookup = 'done'
          this.#lookups.done()
        },
        (error: unknown) => {
          const isWanted = queued.round === flow.round && this.#queue.includes(queued)
          if (isWanted) this.#lookups.failed(error)
        },
      )
      return undefined
    } catch (error) {
      // The next read fails at the same record until the application seeks past it.
      flow.rewind(Math.max(before, chunk.nextOffset - 1))
      throw error
    }
  }
}

/** The next records of the chunk's current batch, up to an unreadable one. */
function readAhead(queued: Queued): Ahead {
  const { chunk, typed } = queued
  const records: AnyRecord[] = []
  const offsets: number[] = []
  try {
    while (records.length < aheadMax && chunk.nextInBatch()) {
      records.push(recordAt(typed, chunk))
      offsets.push(chunk.offset)
    }
  } catch {
    // It is read again in its turn, and throws then.
    queued.lookup = 'done'
  }
  return { records, offsets, at: 0 }
}

/** The record at `offset` has lost its bytes, so it is fetched again for the next loop. */
function detached(flow: PartitionFlow, offset: number): ActorlogError {
  flow.rewind(offset)
  return transferred(flow, offset)
}

/** What the topic's codecs must look up before they decode the chunk's current record. */
export function lookupAt(
  typed: AnyTopic,
  chunk: FetchedChunk,
  signal: AbortSignal,
): Promise<void> | undefined {
  return (
    typed.key.prepareDecode?.(bytesToDecode(typed.key, chunk.key, chunk), signal) ??
    typed.value.prepareDecode?.(bytesToDecode(typed.value, chunk.value, chunk), signal)
  )
}

/** The chunk's current record, decoded with its topic's codecs. */
export function recordAt(typed: AnyTopic, chunk: FetchedChunk, isCopied = false): AnyRecord {
  const headers = isCopied ? copiedHeaders(chunk.recordHeaders) : chunk.recordHeaders
  const record = {
    topic: chunk.topic,
    partition: chunk.partition,
    offset: BigInt(chunk.offset),
    timestamp: new Date(chunk.timestamp),
    key: decoded(typed.key, 'key', chunk, isCopied),
    value: decoded(typed.value, 'value', chunk, isCopied),
    headers,
    leaderEpoch: chunk.leaderEpoch,
  }
  const { rawTimestamp, isLogAppendTime } = chunk
  // Not a copy, which would double the cost of each such record.
  if (isLogAppendTime) return Object.assign(record, { timestampType: 'LogAppendTime' as const })
  return rawTimestamp === undefined ? record : { ...record, rawTimestamp }
}

function takenAt(typed: AnyTopic, chunk: FetchedChunk): TakenRecord {
  const { topic, partition, offset, timestamp, key, value, headers } = chunk
  const raw = { topic, partition, offset, timestamp, key, value, headers }
  const fetched = fetchedAt(chunk)
  const decodeAgain = (): AnyRecord => fetched.decoded(typed)
  try {
    return { raw, decoded: recordAt(typed, chunk, true), decodeAgain }
  } catch (error) {
    return { raw, decoded: undefined, error, decodeAgain }
  }
}

function decoded(
  codec: Codec<never, unknown>,
  part: 'key' | 'value',
  at: FetchedChunk,
  isCopied: boolean,
): unknown {
  try {
    return part === 'key' ? decodeKey(codec, at) : decodeValue(codec, at, isCopied)
  } catch (cause) {
    const why = messageOf(cause)
    const { topic, partition, offset } = at
    throw new ActorlogError(
      'INVALID_RECORD',
      `${topic}-${partition} at offset ${offset}: ${part}: ${why}`,
      {
        errno: errorCodes.INVALID_RECORD,
        topic,
        partition,
        cause,
        hint: 'another codec wrote it; read it with codec.bytes, or seek past it',
      },
    )
  }
}

// Writes the dead letters of one share partition (KIP-1191), one batch at a time.
//
//   check the topic ─▶ (create it) ─▶ (read the originals) ─▶ produce ─▶ finished
//
// As in Kafka, a dead letter that cannot be written is given up, so that its group goes on. The share partition has
// stored these records as archiving, so after a change of leader the next one writes them, perhaps a second time.
// That needs a fetch, which may never come, so a writer also finishes its work after its partition has been unloaded.
import { sometimes } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import { errorCodes, errorOf } from '@actorlog/protocol'
import {
  type DeadLetterBatch,
  type DeadLetterCause,
  type DeadLetterRun,
  deadLetterBatch,
  type Originals,
} from './dead-letter-batch.ts'
import { type DeadLetterTopic, faultOfDeadLetterTopic } from './dead-letter-topic.ts'
import { sizeOf } from './in-flight-records.ts'
import type {
  DeadLetterEffect,
  LogRead,
  PartitionHandle,
  ShareBroker,
  ShareTime,
} from './leader-effects.ts'
import { logBatches } from './log-batches.ts'
import type { SharePartitionKey } from './state-calls.ts'

/** The pauses between attempts. Together they outlast those of Kafka, which are at most 36 s. */
const PAUSES_MS = [100, 200, 400, 800, 1600, 3200, 6400, 12_800, 12_800]
const READ_BYTES = 256 * 1024
/** With more runs waiting, the partition delivers no records. Only retention lets them outgrow the record locks. */
const RUNS_MAX = 20_000
const CAUSES: readonly DeadLetterCause[] = ['rejected', 'delivery-limit']
const UNREADABLE: Originals = { batches: [], endOffset: Number.POSITIVE_INFINITY }

/** Errors of a leader or a controller that is moving. Kafka does not retry NOT_ENOUGH_REPLICAS either. */
const RETRIED: ReadonlySet<number> = new Set([
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.LEADER_NOT_AVAILABLE,
  errorCodes.NETWORK_EXCEPTION,
  errorCodes.REQUEST_TIMED_OUT,
  errorCodes.UNKNOWN_TOPIC_ID,
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorCodes.KAFKA_STORAGE_ERROR,
  errorCodes.NOT_CONTROLLER,
  errorCodes.TOPIC_ALREADY_EXISTS,
])

/** The share partition that a writer works for. */
export interface DeadLetterSource {
  readonly key: SharePartitionKey
  readonly handle: PartitionHandle
  readonly leaderEpoch: number
  /** The dead letters of these offsets are written or given up. */
  deadLettersFinished(runs: readonly DeadLetterRun[]): void
}

/** What a writer needs of its broker. */
export interface DeadLetterHost {
  readonly broker: ShareBroker
  readonly time: ShareTime
  emit(effect: DeadLetterEffect): void
}

/** The effect whose result the writer waits for. */
type Awaited =
  | { readonly type: 'read'; readonly fetchOffset: number }
  | { readonly type: 'creation'; readonly name: string }
  | { readonly type: 'produce'; readonly name: string; readonly batch: DeadLetterBatch }

/** The dead letters of one share partition on its leader. */
export class DeadLetterWriter {
  readonly #source: DeadLetterSource
  readonly #host: DeadLetterHost
  /** In progress, in ascending order. Later runs wait, so that one read serves neighbors. */
  #current: DeadLetterRun[] = []
  #waiting: DeadLetterRun[] = []
  /** Begins at the first offset of `#current`. */
  #originals: Originals | undefined
  #awaited: Awaited | undefined
  #failures = 0
  #retryAt: Millis | undefined
  #isDetached = false
  /** Remembered, since the topic may be deleted while its dead letters wait. */
  #topicName: string | undefined

  constructor(source: DeadLetterSource, host: DeadLetterHost) {
    this.#source = source
    this.#host = host
  }

  get isIdle(): boolean {
    return this.#current.length + this.#waiting.length === 0
  }

  get isFull(): boolean {
    return this.#current.length + this.#waiting.length > RUNS_MAX
  }

  /** `proceed` must be called at this time. */
  get retryAt(): Millis {
    return this.#retryAt ?? Number.POSITIVE_INFINITY
  }

  add(runs: readonly DeadLetterRun[]): void {
    if (runs.length > 0) this.#topicName ??= this.#host.broker.topicName(this.#source.key.topicId)
    for (const run of runs) this.#waiting.push(run)
  }

  /** The share partition has been unloaded. Its log is read only as long as this broker can do that. */
  detach(): void {
    this.#isDetached = true
  }

  /** Takes the next step, unless the writer waits for a result or for the end of a pause. */
  proceed(): void {
    while (this.#awaited === undefined && !this.isIdle) {
      if (this.#retryAt !== undefined && this.#host.time.now < this.#retryAt) return
      this.#retryAt = undefined
      if (this.#current.length === 0) {
        this.#current = this.#waiting.sort((a, b) => a.firstOffset - b.firstOffset)
        this.#waiting = []
      }
      this.#attempt()
    }
  }

  originalsRead({ errorCode, logStartOffset, records }: LogRead): void {
    if (this.#awaited?.type !== 'read') return
    const { fetchOffset } = this.#awaited
    this.#awaited = undefined
    const batches = errorCode === errorCodes.NONE ? logBatches(records, null) : []
    const endOffset = (batches.at(-1)?.lastOffset ?? -1) + 1
    if (fetchOffset < endOffset) this.#originals = { batches, endOffset }
    else if (fetchOffset < logStartOffset) this.#originals = { batches, endOffset: logStartOffset }
    // The high watermark of a new leader may still be below the offset.
    else if (errorCode !== errorCodes.OFFSET_OUT_OF_RANGE && this.#isLeader() && this.#pause())
      return
    else this.#originals = UNREADABLE
    this.#failures = 0
  }

  /** The result of `createDeadLetterTopic` or `produceDeadLetters`. */
  answered(errorCode: number): void {
    const awaited = this.#awaited
    if (awaited === undefined || awaited.type === 'read') return
    this.#awaited = undefined
    const { name } = awaited
    if (RETRIED.has(errorCode)) this.#retry(name, errorCode)
    else if (awaited.type === 'produce') {
      const { lastOffset, uncopied } = awaited.batch
      if (errorCode === errorCodes.NONE) this.#finish(name, lastOffset, undefined, uncopied)
      else this.#finish(name, lastOffset, `the write failed with ${errorOf(errorCode).name}`)
    } else if (errorCode !== errorCodes.NONE)
      this.#giveUp(name, `the creation of the topic failed with ${errorOf(errorCode).name}`)
    // This broker may learn of the new topic only after the controller's response.
    else if (this.#host.broker.deadLetterTopic(name) === undefined)
      this.#retry(name, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  }

  /** Reads the settings and the metadata again, because they may have changed since the last attempt. */
  #attempt(): void {
    const { broker } = this.#host
    const { key, handle } = this.#source
    const { deadLetterTopicName: name, copiesRecords } = broker.settings(key.groupId)
    const topic = broker.deadLetterTopic(name)
    const fault = faultOfDeadLetterTopic(name, topic, broker.deadLetterPolicy())
    if (fault !== undefined) this.#giveUp(name, fault)
    else if (copiesRecords && this.#originals === undefined) this.#read()
    else if (topic !== undefined)
      this.#produce(name, topic, copiesRecords ? this.#originals : undefined)
    else {
      this.#awaited = { type: 'creation', name }
      this.#host.emit({ type: 'createDeadLetterTopic', handle, name })
    }
  }

  #isLeader(): boolean {
    const { topicId, partition } = this.#source.key
    return this.#host.broker.leadership(topicId, partition).errorCode === errorCodes.NONE
  }

  #read(): void {
    const { key, handle } = this.#source
    const { leaderEpoch } = this.#isDetached
      ? this.#host.broker.leadership(key.topicId, key.partition)
      : this.#source
    const fetchOffset = this.#current[0]?.firstOffset ?? 0
    this.#awaited = { type: 'read', fetchOffset }
    this.#host.emit({
      type: 'readOriginals',
      handle,
      topicId: key.topicId,
      partition: key.partition,
      leaderEpoch,
      fetchOffset,
      minBytes: 1,
      maxBytes: READ_BYTES,
      readCommitted: false,
    })
  }

  #produce(name: string, topic: DeadLetterTopic, originals: Originals | undefined): void {
    const { key, handle } = this.#source
    const partition = key.partition % topic.partitions.length
    const leaderId = topic.partitions[partition]?.leader ?? -1
    if (leaderId < 0) return this.#retry(name, errorCodes.LEADER_NOT_AVAILABLE)
    const batch = deadLetterBatch(this.#current, originals, {
      groupId: key.groupId,
      topic: this.#topicName ?? key.topicId,
      partition: key.partition,
      timestamp: Math.floor(this.#host.time.timestamp),
      maxMessageBytes: topic.maxMessageBytes,
    })
    this.#awaited = { type: 'produce', name, batch }
    const target = { topicId: topic.id, partition, leaderId }
    this.#host.emit({ type: 'produceDeadLetters', handle, ...target, records: batch.records })
  }

  #retry(name: string, errorCode: number): void {
    if (this.#pause()) return sometimes('deadLetters.retried')
    const attempts = PAUSES_MS.length + 1
    this.#giveUp(name, `${attempts} attempts failed, the last with ${errorOf(errorCode).name}`)
  }

  /** False if the attempts are used up. */
  #pause(): boolean {
    const pauseMs = PAUSES_MS[this.#failures++]
    if (pauseMs !== undefined) this.#retryAt = this.#host.time.now + pauseMs
    return pauseMs !== undefined
  }

  #giveUp(name: string, failure: string): void {
    this.#finish(name, Number.POSITIVE_INFINITY, failure)
  }

  /** Ends the work on the offsets up to `lastOffset`. */
  #finish(
    deadLetterTopic: string,
    lastOffset: number,
    failure: string | undefined,
    uncopied: readonly number[] = [],
  ): void {
    const finished = this.#current
      .filter((run) => run.firstOffset <= lastOffset)
      .map((run) => ({ ...run, lastOffset: Math.min(run.lastOffset, lastOffset) }))
    this.#current = this.#current
      .filter((run) => run.lastOffset > lastOffset)
      .map((run) => ({ ...run, firstOffset: Math.max(run.firstOffset, lastOffset + 1) }))
    this.#originals = undefined
    this.#failures = 0
    for (const cause of CAUSES) {
      const runs = finished.filter((run) => run.cause === cause)
      const [first, last] = [runs[0], runs.at(-1)]
      if (first === undefined || last === undefined) continue
      const report = {
        ...this.#source.key,
        deadLetterTopic,
        cause,
        firstOffset: first.firstOffset,
        lastOffset: last.lastOffset,
        records: runs.reduce((sum, run) => sum + sizeOf(run), 0),
        uncopied: countWithin(runs, uncopied),
        failure,
      }
      this.#host.emit({ type: 'reportDeadLetters', report })
    }
    if (!this.#isDetached) this.#source.deadLettersFinished(finished)
  }
}

/** How many of the offsets lie in one of the runs; both lists ascend. */
function countWithin(runs: readonly DeadLetterRun[], offsets: readonly number[]): number {
  let index = 0
  return offsets.filter((offset) => {
    while ((runs[index]?.lastOffset ?? offset) < offset) index += 1
    return (runs[index]?.firstOffset ?? Number.POSITIVE_INFINITY) <= offset
  }).length
}

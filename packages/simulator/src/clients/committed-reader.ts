// Reads the committed records of a topic and the stable offsets of groups, as an application that wants each once.

import type { ClientParts } from '@actorlog/chaos/clients'
import { fetchApi, offsetFetchApi } from '@actorlog/protocol/client'
import { forEachBatch, RecordBatch, readEndTransactionMarker, readRecords } from '@actorlog/records'
import type { CommittedReadOperation, History } from '@actorlog/simulator-checkers/history'
import { runSteps, type Steps } from './steps.ts'
import { type Answer, groupOf, TransactionCalls } from './transaction-calls.ts'

/** Small, so that responses begin and end within transactions. */
const PARTITION_BYTES = 1_000
/** How often the final read asks a partition whose last transaction is open before it takes that to hang. */
const UNSTABLE_LOOKS_MAX = 100

/** What to read. */
export interface CommittedReaderOptions {
  readonly workload: string
  readonly topic: string
  readonly partitions: number
  readonly transactionalIds: readonly string[]
}

interface Polled {
  readonly values: readonly string[]
  readonly lastStableOffset: number
  readonly highWatermark: number
}

/** One reader; it starts at the beginning of each partition. */
export class CommittedReader {
  isBusy = false
  readonly #history: History
  readonly #options: CommittedReaderOptions
  readonly #calls: TransactionCalls
  readonly #positions = new Map<number, number>()
  #operation: CommittedReadOperation | undefined
  #isClosed = false

  constructor(parts: ClientParts, history: History, options: CommittedReaderOptions) {
    this.#history = history
    this.#options = options
    this.#calls = new TransactionCalls(parts)
  }

  /** Reads on in one partition, and looks at one group's offset. */
  look(ordinal: number): void {
    if (!this.isBusy) runSteps(this.#look(ordinal), () => this.#isClosed)
  }

  /** Fences all producers, then reads everything. */
  readAll(): void {
    runSteps(this.#readAll(), () => this.#isClosed)
  }

  /** A read that is running ends now: left open, it would look like one that the cluster never answered. */
  close(): void {
    this.#isClosed = true
    this.#calls.parts.caller.close()
    if (this.#operation?.outcome === 'open') this.#history.end(this.#operation, 'info')
  }

  *#look(ordinal: number): Steps<void> {
    const { partitions, transactionalIds: ids } = this.#options
    const operation = this.#begin(ordinal, false)
    const id = ids[ordinal % ids.length] ?? ''
    operation.values = (yield* this.#poll(ordinal % partitions)).response?.values ?? []
    const { response: mark } = yield* this.#mark(id, false)
    this.#history.end(operation, 'ok', { marks: mark === undefined ? {} : { [id]: mark } })
    this.isBusy = false
  }

  *#readAll(): Steps<void> {
    const operation = this.#begin(-1, true)
    const error = yield* this.#fill(operation)
    this.#history.end(operation, error === undefined ? 'ok' : 'fail', { error })
    this.isBusy = false
  }

  /** Returns what kept it from reading everything. */
  *#fill(operation: CommittedReadOperation): Steps<string | undefined> {
    const { topic, partitions, transactionalIds } = this.#options
    for (const id of transactionalIds) {
      const { error } = yield* this.#calls.init(id)
      if (error !== undefined) return `${id} cannot be taken over: ${error}`
    }
    const values: string[] = []
    operation.values = values
    for (let partition = 0, looks = 0; partition < partitions;) {
      const { response, error } = yield* this.#poll(partition)
      if (response === undefined) return `${topic}-${partition} cannot be read: ${error}`
      values.push(...response.values)
      const position = this.#positions.get(partition) ?? 0
      if (position >= response.highWatermark) partition += 1
      else if (response.values.length > 0) continue
      else if (++looks > UNSTABLE_LOOKS_MAX * partitions) {
        return `${topic}-${partition} has a transaction open at offset ${response.lastStableOffset}`
      } else if (position >= response.lastStableOffset) yield* this.#calls.pause()
    }
    for (const id of transactionalIds) {
      const { response, error } = yield* this.#mark(id, true)
      if (response === undefined) return `the offset of ${groupOf(id)} cannot be read: ${error}`
      operation.marks = { ...operation.marks, [id]: response }
    }
    return undefined
  }

  #begin(ordinal: number, isFinal: boolean): CommittedReadOperation {
    const { client } = this.#calls.parts
    const { workload } = this.#options
    this.isBusy = true
    this.#operation = this.#history.called<CommittedReadOperation>({
      f: 'committedRead',
      client,
      workload,
      ordinal,
      isFinal,
      values: [],
      marks: {},
    })
    return this.#operation
  }

  *#poll(partition: number): Steps<Answer<Polled>> {
    const { topic } = this.#options
    const fetchOffset = this.#positions.get(partition) ?? 0
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: PARTITION_BYTES }]
    const { response, error } = yield* this.#calls.call(
      { topic, partition },
      {
        api: fetchApi,
        apiVersion: 12,
        body: { maxWaitMs: 0, minBytes: 0, isolationLevel: 1, topics: [{ topic, partitions }] },
        errorOf: (it) => it.errorCode || it.responses[0]?.partitions[0]?.errorCode,
      },
    )
    const found = response?.responses[0]?.partitions[0]
    if (found === undefined) return { error: error ?? 'no partition' }
    const { values, nextOffset } = committedValues(found.records, found.abortedTransactions ?? [])
    this.#positions.set(partition, Math.max(fetchOffset, nextOffset))
    return { response: { ...found, values } }
  }

  *#mark(transactionalId: string, requireStable: boolean): Steps<Answer<string>> {
    const group = groupOf(transactionalId)
    const topics = [{ name: this.#options.topic, partitionIndexes: [0] }]
    const { response, error } = yield* this.#calls.call(
      { group },
      {
        api: offsetFetchApi,
        apiVersion: 7,
        body: { groupId: group, topics, requireStable },
        errorOf: (it) => it.errorCode || it.topics[0]?.partitions[0]?.errorCode,
      },
    )
    if (response === undefined) return { error }
    return { response: response.topics[0]?.partitions[0]?.metadata ?? '' }
  }
}

/** A producer's batches are skipped from the first offset of an aborted transaction to its marker. */
function committedValues(
  records: Uint8Array | null,
  aborted: readonly { readonly producerId: number; readonly firstOffset: number }[],
): { readonly values: string[]; readonly nextOffset: number } {
  const bytes = records ?? new Uint8Array(0)
  const values: string[] = []
  const skipped = new Set<number>()
  let [ahead, nextOffset, isIntact] = [aborted, 0, true]
  forEachBatch(bytes, 0, bytes.length, (at) => {
    isIntact &&= RecordBatch.crcMatches(bytes, at)
    if (!isIntact) return
    nextOffset = RecordBatch.nextOffset(bytes, at)
    for (const { producerId, firstOffset } of ahead)
      if (firstOffset < nextOffset) skipped.add(producerId)
    ahead = ahead.filter(({ firstOffset }) => firstOffset >= nextOffset)
    const producerId = RecordBatch.producerId(bytes, at)
    if (RecordBatch.isControl(bytes, at)) {
      if (readEndTransactionMarker(bytes, at)?.type === 'abort') skipped.delete(producerId)
    } else if (!skipped.has(producerId)) {
      for (const { value } of readRecords(bytes, at).records)
        values.push(new TextDecoder().decode(value ?? undefined))
    }
  })
  return { values, nextOffset }
}

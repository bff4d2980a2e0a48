// A producer that runs one transaction at a time, in either protocol. It also does what proper ones only do by
// accident: it abandons transactions, goes on after it was fenced, and sends a record after the end.

import type { ClientParts } from '@actorlog/chaos/clients'
import {
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  endTxnApi,
  produceApi,
  txnOffsetCommitApi,
} from '@actorlog/protocol/client'
import { BatchBuilder } from '@actorlog/records'
import type {
  History,
  InitOperation,
  PlacedValue,
  TransactionOperation,
} from '@actorlog/simulator-checkers/history'
import { runSteps, type Steps } from './steps.ts'
import { groupOf, TransactionCalls } from './transaction-calls.ts'

const REPLICATION_MS = 4_000
const VERSIONS = {
  old: { produce: 9, txnOffsetCommit: 3, endTxn: 3 },
  new: { produce: 12, txnOffsetCommit: 5, endTxn: 5 },
}

/** Who the producer is. */
export interface TransactionalOptions {
  readonly workload: string
  readonly topic: string
  readonly transactionalId: string
  readonly isOldProtocol: boolean
  /** Virtual time since the start. */
  nowUs(): number
}

/** What one transaction is to do. */
export interface TransactionPlan {
  readonly ordinal: number
  readonly values: readonly PlacedValue[]
  readonly mark: string | undefined
  readonly ending: 'commit' | 'abort' | 'abandon'
  /** The time between its last record and its end. */
  readonly thinkMs: number
  readonly lateValue: string | undefined
}

interface Session {
  readonly init: number
  producer: { readonly producerId: number; readonly producerEpoch: number }
  /** The next sequence number of each partition. */
  sequences: Map<number, number>
}

/** One producer of a transactional id. */
export class TransactionalProducer {
  readonly #history: History
  readonly #options: TransactionalOptions
  readonly #calls: TransactionCalls
  readonly #versions: (typeof VERSIONS)['old']
  #session: Session | undefined
  #operation: InitOperation | TransactionOperation | undefined
  #isBusy = false
  #isClosed = false

  constructor(parts: ClientParts, history: History, options: TransactionalOptions) {
    this.#history = history
    this.#options = options
    this.#calls = new TransactionCalls(parts)
    this.#versions = options.isOldProtocol ? VERSIONS.old : VERSIONS.new
  }

  /** Runs the transaction, unless the last one is still running. */
  run(plan: TransactionPlan): void {
    if (!this.#isBusy) runSteps(this.#run(plan), () => this.#isClosed)
  }

  /** An operation that is running ends now: left open, it would look like one that the cluster never answered. */
  close(): void {
    this.#isClosed = true
    this.#calls.parts.caller.close()
    if (this.#operation?.outcome === 'open') this.#history.end(this.#operation, 'info')
  }

  *#run(plan: TransactionPlan): Steps<void> {
    this.#isBusy = true
    const { unanswered } = this.#calls
    const session = this.#session ?? (yield* this.#init(plan.ordinal))
    const isClean = session !== undefined && (yield* this.#transact(plan, session))
    // In the old protocol, a request that arrives late would be taken for one of the next transaction.
    const mayArriveLate = this.#options.isOldProtocol && this.#calls.unanswered > unanswered
    this.#session = isClean && !mayArriveLate ? session : undefined
    this.#isBusy = false
  }

  *#init(ordinal: number): Steps<Session | undefined> {
    const { workload, transactionalId } = this.#options
    const { client } = this.#calls.parts
    const operation = this.#history.called<InitOperation>({
      f: 'init',
      client,
      workload,
      ordinal,
      transactionalId,
    })
    this.#operation = operation
    const { response, error } = yield* this.#calls.init(transactionalId)
    this.#history.end(operation, response === undefined ? 'info' : 'ok', { error })
    if (response === undefined) return undefined
    const { producerId, producerEpoch } = response
    return { init: operation.index, producer: { producerId, producerEpoch }, sequences: new Map() }
  }

  /** Returns whether the session can go on. */
  *#transact(plan: TransactionPlan, session: Session): Steps<boolean> {
    const { workload, transactionalId, isOldProtocol } = this.#options
    const { ordinal, values, mark, lateValue } = plan
    const operation = this.#history.called<TransactionOperation>({
      ...{ f: 'transaction', client: this.#calls.parts.client, workload, ordinal, transactionalId },
      ...{ init: session.init, isOldProtocol, values, mark, lateValue, commitAtUs: undefined },
    })
    this.#operation = operation
    const writeError = yield* this.#write(plan, session)
    if (plan.thinkMs > 0) yield* this.#calls.pause(plan.thinkMs)
    const committed = writeError === undefined && plan.ending === 'commit'
    if (committed) operation.commitAtUs = this.#options.nowUs()
    else this.#history.end(operation, 'fail', { error: writeError })
    if (plan.ending === 'abandon') return false
    const body = { transactionalId, ...session.producer, committed }
    const { response, error } = yield* this.#calls.call(
      { transactionalId },
      { api: endTxnApi, apiVersion: this.#versions.endTxn, body, errorOf: (it) => it.errorCode },
    )
    if (committed) this.#history.end(operation, response === undefined ? 'info' : 'ok', { error })
    if (response === undefined) return false
    const { partition = 0 } = values[0] ?? {}
    if (lateValue !== undefined) yield* this.#send({ partition, value: lateValue }, session)
    if (isOldProtocol) return writeError === undefined
    session.producer = { producerId: response.producerId, producerEpoch: response.producerEpoch }
    session.sequences = new Map()
    return true
  }

  /** Returns the first error. */
  *#write({ values, mark, ordinal }: TransactionPlan, session: Session): Steps<string | undefined> {
    let error = this.#options.isOldProtocol ? yield* this.#add(values, session) : undefined
    for (const value of values) error ??= yield* this.#send(value, session)
    if (mark !== undefined) error ??= yield* this.#commitOffset(ordinal, mark, session)
    return error
  }

  *#add(values: readonly PlacedValue[], { producer }: Session): Steps<string | undefined> {
    const { transactionalId, topic } = this.#options
    const body = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producer.producerId,
      v3AndBelowProducerEpoch: producer.producerEpoch,
      v3AndBelowTopics: [
        { name: topic, partitions: [...new Set(values.map((it) => it.partition))] },
      ],
    }
    const { error } = yield* this.#calls.call(
      { transactionalId },
      {
        api: addPartitionsToTxnApi,
        apiVersion: 3,
        body,
        errorOf: (it) => it.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode,
      },
    )
    return error
  }

  *#send({ partition, value }: PlacedValue, session: Session): Steps<string | undefined> {
    const { transactionalId, topic } = this.#options
    const baseSequence = session.sequences.get(partition) ?? 0
    const builder = new BatchBuilder(256)
    builder.append(this.#calls.parts.doors.clock.timestamp(), null, new TextEncoder().encode(value))
    const records = builder.build({ ...session.producer, baseSequence, transactional: true })
    const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }]
    const { error } = yield* this.#calls.call(
      { topic, partition },
      {
        api: produceApi,
        apiVersion: this.#versions.produce,
        body: { transactionalId, acks: -1, timeoutMs: REPLICATION_MS, topicData },
        errorOf: (it) => it.responses[0]?.partitionResponses[0]?.errorCode,
      },
    )
    if (error === undefined) session.sequences.set(partition, baseSequence + 1)
    return error
  }

  *#commitOffset(offset: number, mark: string, { producer }: Session): Steps<string | undefined> {
    const { transactionalId, topic, isOldProtocol } = this.#options
    const group = groupOf(transactionalId)
    const whose = { transactionalId, ...producer, groupId: group }
    if (isOldProtocol) {
      const { error } = yield* this.#calls.call(
        { transactionalId },
        { api: addOffsetsToTxnApi, apiVersion: 3, body: whose, errorOf: (it) => it.errorCode },
      )
      if (error !== undefined) return error
    }
    const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: mark }]
    const { error } = yield* this.#calls.call(
      { group },
      {
        api: txnOffsetCommitApi,
        apiVersion: this.#versions.txnOffsetCommit,
        body: { ...whose, topics: [{ name: topic, partitions }] },
        errorOf: (it) => it.topics[0]?.partitions[0]?.errorCode,
      },
    )
    return error
  }
}

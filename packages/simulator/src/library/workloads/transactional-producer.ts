// The library's transactions: committed, aborted, left open too long, and overtaken by a producer with the same id.
import { OFFSETS_TOPIC, pick } from '@actorlog/chaos/plan'
import { ActorlogError, type Client, type Producer, type Transaction } from '@actorlog/client'
import type { Random } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/runtime/actors'
import { checkTransactions, type ToldTransaction } from '../checkers/c81-transaction-outcome.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from '../library-workload.ts'
import { Service } from '../process/service.ts'
import type { SimProcess } from '../process/sim-process.ts'
import {
  deposedLeader,
  FLAG,
  isSilent,
  lostAnswers,
  PARTITIONS,
  RATE,
  TRANSACTIONS_TOPIC,
} from './choices.ts'
import { CHANGE, type ChangeParams, TopicChanges } from './topic-changes.ts'

type TransactionParams = ChangeParams & {
  readonly partitions: number
  /** A producer whose transaction takes long is replaced, and goes on. */
  readonly hasRivals: boolean
  readonly sendsOffsets: boolean
  readonly refuses: boolean
}

/** The producer that gets the next transaction. */
interface Writer {
  readonly client: Client
  producer: Producer
  /** When its transaction began; undefined without one. */
  busySinceUs: number | undefined
}

const TIMEOUT_MS = 5_000
const DELIVERY_MS = 10_000
const PATIENCE_US = 1_000_000
const BATCH_BYTES_MAX = 700
const VALUE_BYTES = 100
const RECORDS_MAX = 10
const KEYS = 5
const ABORT_RATE = 0.2
const RARE = 0.02
const RETRY_MS = 500
/** Codes that the manual explains as aborted, unless the error's `outcome` says otherwise. */
const ABORTED = ['PRODUCER_FENCED', 'TRANSACTION_ABORTED']

export const transactionalProducer: LibraryKind<TransactionParams> = {
  name: 'transactional-producer',
  summary: "the library's transactions, with offsets and rivals",
  params: {
    rate: RATE,
    partitions: PARTITIONS,
    hasRivals: FLAG,
    sendsOffsets: FLAG,
    refuses: FLAG,

    change: CHANGE,
  },
  calls: {
    often: ['Produce', 'EndTxn'],
    seldom: ['InitProducerId', 'FindCoordinator', 'AddPartitionsToTxn', 'TxnOffsetCommit'],
  },
  stateTopics: [TRANSACTIONS_TOPIC, OFFSETS_TOPIC],
  topics: (id, { partitions, refuses }) => {
    const config = refuses ? { 'max.message.bytes': String(BATCH_BYTES_MAX) } : {}
    return [{ name: `${id}-records`, partitions, config }]
  },
  aimedFaults: (id) => [lostAnswers('EndTxn'), deposedLeader(`${id}-records`)],
  start: (stage, params) => new Transacting(stage, params),
}

class Transacting implements RunningLibraryWorkload {
  readonly #stage: LibraryStage
  readonly #params: TransactionParams
  readonly #topic: string
  readonly #service: Service<Writer>
  readonly #changes: TopicChanges
  readonly #transactions: ToldTransaction[] = []
  /** A transaction has been committed after the last operation. */
  #isWorking = false

  constructor(stage: LibraryStage, params: TransactionParams) {
    this.#stage = stage
    this.#params = params
    this.#topic = `${stage.id}-records`
    this.#changes = new TopicChanges(stage, this.#topic, params)
    this.#service = new Service<Writer>(stage, async (client) => {
      return { client, producer: this.#producer(client), busySinceUs: undefined }
    })
  }

  operate(ordinal: number, isCalm: boolean): void {
    const { rate, hasRivals } = this.#params
    if (!isCalm) this.#changes.operate(ordinal)
    if (isSilent(this.#stage, ordinal, rate)) return
    const random = this.#stage.random(`op/${ordinal}`)
    this.#service.use(async (writer, process) => {
      const { nowUs } = this.#stage
      if (writer.busySinceUs !== undefined) {
        if (!hasRivals || isCalm || nowUs - writer.busySinceUs < PATIENCE_US) return
        process.tell('replaces its producer')
        writer.producer = this.#producer(writer.client)
      }
      const { producer } = writer
      writer.busySinceUs = nowUs
      const isUsable = await this.#transact(producer, { ordinal, random, process, isCalm })
      if (writer.producer === producer) {
        writer.busySinceUs = undefined
        if (isUsable) return
        writer.producer = this.#producer(writer.client)
      }
      await producer.close().catch((error: unknown) => this.#stage.caught(error))
    })
  }

  hold(): void {
    if (this.#isWorking) return
    this.#stage.later(RETRY_MS, () => this.hold())
    if (this.#service.calls > 0) return
    this.#service.use(async ({ producer }) => {
      const transaction = await producer.transaction()
      await transaction.send(this.#topic, { value: 'last' })
      await transaction.commit()
      this.#isWorking = true
    })
  }

  unsettled(): readonly string[] {
    if (this.#service.calls > 0) return [`a transaction of ${this.#stage.id} has not ended`]
    if (!this.#isWorking) return [`transactions of ${this.#stage.id} still fail`]
    return this.#stage
      .logs(this.#topic)
      .filter((log) => !log.isDeleted && log.records.some(({ status }) => status === 'open'))
      .map(({ topic, partition }) => `${topic}-${partition} has an open transaction`)
  }

  check(): readonly Violation[] {
    const { commits, faultSpans } = this.#stage
    const logs = this.#stage.logs(this.#topic)
    return checkTransactions({ transactions: this.#transactions, logs, commits, faultSpans })
  }

  #producer(client: Client): Producer {
    return client.producer({
      transactionalId: this.#stage.id,
      transactionTimeout: TIMEOUT_MS,
      deliveryTimeout: DELIVERY_MS,
    })
  }

  /** Resolves with whether the producer can go on. */
  async #transact(producer: Producer, step: Step): Promise<boolean> {
    const { ordinal, random, process } = step
    const told: ToldTransaction = {
      name: `t${ordinal} of client-${process.id}`,
      calledAtUs: this.#stage.nowUs,
      records: new Map(),
      isCommitCalled: false,
      isCommitted: false,
    }
    const failed = (error: unknown): false => {
      this.#stage.caught(error)
      if (error instanceof ActorlogError && isAborted(error)) told.abortedBy ??= error.code
      process.tell(`transaction t${ordinal}: ${messageOf(error)}`)
      return false
    }
    const transaction = await producer.transaction().catch(failed)
    if (transaction === false) return false
    this.#transactions.push(told)
    await this.#write(transaction, told, { ...step, failed })
    const abort = async (): Promise<boolean> => {
      await transaction.abort()
      told.abortedBy ??= 'abort() resolved'
      return true
    }
    const commit = async (): Promise<boolean> => {
      told.isCommitCalled = true
      await transaction.commit(random.next() < ABORT_RATE ? { timeout: RETRY_MS } : {})
      told.isCommitted = true
      return true
    }
    let hasEnded = await (random.next() < ABORT_RATE ? abort() : commit()).catch(failed)
    if (!hasEnded && told.abortedBy === undefined)
      hasEnded = await pick([commit, commit, abort], random)().catch(failed)
    told.endedAtUs = this.#stage.nowUs
    const outcome = told.isCommitted ? 'ok' : told.abortedBy === undefined ? 'info' : 'fail'
    process.tell(`transaction t${ordinal}: ${OUTCOMES[outcome]}`)
    this.#stage.ended('send', outcome, told.isCommitted ? told.records.size : 0)
    return hasEnded || (told.abortedBy !== undefined && told.abortedBy !== 'PRODUCER_FENCED')
  }

  async #write(
    transaction: Transaction,
    told: ToldTransaction,
    step: Step & { readonly failed: (error: unknown) => unknown },
  ): Promise<void> {
    const { ordinal, random, process, isCalm, failed } = step
    const { refuses, sendsOffsets } = this.#params
    const calls = Array.from({ length: 1 + random.below(RECORDS_MAX) }, async (_, at) => {
      const value = `v${ordinal}.${at}`
      const bytes = refuses && random.next() < RARE ? BATCH_BYTES_MAX : VALUE_BYTES
      const record = { key: `k${random.below(KEYS)}`, value: value.padEnd(bytes) }
      told.records.set(value, undefined)
      const { partition, offset } = await transaction.send(this.#topic, record)
      told.records.set(value, { partition, offset: Number(offset) })
    })
    if (sendsOffsets) {
      told.groupOffset = ordinal
      const offsets = [{ topic: this.#topic, partition: 0, offset: BigInt(ordinal) }]
      calls.push(transaction.sendOffsets({ group: this.#stage.id, offsets }))
    }
    const sent = Promise.all(calls.map((call) => call.catch(failed)))
    // Sends need not be awaited before the commit.
    if (random.below(2) === 0) await sent
    if (!isCalm && random.next() < RARE) await process.sleep(TIMEOUT_MS * (1 + random.next()))
  }
}

interface Step {
  readonly ordinal: number
  readonly random: Random
  readonly process: SimProcess
  readonly isCalm: boolean
}

const OUTCOMES = { ok: 'committed', fail: 'aborted', info: 'outcome unknown' }

function isAborted({ outcome, code }: ActorlogError): boolean {
  return outcome === undefined ? ABORTED.includes(code) : outcome === 'aborted'
}

// Transactions over the partitions of a topic of their own, some with offsets. Two producers share each transactional
// id and fence each other. A reader follows the committed records; at the end another one reads them all.

import type { JsonFields } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import { Administrator } from '../clients/administrator.ts'
import { CommittedReader } from '../clients/committed-reader.ts'
import { Lives } from '../clients/lives.ts'
import { TransactionalProducer, type TransactionPlan } from '../clients/transactional-producer.ts'
import { Pace } from './pace.ts'
import type { RunningWorkload, Stage, WorkloadKind } from './workload.ts'

/** The number of transactional ids, and their pace. */
export interface TransactionsParams extends JsonFields {
  readonly ids: number
  /** Transactions per second of virtual time, of all ids together. */
  readonly rate: number
}

const MS_PER_SECOND = 1000
const PARTITIONS = 3
const REPLICAS_MAX = 3
const VALUES_MAX = 4
const LOOK_MS = 200
/** Longer than the timeout of a transaction. */
const THINK_MS_MAX = 6_000
/** How long the final read is waited for. */
const FINAL_MS = 40_000

/** Commits, aborts and abandons transactions. */
export const transactions: WorkloadKind<TransactionsParams> = {
  name: 'transactions',
  summary: 'rival producers commit, abort and abandon transactions, in both protocols',
  params: {
    ids: { type: 'number', min: 1, max: 4, mild: 2 },
    rate: { type: 'number', min: 2, max: 20, mild: 5 },
  },
  calls: {
    often: ['Produce', 'Fetch', 'EndTxn', 'OffsetFetch'],
    seldom: ['InitProducerId', 'TxnOffsetCommit'],
  },
  start: (stage, plan) => new Transactions(stage, plan.id, plan.params),
}

class Transactions implements RunningWorkload {
  readonly #stage: Stage
  readonly #reading: ConstructorParameters<typeof CommittedReader>[2]
  readonly #administrator: Lives<Administrator>
  /** The two producers of each id. */
  readonly #producers: readonly (readonly Lives<TransactionalProducer>[])[]
  readonly #reader: Lives<CommittedReader>
  readonly #paces: readonly Pace[]
  #final: { readonly reader: CommittedReader; readonly untilMs: number } | undefined
  #hasTopic = false

  constructor(stage: Stage, workload: string, params: TransactionsParams) {
    const { history } = stage
    const topic = `transacted-${workload}`
    const transactionalIds = Array.from({ length: params.ids }, (_, at) => `${workload}-${at}`)
    this.#stage = stage
    this.#reading = { workload, topic, partitions: PARTITIONS, transactionalIds }
    this.#administrator = new Lives(stage, 'newest', (parts) => {
      parts.caller.onMetadata(() => {
        this.#hasTopic ||= parts.caller.topicIdOf(topic) !== undefined
      })
      return new Administrator(parts, history, workload)
    })
    const nowUs = (): number => stage.nowMs * MS_PER_SECOND
    this.#producers = transactionalIds.map((transactionalId) =>
      [0, 1].map((rival) => {
        const isOldProtocol =
          stage.isKafka3 || stage.random(`protocol/${transactionalId}/${rival}`).below(2) === 0
        const options = { workload, topic, transactionalId, isOldProtocol, nowUs }
        return new Lives(
          stage,
          'newest',
          (parts) => new TransactionalProducer(parts, history, options),
        )
      }),
    )
    this.#reader = new Lives(
      stage,
      'newest',
      (parts) => new CommittedReader(parts, history, this.#reading),
    )
    this.#paces = [
      new Pace(stage, { key: 'look', gapMs: LOOK_MS, act: (_, ordinal) => this.#look(ordinal) }),
      new Pace(stage, {
        key: 'op',
        gapMs: MS_PER_SECOND / params.rate,
        act: (random, ordinal) => this.#transact(random, ordinal),
      }),
    ]
  }

  calm(): void {}

  hold(): void {
    this.#stop()
    if (this.#final !== undefined || !this.#hasTopic) return
    const stage = this.#stage
    const reader = new CommittedReader(stage.openClient('newest'), stage.history, this.#reading)
    this.#final = { reader, untilMs: stage.nowMs + FINAL_MS }
    reader.readAll()
  }

  /** Only delays the end of the run: whether an unfinished read is a finding depends on the faults (C25). */
  unsettled(): readonly string[] {
    const isReading = this.#final?.reader.isBusy === true && this.#stage.nowMs < this.#final.untilMs
    return isReading ? [`${this.#reading.topic} is not read to its end`] : []
  }

  close(): void {
    this.#stop()
    this.#final?.reader.close()
  }

  #stop(): void {
    for (const pace of this.#paces) pace.hold()
    for (const client of [...this.#producers.flat(), this.#reader, this.#administrator])
      client.close()
  }

  #look(ordinal: number): void {
    if (this.#hasTopic) return this.#reader.client?.look(ordinal)
    const administrator = this.#administrator.client
    const replicas = Math.min(REPLICAS_MAX, this.#stage.brokers)
    // A clock that jumps must not make the records old.
    const shape = { partitions: PARTITIONS, replicas, config: { 'retention.ms': '-1' } }
    administrator?.ask({ type: 'createTopic', topic: this.#reading.topic, ...shape }, () =>
      administrator.refresh(),
    )
  }

  #transact(random: Random, ordinal: number): void {
    if (!this.#hasTopic || !this.#stage.wants(ordinal)) return
    const rivals = this.#producers[random.below(this.#producers.length)]
    const producer = rivals?.[random.below(8) === 0 ? 1 : 0]
    producer?.client?.run(drawTransaction(random, `${this.#reading.workload}/${ordinal}`, ordinal))
  }
}

function drawTransaction(random: Random, name: string, ordinal: number): TransactionPlan {
  const values = Array.from({ length: 1 + random.below(VALUES_MAX) }, (_, at) => {
    return { partition: random.below(PARTITIONS), value: `${name}/${at}` }
  })
  const fate = random.below(20)
  const patience = random.below(40)
  return {
    ordinal,
    values,
    mark: random.below(2) === 0 ? name : undefined,
    ending: fate === 0 ? 'abandon' : fate < 6 ? 'abort' : 'commit',
    thinkMs: patience > 8 ? 0 : random.below(patience === 0 ? THINK_MS_MAX : LOOK_MS),
    // After a commit it could still arrive before the marker, and rightly be committed too.
    lateValue: fate === 1 || fate === 2 ? `${name}/late` : undefined,
  }
}

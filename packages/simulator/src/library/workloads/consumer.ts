// The library's consumer: alone or in a group of either protocol, as a loop, by batches or with `run`.
import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type { Client, ConsumedRecord, Consumer, TopicPartition } from '@actorlog/client'
import type { Random } from '@actorlog/io-interfaces'
import {
  type Assignment,
  checkSkips,
  type Delivery,
  firstUnread,
  type ReadEvidence,
} from '../checkers/c82-silent-skip.ts'
import { checkCommits, type PromisedCommit } from '../checkers/c83-commit-outcome.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from '../library-workload.ts'
import { placeText } from '../logs/committed-log.ts'
import { textOf } from '../logs/log-recorder.ts'
import { Service } from '../process/service.ts'
import type { SimProcess } from '../process/sim-process.ts'
import {
  choice,
  deposedLeader,
  FLAG,
  KILLED_PROCESS,
  lostAnswers,
  PARTITIONS,
  PROCESSES,
  RATE,
  TRANSACTIONS_TOPIC,
} from './choices.ts'
import { Feeder } from './feeder.ts'
import { SESSION_PARTITIONS, Seeking } from './seeking-consumer.ts'
import {
  CHANGE,
  type ChangeParams,
  RETENTION,
  retentionConfig,
  TopicChanges,
} from './topic-changes.ts'

type ConsumerParams = ChangeParams & {
  readonly protocol: string
  readonly style: string
  readonly commit: string
  readonly members: number
  readonly partitions: number
  readonly readsTransactions: boolean
  readonly retention: string
  /** 'often' runs a consumer that seeks in place of the members, and uses only `rate` and `style`. */
  readonly seeks: string
}

type Bytes = Uint8Array | null

const SESSION_MS = 6_000
const HEARTBEAT_MS = 1_000
const COMMIT_MS = 1_500
const POLL_INTERVAL_MS = 10_000
const DISCOVERY_MS = 10_000
const HANDLE_MS_MAX = 60
const PAUSE_MS_MAX = 8_000
/** Of all operations. */
const RATES = { commit: 0.15, pause: 0.03, close: 0.02 }

export const consumer: LibraryKind<ConsumerParams> = {
  name: 'consumer',
  summary: "the library's consumers, which commit, pause, seek, close and return",
  params: {
    rate: RATE,
    protocol: choice('classic', 'classic', 'consumer', 'consumer', 'no-group'),
    style: choice('loop', 'batches', 'run', 'run-by-key'),
    commit: choice('auto', 'auto', 'manual'),
    members: PROCESSES,
    partitions: PARTITIONS,
    readsTransactions: FLAG,
    change: CHANGE,
    retention: RETENTION,
    seeks: choice('never', 'never', 'never', 'often'),
  },
  calls: {
    often: ['Fetch', 'Heartbeat', 'ConsumerGroupHeartbeat', 'OffsetCommit'],
    seldom: ['JoinGroup', 'SyncGroup', 'OffsetFetch', 'ListOffsets', 'FindCoordinator'],
  },
  stateTopics: [OFFSETS_TOPIC, TRANSACTIONS_TOPIC],
  topics: (id, { partitions, retention, seeks }) => [
    seeks === 'often'
      ? { name: `${id}-records`, partitions: SESSION_PARTITIONS, config: {} }
      : { name: `${id}-records`, partitions, config: retentionConfig(retention) },
  ],
  aimedFaults: (id) => [
    lostAnswers('OffsetCommit'),
    deposedLeader(`${id}-records`),
    KILLED_PROCESS,
  ],
  needsKafka4: ({ protocol }) => protocol === 'consumer',
  start: (stage, params) =>
    params.seeks === 'often' ? new Seeking(stage, params) : new Consuming(stage, params),
}

/** What all members of a workload note. */
interface Notes {
  readonly deliveries: Delivery[]
  readonly promised: PromisedCommit[]
}

class Consuming implements RunningLibraryWorkload {
  readonly #stage: LibraryStage
  readonly #params: ConsumerParams
  readonly #topic: string
  readonly #feeder: Feeder
  readonly #changes: TopicChanges
  readonly #members: readonly Service<Member>[]
  readonly #notes: Notes = { deliveries: [], promised: [] }

  constructor(stage: LibraryStage, params: ConsumerParams) {
    this.#stage = stage
    this.#params = params
    this.#topic = `${stage.id}-records`
    this.#feeder = new Feeder(stage, params.readsTransactions)
    this.#changes = new TopicChanges(stage, this.#topic, params)
    const shared = { stage, params, notes: this.#notes }
    this.#members = Array.from(
      { length: params.members },
      () => new Service(stage, async (client, process) => new Member(client, process, shared)),
    )
  }

  operate(ordinal: number, isCalm: boolean): void {
    this.#feeder.feed(ordinal, [this.#topic])
    const random = this.#stage.random(`op/${ordinal}`)
    const service = this.#members[random.below(this.#members.length)]
    if (random.next() < RATES.commit) service?.use((member) => member.commit())
    if (isCalm) return
    this.#changes.operate(ordinal)
    if (random.next() < RATES.pause)
      service?.use((member) => member.pause(PAUSE_MS_MAX * random.next()))
    if (random.next() < RATES.close) service?.use((member) => member.close())
  }

  unsettled(): readonly string[] {
    const evidence = this.#evidence()
    const unread = evidence.logs.flatMap((log) => {
      const record = log.isDeleted ? undefined : firstUnread(log, evidence)
      return record ? [`no consumer has received ${placeText({ log, record })}`] : []
    })
    return [...this.#feeder.unsettled(), ...unread]
  }

  check(): readonly Violation[] {
    const evidence = this.#evidence()
    return [...checkSkips(evidence), ...checkCommits({ ...evidence, ...this.#notes })]
  }

  #evidence(): ReadEvidence {
    const { notices, commits } = this.#stage
    const isOrdered = this.#params.style !== 'run-by-key'
    const logs = this.#stage.logs(this.#topic)
    return { deliveries: this.#notes.deliveries, isOrdered, notices, logs, commits }
  }
}

interface Shared {
  readonly stage: LibraryStage
  readonly params: ConsumerParams
  readonly notes: Notes
}

/** The consumer of one process. */
class Member {
  readonly #process: SimProcess
  readonly #shared: Shared
  readonly #random: Random
  readonly #consumer: Consumer<Bytes, Bytes>
  readonly #assignments = new Map<number, Assignment>()
  /** The last done record of each assignment. */
  readonly #done = new Map<Assignment, Delivery>()
  /** Done records of revoked partitions, which are committed before the next assignment. */
  #revoked: Delivery[] = []
  #isClosing = false

  constructor(client: Client, process: SimProcess, shared: Shared) {
    const { stage, params } = shared
    this.#process = process
    this.#shared = shared
    this.#random = stage.random(`member/${process.id}`)
    const group = {
      group: stage.id,
      commit: params.commit === 'auto' ? 'auto' : 'manual',
      commitInterval: COMMIT_MS,
      maxPollInterval: POLL_INTERVAL_MS,
      ...(params.protocol === 'consumer'
        ? { groupProtocol: 'consumer' as const }
        : { sessionTimeout: SESSION_MS, heartbeatInterval: HEARTBEAT_MS }),
    } as const
    this.#consumer = client.consumer({
      topics: `${stage.id}-records`,
      from: 'earliest',
      isolation: params.readsTransactions ? 'read_committed' : 'read_uncommitted',
      ...(this.#hasGroup ? group : {}),
      // By default an added partition may go unnoticed for five minutes, which is longer than a run waits.
      ...(params.change === 'add-partitions' ? { discoveryInterval: DISCOVERY_MS } : {}),
      onAssigned: (partitions) => this.#assigned(partitions),
      onRevoked: (partitions) => this.#revoke(partitions),
    })
    process.run(() => this.#read())
  }

  get #hasGroup(): boolean {
    return this.#shared.params.protocol !== 'no-group'
  }

  async commit(): Promise<void> {
    if (!this.#hasGroup || this.#isClosing) return
    const { stage } = this.#shared
    const done = this.#doneIn([...this.#assignments.keys()])
    try {
      await this.#consumer.commit()
      this.#promise('commit() resolved', done)
      stage.ended('commit', 'ok')
    } catch (error) {
      stage.caught(error)
      stage.ended('commit', 'info')
    }
  }

  async pause(ms: number): Promise<void> {
    this.#consumer.pause()
    await this.#process.sleep(ms)
    this.#consumer.resume()
  }

  async close(): Promise<void> {
    if (this.#isClosing) return
    this.#isClosing = true
    const done = this.#doneIn([...this.#assignments.keys()])
    await this.#consumer.close()
    // An event of the last moment arrives in the same turn.
    await this.#process.sleep(0)
    if (this.#shared.params.commit === 'auto') this.#promise('close() resolved', done)
    this.#process.kill(PAUSE_MS_MAX * this.#random.next() ** 2)
  }

  async #read(): Promise<void> {
    const { style } = this.#shared.params
    const consumer = this.#consumer
    if (style === 'loop') for await (const record of consumer) await this.#handle([record])
    else if (style === 'batches')
      for await (const { records } of consumer.batches()) await this.#handle(records)
    else {
      const orderBy = style === 'run' ? 'partition' : 'key'
      await consumer.run((record) => this.#handle([record]), { concurrency: 3, orderBy })
    }
  }

  async #handle(records: readonly ConsumedRecord<Bytes, Bytes>[]): Promise<void> {
    const { stage, notes } = this.#shared
    const deliveries = records.map(({ partition, offset, value }): Delivery => {
      const assignment = this.#assignments.get(partition) ?? this.#assign(partition)
      return { assignment, offset: Number(offset), value: textOf(value), atUs: stage.nowUs }
    })
    notes.deliveries.push(...deliveries)
    for (const { assignment, offset, value } of deliveries)
      this.#process.tell(`receives ${value} of partition ${assignment.partition} at ${offset}`)
    if (this.#random.below(2) === 0) await this.#process.sleep(HANDLE_MS_MAX * this.#random.next())
    for (const delivery of deliveries) {
      delivery.doneAtUs = stage.nowUs
      if (!this.#isClosing) this.#done.set(delivery.assignment, delivery)
    }
    stage.ended('poll', 'ok', records.length)
  }

  #assigned(partitions: readonly TopicPartition[]): void {
    this.#process.tell(`is assigned ${partitions.map(({ partition }) => partition)}`)
    if (this.#shared.params.commit === 'auto') this.#promise('a rebalance ended', this.#revoked)
    this.#revoked = []
    for (const { partition } of partitions) this.#assign(partition)
  }

  #assign(partition: number): Assignment {
    const assignment = { client: this.#process.id, partition, fromUs: this.#shared.stage.nowUs }
    this.#assignments.set(partition, assignment)
    return assignment
  }

  #revoke(partitions: readonly TopicPartition[]): void {
    const numbers = partitions.map(({ partition }) => partition)
    this.#process.tell(`gives up ${numbers}`)
    this.#revoked.push(...this.#doneIn(numbers))
    for (const partition of numbers) this.#assignments.delete(partition)
  }

  #doneIn(partitions: readonly number[]): readonly Delivery[] {
    return partitions.flatMap((partition) => {
      const assignment = this.#assignments.get(partition)
      return (assignment && this.#done.get(assignment)) ?? []
    })
  }

  #promise(by: string, records: readonly Delivery[]): void {
    const { stage, params, notes } = this.#shared
    // By key, a done record may have earlier ones before it that no handler has seen yet.
    if (!this.#hasGroup || params.style === 'run-by-key') return
    for (const done of records) notes.promised.push({ by, atUs: stage.nowUs, done })
  }
}

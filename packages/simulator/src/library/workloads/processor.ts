// A processor that counts the records of each key, in several processes that come and go.
import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type { Client, ConsumedRecord } from '@actorlog/client'
import { messageOf } from '@actorlog/runtime/actors'
import {
  type ProcessorContext,
  type ProcessorDefinition,
  processor,
  type StatefulSystem,
} from '@actorlog/stateful-system'
import {
  checkJob,
  type JobEvidence,
  type JobOutput,
  type JobShape,
  unprocessed,
} from '../checkers/c86-job-output.ts'
import {
  checkOutputs,
  eventTimeOf,
  isOwed,
  type Output,
  type ProcessorEvidence,
  type RecordOutput,
  WINDOW_MS,
  type WindowOutput,
  windowName,
} from '../checkers/c86-processor-output.ts'
import { causesOf } from '../checkers/c87-own-errors.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from '../library-workload.ts'
import { isVisible, lastNewValueAtUs, placeText } from '../logs/committed-log.ts'
import { textOf } from '../logs/log-recorder.ts'
import type { SimProcess } from '../process/sim-process.ts'
import { isRefusal, startSystem } from './actor-system.ts'
import { THROWN } from './bank.ts'
import {
  choice,
  deposedLeader,
  FLAG,
  KILLED_PROCESS,
  lostAnswers,
  PARTITIONS,
  RATE,
  TRANSACTIONS_TOPIC,
} from './choices.ts'
import {
  DEPLOYMENT,
  Deployment,
  type DeploymentParams,
  type Release,
  STOP_MS,
} from './deployment.ts'
import { Feeder } from './feeder.ts'
import { Chain, type ChainParams, chainOf, chainTopics } from './processor-chain.ts'
import { isJob, job, originOf, TableWriter } from './processor-job.ts'
import { type ChangeParams, RETENTION, retentionConfig, TopicChanges } from './topic-changes.ts'

type ProcessorParams = ChangeParams &
  DeploymentParams &
  ChainParams &
  JobShape & {
    readonly members: number
    readonly partitions: number
    readonly readsTransactions: boolean
    readonly retention: string
  }

type Input = ConsumedRecord<Uint8Array | null, Uint8Array | null>

const TIMEOUTS = { sessionTimeout: 6_000, stopTimeout: STOP_MS }
const DOWN_MS_MAX = 5_000
/** Of all operations. */
const RATES = { close: 0.015, otherInput: 0.02 }
const OTHER_INPUT = 'other-input'

export const processors: LibraryKind<ProcessorParams> = {
  name: 'processor',
  summary:
    'a processor with or without state, windows, keyBy and a table, in processes that come and go',
  params: {
    rate: RATE,
    state: choice('none', 'keys', 'windows', 'hopping', 'sessions'),
    keyBy: choice('none', 'none', 'patient', 'idle'),
    table: FLAG,
    members: { type: 'number', min: 1, max: 2, mild: 1 },
    partitions: PARTITIONS,
    readsTransactions: FLAG,
    change: choice('none', 'none', 'add-partitions', 'recreate', OTHER_INPUT),
    retention: RETENTION,
    ...DEPLOYMENT,
    chain: choice('none', 'plain', 'held', 'dead-letters'),
  },
  // A processor that refuses to run ends its process, and only the chain has two versions.
  reconciled: (drawn) => {
    const chain = drawn.change === 'none' ? drawn.chain : 'none'
    const deploys = chain === 'none' && drawn.deploys === 'versions' ? 'restarts' : drawn.deploys
    return { ...drawn, chain, deploys }
  },
  calls: {
    often: ['Produce', 'EndTxn', 'Fetch', 'TxnOffsetCommit', 'Heartbeat'],
    seldom: ['InitProducerId', 'FindCoordinator', 'JoinGroup', 'SyncGroup', 'ListOffsets'],
  },
  stateTopics: [TRANSACTIONS_TOPIC, OFFSETS_TOPIC],
  topics: (id, { partitions, retention, change, table, chain, deploys }) => [
    { name: `${id}-input`, partitions, config: retentionConfig(retention) },
    { name: `${id}-output`, partitions: 1, config: {} },
    ...(table ? [{ name: `${id}-table`, partitions: 2, config: {} }] : []),
    ...(change === OTHER_INPUT ? [{ name: `${id}-${OTHER_INPUT}`, partitions, config: {} }] : []),
    ...chainTopics(id, { chain, partitions, deploys }),
  ],
  aimedFaults: (id) => [deposedLeader(`${id}-changelog`), lostAnswers('EndTxn'), KILLED_PROCESS],
  trimmed: (id, { keyBy }) =>
    keyBy === 'none' ? undefined : { topic: `${id}-repartition`, writes: 'any' },
  start: (stage, params) => new Processing(stage, params),
}

function counting(
  name: string,
  input: string,
  shape: ProcessorParams,
  release: Release,
): ProcessorDefinition {
  const { state } = shape
  const { padding, outsideCall } = release
  const send = (context: ProcessorContext, output: RecordOutput | WindowOutput): void =>
    context.send(`${name}-output`, {
      value: JSON.stringify(output) + ('window' in output ? '' : padding),
    })
  const outputOf = (record: Input, count: RecordOutput['count']): RecordOutput => {
    const { topic, partition, offset, value } = record
    return { topic, partition, offset: Number(offset), value: textOf(value), count }
  }
  const common = { input, ...TIMEOUTS }
  if (isJob(shape)) return job(name, common, shape, release)
  const called = ({ topic, partition, offset }: Input): Promise<void> | undefined =>
    outsideCall(`${topic}-${partition} offset ${offset}`)
  if (state === 'none')
    return processor(name, {
      ...common,
      process(_, record) {
        send(this, outputOf(record, 0))
        return called(record)
      },
    })
  const stateful = {
    ...common,
    state: () => ({ count: 0 }),
    process(this: ProcessorContext, own: { count: number }, record: Input): unknown {
      send(this, outputOf(record, ++own.count))
      return called(record)
    },
  }
  if (state === 'keys') return processor(name, stateful)
  return processor(name, {
    ...stateful,
    window: { size: WINDOW_MS },
    timestamp: ({ value }) => eventTimeOf(textOf(value)),
    late(record) {
      send(this, outputOf(record, 'late'))
    },
    closed({ count }, { key, start }) {
      send(this, { window: windowName(textOf(key), start), count, ...originOf(this, shape.change) })
    },
  })
}

class Processing implements RunningLibraryWorkload {
  readonly #stage: LibraryStage
  readonly #params: ProcessorParams
  readonly #inputs: readonly string[]
  readonly #feeder: Feeder
  readonly #table: TableWriter | undefined
  readonly #changes: TopicChanges
  readonly #chain: Chain | undefined
  readonly #deployment: Deployment<{ readonly system: StatefulSystem }>
  /** The input of the version that is deployed. */
  #input: string
  #hasRefused = false
  /** The partitions of the input when the processor's function was first called: by then it has taken a partition. */
  #partitionsAtStart: number | undefined

  constructor(stage: LibraryStage, params: ProcessorParams) {
    this.#stage = stage
    this.#params = params
    this.#input = `${stage.id}-input`
    this.#inputs = stage.topics.map(({ name }) => name).filter((name) => name.endsWith('input'))
    this.#feeder = new Feeder(stage, params.readsTransactions)
    this.#table = params.table ? new TableWriter(stage) : undefined
    const change = params.change === OTHER_INPUT ? 'none' : params.change
    this.#changes = new TopicChanges(stage, this.#input, { ...params, change })
    this.#deployment = new Deployment(stage, params, {
      ...params,
      start: async (client, process, release) => ({
        system: await this.#join(client, process, release),
      }),
    })
    this.#chain = params.chain === 'none' ? undefined : new Chain(stage, params)
  }

  /** Under a quota or on a slow network, a backlog outlasts any fixed time: a record's first output counts too. */
  get progressAtUs(): number {
    const topics = ['output', ...(this.#chain ? ['chain-middle', 'chain-totals'] : [])]
    const logs = topics.flatMap((name) => this.#stage.logs(`${this.#stage.id}-${name}`))
    return Math.max(this.#deployment.progressAtUs ?? 0, lastNewValueAtUs(logs))
  }

  operate(ordinal: number, isCalm: boolean): void {
    if (this.#table?.fill() !== false) this.#feeder.feed(ordinal, this.#inputs)
    this.#chain?.operate(ordinal)
    this.#deployment.operate(ordinal, isCalm)
    if (isCalm) return
    this.#changes.operate(ordinal)
    const random = this.#stage.random(`op/${ordinal}`)
    const { members, isActive } = this.#deployment
    if (random.next() < RATES.close && !isActive)
      members[random.below(members.length)]?.use(async ({ system }, process) => {
        await system.close()
        process.kill(DOWN_MS_MAX * random.next())
      })
    const [, other = this.#input] = this.#inputs
    if (other === this.#input || random.next() >= RATES.otherInput) return
    this.#input = other
    for (const member of members) member.restart()
  }

  hold(): void {
    this.#deployment.finish(
      (ordinal) => this.operate(ordinal, true),
      () => this.#chain?.isProbed() ?? true,
    )
  }

  unsettled(): readonly string[] {
    if (this.#hasRefused && this.#params.change !== 'none') return []
    const { isFinished } = this.#deployment
    const ofChain = this.#chain?.unsettled(isFinished) ?? []
    return [...ofChain, ...(isFinished ? this.#unprocessed() : this.#deployment.unsettled())]
  }

  check(): readonly Violation[] {
    return [
      ...this.#statePartitions().flatMap((partition) =>
        isJob(this.#params)
          ? checkJob(this.#jobEvidence(partition))
          : checkOutputs(this.#evidence(partition)),
      ),
      ...(this.#chain?.check() ?? []),
      // The offsets of a new topic name other records, and its deletion fails a transaction.
      ...(this.#params.change === 'recreate' ? [] : this.#deployment.check()),
    ]
  }

  /**
   * A processor that has first started on more partitions than its keys were placed for has a state for each key and
   * partition, so each partition is judged alone. Otherwise a key has one state, or the processor must refuse. The same
   * holds where a producer has put a key into two partitions: it may have created the deleted input with one partition,
   * and place keys by that count until it has the metadata of the next.
   */
  #statePartitions(): readonly (number | undefined)[] {
    const { change, keyBy, partitions } = this.#params
    const atStart = this.#partitionsAtStart ?? partitions
    const isSplit =
      change === 'recreate'
        ? this.#hasSplitKey()
        : change === 'add-partitions' && atStart > partitions
    if (keyBy !== 'none' || !isSplit) return [undefined]
    const length = Math.max(partitions, this.#stage.partitions(this.#input))
    return Array.from({ length }, (_, at) => at)
  }

  #hasSplitKey(): boolean {
    const partitionOf = new Map<unknown, number>()
    for (const { partition, records } of this.#stage.logs(this.#input))
      for (const { key } of records) {
        if ((partitionOf.get(key) ?? partition) !== partition) return true
        partitionOf.set(key, partition)
      }
    return false
  }

  #unprocessed(): readonly string[] {
    const { outputs, inputs, notices } = this.#evidence()
    if (isJob(this.#params)) {
      const places = unprocessed(this.#jobEvidence(), this.#input)
      const lacks = places.map((place) => `processor ${this.#stage.id} has no output for ${place}`)
      return [...this.#feeder.unsettled(), ...lacks]
    }
    const done = new Set(
      outputs.flatMap((each) => ('topic' in each && each.topic === this.#input ? each.value : [])),
    )
    const unread = inputs.flatMap((log) => {
      if (log.isDeleted || log.topic !== this.#input) return []
      const record = log.records.findLast((each) => isOwed(log, each, notices))
      if (record === undefined || record.offset < log.startOffset || done.has(record.value))
        return []
      return [`processor ${this.#stage.id} has no output for ${placeText({ log, record })}`]
    })
    return [...this.#feeder.unsettled(), ...unread]
  }

  #jobEvidence(partition?: number): JobEvidence {
    const { inputs, notices } = this.#evidence()
    const table = this.#stage.logs(`${this.#stage.id}-table`)
    const addsPartitions = this.#params.change === 'add-partitions'
    const outputs = this.#outputs<JobOutput>(partition)
    return { shape: this.#params, outputs, inputs, notices, table, addsPartitions }
  }

  #outputs<Parsed>(partition?: number): (Parsed & { readonly atUs: number })[] {
    return this.#stage
      .logs(`${this.#stage.id}-output`)
      .flatMap(({ records }) => records.filter(isVisible))
      .map(({ value, atUs }) => ({ ...JSON.parse(value), atUs }))
      .filter((output) => partition === undefined || output.partition === partition)
  }

  #evidence(partition?: number): ProcessorEvidence {
    const { state } = this.#params
    return {
      state: state === 'keys' || state === 'windows' ? state : 'none',
      outputs: this.#outputs<Output>(partition),
      inputs: this.#inputs.flatMap((topic) => this.#stage.logs(topic)),
      notices: this.#stage.notices.filter(({ event }) => event.type !== 'retry'),
    }
  }

  async #join(client: Client, process: SimProcess, release: Release): Promise<StatefulSystem> {
    const failed = (error: unknown): void => {
      this.#hasRefused ||= isRefusal(error)
      if (!causesOf(error).some((cause) => messageOf(cause).includes(THROWN)))
        this.#stage.caught(error)
    }
    const system = await startSystem(client, process, failed)
    const { id } = this.#stage
    const chain = this.#chain ? chainOf(id, this.#params, release, TIMEOUTS) : []
    const watched: Release = {
      ...release,
      outsideCall: (...given) => {
        this.#partitionsAtStart ??= this.#stage.partitions(this.#input)
        return release.outsideCall(...given)
      },
    }
    try {
      const definitions = [counting(id, this.#input, this.#params, watched), ...chain]
      await Promise.all(definitions.map((definition) => system.run(definition)))
    } catch (error) {
      this.#hasRefused ||= isRefusal(error)
      throw error
    }
    return system
  }
}

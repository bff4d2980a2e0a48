// Two more processors in the processes of the workload `processor`: the first gives each record a new key, and the
// second counts them in windows. Both have a new version of their state, and the first also meets bad records.
//
//   <id>-chain-source ──▶ first ──▶ <id>-chain-middle ──▶ second ──▶ <id>-chain-totals
import { sometimes } from '@actorlog/assert'
import { pick, type TopicPlan } from '@actorlog/chaos/plan'
import { codec, type Producer, topic } from '@actorlog/client'
import {
  type ProcessorContext,
  type ProcessorDefinition,
  processor,
} from '@actorlog/stateful-system'
import { type JobOutput, newKeyOf } from '../checkers/c86-job-output.ts'
import { eventTimeOf, WINDOW_MS } from '../checkers/c86-processor-output.ts'
import { checkKeys } from '../checkers/c97-other-keys.ts'
import {
  type ChainEvidence,
  checkChain,
  MIDDLE_PARTITIONS,
  unfinished,
} from '../checkers/chain-checks.ts'
import type { LibraryStage, Violation } from '../library-workload.ts'
import { type CommittedLog, isVisible, type StoredRecord } from '../logs/committed-log.ts'
import { textOf } from '../logs/log-recorder.ts'
import { Service } from '../process/service.ts'
import { THROWN } from './bank.ts'
import { NEW, type Release } from './deployment.ts'
import { Feeder } from './feeder.ts'

/** The parameters of the workload that a chain depends on. */
export type ChainParams = {
  /** With 'held' and 'dead-letters' there are bad records: their keys wait for ever, or the records are given up. */
  readonly chain: string
  readonly partitions: number
  readonly deploys: string
}

/** What the first processor sends. */
type Forwarded = NonNullable<JobOutput['input']> & { readonly count: number }

/** The new version counts down. */
interface Count {
  count: number
  bulk?: string
}

const BAD_RATE = 0.03
const BAD = ['throws', 'outgrows', 'undecodable'] as const
/** Whatever the brokers allow: a state that the changelog took would use up minutes of a tight quota. */
const INPUT_LIMIT = { 'max.message.bytes': '1048588' }
/** A processor's changelog takes 1 MiB more than its input. */
const OUTGROWN_LENGTH = 2_200_000
const PROBE = 'healthy'
/** Event times are those of 1970. */
const KEPT = { 'retention.ms': '-1' }

export function chainTopics(id: string, params: ChainParams): Omit<TopicPlan, 'replicas'>[] {
  if (params.chain === 'none') return []
  const partitions = { source: params.partitions, middle: MIDDLE_PARTITIONS, totals: 1, probes: 1 }
  return Object.entries(partitions).map(([name, partitions]) => {
    return { name: `${id}-chain-${name}`, partitions, config: { ...KEPT, ...INPUT_LIMIT } }
  })
}

/** The two processors, as a release has them. */
export function chainOf(
  id: string,
  { chain }: ChainParams,
  { version, outsideCall }: Release,
  options: { readonly sessionTimeout: number; readonly stopTimeout: number },
): ProcessorDefinition[] {
  const sign = version === NEW ? -1 : 1
  const common = {
    ...options,
    // No partition counts as idle during a run, so a record is late only if it is in its own.
    idleTimeout: '1d',
    state: (): Count => ({ count: 0 }),
    ...(version === NEW && { version, migrate: ({ count }: Count): Count => ({ count: -count }) }),
  } as const
  const counted = (state: Count): number => {
    state.count += sign
    return sign * state.count
  }
  const decode = (bytes: Uint8Array | null): string => {
    if (textOf(bytes) === 'undecodable') throw new Error(THROWN)
    return textOf(bytes)
  }
  const Source = topic(`${id}-chain-source`, {
    key: codec.string,
    value: { ...codec.string, decode },
  })
  const Middle = topic(`${id}-chain-middle`, { key: codec.string, value: codec.json<Forwarded>() })
  const total = (context: ProcessorContext, output: JobOutput): void =>
    context.send(`${id}-chain-totals`, { value: JSON.stringify(output) })
  const first = processor(`${id}-chain-first`, {
    ...common,
    ...(chain === 'dead-letters' && { retry: { attempts: 2 } }),
    input: Source,
    process(state, { topic, partition, offset, value }) {
      if (value === 'throws') throw new Error(THROWN)
      if (value === 'outgrows')
        return void Object.assign(state, { bulk: 'x'.repeat(OUTGROWN_LENGTH) })
      if (value === PROBE) return this.send(`${id}-chain-probes`, { value: `${partition}` })
      const place = { topic, partition, offset: Number(offset) }
      this.send(Middle, {
        key: newKeyOf(value),
        value: { ...place, value, row: null, count: counted(state) },
      })
      return outsideCall(`${topic}-${partition} offset ${offset}`)
    },
  })
  const second = processor(`${id}-chain-second`, {
    ...common,
    input: { topic: Middle, filledBy: first },
    window: { size: WINDOW_MS },
    process(state, { topic, partition, offset, key, value }) {
      const span = [this.window?.start ?? 0, this.window?.end ?? 0] as const
      total(this, { key, span, count: counted(state), input: value })
      return outsideCall(`${topic}-${partition} offset ${offset}`, key)
    },
    late({ key, value }, missed) {
      for (const { start, end } of missed)
        total(this, { key, span: [start, end], count: 'late', input: value })
    },
    closed({ count }, { key, start, end }) {
      total(this, { key, span: [start, end], count: sign * count })
    },
  })
  return [first, second]
}

/** Writes the input of a chain, and judges its output. */
export class Chain {
  readonly #stage: LibraryStage
  readonly #params: ChainParams
  readonly #source: string
  readonly #feeder: Feeder
  readonly #writer: Service<Producer>
  #isProbing = false

  constructor(stage: LibraryStage, params: ChainParams) {
    this.#stage = stage
    this.#params = params
    this.#source = `${stage.id}-chain-source`
    this.#feeder = new Feeder(stage, false, eventTimeOf)
    this.#writer = new Service(stage, async (client) => client.producer())
  }

  operate(ordinal: number): void {
    this.#feeder.feed(ordinal, [this.#source])
    const random = this.#stage.random(`bad/${ordinal}`)
    if (this.#params.chain === 'plain' || random.next() >= BAD_RATE) return
    const value = pick(BAD, random)
    const record = { key: `${value}${random.below(3)}`, value }
    this.#writer.use(async (producer) => {
      await producer.send(this.#source, {
        ...record,
        timestamp: new Date(eventTimeOf(`v${ordinal}`)),
      })
      sometimes('processor.badRecord')
    })
  }

  /** Whether a new key has been processed in every partition. The first call sends their records. */
  isProbed(): boolean {
    if (this.#causes.length === 0) return true
    this.#isProbing = true
    const sent = this.#stage
      .logs(this.#source)
      .filter(({ records }) => records.some(({ value }) => value === PROBE))
    for (const partition of this.#writer.calls === 0 ? this.#partitions : []) {
      if (sent.some((log) => log.partition === partition)) continue
      const record = {
        key: `${PROBE}${partition}`,
        value: PROBE,
        partition,
        timestamp: new Date(1),
      }
      this.#writer.use((producer) => producer.send(this.#source, record))
    }
    if (this.#stopped().length > 0) return false
    sometimes('processor.probed')
    return true
  }

  /** `isDeployed`: the newest code runs, so no key has a reason to wait. */
  unsettled(isDeployed: boolean): readonly string[] {
    if (!isDeployed) return this.#stopped()
    return [...this.#feeder.unsettled(), ...unfinished(this.#evidence())]
  }

  check(): readonly Violation[] {
    const keys = { causes: this.#causes, stopped: this.#stopped(), atUs: this.#stage.nowUs }
    return [...checkKeys(keys), ...checkChain(this.#evidence())]
  }

  get #partitions(): number[] {
    return Array.from({ length: this.#params.partitions }, (_, at) => at)
  }

  get #causes(): string[] {
    const { chain, deploys } = this.#params
    return [
      ...(chain === 'plain' ? [] : ['bad records']),
      ...(deploys === 'versions' ? ['a rollback'] : []),
    ]
  }

  #stopped(): string[] {
    const done = this.#committed('probes').map(({ value }) => Number(value))
    return this.#partitions
      .filter((partition) => this.#isProbing && !done.includes(partition))
      .map((partition) => `a new key in ${this.#source}-${partition} is not processed`)
  }

  #committed(name: string): StoredRecord[] {
    const logs = this.#stage.logs(`${this.#stage.id}-chain-${name}`)
    return logs.flatMap(({ records }) => records.filter(isVisible))
  }

  #evidence(): ChainEvidence {
    const logsOf = (areGood: boolean): CommittedLog[] =>
      this.#stage.logs(this.#source).map((log) => ({
        ...log,
        records: log.records.filter(({ key }) => key.startsWith('k') === areGood),
      }))
    return {
      inputs: logsOf(true),
      failing: logsOf(false),
      outputs: this.#committed('totals').map(({ value, atUs }) => ({ ...JSON.parse(value), atUs })),
      holdsTime: this.#params.chain === 'held',
    }
  }
}

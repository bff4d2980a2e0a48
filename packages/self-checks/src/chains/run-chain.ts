// A generated chain on a simulated cluster: the writer of its input, and the processes that run its stages.
import { partitionOfKey } from '@actorlog/bytes'
import { compileScenario } from '@actorlog/chaos/scenario'
import type { Client } from '@actorlog/client'
import { messageOf } from '@actorlog/runtime/actors'
import { startSystem } from '@actorlog/simulator/library'
import {
  isVisible,
  LogRecorder,
  type Override,
  overridesOf,
  type ProcessStage,
  passFor,
  passUntil,
  SimProcess,
  SimWorld,
  scheduleTurn,
} from '@actorlog/simulator/parts'
import { type Chain, type ChainRecord, type Host, OUTSIDE, type Value } from './chain.ts'
import { type Declared, definitionsOf, type StageEvents, topicOf } from './definitions.ts'

const BOOT_MS = 60_000
/** A chain is stuck if for this long no function is called, no result is committed and no process starts or ends. */
const STUCK_MS = 180_000
const RUN_MS_MAX = 3_600_000
/** The run goes on for this long after the last result that is due, so that a result too many can come. */
const AFTERMATH_MS = 20_000
const PROPERTIES = { 'offsets.topic.num.partitions': 2, 'transaction.state.log.num.partitions': 2 }

/** A committed result. */
export type Written = Omit<ChainRecord, 'time'>

/** What a run has shown. */
export interface ChainRun {
  readonly results: readonly Written[]
  /** The records and lookups that were late, in words. */
  readonly late: readonly string[]
  /** What `processor`, `system.run`, `system.close` or the writer of the input has thrown, and each refusal. */
  readonly errors: readonly unknown[]
  readonly isStuck: boolean
  readonly virtualMs: number
  readonly timeline: readonly string[]
}

/** `countOf` gives the number of results that are due for the input, whose times the run has set. */
export async function runChain(
  chain: Chain,
  declared: Declared,
  countOf: (input: readonly ChainRecord[]) => number,
): Promise<ChainRun> {
  const cluster = { brokers: chain.brokers, properties: PROPERTIES }
  // The invariants of the brokers have their own searches.
  const plan = { ...compileScenario({ cluster, seed: chain.seed }), checks: [] }
  const world = await SimWorld.open(plan)
  try {
    return await new RunningChain(world, chain, declared).toTheEnd(countOf)
  } finally {
    await world.close()
  }
}

export function isCircleRefusal(error: unknown): boolean {
  return messageOf(error).includes('is in a circle')
}

export function isUnnamedWriter(error: unknown): boolean {
  return messageOf(error).includes('has not named the processor')
}

class RunningChain {
  readonly #world: SimWorld
  readonly #chain: Chain
  readonly #declared: Declared
  readonly #recorder: LogRecorder
  readonly #stage: ProcessStage
  readonly #late = new Set<string>()
  readonly #errors: unknown[] = []
  readonly #timeline: string[] = []
  /** By the number of each client. */
  readonly #hosts = new Map<number, Host>()
  /** The writer and the hosts that have steps of their plan left. */
  #unfinished: number
  #activeAtMs = 0
  #beganAtMs = 0

  constructor(world: SimWorld, chain: Chain, declared: Declared) {
    this.#world = world
    this.#chain = chain
    this.#declared = declared
    this.#unfinished = chain.hosts.length + 1
    this.#recorder = new LogRecorder(world, (topic) => topic in chain.partitions)
    this.#stage = this.#openStage()
    world.network.segments.add(({ link }) => {
      const client = link.from.startsWith('client-') ? link.from : link.to
      const ms = this.#hosts.get(Number(client.slice('client-'.length)))?.delayMs ?? 0
      return ms === 0 ? undefined : { type: 'delay', ms }
    })
  }

  async toTheEnd(countOf: (input: readonly ChainRecord[]) => number): Promise<ChainRun> {
    const world = this.#world
    const { system } = world
    await passFor(system, BOOT_MS, world.boot())
    world.cluster.trouble()
    // A full minute, so that the edges of windows fall on the steps of the input.
    const origin = system.timestamp - (system.timestamp % 60_000)
    const input = this.#chain.input.records.map((it) => ({ ...it, time: origin + it.time }))
    const due = countOf(input) + input.length
    const writer = this.#process()
    writer.run(async () => this.#write(writer, await writer.connect(), input))
    let count = 0
    const isOver = (): boolean => {
      const committed = this.#committed().length
      if (committed > count || this.#unfinished > 0) this.#activeAtMs = world.nowMs
      count = committed
      const waitMs = count >= due || this.#late.size > 0 ? AFTERMATH_MS : STUCK_MS
      return this.#errors.length > 0 || world.nowMs > this.#activeAtMs + waitMs
    }
    const hasEnded = await passUntil(system, RUN_MS_MAX, everySecond(world, isOver))
    const results = this.#committed()
      .map(({ topic, key, value }) => ({ topic, key, value: JSON.parse(value) as Value }))
      .filter(({ value }) => value.by !== OUTSIDE)
    return {
      ...{ results, late: [...this.#late], errors: this.#errors, timeline: this.#timeline },
      isStuck: !hasEnded || count < due,
      virtualMs: world.nowMs,
    }
  }

  #committed(): { topic: string; key: string; value: string }[] {
    return Object.keys(this.#chain.partitions).flatMap((topic) =>
      this.#recorder
        .of(topic)
        .flatMap(({ records }) => records.filter(isVisible))
        .map(({ key, value }) => ({ topic, key, value })),
    )
  }

  /**
   * Each live record is stored before the next is sent, so a partition lags by no more than its plan says. Each record
   * waits until the clock shows its time, since a record closes only the windows that the clock has passed.
   */
  async #write(process: SimProcess, client: Client, input: readonly ChainRecord[]): Promise<void> {
    const { partitions, brokers, hosts, lag } = this.#chain
    const { backlog, pauseMs, timeIn } = this.#chain.input
    await client.admin.createTopics(
      Object.entries(partitions).map(([name, partitions]) => ({
        name,
        partitions,
        replicas: brokers,
      })),
    )
    const producer = client.producer()
    const send = ({ topic, key, value, time }: ChainRecord): Promise<unknown> =>
      producer.send(
        topicOf(topic),
        timeIn === 'payload'
          ? { key, value: { ...value, time } }
          : { key, value, timestamp: new Date(time) },
      )
    const clockZero = this.#world.system.timestamp - this.#world.nowMs
    const stored = input.slice(0, backlog)
    const aheadMs = Math.max(...stored.map(({ time }) => time)) - this.#world.system.timestamp
    if (aheadMs > 0) await process.sleep(aheadMs)
    await Promise.all(stored.map(send))
    this.#beganAtMs = this.#world.nowMs
    for (const host of hosts) this.#stage.later(host.startMs, () => this.#start(host, 0))
    const live = input.slice(backlog).map((record, at) => {
      const partition = partitionOfKey(Buffer.from(record.key), partitions[record.topic] ?? 1)
      const lagMs = lag?.partitions.includes(`${record.topic}-${partition}`) ? lag.ms : 0
      const atMs = Math.max(this.#beganAtMs + at * pauseMs, record.time - clockZero)
      return { record, atMs: atMs + lagMs }
    })
    for (const { record, atMs } of live.sort((a, b) => a.atMs - b.atMs)) {
      await process.sleep(atMs - this.#world.nowMs)
      await send(record)
    }
    process.tell('has written the input')
    this.#unfinished--
  }

  /** Starts the process of a host that follows so many outages. */
  #start(host: Host, outages: number): void {
    const outage = host.outages[outages]
    const process = this.#process((downMs) => {
      process.tell(`is down for ${downMs} ms`)
      this.#stage.later(downMs, () => this.#start(host, outages + 1))
    })
    this.#hosts.set(process.id, host)
    process.tell('starts')
    process.onEvent((event) => {
      if (event.type === 'recordsLate' || event.type === 'lookupsLate')
        this.#late.add(event.message)
    })
    if (outage === undefined) this.#unfinished--
    if (outage?.how === 'kill') this.#stage.later(outage.afterMs, () => process.kill(outage.downMs))
    process.run(async () => {
      const all = definitionsOf(this.#chain, this.#declared, this.#eventsOf(process))
      const system = await startSystem(await process.connect(), process, (error) => {
        if (isCircleRefusal(error) || isUnnamedWriter(error)) this.#errors.push(error)
      })
      const own = (host.runsEntities ? all.entities : all.processors)
        .filter((_, at) => host.stages.includes(at))
        .flat()
      await Promise.all(own.map((it) => system.run(it)))
      process.tell('runs')
      if (outage?.how !== 'stop') return
      await process.sleep(outage.afterMs)
      process.tell('stops')
      await system.close()
      process.kill(outage.downMs)
    })
  }

  #eventsOf(process: SimProcess): StageEvents {
    return {
      called: () => {
        this.#activeAtMs = this.#world.nowMs
      },
      late: ({ name }, { topic, partition, offset, value }) => {
        const text = `${value.id} (${topic}-${partition} offset ${offset}) is late in ${name}`
        this.#late.add(text)
        process.tell(text)
      },
    }
  }

  #process(killed: (downMs: number) => void = () => {}): SimProcess {
    const process: SimProcess = new SimProcess(this.#stage, {
      killed,
      failed: (error) => {
        process.tell(`fails: ${messageOf(error)}`)
        this.#errors.push(error)
      },
    })
    return process
  }

  #openStage(): ProcessStage {
    const world = this.#world
    return {
      get nowUs() {
        return world.kernel.nowUs
      },
      bootstrap: [...world.clients.brokers],
      notices: [],
      later: (ms, due) => world.later(ms, due),
      openClient: () => world.clients.open(),
      turns: (_, doors, warn) => {
        const overrides: Override[] = [...overridesOf(doors, warn), [Error, 'stackTraceLimit', 0]]
        return (work) => {
          world.system.interrupt()
          scheduleTurn(overrides, work)
        }
      },
      kill: (client, forMs) => world.clients.crash(client, forMs),
      tell: (client, what) => {
        const names = this.#hosts.get(client)?.stages.map((at) => this.#chain.stages[at]?.name)
        const seconds = ((world.nowMs - this.#beganAtMs) / 1000).toFixed(3).padStart(8)
        this.#timeline.push(`${seconds} s  ${names ?? 'writer'} (client-${client}): ${what}`)
      },
      caught: (error) => this.#errors.push(error),
      // The world ends with the run, and its processes with it.
      onClose() {},
    }
  }
}

/** Asks `isSo` only once in a virtual second, since it reads all logs. */
function everySecond(world: SimWorld, isSo: () => boolean): () => boolean {
  let nextMs = 0
  return () => {
    if (world.nowMs < nextMs) return false
    nextMs = world.nowMs + 1000
    return isSo()
  }
}

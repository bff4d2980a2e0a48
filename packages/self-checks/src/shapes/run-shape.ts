// The standard battery against one shape, in virtual time: the world that `conduct` gets in the place of a live one.

import {
  ApplicationHistory,
  type ApplicationReport,
  conduct,
  FinalLogs,
  type HttpDoor,
  type HttpOutcome,
  type RunEvent,
  type RunRequest,
  type RunStep,
  type RunWorld,
  type Supervised,
  setUpRun,
  systemReport,
} from '@actorlog/chaos-run'
import { type ApplicationRunner, serviceConnection, Waits } from '@actorlog/chaos-run/runner'
import type { Stores } from '@actorlog/chaos-run/stores'
import { pass, SimWorld } from '@actorlog/simulator/parts'
import { unfinishedWork } from '@actorlog/stateful-system'
import { BatteryCluster } from './battery-cluster.ts'
import { readOn } from './followed-logs.ts'
import { FIRST_PORT, Model } from './model.ts'
import { openModelStores } from './model-stores.ts'
import type { Outcome } from './outcome.ts'
import { requestOf, variableOf } from './request.ts'
import type { Shape } from './shape.ts'

/** As in a live run. */
export const START_MS = 60_000
const TIMES = { startMs: START_MS, catchUpMs: 0, lookMs: 500 }
/** For each record, on a slow machine. The watcher looks less often when judging takes longer. */
const JUDGING_MS = 0.15
const READ_MS = 30_000
const RUN_MS_MAX = 4 * 3_600_000

/** What can be asked of a run. */
export interface ShapeOptions {
  readonly step?: RunStep | undefined
  /** With false, the run is told that its database has no proxy. */
  readonly hasProxy?: boolean | undefined
  /** How long each look takes between the stores and the topics, as on a busy machine. */
  readonly readMs?: number
  /** Changes what the user is taken to have written. */
  readonly changed?: (request: RunRequest) => RunRequest
  /** Replaces parts of the world, such as those that get what a user would be shown. */
  readonly shown?: Partial<RunWorld>
  /** Gets the model's database before the run, to add tables, triggers and timers of its own. */
  readonly alter?: (
    sql: (text: string) => unknown,
    later: (ms: number, due: () => void) => void,
  ) => void
  readonly told?: ((atMs: number, event: RunEvent) => void) | undefined
}

/** What actorlog has said of a shape, and what has really happened. */
export interface ShapeRun {
  readonly report: ApplicationReport
  readonly outcome: Outcome
}

export async function runShape(
  shape: Shape,
  seed: number,
  options: ShapeOptions = {},
): Promise<ShapeRun> {
  const request = requestOf(shape, seed, options.step)
  const setup = setUpRun(options.changed?.(request) ?? request)
  // The invariants of the brokers have their own searches.
  const world = await SimWorld.open({ ...setup.plan, checks: [] })
  const over = new AbortController()
  const model = new Model(shape, world)
  try {
    // SQLite reads the real clock, which is forbidden within a step of the simulation.
    const waits = new Waits(
      { later: (ms, due) => world.later(ms, due), wake: () => world.system.interrupt() },
      over.signal,
    )
    const later = (ms: number, due: () => void): void =>
      void waits.sleep(ms).then((isDue) => isDue && due())
    options.alter?.((text) => model.backend.database.select(text), later)
    const running = new BatteryRun(shape, setup, model, world, over.signal).toTheEnd(options)
    let isOver = false
    const ended = (): void => {
      isOver = true
    }
    running.then(ended, ended)
    while (!isOver && world.nowMs < RUN_MS_MAX) await pass(world.system, world.nowMs + TIMES.lookMs)
    if (!isOver) throw new Error('the run has not ended within four hours')
    return await running
  } finally {
    over.abort()
    await world.close()
    model.backend.database.close()
  }
}

class BatteryRun {
  readonly #shape: Shape
  readonly #setup: ReturnType<typeof setUpRun>
  readonly #world: SimWorld
  readonly #signal: AbortSignal
  readonly #waits: Waits
  readonly #model: Model
  readonly #cluster: BatteryCluster
  readonly #applications: RunWorld['applications']
  /** By the host of each process. */
  readonly #starts = new Map<string, { readonly name: string | undefined; readonly slot: number }>()
  #runners: readonly ApplicationRunner[] = []

  constructor(
    shape: Shape,
    setup: ReturnType<typeof setUpRun>,
    model: Model,
    world: SimWorld,
    signal: AbortSignal,
  ) {
    this.#shape = shape
    this.#setup = setup
    this.#world = world
    this.#signal = signal
    const later: RunWorld['later'] = (ms, due) => world.later(ms, due)
    this.#waits = new Waits({ later, wake: () => world.system.interrupt() }, signal)
    this.#model = model
    this.#cluster = new BatteryCluster(world, this.#waits)
    const [first, ...others] = setup.plan.applications ?? []
    this.#applications = [
      this.#supervised(first?.name),
      ...others.map((it) => this.#supervised(it.name)),
    ]
  }

  async toTheEnd({ told, shown, hasProxy, readMs }: ShapeOptions): Promise<ShapeRun> {
    const [{ plan, policy }, world] = [this.#setup, this.#world]
    await this.#cluster.start(plan)
    world.onEvent(({ event, topic, partition, to, leaderEpoch }) => {
      if (event !== 'election' || typeof topic !== 'string') return
      const numbers = {
        partition: Number(partition),
        leader: Number(to),
        epoch: Number(leaderEpoch),
      }
      for (const { history } of this.#applications)
        history.note({ type: 'leader', topic, ...numbers })
    })
    const clock = {
      now: () => Math.round(world.nowMs),
      // As in a live run, the stores are first read before the clock starts.
      sleep: async (ms: number) => this.#runners.length > 0 && (await this.#waits.sleep(ms)),
    }
    const stores = await openModelStores(plan, this.#model.backend, clock, hasProxy)
    const judged = await conduct(Object.assign(this.#runWorld(stores, told, readMs), shown), policy)
    return { report: systemReport(plan, judged), outcome: await this.#model.outcome() }
  }

  #supervised(name: string | undefined): Supervised {
    const [{ plan, restarts }, world, slots] = [this.#setup, this.#world, this.#shape.instances]
    const history = new ApplicationHistory({
      now: () => Math.round(world.nowMs),
      expect: plan.expect,
      readWork: unfinishedWork,
    })
    world.tap.attach(
      history.tap,
      ({ host }) => this.#starts.has(host) && this.#starts.get(host)?.name === name,
      ({ host }) => this.#starts.get(host)?.slot,
    )
    return {
      ...{ name, slots, history, isReplicated: slots > 1 },
      restarts: (exit) => restarts(exit, history, Math.round(world.nowMs)),
    }
  }

  #runWorld(stores: Stores, told: ShapeOptions['told'], readMs: number | undefined): RunWorld {
    const [{ plan, scenario }, world, cluster, waits] = [
      this.#setup,
      this.#world,
      this.#cluster,
      this.#waits,
    ]
    const { effects, database } = this.#model.backend
    const failed = (error: unknown): void => {
      if (this.#signal.aborted) return
      world.later(0, () => {
        throw error
      })
    }
    return {
      get nowMs() {
        return Math.round(world.nowMs)
      },
      ...{ ...TIMES, plan, signal: this.#signal, applications: this.#applications },
      written: { scenario, options: requestOf(this.#shape, Number(plan.seed)).compile },
      ...stores.inWorld(),
      http: this.#http(),
      judgingMs: () =>
        JUDGING_MS *
        this.#applications.reduce(
          (sum, { history }) => sum + history.counts.fetched + history.sends.counts.sent,
          effects.length + database.idsOf('table').length,
        ),
      later: (ms, due) => world.later(ms, due),
      random: (key) => world.random(key),
      wake: () => world.system.interrupt(),
      openClient: () => world.clients.open(),
      prepare: async (runners) => {
        this.#runners = runners
      },
      launch: async (slot, events, name) => {
        const runner = this.#runners.find((each) => each.name === name)
        const service = plan.services?.find(({ env }) => env === variableOf(this.#shape))?.name
        const process = this.#model.start({
          ...{ role: name, slot, events },
          connect: ({ peer }) =>
            runner && service ? serviceConnection(runner, slot, service, peer) : undefined,
        })
        this.#starts.set(process.peer.host, { name, slot })
        return process
      },
      inject: (fault, acted) => cluster.inject(fault, acted),
      advanceClocks: (ms) => cluster.advanceClocks(ms),
      heal: () => cluster.healAll(),
      openLogs: (signal) => {
        const logs = new FinalLogs(this.#applications[0].history.bys)
        return {
          read: async (topics, isFinal) => {
            await stores.copyTo(logs, isFinal)
            if (readMs !== undefined) await waits.sleep(readMs, signal)
            for (const topic of topics)
              if (!(await waits.until(() => readOn(world, logs, topic), READ_MS, signal)))
                throw new Error(`${topic} has no leader`)
            return logs
          },
        }
      },
      told: (event) => told?.(world.nowMs, event),
      failed,
    }
  }

  #http(): HttpDoor {
    const random = this.#world.random('uuids')
    const late: HttpOutcome = { type: 'unanswered', why: 'it timed out' }
    return {
      portOf: (slot) => FIRST_PORT + slot,
      uuid: () =>
        Buffer.from(random.bytes(16))
          .toString('hex')
          .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
      timestamp: () => Math.round(this.#world.system.timestamp),
      send: async ({ url, body = '', timeoutMs }) => {
        const port = Number(new URL(url).port)
        const outcome = await this.#waits.event<HttpOutcome>(
          (done) => void this.#model.backend.request(port, JSON.parse(body), done),
          timeoutMs,
        )
        return outcome ?? late
      },
    }
  }
}

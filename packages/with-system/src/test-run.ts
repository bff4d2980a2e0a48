// One run of a test: a simulated cluster, processes that run the user's definitions, and one that runs the test.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { type PlannedFault, pick } from '@actorlog/chaos/plan'
import { compileScenario } from '@actorlog/chaos/scenario'
import { ActorlogError, type Client, type ClientDoors } from '@actorlog/client'
import { apiKeyOf } from '@actorlog/protocol'
import { type ActorEvent, codeOf, isAboutSpeed, messageOf } from '@actorlog/runtime/actors'
import {
  FaultInjector,
  LogRecorder,
  type ProcessStage,
  passFor,
  Service,
  SimProcess,
  SimWorld,
  unexpectedError,
} from '@actorlog/simulator/parts'
import { StatefulSystem } from '@actorlog/stateful-system'
import { WRITE } from './draw-faults.ts'
import { GuardedTurns, type RunGlobals, resumedOutside } from './guarded-turns.ts'
import { HandlerErrors } from './handler-errors.ts'
import { CommittedOutcomes, type Logs, showsProgress } from './progress.ts'
import { SkippingClock } from './skipping-clock.ts'
import type { Runnable, SystemTest, SystemTestOptions } from './system-test.ts'
import { type RunState, testSystemOf } from './test-system.ts'

const BOOT_MS = 60_000
const STEP_MS = 1_000
/** Turns in a row at one moment. */
const STILL_MAX = 100_000
/** The default of `handlerTimeout`. */
const HANDLER_MS = 300_000
/** A wait for the definitions, and one of the test without a skip, end this long after the longest timeout. */
const BEYOND_TIMEOUT_MS = { busy: 60_000, test: 300_000 }
/** Longer than the faults of a run and the recovery from them, so that a test need not expect unknown outcomes. */
const FAULTY_ASK_MS = 300_000
/** After a fault, requests time out and sessions end within this time. */
const RECOVERY_MS = 60_000
const EVENTS_MAX = 10_000
/** What a workflow's function can do wrong without failing. */
const MISTAKES: readonly unknown[] = ['ACTOR_SIGNAL_LOST', 'ACTOR_NOT_DETERMINISTIC']
const NEVER_MS = 2 ** 40

const PROPERTIES = {
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'group.initial.rebalance.delay.ms': 0,
  // After a skip, the moment of the next check would decide which records a test finds.
  'log.initial.task.delay.ms': NEVER_MS,
  // A test's records may carry today's date, which is years ahead of this clock.
  'log.message.timestamp.after.max.ms': Number.MAX_SAFE_INTEGER,
}

/** What one run depends on. */
export interface RunSettings
  extends Required<Pick<SystemTestOptions, 'run' | 'topics' | 'processes' | 'brokers' | 'seed'>> {
  readonly faults: readonly PlannedFault[]
  readonly services?: SystemTestOptions['services']
  readonly interceptors?: SystemTestOptions['interceptors']
  readonly globals?: RunGlobals | undefined
  /** When the wall clocks begin, in ms since 1970. */
  readonly now?: number | undefined
  readonly crashesBetweenSteps?: boolean
  readonly askTimeoutMs?: number | undefined
  readonly handlerTimeoutMs?: number | undefined
  readonly stopOrder?: SystemTestOptions['stopOrder']
  readonly stateDir?: string | undefined
  /** Further settings of the brokers. */
  readonly properties?: Readonly<Record<string, number>>
}

/** How a run has ended. */
export interface RunResult {
  readonly failure: { readonly error: unknown } | undefined
  /** The Produce and EndTxn requests since the test began. */
  readonly writes: number
  /** What the faults did, a line each. */
  readonly faults: readonly string[]
  /** Equal for equal runs. */
  readonly hash: string
}

/** A run, from the start of its cluster to the end of its test. */
export class TestRun implements RunState {
  readonly events: ActorEvent[] = []
  readonly clock: SkippingClock
  readonly logs: Logs
  writes = 0
  /** What a process that starts now runs. */
  definitions: readonly Runnable[]
  readonly #world: SimWorld
  readonly #settings: RunSettings
  readonly #turns: GuardedTurns
  readonly #stage: ProcessStage
  readonly #faults: string[] = []
  readonly #handlerErrors = new HandlerErrors()
  readonly #outcomes: CommittedOutcomes | undefined
  #hosts: readonly Service<StatefulSystem>[] = []
  /** The client of the test's own process, which is the first. */
  #own: number | undefined
  #hasBegun = false
  /** The faults that have begun are over by then. */
  #calmAtMs = 0
  #steppedAtMs = 0
  /** The first of `MISTAKES`. It fails the test once that has ended, in place of any error that it has caused. */
  #mistake: RunResult['failure']
  #end: Pick<RunResult, 'failure'> | undefined

  static async run(settings: RunSettings, body: SystemTest): Promise<RunResult> {
    const properties = { ...PROPERTIES, ...settings.properties }
    const cluster = { brokers: settings.brokers, properties }
    const plan = compileScenario({ cluster, seed: settings.seed })
    const turns = new GuardedTurns(settings.globals)
    let world: SimWorld | undefined
    try {
      // The brokers' invariants are not the subject here, and cost time.
      world = await SimWorld.open({ ...plan, checks: [] })
      return await new TestRun(world, settings, turns).#toTheEnd(body)
    } finally {
      turns.close()
      await world?.close()
    }
  }

  private constructor(world: SimWorld, settings: RunSettings, turns: GuardedTurns) {
    this.#world = world
    this.#settings = settings
    this.#turns = turns
    this.definitions = settings.run
    this.clock = new SkippingClock(world)
    const recorder = new LogRecorder(world, (topic) => showsProgress(this.definitions, topic))
    this.logs = (topic) => recorder.of(topic)
    if (settings.crashesBetweenSteps)
      this.#outcomes = new CommittedOutcomes(() => this.definitions, this.logs)
    for (const broker of world.cluster.brokers) this.#showSkips(`broker-${broker}`)
    this.#stage = this.#openStage()
    this.#scheduleFaults()
  }

  get unsettled(): readonly string[] {
    const { cluster, processes, nowMs } = this.#world
    const down = cluster.brokers.filter((broker) => processes.state(broker) !== 'running')
    return [
      ...(nowMs < this.#calmAtMs ? ['a fault is acting'] : []),
      ...down.map((broker) => `broker ${broker} is ${processes.state(broker)}`),
      ...(this.#hosts.every(({ isStarted }) => isStarted) ? [] : ['a process is starting']),
    ]
  }

  get busyMsMax(): number {
    return this.#longestTimeoutMs + BEYOND_TIMEOUT_MS.busy
  }

  get #waitMsMax(): number {
    return this.#longestTimeoutMs + BEYOND_TIMEOUT_MS.test
  }

  get #longestTimeoutMs(): number {
    const { askTimeoutMs = 0, handlerTimeoutMs = 0 } = this.#settings
    return Math.max(HANDLER_MS, askTimeoutMs, handlerTimeoutMs)
  }

  stepped(): void {
    this.#steppedAtMs = this.#world.nowMs
  }

  restart(downMs: number, run: readonly Runnable[] = this.definitions): void {
    this.definitions = run
    this.clock.hold(RECOVERY_MS)
    for (const host of this.#hosts) host.restart()
    this.#startHosts()
    if (downMs > 0) this.clock.skip(downMs)
  }

  restarted(): void {
    // Without faults an ask has its usual timeout, which a retry that waits for a held clock would outlast.
    if (this.#settings.faults.length === 0) this.clock.endHold()
  }

  async #toTheEnd(body: SystemTest): Promise<RunResult> {
    const { system, cluster } = this.#world
    await passFor(system, BOOT_MS, this.#world.boot())
    cluster.trouble()
    const own = new SimProcess(this.#stage, { killed() {}, failed: (error) => this.#fail(error) })
    own.run(() => this.#test(own, body))
    for (let still = 0; this.#end === undefined;) {
      const atMs = system.nowMs
      system.advance(atMs + STEP_MS)
      still = system.nowMs > atMs ? 0 : still + 1
      if (still > STILL_MAX) this.#fail(new Error(`virtual time stands still at ${atMs} ms`))
      // Before the turn in which the process would learn of its commit.
      if (this.#outcomes?.hasNew() === true) {
        this.restart(0)
        this.stepped()
      }
      await this.#turns.drain().catch((error: unknown) => this.#fail(error))
      if (system.nowMs > this.#steppedAtMs + this.#waitMsMax) this.#fail(this.#neverEnds())
    }
    // The warnings that a client without `onEvent` would have given. With faults, the run without them has.
    for (const { event } of this.#settings.faults.length === 0 ? this.#stage.notices : [])
      if (['recordsLate', 'lookupsLate', 'lookupsIncomplete'].includes(event.type))
        process.emitWarning(event.message, 'ActorlogWarning')
    const { failure: plain } = this.#end
    const failure = plain && { error: this.#handlerErrors.explained(plain.error) }
    return { failure, writes: this.writes, faults: this.#faults, hash: system.eventHash }
  }

  async #test(own: SimProcess, body: SystemTest): Promise<void> {
    const { brokers } = this.#settings
    const client = await own.connect()
    const replicas = Math.min(3, brokers)
    const topics = this.#settings.topics.map((it) => (typeof it === 'string' ? { name: it } : it))
    if (topics.length > 0)
      await client.admin.createTopics(
        topics.map((it) => ({ ...it, replicas: it.replicas ?? replicas })),
      )
    this.#startHosts()
    const system = await this.#startSystem(client)
    const test = testSystemOf({ system, client, state: this })
    await test.advance(0)
    this.writes = 0
    this.#hasBegun = true
    await body(test)
    this.#end ??= { failure: this.#mistake }
  }

  #startHosts(): void {
    if (this.#hosts.length > 0 || this.definitions.length === 0) return
    const start = (): Service<StatefulSystem> => new Service(this.#stage, (its) => this.#host(its))
    this.#hosts = Array.from({ length: this.#settings.processes }, start)
  }

  async #host(client: Client): Promise<StatefulSystem> {
    const { stateDir } = this.#settings
    // A killed process keeps its files open, and runs of one seed have the same topic ids.
    const own = stateDir === undefined ? undefined : mkdtempSync(join(stateDir, 'process-'))
    const system = await this.#startSystem(client, own)
    await Promise.all(this.definitions.map((definition) => system.run(definition)))
    return system
  }

  async #startSystem(cluster: Client, stateDir?: string): Promise<StatefulSystem> {
    const hasFaults = this.#settings.faults.length > 0 || this.#outcomes !== undefined
    const { askTimeoutMs = hasFaults ? FAULTY_ASK_MS : undefined, handlerTimeoutMs } =
      this.#settings
    const system = await StatefulSystem.start({
      workers: 0,
      cluster: {
        connection: {
          ...cluster.connection,
          isKilledByTest: true,
          onHandlerError: (origin, error) => this.#handlerErrors.add(origin, error),
        },
      },
      stateDir,
      services: this.#settings.services ?? [],
      interceptors: this.#settings.interceptors ?? [],
      ...(this.#settings.stopOrder && { stopOrder: this.#settings.stopOrder }),
      ...(askTimeoutMs === undefined ? {} : { askTimeout: askTimeoutMs }),
      ...(handlerTimeoutMs === undefined ? {} : { handlerTimeout: handlerTimeoutMs }),
    })
    system.watch((event) => {
      // A handler that waits for an hour of virtual time is not slow.
      if (isAboutSpeed(event)) return
      this.#handlerErrors.addEvent(event)
      if (event.type === 'actorFailed' && MISTAKES.includes(codeOf(event.error)))
        this.#mistake ??= { error: event.error }
      if (this.events.push(event) > EVENTS_MAX) this.events.shift()
    })
    return system
  }

  #openStage(): ProcessStage {
    const world = this.#world
    const { clock } = this
    const { emitWarning } = process
    const isQuiet = this.#settings.faults.length > 0
    const warn = (...all: unknown[]): void => {
      if (!isQuiet) Reflect.apply(emitWarning, process, all)
    }
    return {
      warn: (message, code) => warn(message, { type: 'ActorlogWarning', code }),
      get nowUs() {
        return world.kernel.nowUs
      },
      bootstrap: [...world.clients.brokers],
      notices: [],
      later: (ms, due) => world.later(ms, due),
      openClient: () => {
        const parts = world.clients.open()
        this.#showSkips(`client-${parts.client}`)
        this.#own ??= parts.client
        return { ...parts, doors: this.#onlyInTurns(parts.doors) }
      },
      actorTime: (client, doors) =>
        this.#onlyInTurns(clock.doorsOf(client, doors, client === this.#own)),
      turns: (client, doors) => {
        const queue = this.#turns.of(clock.doorsOf(client, doors, client === this.#own), warn)
        return (work) => {
          world.system.interrupt()
          queue(work)
        }
      },
      kill: (client, forMs) => {
        clock.leave(client)
        world.clients.crash(client, forMs)
      },
      tell() {},
      // After a fault the library may fail to start, and the next process tries again.
      caught: (error) => {
        if (this.#faults.length === 0 || unexpectedError(error, 0).length > 0) this.#fail(error)
      },
      // The world ends with the run, and its processes with it.
      onClose() {},
    }
  }

  /** Notices code that the real world has resumed, since whatever uses the library soon asks for the time. */
  #onlyInTurns<Doors extends Pick<ClientDoors, 'clock'>>(doors: Doors): Doors {
    const now = (): number => {
      if (!this.#turns.isInTurn) this.#fail(resumedOutside())
      return doors.clock.now()
    }
    return { ...doors, clock: { ...doors.clock, now } }
  }

  #scheduleFaults(): void {
    const world = this.#world
    const schedule = new FaultInjector(world, this.#settings.faults, () => {})
    schedule.firstAct = ({ forMs, params }, text) => {
      const ms = forMs ?? params['downMs'] ?? params['ms']
      this.clock.hold(Number(ms) + RECOVERY_MS)
      const lasts = text.startsWith('lost-') ? '' : `, for ${ms} ms`
      this.#faults.push(`after write ${this.writes}: ${text}${lasts}`)
    }
    schedule.intercept = ({ kind, forMs, params, target }, { random, fired }) => {
      const ms = Number(forMs ?? params['downMs'] ?? params['ms'])
      this.#calmAtMs = Math.max(this.#calmAtMs, world.nowMs + ms)
      if (!('client' in target)) return false
      // Never the test's own process.
      const clients = this.#hosts.flatMap(({ client }) => client ?? [])
      if (clients.length === 0) return true
      const client = pick(clients, random)
      if (kind === 'U01') this.#stage.kill(client, ms)
      else world.clients.pause(client, ms)
      fired(`client-${client}`)
      return true
    }
    world.calls.requests.add(({ apiKey }) => {
      const api = apiKeyOf(apiKey)?.name
      if (api !== 'Produce' && api !== 'EndTxn') return undefined
      this.writes++
      if (this.#hasBegun) schedule.ended({ f: WRITE, outcome: 'ok' })
      return undefined
    })
  }

  #showSkips(party: string): void {
    const { now } = this.#settings
    this.#world.clocks.bend(
      party,
      (timestamp, nowMs) =>
        (now === undefined ? timestamp : now + Math.floor(nowMs)) + this.clock.shiftMs,
    )
  }

  #fail(error: unknown): void {
    this.#end ??= { failure: this.#mistake ?? { error: this.#turns.explained(error) } }
  }

  #neverEnds(): ActorlogError {
    const message = `the test has waited for ${Math.round(this.#waitMsMax / 60_000)} minutes of virtual time: it awaits something that does not happen, or something in the real world`
    const last = this.events.findLast((event) => event.type === 'actorFailed')
    const why = last ? `; the last failure was: ${messageOf(last.error)}` : ''
    return new ActorlogError('TIMED_OUT', message + why, {
      hint: 'let long times pass with advance()',
    })
  }
}

// One process of the model service. Its code waits only through `event`, so that a pause holds it and a kill ends it.

import { Connections } from '@actorlog/chaos/clients'
import type { ApplicationProcess, ProcessEvents } from '@actorlog/chaos-run/runner'
import type { Bootstrap, ClientDoors } from '@actorlog/client'
import type { Peer } from '@actorlog/io-interfaces'
import type { ClientParts } from '@actorlog/simulator/clients'
import type { SimWorld } from '@actorlog/simulator/parts'
import { type Override, overridesOf, scheduleTurn, socketsInTurns } from '@actorlog/simulator/parts'

/** A process, from its start to its end. */
export class ModelProcess implements ApplicationProcess {
  readonly peer: Peer
  /** What SIGTERM waits for. */
  readonly beforeExit: (() => Promise<unknown>)[] = []
  /** Called when it has ended, as the system would close its sockets. */
  readonly onEnd: Set<() => void> = new Set()
  isAlive = true
  /** How many of its consumers wait for their group. */
  joining = 0
  readonly #world: SimWorld
  readonly #parts: ClientParts
  readonly #events: ProcessEvents | undefined
  /** While it is paused. */
  #held: (() => void)[] | undefined
  /** The globals of a process that runs the library. */
  #overrides: readonly Override[] | undefined
  #cancelPause: (() => void) | undefined

  constructor(world: SimWorld, events?: ProcessEvents) {
    this.#world = world
    this.#events = events
    this.#parts = world.clients.open()
    this.#parts.caller.close()
    this.peer = { host: `client-${this.#parts.client}`, port: 0 }
  }

  get nowMs(): number {
    return this.#world.nowMs
  }

  /** Runs `work` beside the rest; its error ends the process. */
  run(work: () => Promise<unknown>): void {
    this.sleep(0)
      .then(work)
      .catch((error: unknown) => this.exit(1, String(error)))
  }

  /** The value that `listen` passes on. */
  event<Value>(listen: (done: (value: Value) => void) => void): Promise<Value> {
    return new Promise((resolve) => {
      if (this.isAlive) listen((value) => this.#turn(() => resolve(value)))
    })
  }

  sleep(ms: number): Promise<void> {
    return this.event((done) => this.#world.later(ms, done))
  }

  /** Connections of its own to the brokers: a request that is kept waiting holds up those behind it. */
  connect(): ClientParts {
    const doors = { ...this.#parts.doors, timer: this.#timer }
    const bootstrap = new Map([...this.#world.clients.brokers].map((it, at) => [at + 1, it]))
    const options = { doors, bootstrap, clientId: 'model', sent: () => {} }
    const caller = new Connections({ ...options, dialect: 'newest' })
    return { ...this.#parts, doors, caller }
  }

  get bootstrap(): Bootstrap {
    return [...this.#world.clients.brokers]
  }

  /** From now on its code has virtual globals, as the library needs. Returns the doors for a `Client`. */
  takeTurns(): ClientDoors {
    const { clock, random, sockets } = this.#parts.doors
    const warn = (warning: unknown): void => this.#events?.printed(String(warning))
    const doors = {
      ...{ clock, random, warn, timer: this.#timer },
      sockets: socketsInTurns(sockets, (work) => this.#turn(work)),
    }
    // An error is stored with its stack, whose frames the seed does not determine.
    this.#overrides = [...overridesOf(doors, warn), [Error, 'stackTraceLimit', 0]]
    return doors
  }

  exit(code: number, line?: string): void {
    if (!this.isAlive) return
    void this.kill()
    if (line !== undefined) this.#events?.printed(line)
    const [isFailure, output] = [code !== 0, line === undefined ? [] : [line]]
    this.#events?.exited({
      isFailure,
      isCrash: isFailure,
      text: `exited with code ${code}`,
      output,
    })
  }

  owns({ host }: Peer): boolean {
    return host === this.peer.host
  }

  kill(): Promise<unknown> {
    this.isAlive = false
    this.#cancelPause?.()
    // Deferred, so that the broker gets the request at which it is killed.
    return new Promise<void>((resolve) =>
      this.#world.later(0, () => {
        this.#world.network.leave(this.peer.host)
        for (const ended of this.onEnd) ended()
        this.onEnd.clear()
        resolve()
        this.#world.system.interrupt()
      }),
    )
  }

  pause(ms: number): void {
    this.#held ??= []
    this.#world.later(0, () => this.#world.network.freeze(this.peer.host))
    this.#cancelPause?.()
    this.#cancelPause = this.#world.later(ms, () => this.resume())
  }

  resume(): void {
    const held = this.#held
    if (held === undefined) return
    this.#held = undefined
    this.#cancelPause?.()
    this.#world.later(0, () => this.#world.network.thaw(this.peer.host))
    for (const work of held) this.#world.later(0, () => this.#turn(work))
  }

  stop(graceMs: number): Promise<unknown> {
    if (!this.isAlive) return Promise.resolve()
    this.run(() => Promise.all(this.beforeExit.map((each) => each())).then(() => this.exit(0)))
    this.#world.later(graceMs, () => this.isAlive && void this.kill())
    return new Promise<void>((resolve) => this.onEnd.add(resolve))
  }

  readonly #timer = (ms: number, due: () => void): (() => void) => {
    let isCancelled = false
    const cancel = this.#world.later(ms, () => this.#turn(() => isCancelled || due()))
    return () => {
      isCancelled = true
      cancel()
    }
  }

  #turn(work: () => void): void {
    if (!this.isAlive) return
    if (this.#held !== undefined) return void this.#held.push(work)
    if (this.#overrides === undefined) work()
    else scheduleTurn(this.#overrides, work)
    this.#world.system.interrupt()
  }
}

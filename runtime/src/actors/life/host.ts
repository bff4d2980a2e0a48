// The defined actors of one thread: it starts them, finds them by key, and stops them when the system closes.
import type { Random } from '@actorlog/io-interfaces'
import type { StopReason } from '../api/stop-reason.ts'
import { type AnyDefinition, isDefinition } from '../definitions/definition.ts'
import { STOPPED } from '../delivery/dropped-messages.ts'
import { drop, isCausedByEnd } from '../delivery/handler-call.ts'
import type { Envelope } from '../delivery/mailbox.ts'
import { PoolIntake } from '../delivery/pools/pool-intake.ts'
import type { Endpoint, Receiver } from '../thread/endpoint.ts'
import { RESTARTED, TERMINATED } from '../transport/frames.ts'
import { lowestThreadOf, type QueueOffer } from '../transport/job-queue.ts'
import type { Peer } from '../transport/peer.ts'
import { pack } from '../values/packed.ts'
import { packThrown } from '../values/thrown.ts'
import { type ActorParts, type Birth, Cell } from './cell.ts'
import { LastMessages } from './last-messages.ts'
import type { FirstStart } from './lifecycle.ts'
import { finish } from './stopping.ts'

/** An actor that the system spawns. */
export interface SpawnOrder extends ActorParts {
  readonly module: string | undefined
  /** The module exports plain functions, and no definition. */
  readonly isPlainModule: boolean
  /** Of the definition that the caller has given, as JSON. */
  readonly signature: string | undefined
}

/** The actors of one thread. */
export class Host implements Receiver {
  readonly endpoint: Endpoint
  /** Decides the back-offs. */
  readonly random: Random
  /** True once the system has begun to close: timers no longer fire. */
  isClosing = false
  /** True once the closing system has begun to stop its actors. */
  isStopping = false
  /** True from the timeout of `close` until the hooks begin, so that the messages under way end too. */
  isRefusing = false
  /** The actors that `close` has ended at once, until their hooks `stop` have finished. */
  readonly cleaning: Set<Cell> = new Set()
  /** The same for the actors that were ended before its hooks began. */
  readonly earlierCleaning: Set<Cell> = new Set()
  readonly actors: Map<string, Cell> = new Map()
  readonly #pools = new Map<string, PoolIntake>()
  readonly #lastMessages: LastMessages

  constructor(endpoint: Endpoint, random: Random) {
    this.endpoint = endpoint
    this.random = random
    this.#lastMessages = new LastMessages(endpoint)
    endpoint.receiver = this
    endpoint.serve('kill', (_, key: string) => this.#kill(key))
    endpoint.serve('lastTakenAt', (_, key: string) => this.actors.get(key)?.lastTakenAt ?? 0)
    endpoint.serve('jobs', (from, pool: string, offer: QueueOffer) =>
      this.#pools.get(pool)?.add(endpoint.peers.at(from), offer),
    )
    endpoint.onThreadDied((thread) => {
      for (const intake of this.#pools.values()) intake.threadDied()
      for (const actor of this.actors.values()) actor.threadDied(thread)
    })
  }

  /** Resolves when the actor has started. Its messages wait from now on, while the definition loads. */
  spawn(order: SpawnOrder, definition: AnyDefinition | Promise<AnyDefinition>): Promise<void> {
    return new Promise((resolve, reject) => {
      // The caller hears of a failure after the listeners of its event.
      const firstStart: FirstStart = {
        resolve,
        reject: (error) => this.endpoint.runQueue.callSoon(() => reject(error)),
      }
      const actor = this.add(partsOf(order), { firstStart, intake: this.#intakeOf(order) })
      if (isDefinition(definition)) return actor.start(definition)
      definition.then(
        (loaded) => actor.start(loaded),
        (error: unknown) => {
          reject(error)
          finish(actor)
        },
      )
    })
  }

  /** An actor of a thread that has died. It waits for `start`, and its supervision applies from then on. */
  respawn(order: SpawnOrder): Cell {
    return this.add(partsOf(order), { hasRun: 'yes', intake: this.#intakeOf(order) })
  }

  /** The actors without a parent, in the order of their spawns. */
  get roots(): Cell[] {
    return [...this.actors.values()].filter(({ parent }) => parent === undefined)
  }

  /** Stops all actors at once, the latest first. Their hooks `stop` are called, and not awaited. */
  killAll(): void {
    for (const root of this.roots.reverse()) finish(root)
  }

  get isIdle(): boolean {
    return (
      this.endpoint.channels.busy === 0 &&
      this.#lastMessages.requests === 0 &&
      [...this.actors.values()].every((each) => each.isIdle)
    )
  }

  /** The members of pools take no further job. */
  leavePools(): void {
    for (const intake of this.#pools.values()) intake.leave()
  }

  add(parts: ActorParts, birth: Birth): Cell {
    const actor = new Cell(this, parts, birth)
    this.actors.set(parts.key, actor)
    return actor
  }

  /** The actor has stopped for good. */
  remove(actor: Cell, reason: StopReason): void {
    const { key, pool = '' } = actor.parts
    this.actors.delete(key)
    const totals = this.endpoint.counters.totalsOf(actor.parts.address.name)
    totals.handled += actor.handled
    totals.handlerMs += actor.handlerMs
    totals.failures += actor.failureCount
    totals.restarts += actor.restartCount
    actor.intake?.remove(actor)
    if (actor.intake?.members.size === 0) this.#pools.delete(pool)
    actor.leaveParent()
    this.#lastMessages.stopped(actor, reason)
    this.announce(TERMINATED, key, actor.watchers, reason)
  }

  /** Tells the threads that have a bit in `watchers`. */
  announce(
    news: typeof TERMINATED | typeof RESTARTED,
    key: string,
    watchers: number,
    reason: StopReason,
  ): void {
    const { refs, peers } = this.endpoint
    const isEarly = this.#lastMessages.mayBeLeft(key)
    for (let left = watchers; left !== 0; left &= left - 1) {
      const thrown = 'error' in reason ? pack(packThrown(reason.error, refs), refs) : undefined
      peers.at(lowestThreadOf(left)).send([news, key, reason.type, isEarly, thrown])
    }
  }

  deliver(key: string, envelope: Envelope): void {
    const actor = this.actors.get(key)
    if (actor === undefined) drop(envelope, STOPPED)
    else actor.enqueue(envelope)
  }

  watch(from: Peer, key: string): void {
    const actor = this.actors.get(key)
    if (actor === undefined)
      return from.send([TERMINATED, key, undefined, this.#lastMessages.mayBeLeft(key), undefined])
    actor.addWatcher(from.index)
  }

  watchRestarts(from: Peer, key: string, hasDied: boolean): void {
    const actor = this.actors.get(key)
    if (actor === undefined) return
    actor.addRestartWatcher(from.index)
    if (!hasDied) return
    if (actor.isStarted) this.announce(RESTARTED, key, 1 << from.index, { type: 'worker-died' })
    else actor.noteThreadDeath()
  }

  abort(from: Peer, key: string, ask: number): void {
    for (const actor of this.#pools.get(key)?.members ?? [this.actors.get(key)])
      actor?.abort(from, ask)
  }

  demand(from: Peer, key: string, ask: number, count: number): void {
    this.actors.get(key)?.aside?.demand(from, ask, count)
  }

  selfAskerOf(key: string): Cell | undefined {
    const actor = this.actors.get(key)
    return actor?.mayAskItself === true ? actor : undefined
  }

  /** Fails the waiting handler that has this async id. False if there is none. */
  interrupt(asyncId: number, error: unknown): boolean {
    for (const { currentCall } of this.actors.values()) {
      if (currentCall?.asyncId !== asyncId) continue
      currentCall.interrupt?.(error)
      return true
    }
    return false
  }

  /** When the system ends, the asks of background loops reject. */
  expects(error: unknown): boolean {
    return this.isStopping && isCausedByEnd(error)
  }

  wake(pool: string): void {
    this.#pools.get(pool)?.wake()
  }

  #intakeOf({ pool }: ActorParts): PoolIntake | undefined {
    if (pool === undefined) return undefined
    const intake = this.#pools.get(pool) ?? new PoolIntake(this.endpoint)
    this.#pools.set(pool, intake)
    return intake
  }

  #kill(key: string): void {
    const actor = this.actors.get(key)
    if (actor !== undefined) finish(actor)
  }
}

/** The rest of an order is large, and is needed only until the definition has loaded. */
function partsOf({ key, address, settings, input, pool }: SpawnOrder): ActorParts {
  return { key, address, settings, input, pool }
}

// The defined actors of one thread: it starts them, finds them by key, and stops them when the system closes.
import type { Millis, Random } from '@actorlog/io-interfaces'
import type { Address, DefinitionSource } from '../api/address.ts'
import type { Ref, Tells } from '../api/ref.ts'
import type { StopReason } from '../api/stop-reason.ts'
import type { Broadcast } from '../definitions/broadcasts/broadcast.ts'
import {
  type ActorDefinition,
  type AnyDefinition,
  isDefinition,
} from '../definitions/definition.ts'
import type { HeldMessages } from '../definitions/extension.ts'
import { BROADCAST, isByKey, isPlaced } from '../definitions/keys.ts'
import { STOPPED } from '../delivery/dropped-messages.ts'
import { drop, isCausedByEnd } from '../delivery/handler-call.ts'
import type { Envelope } from '../delivery/mailbox.ts'
import { PoolIntake } from '../delivery/pools/pool-intake.ts'
import { inEmptyContext } from '../scheduling/async-context.ts'
import type { FirstTurns } from '../scheduling/first-turns.ts'
import type { Endpoint, Receiver } from '../thread/endpoint.ts'
import { RESTARTED, TERMINATED } from '../transport/frames.ts'
import { lowestThreadOf, type QueueOffer } from '../transport/job-queue.ts'
import type { Peer } from '../transport/peer.ts'
import { pack } from '../values/packed.ts'
import { packThrown } from '../values/thrown.ts'
import * as broadcasts from './broadcasts/on-demand.ts'
import type { Publishers } from './broadcasts/publishers.ts'
import type { Subscriptions } from './broadcasts/subscriptions.ts'
import type { KeyedActors } from './by-key/keyed-actors.ts'
import type { KeyedRefs } from './by-key/keyed-refs.ts'
import * as byKey from './by-key/on-demand.ts'
import { type ActorParts, type Birth, Cell, type Child } from './cell.ts'
import { LastMessages } from './last-messages.ts'
import type { FirstStart } from './lifecycle.ts'
import * as onDemand from './on-demand.ts'
import type { ChildOrder } from './placement/child-order.ts'
import * as placement from './placement/on-demand.ts'
import type { RemoteChildren } from './placement/remote-children.ts'
import type { RemoteParents } from './placement/remote-parents.ts'
import { finish } from './stopping.ts'

/** The definition of an actor that another thread starts. */
export interface WantedDefinition extends DefinitionSource {
  readonly address: Address
  /** The module exports plain functions, and no definition. */
  readonly isPlainModule: boolean
}

/** An actor that the system spawns. */
export interface SpawnOrder extends ActorParts, WantedDefinition {}

/** How a thread names definitions to the others, and finds those that they name. */
export interface Definitions {
  /** Throws if another thread could not import the definition. */
  moduleOf(definition: AnyDefinition): string
  /** Only the main thread has the services that the system was given, and can compare them. */
  checkServices?(definition: AnyDefinition): void
  /** The main thread knows the very definitions in `sameAsExport`, and a worker only their names. */
  signatureOf?(definition: AnyDefinition): string | undefined
  /** With its services open. The main thread takes a definition that is `given`. */
  load(wanted: WantedDefinition, given?: AnyDefinition): AnyDefinition | Promise<AnyDefinition>
}

/** The actors of one thread. */
export class Host implements Receiver {
  readonly endpoint: Endpoint
  /** Decides the back-offs. */
  readonly random: Random
  readonly definitions: Definitions
  /** True once the system has begun to close: timers no longer fire. */
  isClosing = false
  /** True once the closing system has begun to stop its actors. */
  isStopping = false
  /** True from the timeout of `close` until the hooks begin, so that the messages under way end too. */
  isRefusing = false
  /** True once the closing system stops its last actors, so that no key starts another. */
  isEnding = false
  /** The actors that `close` has ended at once, until their hooks `stop` have finished. */
  readonly cleaning: Set<Cell> = new Set()
  /** The same for the actors that were ended before its hooks began. */
  readonly earlierCleaning: Set<Cell> = new Set()
  readonly actors: Map<string, Cell> = new Map()
  // Each of these is made, and its code is loaded, at its first use.
  firstTurns: FirstTurns | undefined
  keyed: KeyedActors | undefined
  keyedRefs: KeyedRefs | undefined
  subscriptions: Subscriptions | undefined
  publishers: Publishers | undefined
  remoteChildren: RemoteChildren | undefined
  remoteParents: RemoteParents | undefined
  readonly #pools = new Map<string, PoolIntake>()
  readonly #lastMessages: LastMessages

  constructor(endpoint: Endpoint, random: Random, definitions: Definitions) {
    this.endpoint = endpoint
    this.definitions = definitions
    this.random = random
    this.#lastMessages = new LastMessages(endpoint)
    endpoint.receiver = this
    endpoint.serve('kill', (_, key: string) => this.#kill(key))
    endpoint.serve('lastTakenAt', (_, key: string) => lastTakenAtOf(this.actors.get(key)))
    endpoint.serve('introduce', (from, address: Address) =>
      this.openKeyed().introduce(from, address),
    )
    endpoint.serve('spawnChild', (from, order: ChildOrder) =>
      this.openRemoteParents().spawnFirst(from, order),
    )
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

  /** An actor that its thread starts with. It waits for `start`, and its supervision applies from then on. */
  respawn(order: SpawnOrder, hasRun: boolean): Cell {
    const intake = this.#intakeOf(order)
    return this.add(partsOf(order), hasRun ? { hasRun: 'yes', intake } : { intake })
  }

  /** The actors without a parent, in the order of their spawns. */
  get roots(): Cell[] {
    return this.tops.filter(({ order }) => order === undefined)
  }

  /** The roots, and the children of other threads' actors. */
  get tops(): Cell[] {
    return [...this.actors.values()].filter(({ parent }) => parent === undefined)
  }

  /** `key` is the one that the child has, or would have, on this thread. */
  childAt(key: string): Child | undefined {
    return this.actors.get(key) ?? this.remoteChildren?.find(key)
  }

  openFirstTurns(): FirstTurns {
    this.firstTurns ??= new onDemand.FirstTurns(this.endpoint.runQueue)
    return this.firstTurns
  }

  openKeyed(): KeyedActors {
    this.keyed ??= new byKey.KeyedActors(this)
    return this.keyed
  }

  openSubscriptions(): Subscriptions {
    this.subscriptions ??= new broadcasts.Subscriptions(this)
    return this.subscriptions
  }

  openRemoteChildren(): RemoteChildren {
    this.remoteChildren ??= new placement.RemoteChildren(this)
    return this.remoteChildren
  }

  openRemoteParents(): RemoteParents {
    this.remoteParents ??= new placement.RemoteParents(this)
    return this.remoteParents
  }

  actor<Messages>(definition: ActorDefinition<Messages>, key: string): Ref<Messages>
  actor(definition: AnyDefinition, key: string): Ref {
    return this.#openKeyedRefs().refOf(definition, key)
  }

  introduce(address: Address): void {
    this.#openKeyedRefs().introduce(address)
  }

  introduceAgain(thread: number): void {
    this.keyedRefs?.introduceAgain(thread)
  }

  publish<Messages>(broadcast: Broadcast<Messages>, key = '', actor?: Cell): Tells<Messages> {
    this.publishers ??= new broadcasts.Publishers(this.endpoint)
    return this.publishers.methodsOf(broadcast, key, actor)
  }

  holdMessages(beforeTell: () => void): HeldMessages {
    return new byKey.AttemptMessages(this, beforeTell)
  }

  /** Stops an actor or a pool of any thread, after the messages that this thread has sent to it. */
  stop(ref: Ref<unknown>): void {
    const { address, outlet } = this.endpoint.refs.partsOf(ref)
    if (address.targets.some(({ key }) => isPlaced(key)))
      this.openRemoteChildren().noteStop(address)
    outlet.stop()
  }

  stopAndWait(ref: Ref<unknown>): Promise<void> {
    const { refs, watches } = this.endpoint
    const { address } = refs.partsOf(ref)
    // Not held for the commit of a durable handler that awaits this call.
    const stop = (): void => inEmptyContext(() => this.stop(ref))
    return new Promise((resolve) => {
      if (address.byKey === undefined) watches.add(address, () => resolve())
      stop()
      if (address.byKey !== undefined) resolve(this.#openKeyedRefs().whenStopped(address))
    })
  }

  /** Stops all actors at once, the latest first. Their hooks `stop` are called, and not awaited. */
  killAll(): void {
    this.isEnding = true
    for (const top of this.tops.reverse()) finish(top)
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
    if (actor.isUnlisted) this.endpoint.table.countUnlisted(1)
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
    actor.leave()
    if (actor.isUnlisted) this.endpoint.table.countUnlisted(-1)
    this.remoteParents?.remove(actor)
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
    if (actor !== undefined) actor.enqueue(envelope)
    else if (key.startsWith(BROADCAST)) this.openSubscriptions().deliver(key, envelope)
    else if (isByKey(key)) this.openKeyed().deliver(key, envelope)
    else if (isPlaced(key)) this.openRemoteParents().deliver(key, envelope)
    else drop(envelope, STOPPED)
  }

  watch(from: Peer, key: string): void {
    this.#withActor(key, (actor) => {
      if (actor !== undefined) actor.addWatcher(from.index)
      else from.send([TERMINATED, key, undefined, this.#lastMessages.mayBeLeft(key), undefined])
    })
  }

  watchRestarts(from: Peer, key: string, hasDied: boolean): void {
    this.#withActor(key, (actor) => {
      actor?.addRestartWatcher(from.index)
      if (!hasDied) return
      if (actor?.isStarted) this.announce(RESTARTED, key, 1 << from.index, { type: 'worker-died' })
      else actor?.noteThreadDeath()
    })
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

  #openKeyedRefs(): KeyedRefs {
    this.keyedRefs ??= new byKey.KeyedRefs(this)
    return this.keyedRefs
  }

  /** The order to spawn a child of another thread's actor may still be on its way. */
  #withActor(key: string, use: (actor: Cell | undefined) => void): void {
    const actor = this.actors.get(key)
    if (actor === undefined && isPlaced(key)) this.openRemoteParents().awaitOrder(key, use)
    else use(actor)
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

/** While an actor stops, the messages of the descendant that it waits for count too. */
async function lastTakenAtOf(actor: Child | undefined): Promise<Millis> {
  if (actor === undefined) return 0
  if (actor.isRemote) return (await actor.call<Millis>('lastTakenAt')) ?? 0
  return Math.max(actor.takenAt, await lastTakenAtOf(actor.stoppingChild))
}

/** The rest of an order is large, and is needed only until the definition has loaded. */
function partsOf({ key, address, settings, input, pool }: SpawnOrder): ActorParts {
  return { key, address, settings, input, pool }
}

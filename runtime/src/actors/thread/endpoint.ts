// One thread's end of a system: it sends messages, calls and watches, and dispatches the frames that arrive.

import { assert } from '@actorlog/assert'
import type { Clock, Millis } from '@actorlog/io-interfaces'
import { isError } from '@actorlog/io-node/errors'
import type { ActorDoors } from '../../actor-doors.ts'
import type { Address } from '../api/address.ts'
import type { ActorEvent } from '../api/events.ts'
import type { Ref } from '../api/ref.ts'
import { Counters } from '../counters/counters.ts'
import type { HeldMessages, Service, Thread } from '../definitions/extension.ts'
import type { FatalCalls } from '../definitions/fatal-calls.ts'
import { type ChannelOwner, Channels } from '../delivery/channels.ts'
import { Envelope } from '../delivery/mailbox.ts'
import { closedError, OpenAsks } from '../delivery/open-asks.ts'
import * as pools from '../delivery/pools/on-demand.ts'
import type { ThreadRequests } from '../delivery/pools/thread-requests.ts'
import { Watches } from '../delivery/watches.ts'
import { checkedSend, type SelfAsker } from '../inference/index.ts'
import type { Interceptor } from '../interceptors/interceptor.ts'
import type { InterceptorSource } from '../interceptors/sources.ts'
import { RunQueue } from '../scheduling/run-queue.ts'
import { type ServiceSettings, ThreadServices } from '../services/thread-services.ts'
import {
  ABORT,
  ANSWERED,
  ASIDE,
  CALL,
  CLAIM,
  CREDIT,
  DEMAND,
  DROPPED,
  FAILURE,
  type FailedHandler,
  type Frame,
  ITEM,
  MESSAGE,
  REPLY,
  RESTARTED,
  ROOM,
  TERMINATED,
  WAKE,
  WATCH,
  WATCH_RESTARTS,
} from '../transport/frames.ts'
import type { Peer } from '../transport/peer.ts'
import { discardIn, Peers } from '../transport/peers.ts'
import { ThreadTable } from '../transport/thread-table.ts'
import { discard, type Packed, pack, packArguments, unpack } from '../values/packed.ts'
import { isRef, RefTable } from '../values/thread-ref.ts'
import { packThrown, type Thrown, unpackThrown } from '../values/thrown.ts'
import { withDeadline } from './handler-deadline.ts'
import { LocalPeer } from './local-peer.ts'
import * as onDemand from './on-demand.ts'

/** The number of the thread that started the system. */
export const MAIN = 0

/** The main thread's service that takes the events of all threads. */
export const REPORT = 'report'
/** Takes a thread's word that it has closed its services, which comes after the last ask has ended. */
export const SERVICES_CLOSED = 'servicesClosed'

/** What all threads of a system share. */
export interface EndpointOptions {
  /** The number of worker threads that take any actor. */
  readonly workers: number
  /** The names of the services of `withValue`, which only the main thread has. */
  readonly valueServices: readonly string[]
  /** The names of the definitions in the option `sameAsExport`. */
  readonly sameAsExport: readonly string[]
  readonly askTimeoutMs: Millis
  /** Whether the user has chosen `askTimeoutMs`. */
  readonly isAskTimeoutSet: boolean
  readonly handlerTimeoutMs: Millis
  readonly data: unknown
  readonly serviceSettings: ServiceSettings
  readonly interceptorSources: readonly InterceptorSource[]
  /** The memory of the `ThreadTable`. */
  readonly table: SharedArrayBuffer
}

/** The actors of a thread, as its endpoint sees them. */
export interface Receiver extends Pick<Thread, 'holdMessages'> {
  /** This thread may send to that actor by key from now on. */
  introduce(address: Address): void
  /** Before any message is sent to the thread's next start. */
  introduceAgain(thread: number): void
  /** Stops an actor, and resolves when it has stopped. */
  stopAndWait(ref: Ref): Promise<void>
  deliver(key: string, envelope: Envelope): void
  watch(from: Peer, key: string): void
  watchRestarts(from: Peer, key: string, hasDied: boolean): void
  abort(from: Peer, key: string, ask: number): void
  demand(from: Peer, key: string, ask: number, count: number): void
  wake(pool: string): void
  /** The actor with this key, if the code that is running may be its own. */
  selfAskerOf(key: string): SelfAsker | undefined
}

/** A thread's connection to the actors of all threads. */
export class Endpoint implements Thread, ChannelOwner {
  readonly index: number
  readonly options: EndpointOptions
  readonly data: unknown
  readonly askTimeoutMs: Millis
  readonly isAskTimeoutSet: boolean
  readonly handlerTimeoutMs: Millis
  readonly doors: ActorDoors
  readonly clock: Clock
  readonly peers: Peers
  readonly runQueue: RunQueue
  readonly asks: OpenAsks
  readonly table: ThreadTable
  readonly channels: Channels
  readonly watches: Watches
  readonly refs: RefTable = new RefTable(
    (address) => {
      if (address.byKey !== undefined) this.#host.introduce(address)
      const Channel = address.isPool ? onDemand.PoolChannel : onDemand.MailboxChannel
      return new Channel(address, this.channels)
    },
    (send) => checkedSend(send, isRef),
    (ref) => this.#host.stopAndWait(ref),
  )
  readonly userServices: ThreadServices
  readonly counters: Counters = new Counters((event) => this.report(event))
  /** A worker thread has them before its first definition. */
  interceptors: readonly Interceptor[] | undefined
  receiver: Receiver | undefined
  fatalCalls: FatalCalls | undefined
  readonly #services = new Map<string, Service>()
  readonly #deathListeners: ((thread: number, reason: string) => void)[] = []
  readonly #closers: (() => Promise<void>)[] = []
  #requests: ThreadRequests | undefined
  isClosed = false

  constructor(index: number, options: EndpointOptions, doors: ActorDoors) {
    this.doors = doors
    this.clock = doors.clock
    this.runQueue = new RunQueue(doors, () => this.peers.flush())
    this.asks = new OpenAsks(doors, () => this.receiveAll())
    this.index = index
    this.options = options
    this.data = options.data
    this.isAskTimeoutSet = options.isAskTimeoutSet
    this.table = new ThreadTable(options.table, index)
    this.channels = new Channels(this)
    this.askTimeoutMs = options.askTimeoutMs
    this.handlerTimeoutMs = options.handlerTimeoutMs
    this.userServices = new ThreadServices(doors, options.serviceSettings, (name, error, handler) =>
      this.report({
        type: 'actorFailed',
        name,
        id: 'service',
        handler,
        error,
        isAsk: false,
      }),
    )
    this.peers = new Peers(new LocalPeer(this), {
      received: (peer, frame) => this.received(peer, frame),
      died: (thread, reason, isOrderly) => this.#died(thread, reason, isOrderly),
      waits: (peer, frame) => {
        if (peer.index > options.workers) this.threadRequests.waits(peer, frame)
      },
      progressed: () => this.runQueue.beat?.(),
    })
    this.watches = new Watches(this.peers, (thrown) => this.#errorIn(thrown))
    this.serve('overdue', (_, thread: number, at: Millis) => this.jobsOverdue(thread, at))
    this.serve('cannotStart', (_, queue: number, member: string, error: Thrown) =>
      this.channels.pools.get(queue)?.cannotStart(member, unpackThrown(error, this.refs)),
    )
  }

  /** Receives what other threads have written, and runs the actors that it is for. */
  readonly poll = (): void => this.runQueue.runAfter(() => this.peers.poll())

  get #host(): Receiver {
    assert(this.receiver !== undefined, 'a thread has its host before any code of the user runs')
    return this.receiver
  }

  holdMessages(beforeTell: () => void): HeldMessages {
    return this.#host.holdMessages(beforeTell)
  }

  serve(name: string, service: Service): void {
    this.#services.set(name, service)
  }

  notify(thread: number, name: string, ...args: unknown[]): void {
    this.peers.at(thread).send([CALL, 0, name, packArguments(args, this.refs)])
  }

  /** Calls a service, without a deadline. `label` names what the call is about, in errors. */
  call<Result>(thread: number, label: string, name: string, ...args: unknown[]): Promise<Result> {
    return new Promise<unknown>((resolve, reject) => {
      this.checkOpen()
      const packed = packArguments(args, this.refs)
      const ask = this.asks.open(label, name, Number.POSITIVE_INFINITY, resolve, reject)
      ask.worker = thread
      // As with another thread, callbacks that are due run between the steps of `close`.
      if (thread === this.index) this.runQueue.endSlice()
      this.peers.at(thread).send([CALL, ask.number, name, packed])
    }) as Promise<Result>
  }

  requestThread(thread: number, pool: string): void {
    if (!this.peers.isUp(thread)) this.threadRequests.request(this.peers.at(thread), 'work', pool)
  }

  get threadRequests(): ThreadRequests {
    this.#requests ??= new pools.ThreadRequests(this, MAIN)
    return this.#requests
  }

  inTime<Result>(handler: string, result: PromiseLike<Result>): Promise<Result> {
    return withDeadline(this, handler, result)
  }

  /** The event leaves at once, so that it does not die with this thread. */
  report(event: ActorEvent): void {
    const error = 'error' in event ? packThrown(event.error, this.refs) : undefined
    this.notify(MAIN, REPORT, 'error' in event ? { ...event, error } : event)
    this.peers.flush()
  }

  /** Takes every frame and every answer that has been written so far, without waiting for the event loop. */
  receiveAll(): void {
    this.peers.receiveAll()
    this.runQueue.runCallbacks()
    // The news of an answer in a slot may be up to another member, which has not sent it yet.
    if (!this.isClosed) for (const pool of [...this.channels.pools.values()]) pool.takeAnswers()
  }

  /**
   * A thread is too blocked to end its overdue jobs. It may never end, as in `execSync`, so their asks fail now.
   */
  jobsOverdue(thread: number, at: Millis): void {
    this.peers.receiveAllOf(thread)
    for (const pool of [...this.channels.pools.values()]) {
      pool.takeAnswers()
      pool.rejectOverdue(thread, at)
    }
  }

  onThreadDied(listener: (thread: number, reason: string) => void): void {
    this.#deathListeners.push(listener)
  }

  onClose(close: () => Promise<void>): void {
    this.#closers.push(close)
  }

  /** Closes what extensions have opened on this thread. */
  async release(): Promise<void> {
    await Promise.allSettled(this.#closers.splice(0).map((close) => close()))
  }

  /** The answer to an ask that has failed. */
  failureOf(window: number, ask: number, error: unknown, failed?: FailedHandler): Frame {
    return [FAILURE, window, ask, failed, pack(packThrown(error, this.refs), this.refs)]
  }

  checkOpen(): void {
    if (this.isClosed) throw closedError()
  }

  /** Rejects the open asks and ends the watches. Events are still received, until the peers are closed too. */
  close(): void {
    this.isClosed = true
    this.asks.close(closedError('not-written'), closedError('unknown'))
    this.channels.close()
    this.watches.close()
  }

  received(from: Peer, frame: Frame): void {
    if (
      this.isClosed &&
      !(frame[0] === CALL && (frame[2] === REPORT || frame[2] === SERVICES_CLOSED))
    )
      return discardIn(frame)
    if (frame[0] !== MESSAGE && frame[0] !== CREDIT && frame[0] !== WAKE)
      this.runQueue.hasMicrotasks = true
    switch (frame[0]) {
      case MESSAGE:
        return this.receiver?.deliver(
          frame[1],
          new Envelope(from, frame[2], frame[3], frame[4], frame[5], frame[6]),
        )
      case REPLY:
        this.answered(frame[2], frame[3])
        return this.channels.handled(frame[1], 0)
      case FAILURE:
        this.#failed(frame[2], frame[3], frame[4])
        return this.channels.handled(frame[1], 0)
      case CREDIT:
        return this.channels.handled(frame[1], frame[2])
      case DROPPED:
        return this.channels.dropped(frame[1], frame[2], frame[3], frame[4])
      case ASIDE:
        return this.channels.windowAt(frame[1])?.putAside?.(frame[2], frame[3], frame[4])
      case ROOM:
        return this.channels.slowed.get(frame[1])?.stashHasRoom()
      case ITEM:
        return this.#yielded(from, frame[1], frame[2], frame[3])
      case DEMAND:
        return this.receiver?.demand(from, frame[1], frame[2], frame[3])
      case CALL:
        return void this.#called(from, frame[1], frame[2], frame[3])
      case WATCH:
        return this.receiver?.watch(from, frame[1])
      case WATCH_RESTARTS:
        return this.receiver?.watchRestarts(from, frame[1], frame[2])
      case RESTARTED:
        return this.watches.restarted(frame[1], frame[2], frame[3], frame[4])
      case TERMINATED:
        return this.watches.terminated(frame[1], frame[2], frame[3], frame[4])
      case ABORT:
        return this.receiver?.abort(from, frame[1], frame[2])
      case WAKE:
        return this.receiver?.wake(frame[1])
      case ANSWERED:
        return this.channels.pools.get(frame[1])?.takeAnswers()
      case CLAIM:
        return this.channels.deliverJob(frame[1], { worker: from.index, key: frame[2] })
    }
  }

  answered(number: number, value: Packed, offset = 0): void {
    const ask = this.asks.take(number)
    if (ask === undefined) return discard(value)
    this.runQueue.hasMicrotasks = true
    try {
      const result = unpack(value, this.refs, offset)
      ask.items?.willEndWith(value)
      ask.resolve(result)
    } catch (error) {
      discard(value)
      ask.reject(error)
    }
  }

  #yielded(from: Peer, number: number, key: string, value: Packed): void {
    const ask = this.asks.find(number)
    if (ask?.items === undefined) return discard(value)
    try {
      ask.items.receive(unpack(value, this.refs), value, from, key, number)
    } catch (error) {
      discard(value)
      this.asks.withdraw(ask)
      ask.reject(error)
    }
  }

  #errorIn(thrown: Packed): unknown {
    try {
      return unpackThrown(unpack(thrown, this.refs) as Thrown, this.refs)
    } catch (unreadable) {
      // What a worker could write may be too deep for the smaller stack of the main thread.
      return unreadable
    }
  }

  #failed(number: number, failed: FailedHandler | undefined, thrown: Packed): void {
    const error = this.#errorIn(thrown)
    const ask = this.asks.take(number)
    if (ask !== undefined) return ask.reject(error)
    if (failed === undefined) return
    // The ask was given up while its error was on the way, so no asker has got the error after all.
    const cause = isError(error) && 'cause' in error ? error.cause : error
    this.report({ type: 'actorFailed', ...failed, error: cause, isAsk: false })
  }

  async #called(from: Peer, ask: number, name: string, args: Packed): Promise<void> {
    try {
      const service = this.#services.get(name)
      const result = service?.(from.index, ...(unpack(args, this.refs) as unknown[]))
      if (ask !== 0) from.send([REPLY, 0, ask, pack(await result, this.refs)])
    } catch (error) {
      if (ask === 0) throw error
      from.send(this.failureOf(0, ask, error))
    }
  }

  #died(thread: number, reason: string, isOrderly: boolean): void {
    this.receiver?.introduceAgain(thread)
    this.asks.threadDied(thread, reason, isOrderly)
    this.channels.threadDied(thread, reason, isOrderly)
    this.watches.threadDied(thread, isOrderly)
    for (const listener of this.#deathListeners) listener(thread, reason)
  }
}

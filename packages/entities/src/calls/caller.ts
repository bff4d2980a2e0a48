// The calls of one thread to entities: it writes them to the inboxes, and reads the replies.
//
//   waiting for the kind's route ──▶ sent ──▶ stored (a tell is done) ──▶ replied
import { ActorlogError, type Client, onAbort, type Producer, withTopicId } from '@actorlog/client'
import { latin1, recordPartOf, textIn } from '@actorlog/io-node/byte-strings'
import {
  ActorError,
  type ActorOutcome,
  inEmptyContext,
  messageOf,
  storableLimit,
  type Thread,
} from '@actorlog/runtime/actors'
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import {
  allowingBreakpoints,
  clientOf,
  discard,
  doorsOfThread,
  plainTopic,
  randomId,
  telemetryOf,
} from '@actorlog/stateful-engine/cluster'
import { receiveReplies } from '@actorlog/stateful-engine/engine'
import type { Sender, Target } from '@actorlog/stateful-engine/messages'
import {
  callStart,
  decodeOutcome,
  envelopeOf,
  type Invocation,
  isFailure,
  type Kind,
  labelOf,
  namesOf,
  OPEN_CALL_BYTES_MAX,
  OPEN_CALLS_MAX,
  partitionOf,
  prepareForCalls,
  prepareKind,
} from '@actorlog/stateful-engine/messages'
import { Blockers, NOTICE_PREFIX } from './blockers.ts'
import { type QueuedAsk, QueuedAsks } from './queued-asks.ts'

/** A call that is encoded, so that its arguments can no longer change. */
export interface Request {
  readonly target: Target
  readonly message: string
  /** Identifies the call, and for an ask its reply. */
  readonly name: string
  readonly isAsk: boolean
  readonly isFromHandler: boolean
  readonly envelope: string
  readonly trace: TraceHeaders | undefined
}

interface OpenCall {
  readonly request: Request
  isSent: boolean
  resolve(result: unknown): void
  reject(error: unknown): void
  cancelTimer(): void
  /** Ends the watch for its signal. */
  readonly unlisten: (() => void) | undefined
  /** For a handler's ask without a timeout of its own, once it is sent. */
  place?: { readonly asks: QueuedAsks; readonly ask: QueuedAsk }
}

/** How the calls to one kind travel. */
interface Route {
  readonly inbox: string
  readonly closed: AbortController
  /** The calls that were made before it was open. */
  readonly queued: OpenCall[]
  readonly blockers: Blockers
  open?: { readonly producer: Producer; readonly asks: QueuedAsks; partitions: number }
  isRefreshing: boolean
  /** The calls that the producer has taken, and those of them that it has settled. */
  written: number
  settled: number
  cancelWatch?: (() => void) | undefined
}

const CALLER_ID_LENGTH = 16
const POLL_MS_MAX = 2000
/** A producer's default. */
const DELIVERY_MS = 120_000
/** The topics are looked up again if no call is stored for this long. */
const STALL_MS = 500
const POLLS_PER_TIMEOUT = 6
const callers = new WeakMap<Thread, Caller>()

/** Calls entities of any kind. */
export class Caller implements Sender {
  readonly #thread: Thread
  readonly #doors: Client['doors']
  readonly #id: string
  readonly #routes = new Map<string, Route>()
  readonly #calls = new Map<string, OpenCall>()
  #bytes = 0
  #serial = 0
  #isClosed = false
  #drained: (() => void) | undefined

  static of(thread: Thread): Caller {
    const caller = callers.get(thread) ?? new Caller(thread)
    callers.set(thread, caller)
    return caller
  }

  private constructor(thread: Thread) {
    this.#thread = thread
    this.#doors = doorsOfThread(thread)
    this.#id = randomId(this.#doors.random, CALLER_ID_LENGTH)
    thread.onClose(async () => this.close())
  }

  tell(target: Target, message: string, args: unknown[]): Promise<void> {
    const told = this.#call(target, message, args, false).then(() => {})
    // A tell need not be awaited, so its failure is an event too.
    told.catch((error: unknown) => {
      const { kind, id, signal } = target
      if (signal?.aborted !== true)
        this.#thread.report({
          type: 'actorFailed',
          name: kind.name,
          id,
          handler: message,
          error,
          isAsk: false,
        })
    })
    return told
  }

  ask(target: Target, message: string, args: unknown[]): Promise<unknown> {
    return this.#call(target, message, args, true)
  }

  /** Throws if the message cannot be sent. */
  encode(
    target: Target,
    invocation: Invocation,
    isAsk: boolean,
    trace: TraceHeaders | undefined,
  ): Request {
    const name = `${this.#id}${++this.#serial}`
    if (isAsk) invocation.reply = name
    return {
      target,
      message: invocation.message,
      name,
      isAsk,
      isFromHandler: invocation.chain !== undefined,
      envelope: envelopeOf(target, invocation),
      trace,
    }
  }

  /** For an ask from a handler it resolves with the outcome as it is encoded, and rejects only if there is none. */
  send(request: Request): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const { kind, signal, timeoutMs = storableLimit(this.#thread.askTimeoutMs) } = request.target
      signal?.throwIfAborted()
      if (this.#isClosed) throw closedError('not-written')
      if (this.#calls.size >= OPEN_CALLS_MAX || this.#bytes >= OPEN_CALL_BYTES_MAX) {
        const text = `${this.#calls.size} calls to entities, with ${this.#bytes} bytes, are open on this thread. Await some before making more.`
        throw new ActorError('ACTOR_OVERLOADED', text, { outcome: 'not-written' })
      }
      const cancelTimer = this.#doors.timer(timeoutMs, () => this.#timedOut(call, timeoutMs))
      const aborted = (): void => this.#take(request.name)?.reject(signal?.reason)
      const unlisten = signal && onAbort(signal, aborted)
      const call: OpenCall = { request, isSent: false, resolve, reject, cancelTimer, unlisten }
      this.#calls.set(request.name, call)
      this.#bytes += request.envelope.length
      const route = this.#routes.get(kind.name) ?? this.#addRoute(kind)
      if (route.open === undefined) route.queued.push(call)
      else this.#write(route, call)
    })
  }

  get hasTells(): boolean {
    return [...this.#calls.values()].some(({ request }) => !request.isAsk)
  }

  /** Waits until no call is open, at most `timeoutMs`. */
  async drain(timeoutMs: number): Promise<void> {
    if (this.#calls.size === 0) return
    await new Promise<void>((resolve) => {
      const cancel = this.#doors.timer(timeoutMs, resolve)
      this.#drained = () => {
        cancel()
        resolve()
      }
    })
  }

  close(): void {
    this.#isClosed = true
    for (const route of this.#routes.values()) route.closed.abort()
    for (const [name, call] of this.#calls) this.#take(name)?.reject(closedError(outcomeOf(call)))
  }

  #call(target: Target, message: string, args: unknown[], isAsk: boolean): Promise<unknown> {
    const telemetry = telemetryOf(this.#thread)
    const operation = target.kind.untraced?.includes(message)
      ? undefined
      : telemetry?.begin(callStart('send', isAsk ? 'ask' : 'tell', target, message))
    try {
      const sent = this.send(this.encode(target, { message, args }, isAsk, operation?.trace))
      return operation?.until(sent) ?? sent
    } catch (error) {
      operation?.fail(error)
      return Promise.reject(error)
    }
  }

  #take(name: string): OpenCall | undefined {
    const call = this.#calls.get(name)
    if (call === undefined) return undefined
    this.#calls.delete(name)
    this.#bytes -= call.request.envelope.length
    call.cancelTimer()
    call.unlisten?.()
    call.place?.asks.delete(call.place.ask)
    if (this.#calls.size === 0) this.#drained?.()
    return call
  }

  #write(route: Route, call: OpenCall): void {
    const { inbox, open } = route
    const { target, name, isAsk, isFromHandler, envelope, trace } = call.request
    const record = {
      partition: partitionOf(target.id, open?.partitions ?? 1),
      key: target.id,
      value: recordPartOf(envelope),
    }
    call.isSent = true
    if (open !== undefined && isFromHandler && target.timeoutMs === undefined)
      call.place = { asks: open.asks, ask: open.asks.add(record.partition, serialOf(name)) }
    const stored = ({ offset }: { readonly offset: bigint }): void => {
      route.settled++
      if (!isAsk) this.#take(name)?.resolve(undefined)
      // A retried send may be acknowledged without its offset.
      else if (call.place !== undefined && offset >= 0n) call.place.ask.offset = offset
    }
    route.written++
    this.#watch(route, target.kind)
    open?.producer
      .send(inbox, trace === undefined ? record : { ...record, headers: trace })
      .then(stored, (cause: unknown) => {
        route.settled++
        const isRefused = cause instanceof ActorlogError && cause.outcome === 'not-written'
        this.#failed(call, cause, isRefused ? 'not-written' : 'unknown')
        void this.#refresh(target.kind)
      })
  }

  /** The producer waits for an inbox that was deleted, and creates none. */
  #watch(route: Route, kind: Kind): void {
    if (route.cancelWatch !== undefined || route.closed.signal.aborted) return
    const before = route.settled
    route.cancelWatch = this.#doors.timer(STALL_MS, () => {
      route.cancelWatch = undefined
      if (route.settled === route.written) return
      if (route.settled === before) void this.#refresh(kind)
      this.#watch(route, kind)
    })
  }

  #failed({ request }: OpenCall, cause: unknown, outcome: ActorOutcome): void {
    const what = outcome === 'unknown' ? 'has no known outcome' : 'was not sent'
    const text = `${describe(request)} ${what}: ${messageOf(cause)}`
    this.#take(request.name)?.reject(new ActorError('ACTOR_FAILED', text, { cause, outcome }))
  }

  #timedOut(call: OpenCall, timeoutMs: number): void {
    const { request, isSent, place } = call
    const { kind, id } = request.target
    const leftMs = place
      ? place.asks.advancedAt(place.ask) + timeoutMs - this.#doors.clock.now()
      : 0
    if (leftMs > 0) {
      call.cancelTimer = this.#doors.timer(leftMs, () => this.#timedOut(call, timeoutMs))
      return
    }
    const blockers = request.isAsk ? this.#routes.get(kind.name)?.blockers : undefined
    const why =
      blockers?.explain(kind.name, id) ??
      `Does a process run '${kind.name}'? If so, the entity may be busy or blocked.`
    const hint = isSent
      ? `It may still be handled. ${why}`
      : 'It was not sent, as the cluster has not answered.'
    const text = `${describe(request)} got no answer within ${timeoutMs} ms. ${hint}`
    this.#take(request.name)?.reject(
      new ActorError('ACTOR_ASK_DEADLINE', text, { outcome: outcomeOf(call) }),
    )
    void this.#refresh(kind)
  }

  /** The topics may have been deleted, or created again with other partitions. */
  async #refresh(kind: Kind): Promise<void> {
    const route = this.#routes.get(kind.name)
    if (route?.open === undefined || route.isRefreshing || this.#isClosed) return
    route.isRefreshing = true
    try {
      const partitions = await prepareKind(await clientOf(this.#thread), kind)
      if (partitions !== route.open.partitions) route.closed.abort()
    } catch {
      // The calls report what is wrong with the cluster, and the next one that fails looks again.
    }
    route.isRefreshing = false
  }

  #addRoute(kind: Kind): Route {
    const closed = new AbortController()
    const route: Route = {
      inbox: namesOf(kind.name).inbox,
      closed,
      queued: [],
      blockers: new Blockers(),
      isRefreshing: false,
      written: 0,
      settled: 0,
    }
    closed.signal.addEventListener('abort', () => route.cancelWatch?.())
    this.#routes.set(kind.name, route)
    inEmptyContext(() => this.#serve(kind, route)).catch((cause: unknown) => {
      this.#routes.delete(kind.name)
      closed.abort()
      discard(route.open?.producer)
      for (const call of this.#calls.values())
        if (call.request.target.kind.name === kind.name) this.#failed(call, cause, outcomeOf(call))
    })
    return route
  }

  /** Opens the route, and reads its replies until that fails. */
  async #serve(kind: Kind, route: Route): Promise<never> {
    const client = await clientOf(this.#thread)
    const { partitions, repliesId } = await prepareForCalls(client, kind)
    const { replies: topic, group } = namesOf(kind.name)
    const numbers = Array.from({ length: partitions }, (_, partition) => partition)
    // Before the first call, so that every reply lies behind these offsets.
    const ends = await client.admin.listOffsets(
      numbers.map((partition) => ({ topic, partition })),
      'latest',
    )
    const consumer = client.consumer({
      topics: withTopicId(plainTopic(topic), repliesId),
      partitions: numbers,
      from: 'earliest',
      isolation: 'read_committed',
      signal: route.closed.signal,
      onAssigned() {
        for (const end of ends) consumer.seek(end, end.offset ?? 'earliest')
      },
    })
    const asks = new QueuedAsks({
      doors: this.#doors,
      pollMs: Math.min(POLL_MS_MAX, this.#thread.askTimeoutMs / POLLS_PER_TIMEOUT),
      readOffsets: () => client.committedOffsets(group),
      closed: route.closed.signal,
    })
    const deliveryTimeout = allowingBreakpoints(this.#thread, DELIVERY_MS)
    const producer = client.producer({ allowAutoTopicCreation: false, deliveryTimeout })
    route.open = { producer, asks, partitions }
    for (const call of route.queued.splice(0))
      if (this.#calls.has(call.request.name)) this.#write(route, call)
    const replied = (name: string, outcome: string | Uint8Array, partition: number): void => {
      if (!asks.isEmpty) asks.replied(partition, serialOf(name), this.#doors.clock.now())
      const call = this.#take(name)
      if (call !== undefined) settle(call, typeof outcome === 'string' ? outcome : latin1(outcome))
    }
    receiveReplies(client, topic, {
      awaits: (name) => this.#calls.has(name),
      receive: ({ key, value, partition = 0 }) => replied(key, value ?? '', partition),
    })
    for await (const { records } of consumer.batches()) {
      for (const { key, value, partition } of records) {
        const name = key === null ? '' : latin1(key)
        if (value !== null && name.startsWith(this.#id)) replied(name, value, partition)
        else if (name.startsWith(NOTICE_PREFIX))
          route.blockers.note(textIn(name.slice(NOTICE_PREFIX.length)), value ? latin1(value) : '')
      }
    }
    throw new Error(`'${topic}' was created again, or the client is closed`)
  }
}

function settle(call: OpenCall, outcome: string): void {
  try {
    if (call.request.isFromHandler) call.resolve(outcome)
    else if (isFailure(outcome)) call.reject(decodeOutcome(outcome))
    else call.resolve(decodeOutcome(outcome))
  } catch (error) {
    call.reject(error)
  }
}

function serialOf(name: string): number {
  return Number(name.slice(CALLER_ID_LENGTH))
}

function outcomeOf({ isSent }: OpenCall): ActorOutcome {
  return isSent ? 'unknown' : 'not-written'
}

function describe({ message, target }: Request): string {
  return `'${message}' to ${labelOf(target.kind.name, target.id)}`
}

function closedError(outcome: ActorOutcome): ActorError {
  return new ActorError('ACTOR_SYSTEM_CLOSED', 'The system is closed.', { outcome })
}

// The client that the actors of one thread share. A client cannot cross threads, so each thread connects by itself,
// and passes its events to the main thread, where the application's hook is.

import {
  ActorlogError,
  type Bootstrap,
  Client,
  type ClientDoors,
  type ClientEvent,
  type ClientOptions,
  type ErrorDetail,
  EventReporter,
  isTraced,
  nodeDoors,
  openTelemetry,
  type SpanClient,
  type Telemetry,
  type TopicPartition,
} from '@actorlog/client'
import { LIBRARY_SOFTWARE } from '@actorlog/client/library-topics'
import { withPlainDurations } from '@actorlog/io-interfaces'
import { nodeClock } from '@actorlog/io-node'
import { emitRedactedWarning } from '@actorlog/io-node/credentials'
import {
  ActorError,
  breakpointAllowanceMs,
  checkSerializer,
  invalid,
  type Thread,
} from '@actorlog/runtime/actors'
import { customRandom, urlAlphabet } from 'nanoid'
import { relayMetrics, serveMetrics } from './metrics-relay.ts'
import { MAIN, RelayedSockets, serveSockets } from './socket-relay.ts'
import { flushTelemetry, watchWorkerSdks } from './tracing.ts'
import { TRANSACTION_TIMEOUT_MS } from './transactions.ts'

/** The arguments with which a cluster's own client has connected. */
export interface ClusterConnection {
  /** The addresses of the brokers to try first. */
  readonly bootstrap: Bootstrap
  /** The options of the client. */
  readonly options: ClientOptions
  /** A test kills these processes at will, so no handler is suspected of it. Workflows check more. @internal */
  readonly isKilledByTest?: boolean | undefined
  /** See `Thread`. Only a system without worker threads calls it. @internal */
  readonly onHandlerError?: Thread['onHandlerError']
  /** The cluster ends with this process, and keeps nothing. @internal */
  readonly isTransient?: boolean | undefined
}

/** A connection as plain data. */
interface ClusterAccess extends ClusterConnection {
  /** The cluster has no port: only the main thread can open its sockets. */
  readonly isRelayed: boolean
  /** Tells this system from all others. */
  readonly systemId: string
  readonly stateDir: string | undefined
  readonly isTraced: boolean
  /** How long a thread may stand at a breakpoint; 0 without a debugger. */
  readonly breakpointMs: number
  /** When the system began, if its clock is simulated. */
  readonly simulatedStartAt: number | undefined
  /** The main thread has an SDK for metrics, which gets those of the workers too. */
  readonly relaysMetrics: boolean
}

/** An ActorlogError as plain data. */
interface ErrorFields extends ErrorDetail {
  readonly code: string
  readonly message: string
}

type Warner = (cause: string, message: string) => void

const CLOSE_TIMEOUT = '1s'
const ID_LENGTH = 21

const clients = new WeakMap<Thread, ThreadClient>()
/** The warnings and changes that a client has made. */
const done = new WeakMap<Client, Set<string>>()
/** How each client's warnings reach the main thread. */
const warners = new WeakMap<Client, Warner>()

/** What the threads of a system need to connect. */
export function accessOf(
  { bootstrap, options, isKilledByTest, isTransient }: ClusterConnection,
  hasWorkers: boolean,
  stateDir: string | undefined,
): ClusterAccess {
  const { doors, signal: _signal, onEvent: _onEvent, ...plain } = withPlainDurations(options)
  try {
    if (hasWorkers) structuredClone(plain)
  } catch (cause) {
    const text =
      'Each thread connects to the cluster by itself, so the options of Cluster.connect() must be plain data. Replace the function in them, such as a token provider, by its value, or use "workers: 0".'
    throw new ActorError('ACTOR_INVALID_ARGUMENT', text, { cause })
  }
  const isRelayed = doors?.sockets !== undefined
  if (hasWorkers && isRelayed) checkSerializer('A system with workers on a cluster without ports')
  const systemId = randomId(doorsOf(options).random, ID_LENGTH)
  return {
    bootstrap,
    options: plain,
    isRelayed,
    systemId,
    stateDir,
    isKilledByTest,
    isTransient,
    isTraced: isTraced(options),
    // Simulated time stands still at a breakpoint, and a seed must give the same run with a debugger.
    breakpointMs: doors?.clock === undefined ? breakpointAllowanceMs() : 0,
    simulatedStartAt: hasWorkers ? undefined : simulatedTimeOf(options)?.clock.timestamp(),
    relaysMetrics: hasWorkers && isTraced(options) && openTelemetry()?.metrics !== undefined,
  }
}

/** The clock and timers for the actors beside a client. Undefined if it has Node's clock. */
export function simulatedTimeOf(
  options: ClientOptions,
): Pick<ClientDoors, 'clock' | 'timer'> | undefined {
  const doors = doorsOf(options)
  return doors.clock === nodeClock ? undefined : (doors.actorTime ?? doors)
}

/** Gives the main thread a client with the connection's own doors, and has it serve the clients of the others. */
export function connectMainThread(main: Thread, { options }: ClusterConnection): void {
  const events = new EventReporter(doorsOf(options), options.onEvent)
  main.onClose(async () => events.close())
  main.serve('client.event', (_, event: ClientEvent, fields?: ErrorFields) => {
    const error = fields && new ActorlogError(fields.code, fields.message, fields)
    events.emit(error !== undefined && 'error' in event ? { ...event, error } : event)
  })
  const warned = new Set<string>()
  const warner: Warner = (cause, message) => {
    if (warned.size < warned.add(cause).size) warn(message)
  }
  main.serve('client.warning', (_, cause: string, message: string) => warner(cause, message))
  const { relaysMetrics } = accessIn(main)
  watchWorkerSdks(main, relaysMetrics, warn)
  if (relaysMetrics) serveMetrics(main, doorsOf(options))
  const { doors = {} } = options
  if (doors.sockets !== undefined) serveSockets(main, doors.sockets)
  const onEvent = (event: ClientEvent): void => events.emit(event)
  clients.set(main, new ThreadClient(main, { doors, onEvent }, warner))
}

/** The client of a thread; connects at the first call, and again after a failure to connect. */
export async function clientOf(thread: Thread): Promise<Client> {
  return threadClientOf(thread).get()
}

export function systemIdOf(thread: Thread): string {
  return accessIn(thread).systemId
}

export function simulatedStartOf(thread: Thread): number | undefined {
  return accessIn(thread).simulatedStartAt
}

export function isKilledByTest(thread: Thread): boolean {
  return accessIn(thread).isKilledByTest === true
}

/**
 * A timeout after which the brokers give up on this process, made long enough for a breakpoint. Not on a cluster that
 * outlives the process: there the next run would have to wait as long for one that the debugger has ended.
 */
export function allowingBreakpoints(
  thread: Thread,
  timeoutMs: number = TRANSACTION_TIMEOUT_MS,
): number {
  const { isTransient, breakpointMs } = accessIn(thread)
  return isTransient === true ? Math.max(timeoutMs, breakpointMs) : timeoutMs
}

export function isThreadTraced(thread: Thread): boolean {
  return accessIn(thread).isTraced
}

/** Undefined without OpenTelemetry. A simulation makes no spans, but its handlers get their callers' contexts. */
export function telemetryOf(thread: Thread): Telemetry | undefined {
  const telemetry = openTelemetry()
  if (telemetry === undefined) return undefined
  return isThreadTraced(thread)
    ? telemetry.of(threadClientOf(thread).spanClient)
    : telemetry.contextOnly
}

export function stateDirOf(thread: Thread): string | undefined {
  return accessIn(thread).stateDir
}

/** Those of the thread's client, before it has connected. */
export function doorsOfThread(thread: Thread): ClientDoors {
  return threadClientOf(thread).doors
}

/** The first offset of the last hanging transaction that the thread's client has met in a partition. */
export function hangingOffsetOf(thread: Thread, place: TopicPartition): bigint | undefined {
  return threadClientOf(thread).hanging.get(`${place.topic}-${place.partition}`)
}

export function randomId(random: ClientDoors['random'], length: number): string {
  return customRandom(urlAlphabet, length, (size) => random.bytes(size))()
}

export function sleep(doors: Pick<ClientDoors, 'timer'>, ms: number): Promise<void> {
  return new Promise((resolve) => doors.timer(ms, resolve))
}

/** Tells the user of something that stops nothing. */
export function warn(message: string): void {
  emitRedactedWarning(message, 'ActorWarning')
}

/** As `warn`, but once for each cause in the whole system, whichever of its threads finds that cause. */
export function warnOnce(client: Client, cause: string, message: string): void {
  if (!isFirst(client, cause)) return
  const warner = warners.get(client)
  if (warner === undefined) warn(message)
  else warner(cause, message)
}

/** For what a client does only once. */
export function isFirst(client: Client, action: string): boolean {
  const actions = done.get(client) ?? new Set<string>()
  done.set(client, actions)
  return actions.size < actions.add(action).size
}

function accessIn({ data }: Thread): ClusterAccess {
  if (data === undefined)
    throw invalid(
      'Durable actors, entities and processors need a cluster: System.start({ cluster }).',
    )
  return data as ClusterAccess
}

function doorsOf({ doors }: ClientOptions): ClientDoors {
  return { ...nodeDoors(), ...doors }
}

function threadClientOf(thread: Thread): ThreadClient {
  const client = clients.get(thread) ?? workerClient(thread)
  clients.set(thread, client)
  return client
}

function workerClient(thread: Thread): ThreadClient {
  const doors = accessIn(thread).isRelayed ? { sockets: new RelayedSockets(thread) } : {}
  const onEvent = (event: ClientEvent): void => {
    // A clone of an error has neither its class nor its fields.
    if (!('error' in event)) return thread.notify(MAIN, 'client.event', event)
    thread.notify(MAIN, 'client.event', { ...event, error: undefined }, event.error.toJSON())
  }
  const client = new ThreadClient(thread, { doors, onEvent }, (cause, message) =>
    thread.notify(MAIN, 'client.warning', cause, message),
  )
  if (accessIn(thread).relaysMetrics) relayMetrics(thread, client.doors)
  thread.onClose(() => flushTelemetry(client.doors))
  return client
}

class ThreadClient {
  readonly doors: ClientDoors
  spanClient: SpanClient
  /** For `hangingOffsetOf`. */
  readonly hanging = new Map<string, bigint>()
  readonly #connect: () => Promise<Client>
  readonly #warner: Warner
  readonly #closed = new AbortController()
  #client: Promise<Client> | undefined

  constructor(thread: Thread, own: Pick<ClientOptions, 'doors' | 'onEvent'>, warner: Warner) {
    this.#warner = warner
    const { bootstrap, options } = accessIn(thread)
    const { signal } = this.#closed
    this.doors = doorsOf(own)
    this.spanClient = Client.spanClientOf({ bootstrap, options })
    const onEvent = (event: ClientEvent): void => {
      if (event.type === 'transactionHanging')
        this.hanging.set(`${event.topic}-${event.partition}`, event.offset)
      own.onEvent?.(event)
    }
    // Its records are the engine's own. Calls and handlers make their spans themselves.
    const inner = { isTraced: false, softwareName: LIBRARY_SOFTWARE }
    this.#connect = () =>
      Client.connect(bootstrap, { ...options, ...own, ...inner, onEvent, signal })
    thread.onClose(async () => {
      this.#closed.abort()
      await (await this.#client)?.close({ timeout: CLOSE_TIMEOUT })
    })
  }

  get(): Promise<Client> {
    this.#closed.signal.throwIfAborted()
    this.#client ??= this.#connect().then(
      (client) => {
        this.spanClient = client.spanClient
        warners.set(client, this.#warner)
        return client
      },
      (error: unknown) => {
        this.#client = undefined
        throw error
      },
    )
    return this.#client
  }
}

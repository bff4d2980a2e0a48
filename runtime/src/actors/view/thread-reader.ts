// Reads one thread for a view of its system. The inspector may call this in the middle of any other code of the thread
// (`interrupt.ts`). So it changes nothing that the actors use, and is loaded with the thread.

import { getHeapStatistics } from 'node:v8'
import { threadId } from 'node:worker_threads'
import type { Clock, Millis } from '@actorlog/io-interfaces'
import { inspectValue } from '@actorlog/io-node/inspect-values'
import { releaseOutput } from '../../threads/output.ts'
import { type Address, keyOf } from '../api/address.ts'
import type {
  ActorColumn,
  ActorView,
  Blocker,
  BroadcastView,
  HandlerName,
  InspectOptions,
  RunningHandler,
  SystemView,
  ThreadView,
} from '../api/view.ts'
import type { Envelope } from '../delivery/mailbox.ts'
import type { Cell } from '../life/cell.ts'
import type { Host } from '../life/host.ts'
import type { Endpoint } from '../thread/endpoint.ts'
import { runningTracedCall } from '../thread/stray-errors.ts'
import { columnOf, Sum, type SumOfCounts, sumAt, topOf } from './sums.ts'

/** The service of a worker that runs a `Reading`, and the name of the global symbol that does so for the inspector. */
export const READ = 'actorlog.read'

const CANDIDATES_MAX = 10
const STACK_FRAMES_MAX = 20
const STATE_CHARS_MAX = 64_000
/** Two views in quick succession would leave the second nothing to measure. */
const LOAD_MS_MIN = 500

const STATUSES: Readonly<Record<Cell['phase'], ActorView['status']>> = {
  loading: 'starting',
  unloadable: 'starting',
  new: 'starting',
  starting: 'starting',
  idle: 'idle',
  running: 'running',
  waiting: 'running',
  ended: 'restarting',
  stopping: 'stopping',
  gone: 'stopping',
}

/** The unfinished messages to one actor or pool, as their senders count them. */
export interface Backlog {
  readonly atSenders: number
  /** Those that have left another thread. A blocked thread has not read them all, so its mailboxes lack some. */
  readonly inFlight: number
}

/** By the key of the actor or pool. */
export type Backlogs = readonly (readonly [key: string, backlog: Backlog])[]

/** `InspectOptions` with their defaults. */
export interface Query extends InspectOptions {
  readonly top: number
  readonly by: ActorColumn
}

/** One question to a thread. */
export type Reading =
  | { readonly part: 'vitals' }
  /** For a thread that is about to be ended: it sends the output that it has kept. */
  | { readonly part: 'output' }
  | { readonly part: 'actors'; readonly query: Query; readonly backlogs: Backlogs }
  | {
      readonly part: 'actor'
      readonly key: string
      readonly withState: boolean
      readonly backlogs: Backlogs
    }

/** The answer to each part. */
export interface Answers {
  readonly vitals: {
    readonly thread: Pick<ThreadView, 'load' | 'heapBytes' | 'heapLimitBytes'>
    readonly backlogs: Backlogs
    /** Only if the inspector has asked, and so has interrupted other code. */
    readonly blocker?: Blocker
  }
  readonly output: true
  readonly actors: {
    readonly count: number
    readonly definitions: readonly (readonly [name: string, sum: SumOfCounts])[]
    readonly pools: readonly (readonly [key: string, sum: SumOfCounts])[]
    readonly broadcasts: readonly BroadcastView[]
    readonly top: readonly ActorView[]
    readonly slowHandlers: SystemView['slowHandlers']
  }
  readonly actor: { readonly actor?: ActorView; readonly state?: string }
}

/** For a worker thread. */
export function serveReadings(host: Host): void {
  const reader = new ThreadReader(host)
  host.endpoint.serve(READ, (_, reading: Reading) => reader.read(reading))
  host.endpoint.table.noteThreadId(threadId)
  Reflect.set(globalThis, Symbol.for(READ), function interrupt(thread: number, reading: Reading) {
    if (thread !== threadId) return undefined
    if (reading.part !== 'vitals') return reader.read(reading)
    return { ...reader.read(reading), blocker: { ...reader.blocker, stack: stackBelow(interrupt) } }
  })
}

/** The call of a plain handler or hook that a thread is in, as any thread can see it. */
export function runningOn(
  { table, clock }: Pick<Endpoint, 'table' | 'clock'>,
  worker: number,
): RunningHandler | undefined {
  const call = table.calls.of(worker)
  return call && runningOf(call, call.beganAt, clock)
}

/** One for each thread. */
export class ThreadReader {
  readonly #host: Host
  #loadSince = { idle: 0, active: 0 }
  #load: number | undefined

  constructor(host: Host) {
    this.#host = host
  }

  read<Given extends Reading>(reading: Given): Answers[Given['part']]
  read(reading: Reading): Answers[Reading['part']] {
    if (reading.part === 'vitals') return this.#vitals()
    if (reading.part === 'output') {
      releaseOutput()
      return true
    }
    const backlogs = new Map(reading.backlogs)
    if (reading.part === 'actors') return this.#actors(reading.query, backlogs)
    const cell = this.#host.actors.get(reading.key)
    if (cell === undefined) return {}
    const actor = viewOf(cell, backlogs)
    const { instance } = cell
    return reading.withState && instance ? { actor, state: textOf(instance.state) } : { actor }
  }

  /** Whose code has been interrupted. */
  get blocker(): Blocker {
    const { endpoint, actors } = this.#host
    const traced = runningTracedCall()
    const running =
      runningOn(endpoint, endpoint.index) ??
      (traced && runningOf(traced, traced.beganAt, endpoint.clock))
    if (running !== undefined) return { running }
    const open: RunningHandler[] = []
    for (const cell of actors.values()) {
      const call = callOf(cell)
      if (call !== undefined) open.push(call)
    }
    return { candidates: open.sort((a, b) => a.runningMs - b.runningMs).slice(0, CANDIDATES_MAX) }
  }

  #vitals(): Answers['vitals'] {
    const now = this.#host.endpoint.doors.loopTimes()
    const idle = now.idle - this.#loadSince.idle
    const active = now.active - this.#loadSince.active
    if (this.#load === undefined || idle + active >= LOAD_MS_MIN) {
      this.#load = active / (idle + active) || 0
      this.#loadSince = now
    }
    const heap = getHeapStatistics()
    return {
      thread: {
        load: this.#load,
        heapBytes: heap.used_heap_size,
        heapLimitBytes: heap.heap_size_limit,
      },
      backlogs: backlogsOf(this.#host.endpoint),
    }
  }

  /** An idle actor gets no object here, since a thread may have millions. */
  #actors(query: Query, backlogs: ReadonlyMap<string, Backlog>): Answers['actors'] {
    const { actors, endpoint } = this.#host
    const definitions = new Map<string, Sum>()
    const pools = new Map<string, Sum>()
    for (const [name, totals] of endpoint.counters.totals) sumAt(definitions, name).add(totals)
    const now = endpoint.clock.now()
    const counts = new Sum()
    let top: ActorView[] = []
    let floor = query.top === 0 ? Number.POSITIVE_INFINITY : -1
    for (const cell of actors.values()) {
      const { address, pool } = cell.parts
      readCounts(cell, backlogs, now, counts)
      sumAt(definitions, address.name).add(counts)
      if (pool !== undefined) sumAt(pools, pool).add(counts)
      if (columnOfCell(cell, counts, query.by, now) <= floor || !isChosen(cell, query)) continue
      if (top.push(viewOf(cell, backlogs)) < 2 * query.top) continue
      top = topOf(top, query.by, query.top)
      floor = Math.min(...top.map((actor) => columnOf(actor, query.by)))
    }
    return {
      count: actors.size,
      definitions: [...definitions].map(([name, sum]) => [name, { ...sum }]),
      pools: [...pools].map(([key, sum]) => [key, { ...sum }]),
      broadcasts: broadcastsOf(this.#host),
      top: topOf(top, query.by, query.top),
      slowHandlers: endpoint.counters.slowHandlers(now),
    }
  }
}

function backlogsOf({ channels, index }: Endpoint): Backlogs {
  const all: [string, Backlog][] = []
  for (const { target, backlog, counts } of channels.busyMailboxes) {
    const inFlight = target.worker === index ? 0 : counts.unfinished - backlog
    if (backlog + inFlight > 0) all.push([target.key, { atSenders: backlog, inFlight }])
  }
  for (const { key, backlog } of channels.pools.values())
    all.push([key, { atSenders: backlog, inFlight: 0 }])
  return all
}

/** A name may come twice. */
function broadcastsOf({ subscriptions, publishers }: Host): BroadcastView[] {
  const none = { subscriptions: 0, published: 0 }
  return [
    ...[...(subscriptions?.counts ?? [])].map(([name, count]) => ({
      ...none,
      name,
      subscriptions: count,
    })),
    ...[...(publishers?.counts ?? [])].map(([name, count]) => ({ ...none, name, ...count })),
  ]
}

function isChosen(cell: Cell, query: Query): boolean {
  const { parts, endpoint } = cell
  return (
    (query.name ?? parts.address.name) === parts.address.name &&
    (query.id ?? parts.address.id) === parts.address.id &&
    (query.worker ?? endpoint.index) === endpoint.index &&
    (query.parent === undefined || query.parent === (parentOf(cell)?.key ?? null))
  )
}

function readCounts(cell: Cell, backlogs: ReadonlyMap<string, Backlog>, now: Millis, to: Sum): Sum {
  to.actors = 1
  const backlog = backlogs.size === 0 ? undefined : backlogs.get(cell.parts.key)
  to.waitingAtSenders = backlog?.atSenders ?? 0
  to.waiting = to.waitingAtSenders
  let arrived = cell.currentCall !== undefined && isRemote(cell.currentCall.envelope, cell) ? 1 : 0
  for (let each = cell.mailbox.first; each !== undefined; each = each.next) {
    to.waiting += each.series?.count ?? 1
    if (isRemote(each, cell)) arrived++
  }
  to.waiting += Math.max(0, (backlog?.inFlight ?? 0) - arrived)
  to.stashed = cell.aside?.count ?? 0
  to.handled = cell.handled
  to.handlerMs = cell.handlerMs + runningMsOf(cell, now)
  to.failures = cell.failureCount
  to.restarts = cell.restartCount
  return to
}

function isRemote({ from }: Envelope, { endpoint }: Cell): boolean {
  return from !== undefined && from.index !== endpoint.index
}

function runningMsOf({ currentCall, takenAt }: Cell, now: Millis): Millis {
  return currentCall === undefined ? 0 : now - takenAt
}

function columnOfCell(cell: Cell, counts: Sum, by: ActorColumn, now: Millis): number {
  if (by === 'children') return cell.children?.size ?? 0
  return by === 'runningMs' ? Math.round(runningMsOf(cell, now)) : counts[by]
}

function viewOf(cell: Cell, backlogs: ReadonlyMap<string, Backlog>): ActorView {
  const { endpoint, subscriber } = cell
  const parent = parentOf(cell)
  const { actors: _, ...counts } = readCounts(cell, backlogs, endpoint.clock.now(), new Sum())
  const running = callOf(cell)
  return {
    ...identityOf(cell.parts.address),
    worker: endpoint.index,
    status: cell.phase === 'idle' && counts.waiting > 0 ? 'running' : STATUSES[cell.phase],
    ...(cell.definition?.isPartition === true && { isPartition: true }),
    ...(cell.isByKey && { isByKey: true }),
    ...(subscriber?.hasSubscriptions && { subscriptions: subscriber.sets.size }),
    ...counts,
    children: cell.children?.size ?? 0,
    ...(parent && { parent }),
    ...(running && { running }),
  }
}

function parentOf({ parent, order }: Cell): ActorView['parent'] {
  const address = parent?.parts.address ?? order?.parent
  return address && identityOf(address)
}

function identityOf(address: Address): Pick<ActorView, 'key' | 'name' | 'id'> {
  return { key: keyOf(address), name: address.name, id: address.id }
}

function callOf({ currentCall, parts, takenAt, endpoint }: Cell): RunningHandler | undefined {
  if (currentCall === undefined) return undefined
  const { name, id } = parts.address
  return runningOf({ name, id, message: currentCall.message }, takenAt, endpoint.clock)
}

function runningOf({ name, id, message }: HandlerName, at: Millis, clock: Clock): RunningHandler {
  const runningMs = Math.round(clock.now() - at)
  return { name, id, message, startedAt: Math.round(clock.timestamp() - runningMs), runningMs }
}

/** No getter or `inspect` method of the user runs. */
function textOf(state: unknown): string {
  const text = inspectValue(state, { depth: 6, maxStringLength: 1000, customInspect: false })
  return text.length > STATE_CHARS_MAX ? `${text.slice(0, STATE_CHARS_MAX)}…` : text
}

function stackBelow(entry: (...args: never[]) => unknown): string {
  const holder = { stack: '' }
  const limit = Error.stackTraceLimit
  // With --frozen-intrinsics, the limit stays as it is.
  Reflect.set(Error, 'stackTraceLimit', STACK_FRAMES_MAX)
  Error.captureStackTrace(holder, entry)
  Reflect.set(Error, 'stackTraceLimit', limit)
  // Without the title, and the frame of the inspector's expression.
  return String(holder.stack).split('\n').slice(2).join('\n')
}

// The actors of a whole cluster: finds them on its threads by a pattern, and inspects, crashes, stalls or traces them.
import { outlines } from '@actorlog/actors/outlines'
import type { ActorEntry, RemoteInspector, ThreadListing } from '@actorlog/runtime'
import type { Host } from '../host.ts'
import type { Member } from '../member.ts'
import { OperationError } from '../operation-error.ts'
import type {
  ActorCrash,
  ActorInfo,
  ActorListing,
  ActorListOptions,
  ActorPlace,
  ActorState,
  ActorTrace,
  ActorTraceOptions,
  ClusterActors,
  ThreadInfo,
} from './reports.ts'
import { type Answer, type Thread, Threads } from './threads.ts'
import { Trace } from './trace.ts'

const LIST_LIMIT = 10_000
const LIST_LIMIT_MAX = 1_000_000
const PATTERN_LENGTH_MAX = 1024
const STALL_MS_MAX = 3_600_000
const TRACES_MAX = 16
const CANDIDATES_SHOWN = 6
const CRASH_MS_MAX = 30_000

/** The parts of the cluster that an inspection needs. */
export interface InspectionOptions {
  readonly host: Host
  readonly members: () => readonly Member[]
  /** Reports an injected fault. */
  readonly tell: (fault: Readonly<Record<string, unknown>>) => void
}

/** Inspects the actors of one cluster. */
export class Inspection implements ClusterActors {
  readonly #options: InspectionOptions
  readonly #threads: Threads
  readonly #traces = new Map<number, Trace>()
  /** The starts of each member since the cluster's own. */
  readonly #restarts = new WeakMap<Member, number>()
  #tracesStarted = 0

  constructor(options: InspectionOptions) {
    this.#options = options
    this.#threads = new Threads(options.host, options.members)
    options.host.system.watch(({ type, node }) => {
      const member = options.members().find((each) => each.node === node)
      if (type !== 'nodeStarted' || member === undefined || member.state === 'starting') return
      this.#restarts.set(member, (this.#restarts.get(member) ?? 0) + 1)
    })
  }

  async list(options: ActorListOptions = {}): Promise<ActorListing> {
    const { pattern = '*', broker, limit = LIST_LIMIT } = options
    expectPattern(pattern)
    expectWhole('the limit', limit, 0, LIST_LIMIT_MAX)
    const { all } = this.#threads
    const isChosen = (thread: Thread): boolean => broker === undefined || thread.broker === broker
    if (!all.some(isChosen)) throw new OperationError('UNKNOWN_BROKER', `unknown broker ${broker}`)
    // The other threads are asked too: they know how full their rings to the chosen ones are.
    const asked = all.map(async (thread) => {
      const most = isChosen(thread) ? limit : 0
      return { thread, answer: await this.#threads.ask(thread, (it) => it.list(pattern, most)) }
    })
    const answers = await Promise.all(asked)
    const rings = answers.flatMap(({ answer }) => listingOf(answer).rings)
    const chosen = answers.filter(({ thread }) => isChosen(thread))
    const threads = chosen.map(({ thread, answer }): ThreadInfo => {
      const incoming = rings.filter(({ to }) => to === thread.thread)
      return {
        name: thread.thread,
        broker: thread.broker,
        status: answer.status,
        actors: listingOf(answer).total,
        restarts: this.#restarts.get(thread.member) ?? 0,
        ringFill: Math.max(0, ...incoming.map((ring) => ring.usedBytes / ring.capacityBytes)),
        rings: listingOf(answer).rings,
      }
    })
    const actors = chosen
      .flatMap(({ thread, answer }) =>
        listingOf(answer).actors.map((it) => this.#placed(it, thread)),
      )
      .slice(0, limit)
    const matching = chosen.reduce((sum, { answer }) => sum + listingOf(answer).matching, 0)
    return { threads, actors, omitted: matching - actors.length }
  }

  async inspect(pattern: string): Promise<ActorState> {
    return await this.#call(await this.#one(pattern), (it, path) => it.detail(path))
  }

  async crash(pattern: string): Promise<ActorCrash> {
    const actor = await this.#one(pattern)
    const { path, kind, broker, thread } = actor
    const outcome = this.#outcomeOf(actor)
    try {
      this.#options.tell({ fault: 'actorCrash', broker, path, kind })
      await this.#call(actor, (it) => it.crash(path)).catch((error: unknown) => {
        // The thread may end before its answer has left it.
        if (!(error instanceof OperationError && error.code === 'BROKER_NOT_AVAILABLE')) throw error
      })
      return { path, kind, broker, thread, outcome: await outcome.promise }
    } finally {
      outcome.stop()
    }
  }

  async stall(pattern: string, durationMs: number): Promise<ActorInfo> {
    expectWhole('the duration in ms', durationMs, 0, STALL_MS_MAX)
    const actor = await this.#call(await this.#one(pattern), (it, path) =>
      it.stall(path, durationMs),
    )
    this.#options.tell({ fault: 'actorStall', broker: actor.broker, path: actor.path, durationMs })
    return actor
  }

  trace(pattern: string, options: ActorTraceOptions = {}): ActorTrace {
    const id = ++this.#tracesStarted
    const isTooMany = this.#traces.size >= TRACES_MAX
    const check = async (): Promise<void> => {
      if (isTooMany)
        throw new OperationError('LIMIT_REACHED', `at most ${TRACES_MAX} traces run at a time`)
      expectPattern(pattern)
      expectWhole('the limit', options.limit ?? 1, 1, Number.MAX_SAFE_INTEGER)
      if (options.types !== undefined && !Array.isArray(options.types))
        throw new OperationError('INVALID_ARGUMENT', 'types must be an array of message types')
      // These may select actors that start later; any other pattern without an actor is a typing error.
      if (pattern.includes('*') || outlines.some(({ name }) => name === pattern)) return
      const listing = await this.list({ pattern, limit: 1 })
      if (listing.actors.length === 0) throw unknownActor(pattern, listing)
    }
    const { timer } = this.#options.host
    const ended = (): void => void this.#traces.delete(id)
    const trace = new Trace({
      ...options,
      id,
      pattern,
      threads: this.#threads,
      timer,
      check,
      ended,
    })
    this.#traces.set(id, trace)
    return trace
  }

  /** Ends the stalls of a member's actors, before its threads take the next call. A thread that is down has none. */
  endStalls({ node }: Member): void {
    const { threadsOf, inspector } = this.#options.host
    for (const thread of threadsOf?.(node) ?? [node])
      inspector?.(thread)
        .endStalls()
        .catch(() => {})
  }

  /** Ends all traces. */
  close(): void {
    for (const trace of [...this.#traces.values()]) trace.close()
  }

  async #one(pattern: string): Promise<ActorInfo> {
    expectPattern(pattern)
    const listing = await this.list({ pattern })
    const { actors, omitted } = listing
    const [first] = actors
    if (first === undefined) throw unknownActor(pattern, listing)
    const exact = actors.find(({ path }) => path === pattern)
    if (exact !== undefined || actors.length === 1) return exact ?? first
    const paths = actors.slice(0, CANDIDATES_SHOWN).map(({ path }) => path)
    throw new OperationError(
      'AMBIGUOUS_ACTOR',
      `'${pattern}' matches ${actors.length + omitted} actors`,
      `name one: ${paths.join(', ')}${actors.length > paths.length ? ', …' : ''}`,
    )
  }

  async #call<Entry extends ActorEntry>(
    { path, thread: name }: ActorInfo,
    call: (inspector: RemoteInspector, path: string) => Promise<Entry | undefined>,
  ): Promise<Entry & ActorPlace> {
    const thread = this.#threads.all.find((each) => each.thread === name)
    const answer = thread && (await this.#threads.ask(thread, (it) => call(it, path)))
    if (thread === undefined || answer?.status !== 'running')
      throw new OperationError('BROKER_NOT_AVAILABLE', `${name} is ${answer?.status ?? 'down'}`)
    if (answer.value === undefined) throw new OperationError('UNKNOWN_ACTOR', `${path} has stopped`)
    return this.#placed(answer.value, thread)
  }

  #placed<Entry extends ActorEntry>(entry: Entry, from: Thread): Entry & ActorPlace {
    const { broker, thread, member } = from
    const restarts = entry.parent === null ? (this.#restarts.get(member) ?? 0) : entry.restarts
    return { ...entry, restarts, broker, thread }
  }

  /** Watches for the decision that ends the escalation of a failure, or for the end of the broker. */
  #outcomeOf({ path, thread, broker }: ActorInfo): {
    readonly promise: Promise<ActorCrash['outcome']>
    readonly stop: () => void
  } {
    const { host, members } = this.#options
    const node = members().find(({ id }) => id === broker)?.node
    const stops: (() => void)[] = []
    const promise = new Promise<ActorCrash['outcome']>((resolve, reject) => {
      const unwatch = host.system.watch((event) => {
        if (event.node !== node) return
        if (event.type === 'nodeStopped') resolve('broker-restarted')
        if (event.type !== 'actorFailed' || event.decision === 'escalate') return
        if (`${thread}/${path}/`.startsWith(`${event.path}/`))
          resolve(event.decision === 'restart' ? 'restarted' : 'stopped')
      })
      const late = new OperationError('BROKER_NOT_AVAILABLE', `${thread} is unresponsive`)
      stops.push(
        unwatch,
        host.timer(CRASH_MS_MAX, () => reject(late)),
      )
    })
    return {
      promise,
      stop: () => {
        for (const stop of stops) stop()
      },
    }
  }
}

function listingOf(answer: Answer<ThreadListing>): ThreadListing {
  return answer.status === 'running'
    ? answer.value
    : { actors: [], matching: 0, total: 0, rings: [] }
}

function unknownActor(pattern: string, { threads }: ActorListing): OperationError {
  const silent = threads.filter(({ status }) => status !== 'running')
  const states = [...new Set(silent.map(({ broker, status }) => `broker ${broker} is ${status}`))]
  const message = `no actor matches '${pattern}'${states.map((it) => `; ${it}`).join('')}`
  return new OperationError('UNKNOWN_ACTOR', message, 'list the actors to see their paths')
}

function expectPattern(pattern: unknown): void {
  if (typeof pattern === 'string' && pattern !== '' && pattern.length <= PATTERN_LENGTH_MAX) return
  throw new OperationError(
    'INVALID_ARGUMENT',
    `an actor is selected by a string of 1 to ${PATTERN_LENGTH_MAX} characters`,
    "such as 'broker-1/partition-orders-0'",
  )
}

function expectWhole(what: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return
  const message = `${what} must be a whole number from ${min} to ${max}, not ${String(value)}`
  throw new OperationError('INVALID_ARGUMENT', message)
}

// Makes the view of a system from two rounds of questions to its threads. The first finds the blocked threads, and the
// messages that wait at senders. The second needs those messages to choose the top actors.
import type { Millis } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/io-node/errors'
import { keyOf, labelOf } from '../../api/address.ts'
import { checkInteger, checkKeys, invalid } from '../../api/options.ts'
import type {
  ActorColumn,
  ActorDetails,
  BroadcastView,
  InspectOptions,
  SystemView,
  ThreadView,
} from '../../api/view.ts'
import type { Host } from '../../life/host.ts'
import { settlesWithin } from '../../scheduling/time-limit.ts'
import { MAIN } from '../../thread/endpoint.ts'
import { type Sum, sumAt, topOf } from '../../view/sums.ts'
import {
  type Answers,
  type Backlog,
  type Backlogs,
  type Query,
  READ,
  type Reading,
  runningOn,
  ThreadReader,
} from '../../view/thread-reader.ts'
import { BLOCKED_MS } from '../blocked-threads.ts'
import type { Directory } from '../directory.ts'
import type { Workers } from '../workers.ts'
import { readBlocked } from './blocker.ts'
import { interrupt, type Outcome } from './interrupt.ts'
import type { RecentFailures } from './recent-failures.ts'

/** A thread that has not answered by then counts as blocked. */
const ANSWER_MS = 250
/** In the second round a thread may have millions of actors to read. It gets this long, and then the inspector does. */
const ACTORS_MS = 2000
const TOP_MAX = 1000
const COLUMNS: readonly ActorColumn[] = [
  'waiting',
  'waitingAtSenders',
  'stashed',
  'handled',
  'handlerMs',
  'failures',
  'restarts',
  'children',
  'runningMs',
]

/** What a reader uses of its system. */
export interface ReadSystem {
  /** That of the main thread. */
  readonly host: Host
  readonly workers: Workers
  readonly directory: Directory
  readonly failures: RecentFailures
}

interface ThreadState {
  readonly view: ThreadView
  /** Undefined if the thread cannot be read. */
  readonly backlogs: Backlogs | undefined
}

/** One for each system that has been inspected. */
export class SystemReader {
  readonly #system: ReadSystem
  readonly #own: ThreadReader
  /** By worker. A blocked thread gets no further question, since it would answer them all when it goes on. */
  readonly #unanswered = new Map<number, { at: Millis; answer: Promise<Answers['vitals']> }>()

  constructor(system: ReadSystem) {
    this.#system = system
    this.#own = new ThreadReader(system.host)
  }

  async view(options: InspectOptions): Promise<SystemView> {
    const query = queryOf(options)
    const { host, directory, failures } = this.#system
    const states = await this.#threads()
    const backlogs = joinBacklogs(states)
    const reading = { part: 'actors', query, backlogs: [...backlogs] } as const
    const outcomes = await Promise.all(states.map((state) => this.#read(state, reading)))
    const known = outcomes.flatMap((outcome) => outcome?.answer ?? [])
    const definitions = new Map<string, Sum>()
    const members = new Map<string, Sum>()
    for (const answer of known) {
      for (const [name, sum] of answer.definitions) sumAt(definitions, name).add(sum)
      for (const [key, sum] of answer.pools) sumAt(members, key).add(sum)
    }
    const pools = [...directory.pools.keys()].map((address) => {
      const waiting = backlogs.get(keyOf(address))?.atSenders ?? 0
      const queued = { waiting, waitingAtSenders: waiting }
      sumAt(definitions, address.name).add(queued)
      return { name: address.name, id: address.id, ...sumAt(members, keyOf(address)).add(queued) }
    })
    const threads = states.map(({ view }, at) => {
      const { answer, whyUnread } = outcomes[at] ?? {}
      return { ...view, ...(answer && { actors: answer.count }), ...(whyUnread && { whyUnread }) }
    })
    const reason = threads.map((thread) => this.#whyUnready(thread)).find(Boolean)
    return {
      at: host.endpoint.clock.timestamp(),
      isReady: reason === undefined,
      ...(reason !== undefined && { reason }),
      threads,
      definitions: [...definitions]
        .map(([name, sum]) => ({ name, ...sum }))
        .sort((a, b) => a.name.localeCompare(b.name)),
      pools: pools.sort((a, b) => labelOf(a).localeCompare(labelOf(b))),
      broadcasts: joinBroadcasts(known.flatMap(({ broadcasts }) => broadcasts)),
      actors: topOf(
        known.flatMap(({ top }) => top),
        query.by,
        query.top,
      ),
      slowHandlers: known
        .flatMap(({ slowHandlers }) => slowHandlers)
        .sort((a, b) => b.longestMs - a.longestMs),
      failures: failures.all,
    }
  }

  /** Undefined if no thread that can be read has the actor. */
  async actor(key: string, withState: boolean): Promise<ActorDetails | undefined> {
    const states = await this.#threads()
    const backlogs = [...joinBacklogs(states)].filter(([each]) => each === key)
    const reading = { part: 'actor', key, withState, backlogs } as const
    const outcomes = await Promise.all(states.map((state) => this.#read(state, reading)))
    const { actor, ...state } = outcomes.find((outcome) => outcome?.answer?.actor)?.answer ?? {}
    return actor && { ...actor, recentFailures: this.#system.failures.of(actor), ...state }
  }

  #threads(): Promise<ThreadState[]> {
    const { indexes, poolThreads } = this.#system.workers
    const workers = new Set([MAIN, ...indexes, ...(poolThreads?.indexes ?? [])])
    return Promise.all(
      [...workers].map(async (worker) => {
        const pool = poolThreads?.poolOf(worker)
        const { view, backlogs } = await this.#thread(worker)
        return { view: { ...view, ...(pool && { pool }) }, backlogs }
      }),
    )
  }

  #notRunning(worker: number): ThreadState {
    const { poolThreads } = this.#system.workers
    const isStopped = poolThreads?.isStopped(worker) === true
    const view: ThreadView =
      isStopped || poolThreads?.isFresh(worker)
        ? { worker, status: isStopped ? 'stopped' : 'starting', actors: 0 }
        : { worker, status: 'down' }
    return { view, backlogs: undefined }
  }

  async #thread(worker: number): Promise<ThreadState> {
    const running = ({ thread, backlogs }: Answers['vitals']): ThreadState => ({
      view: { worker, status: 'running', ...thread },
      backlogs,
    })
    if (worker === MAIN) return running(this.#own.read({ part: 'vitals' }))
    if (!this.#system.workers.isUp(worker)) return this.#notRunning(worker)
    const { at, answer } = this.#ask(worker)
    const answered = answer.then(running, () => this.#notRunning(worker))
    const leftMs = at + ANSWER_MS - this.#system.host.endpoint.clock.now()
    if (await this.#arrives(answered, leftMs)) return await answered
    // On a busy machine, a thread may be late without being blocked.
    return await Promise.race([answered, this.#blocked(worker, at)])
  }

  async #blocked(worker: number, askedAt: Millis): Promise<ThreadState> {
    const { endpoint } = this.#system.host
    const { blocker, answer: vitals, whyUnread } = await readBlocked(endpoint, worker)
    // An async handler of an entity may have waited for most of its time, so only a plain call counts.
    const callMs = runningOn(endpoint, worker)?.runningMs ?? 0
    const blockedMs = Math.max(Math.round(endpoint.clock.now() - askedAt), callMs)
    return {
      view: {
        worker,
        status: 'blocked',
        blockedMs,
        ...vitals?.thread,
        load: 1,
        ...blocker,
        ...(whyUnread && { whyUnread }),
      },
      backlogs: vitals?.backlogs,
    }
  }

  #ask(worker: number): { at: Millis; answer: Promise<Answers['vitals']> } {
    const { endpoint } = this.#system.host
    const earlier = this.#unanswered.get(worker)
    if (earlier !== undefined) return earlier
    const asked = { at: endpoint.clock.now(), answer: this.#call(worker, { part: 'vitals' }) }
    const forget = (): void => void this.#unanswered.delete(worker)
    this.#unanswered.set(worker, asked)
    asked.answer.then(forget, forget)
    return asked
  }

  /** It may be this thread that was blocked, so that its timer is due before it has read the answer. */
  async #arrives(answer: Promise<unknown>, timeoutMs: Millis): Promise<boolean> {
    const { endpoint } = this.#system.host
    if (await settlesWithin(endpoint.doors, timeoutMs, answer)) return true
    endpoint.receiveAll()
    return await settlesWithin(endpoint.doors, 0, answer)
  }

  /** Undefined for a thread that the first round could not read. */
  async #read<Given extends Reading & { readonly backlogs: Backlogs }>(
    { view, backlogs }: ThreadState,
    reading: Given,
  ): Promise<Outcome<Answers[Given['part']]> | undefined> {
    if (view.worker === MAIN) return { answer: this.#own.read(withoutInFlight(reading)) }
    // A question would start a pool's thread that has ended since the first round.
    if (backlogs === undefined || this.#system.workers.poolThreads?.isStopped(view.worker))
      return undefined
    if (view.status === 'running') {
      const outcome = this.#call(view.worker, withoutInFlight(reading)).then(
        (answer) => ({ answer }),
        (error: unknown) => ({ whyUnread: messageOf(error) }),
      )
      if (await this.#arrives(outcome, ACTORS_MS)) return await outcome
    }
    const { doors, table } = this.#system.host.endpoint
    return await interrupt(doors, table.threadIdOf(view.worker), reading, ACTORS_MS)
  }

  #call<Given extends Reading>(worker: number, reading: Given): Promise<Answers[Given['part']]> {
    return this.#system.host.endpoint.call(worker, 'the system', READ, reading)
  }

  #whyUnready({ worker, status, blockedMs = 0 }: ThreadView): string | undefined {
    if (status === 'down') return `Worker ${worker} is down.`
    if (blockedMs < BLOCKED_MS || this.#system.workers.blocked?.mayBlock(worker)) return undefined
    return `Worker ${worker} has been blocked for ${blockedMs} ms.`
  }
}

function queryOf(options: InspectOptions): Query {
  checkKeys(options, ['top', 'by', 'name', 'id', 'worker', 'parent'], 'inspect()')
  const { top = 20, by = 'waiting', name = '', id = '', worker = 0, parent } = options
  checkInteger(top, 'top', 0, TOP_MAX)
  checkInteger(worker, 'worker', 0)
  if (!COLUMNS.includes(by)) throw invalid(`'by' takes one of ${COLUMNS.join(', ')}, not '${by}'.`)
  for (const [option, value] of Object.entries({ name, id, parent: parent ?? '' }))
    if (typeof value !== 'string') throw invalid(`'${option}' takes a string.`)
  return { ...options, top, by }
}

function joinBroadcasts(all: readonly BroadcastView[]): BroadcastView[] {
  const joined = [...Map.groupBy(all, ({ name }) => name)].map(([name, parts]) => ({
    name,
    subscriptions: parts.reduce((sum, part) => sum + part.subscriptions, 0),
    published: parts.reduce((sum, part) => sum + part.published, 0),
  }))
  return joined.sort((a, b) => a.name.localeCompare(b.name))
}

function joinBacklogs(states: readonly ThreadState[]): Map<string, Backlog> {
  const all = new Map<string, Backlog>()
  for (const [key, { atSenders, inFlight }] of states.flatMap(({ backlogs }) => backlogs ?? [])) {
    const known = all.get(key) ?? { atSenders: 0, inFlight: 0 }
    all.set(key, { atSenders: known.atSenders + atSenders, inFlight: known.inFlight + inFlight })
  }
  return all
}

/** For a thread that reads its messages. It may have finished those in flight since their senders counted them. */
function withoutInFlight<Given extends Reading & { readonly backlogs: Backlogs }>(
  reading: Given,
): Given {
  const backlogs = reading.backlogs
    .filter(([, { atSenders }]) => atSenders > 0)
    .map(([key, { atSenders }]) => [key, { atSenders, inFlight: 0 }] as const)
  return { ...reading, backlogs }
}

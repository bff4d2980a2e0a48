// Generates the programs about an actor's life, as plain data. First the actors do tasks whose results are known. Then
// a thread may die. At last the program leaves work open, and closes the system.
import type { Placement } from '../placement.ts'
import type { PlanOptions } from '../plan.ts'
import { Random } from '../random.ts'

/** What an actor does before the close. `tasks.ts` has each. */
const TASKS = [
  'stashUntilTimer',
  'stashUntilTold',
  'stashUntilRestart',
  'stashWithinBound',
  'deferredTells',
  'deferredAsks',
  'stream',
  'timers',
  'outage',
  'restart',
] as const
/** These need no timer, and so they finish under fake timers that never fire. */
const TIMELESS_TASKS = ['stashWithinBound', 'deferredAsks', 'stream'] as const

/** What an actor has open at the close. `open-work.ts` has each. */
const OPEN_WORK = [
  'slowHandler',
  'interval',
  'stash',
  'deferredReply',
  'restart',
  'fullStash',
  'endlessStream',
  'unreadStream',
  'deferredPromise',
  'hangingHandler',
  'hangingJobs',
  'endlessTells',
  'outage',
  'blockedThread',
] as const

/** One of `OPEN_WORK`. */
export type OpenWork = (typeof OPEN_WORK)[number]

/** The work that holds up a hook `stop`. */
const STALLING: readonly (OpenWork | undefined)[] = ['outage', 'blockedThread']

/** One task. */
export interface Task {
  readonly name: string
  readonly type: (typeof TASKS)[number]
  /** How many messages or items each client has. */
  readonly count: number
  readonly ms: number
  /** The worker of each actor that sends the messages, or 'main' for the program itself. */
  readonly clients: readonly Client[]
}

/** Who sends. */
export type Client = number | 'main'

/** An actor that the system spawns. */
export interface Role {
  readonly id: string
  readonly worker: number
  readonly capacity: number
  readonly stashCapacity: number
  readonly usesService: boolean
  readonly hasChild: boolean
  /** What its hook `stop` does. 'tell' and 'ask' go to the store. It hangs only at the close. */
  readonly hook: 'absent' | 'return' | 'tell' | 'ask' | 'throw' | 'hang'
  readonly hookMs: number
  readonly tasks: readonly Task[]
  readonly openWork: OpenWork | undefined
  readonly openWorkClient: Client
}

/** An actor sends tells to its watcher, and then ends. */
export interface LastTells {
  readonly from: number
  readonly to: number
  readonly count: number
  readonly end: 'stop' | 'failure' | 'restart'
  readonly isInHook: boolean
}

/** Slow messages that are accepted before the close. */
export interface Backlog {
  readonly worker: number
  readonly client: Client
  readonly isPool: boolean
  readonly capacity: number
}

/** A whole program. */
export interface LifePlan {
  readonly workers: number
  /** The caller's timeouts never fire, from before the start until the close. */
  readonly hasFakeTimers: boolean
  readonly roles: readonly Role[]
  /** Where the actor runs that the hooks send to. */
  readonly storeWorker: number
  /** Each watches all roles. */
  readonly watchers: readonly {
    readonly id: string
    readonly worker: number
    readonly restarts: boolean
  }[]
  /** A worker dies while one of its actors has so many unfinished tells to another. */
  readonly death:
    | { readonly worker: number; readonly tells: number; readonly how: 'kill' | 'exit' }
    | undefined
  readonly stopOrder: 'together' | 'reverse' | 'default'
  readonly closeTimeoutMs: number
  /** Without it, `closeTimeoutMs` is the default. */
  readonly isTimeoutGiven: boolean
  /** The store is the first actor, and so has the last turn. */
  readonly hasStoreHook: boolean
  readonly lastTells: LastTells
  readonly backlog: Backlog | undefined
}

/** The placement changes no draw, so that a seed is the same program in each. */
export function lifePlanOf(
  seed: number,
  placement: Placement,
  { isVirtual }: PlanOptions,
): LifePlan {
  const random = new Random(seed)
  const workers = { caller: random.integer(0, 1), worker: 1, several: 2 }[placement]
  const drawWorker = (): number =>
    ({ caller: 0, worker: 1, several: random.pick([0, 1, 1, 2, 2]) })[placement]
  const drawClient = (): Client => random.pick(['main', drawWorker()])
  const hasFakeTimers = random.chance(0.12)
  const openShare = hasFakeTimers ? 0 : random.pick([0, 0.3, 0.5, 1])
  const closeTimeoutMs = random.chance(0.1) ? 0 : random.pick(isVirtual ? [1000, 5000] : [2000])
  const drawTask = (name: string): Task => ({
    name,
    type: random.pick(hasFakeTimers ? TIMELESS_TASKS : TASKS),
    count: random.pick([1, 5, 20, 60]),
    ms: isVirtual && random.chance(0.04) ? 40_000 : random.pick([1, 20, isVirtual ? 300 : 40]),
    clients: Array.from({ length: random.pick([1, 1, 2, 3]) }, drawClient),
  })
  const roles = Array.from({ length: random.integer(1, 4) }, (_, at): Role => {
    const worker = drawWorker()
    const tasks = Array.from({ length: random.integer(0, 2) }, (_, step) =>
      drawTask(`a${at}.${step}`),
    )
    const openWork = random.chance(openShare) ? random.pick(OPEN_WORK) : undefined
    return {
      id: `a${at}`,
      worker,
      capacity: random.pick([1, 4, 1024]),
      stashCapacity: random.pick([3, 8, 10_000]),
      usesService:
        random.chance(0.2) || openWork === 'outage' || tasks.some(({ type }) => type === 'outage'),
      hasChild: random.chance(0.3),
      hook: random.chance(0.04)
        ? 'hang'
        : random.pick(['absent', 'return', 'tell', 'tell', 'ask', 'ask', 'throw']),
      hookMs: random.pick([0, 1, isVirtual ? closeTimeoutMs / 10 : 10]),
      tasks,
      openWork: openWork === 'blockedThread' && worker === 0 ? 'hangingHandler' : openWork,
      openWorkClient: drawClient(),
    }
  })
  const death = {
    worker: random.pick(roles).worker,
    tells: random.integer(1, 12),
    how: random.pick(['kill', 'exit'] as const),
  }
  const watcherCount = hasFakeTimers ? 0 : random.pick([0, 0, 1, 3])
  const plan = {
    workers,
    hasFakeTimers,
    roles,
    storeWorker: drawWorker(),
    watchers: Array.from({ length: watcherCount }, (_, at) => ({
      id: `w${at}`,
      worker: drawWorker(),
      restarts: random.chance(0.7),
    })),
    death: random.chance(0.3) && !hasFakeTimers && death.worker > 0 ? death : undefined,
    stopOrder: random.pick(['together', 'default', 'reverse'] as const),
    closeTimeoutMs,
  }
  const isTimeoutGiven = random.chance(0.3) || closeTimeoutMs !== 5000
  const backlog = {
    worker: drawWorker(),
    client: drawClient(),
    isPool: random.chance(0.4),
    capacity: random.pick([1, 1024]),
  }
  return {
    ...plan,
    isTimeoutGiven,
    // A given timeout may end the turns early, and a hook that is held up misses its turn.
    hasStoreHook:
      plan.stopOrder !== 'together' &&
      !roles.some(
        ({ hook, openWork }) => (hook === 'hang' && isTimeoutGiven) || STALLING.includes(openWork),
      ),
    lastTells: {
      from: drawWorker(),
      to: drawWorker(),
      count: random.pick([1, 3, 20]),
      end: random.pick(['stop', 'failure', 'restart']),
      isInHook: random.chance(0.4),
    },
    backlog: random.chance(0.6) && !isTimeoutGiven ? backlog : undefined,
  }
}

/** How many messages each client of a task sends, or how many items it reads. */
export function countOf({ stashCapacity }: Role, { type, count, clients }: Task): number {
  const mustFit = type === 'stashWithinBound' || type === 'deferredAsks'
  return mustFit ? Math.min(count, Math.floor(stashCapacity / clients.length)) : count
}

// What `system.inspect()` and `system.inspectActor()` take and return. All results are plain data.

/** The counts of an actor since its spawn, or their sums. They begin anew when a thread has died. */
export interface Counts {
  /** The messages that wait, in mailboxes and at their senders. */
  readonly waiting: number
  /** Of those, the ones that wait at their senders: for room in a mailbox, or for a member of a pool. */
  readonly waitingAtSenders: number
  /** The messages that are stashed, deferred or streaming. */
  readonly stashed: number
  /** The messages whose handlers have begun. */
  readonly handled: number
  /** The time in handlers, in milliseconds. An async handler counts until it settles. */
  readonly handlerMs: number
  /** How often a handler or hook has failed. */
  readonly failures: number
  /** How often the actor has started again. */
  readonly restarts: number
}

/** A call of a handler. */
export interface HandlerName {
  /** The name of the definition. */
  readonly name: string
  /** The id of the actor or entity, or the key of a processor. */
  readonly id: string
  /** The name of the message or hook. */
  readonly message: string
}

/** A handler that has not finished. */
export interface RunningHandler extends HandlerName {
  /** When it began, in milliseconds since 1970. */
  readonly startedAt: number
  /** For how long it has run, in milliseconds. */
  readonly runningMs: number
}

/** The calls of one handler that took over 100 ms. Its `id` is that of the longest. */
export interface SlowHandler extends HandlerName {
  /** How many there were. */
  readonly calls: number
  /** The time of the longest, in milliseconds. */
  readonly longestMs: number
}

/** What is known of the code that holds a thread. */
export interface Blocker {
  /** Absent if a plain handler blocks after an `await`, since Node does not tell whose code runs then. */
  readonly running?: RunningHandler
  /** Where the thread is. Absent while it is in native code, or if Node's inspector cannot reach it. */
  readonly stack?: string
  /** Without `running`: the handlers of the thread that have not settled, the latest first, and at most 10. */
  readonly candidates?: readonly RunningHandler[]
}

/** One thread of a system. */
export interface ThreadView extends Blocker {
  /** The number of the worker thread, or 0 for your own thread. */
  readonly worker: number
  /**
   * 'blocked': its event loop has not turned for 250 ms. 'down': it has died, and is not running again yet. Only the
   * thread of a pool is 'stopped', until a job needs it, and then 'starting'.
   */
  readonly status: 'running' | 'blocked' | 'down' | 'stopped' | 'starting'
  /** The pool that has this thread for itself. */
  readonly pool?: Pick<PoolView, 'name' | 'id'>
  /** For how long it has been blocked at least, in milliseconds. */
  readonly blockedMs?: number
  /** The share of time in which it was not idle, from 0 to 1, since the previous view or its start. */
  readonly load?: number
  /** The bytes of its heap that are in use. */
  readonly heapBytes?: number
  /** The bytes at which its heap is full. */
  readonly heapLimitBytes?: number
  /** How many actors it has. Absent if the thread could not be read, so that all counts lack its actors. */
  readonly actors?: number
  /** Why a thread that is up could not be read. */
  readonly whyUnread?: string
}

/** The actors of one definition. The counts include those that have stopped. */
export interface DefinitionView extends Counts {
  /** The name of the definition. */
  readonly name: string
  /** How many are alive. For entities, processors and workflows, that is the number of their partitions here. */
  readonly actors: number
}

/** One pool. */
export interface PoolView extends DefinitionView {
  /** The id of the pool. */
  readonly id: string
}

/** One broadcast, with all its keys. */
export interface BroadcastView {
  /** The name of the broadcast. */
  readonly name: string
  /** How many subscriptions it has. An actor has one for each key. */
  readonly subscriptions: number
  /** How many messages were published. The count of a thread begins anew when that thread has died. */
  readonly published: number
}

/** One actor, or a member of a pool. */
export interface ActorView extends Counts {
  /** Identifies it for `inspectActor()` and for the option `parent`. Children of two parents may share an id. */
  readonly key: string
  /** The name of its definition. */
  readonly name: string
  /** Its id. */
  readonly id: string
  /** Its thread. */
  readonly worker: number
  /** Absent for an actor of the system itself. */
  readonly parent?: Pick<ActorView, 'key' | 'name' | 'id'>
  /** Present if it runs a partition of entities, a processor or a workflow. Its id is then the partition's number. */
  readonly isPartition?: true
  /** Present for an actor by key. Its id is that key. */
  readonly isByKey?: true
  /** How many subscriptions to broadcasts it has. Absent for none. */
  readonly subscriptions?: number
  /** How many children it has. */
  readonly children: number
  /** 'restarting' is the pause after a failure. */
  readonly status: 'starting' | 'idle' | 'running' | 'restarting' | 'stopping'
  /** Its handler that has not finished. */
  readonly running?: RunningHandler
}

/** An event `actorFailed`, as text. */
export interface FailureView extends HandlerName {
  /** When it was reported, in milliseconds since 1970. */
  readonly at: number
  /** The error with its stack, and without credentials. */
  readonly error: string
}

/** The result of `system.inspect()`. */
export interface SystemView {
  /** When it was taken, in milliseconds since 1970. */
  readonly at: number
  /** Whether the system can take work. */
  readonly isReady: boolean
  /** Why it cannot. */
  readonly reason?: string
  /** Your own thread, each worker, and each thread of a pool. */
  readonly threads: readonly ThreadView[]
  /** By name. */
  readonly definitions: readonly DefinitionView[]
  /** By name and id. */
  readonly pools: readonly PoolView[]
  /** By name. */
  readonly broadcasts: readonly BroadcastView[]
  /** The top actors. */
  readonly actors: readonly ActorView[]
  /**
   * One for each actor and handler with a slow call in the last minute, the longest first. Each thread gives its latest
   * 100. The jobs of pools are not among them.
   */
  readonly slowHandlers: readonly (SlowHandler & {
    /** When the latest slow call ended, in milliseconds since 1970. */
    readonly lastAt: number
    /** The time of that call, in milliseconds. */
    readonly lastMs: number
  })[]
  /** The last 20 failures, the latest first. */
  readonly failures: readonly FailureView[]
}

/** What the top actors are chosen by. */
export type ActorColumn = keyof Counts | 'children' | 'runningMs'

/** Options of `system.inspect()`. They choose `actors`, and change no other part of the view. */
export interface InspectOptions {
  /** How many actors, up to 1,000. Default 20. */
  readonly top?: number
  /** The column whose highest values come first. Default 'waiting'. */
  readonly by?: ActorColumn
  /** Only the actors of the definition with this name. */
  readonly name?: string
  /** Only the actors with this id. */
  readonly id?: string
  /** Only the actors of this thread. */
  readonly worker?: number
  /** Only the children of the actor with this `key`, or with `null`, the actors without a parent. */
  readonly parent?: string | null
}

/** The result of `system.inspectActor()`. */
export interface ActorDetails extends ActorView {
  /** The last 5 failures under its name and id, the latest first. */
  readonly recentFailures: readonly FailureView[]
  /** With `state: true`: its state as `util.inspect` prints it, cut at 64 kB. Absent while it has no instance. */
  readonly state?: string
}

// An actor system as seen from outside: its nodes, and the actors on them. LocalSystem, SimulatedSystem and
// ThreadSystem implement it and pass the same test suite.
import type { ActorRef, AnyRef, AskOf, ReplyOf, Sent, TellOf } from './actor.ts'
import type { KindOutline } from './kinds.ts'

/**
 * The queue length at which messages from others are refused. Answers, timers and other messages that the actor
 * requested are always accepted, but count toward it. Default 1,024.
 */
export interface MailboxOptions {
  readonly capacity: number
}

/** Restarts after a back-off of min·2ⁿ, up to max, lengthened at random by up to the share `jitter`. */
export interface RestartSupervision {
  readonly onFailure: 'restart'
  /** The first back-off. Default 100 ms. */
  readonly backoffMsMin?: number
  /** The longest back-off. Default 10 s. */
  readonly backoffMsMax?: number
  /** 0.2 adds up to a fifth, drawn from the actor's own stream. Default 0.2. */
  readonly jitter?: number
  /** After this time without a failure the count restarts at 0. Default 10 s. */
  readonly quietMs?: number
  /** More failures than this without a quiet period escalate. Default: no limit. */
  readonly restartsMax?: number
}

/** What happens when an actor throws: a new instance takes over the mailbox, the actor stops, or its parent fails. */
export type Supervision =
  RestartSupervision | { readonly onFailure: 'stop' } | { readonly onFailure: 'escalate' }

/** Options of `spawn`; the kind provides the defaults. */
export interface SpawnOptions {
  /** Unique among living siblings; default: the kind's name and a number. */
  readonly name?: string
  readonly mailbox?: MailboxOptions
  readonly supervision?: Supervision
}

/** Options for actors spawned from outside, the roots of their node. */
export interface RootSpawnOptions extends SpawnOptions {
  /** The node to spawn on; default: the first. */
  readonly on?: string
}

/** Options of an ask from outside. */
export interface OutsideAskOptions {
  /** Rejects with ACTOR_ASK_DEADLINE after this time; default: the system's `askTimeoutMs`. */
  readonly timeoutMs?: number
  /** Aborting it rejects with the signal's reason. */
  readonly signal?: AbortSignal
}

/** Lifecycle events of nodes and actors. Errors are strings, as they may come from another thread. */
export type SystemEvent =
  | { readonly type: 'nodeStarted'; readonly node: string }
  /** The node was stopped or killed, or failed with `error` after an escalation reached it. */
  | { readonly type: 'nodeStopped'; readonly node: string; readonly error?: string }
  | {
      readonly type: 'actorFailed'
      readonly node: string
      readonly path: string
      readonly error: string
      readonly decision: Supervision['onFailure']
    }

/** A node's counters since it started. */
export interface NodeCounters {
  /** Messages received by actors. */
  readonly received: number
  readonly deadLetters: number
  /** Asks dropped before delivery, because their deadline had passed. */
  readonly expired: number
  /** Messages rejected by a full mailbox or link. */
  readonly overloaded: number
  /** Replies that arrived after the deadline, or a second time. */
  readonly lateReplies: number
  readonly failures: number
  readonly restarts: number
  readonly turns: number
  /** The number of living actors. */
  readonly actors: number
  /** Counters incremented with `context.count`. */
  readonly named: Readonly<Record<string, number>>
}

/** Actors and the nodes they run on. After `close`, calls throw or reject with ACTOR_SYSTEM_CLOSED. */
export interface ActorSystem extends AsyncDisposable {
  /** The nodes that are up. */
  readonly nodes: readonly string[]
  /** Starts a root actor. Props that cross a thread are structured clones. */
  spawn<P, Props>(
    kind: KindOutline<P, Props>,
    props: Props,
    options?: RootSpawnOptions,
  ): Promise<ActorRef<P>>
  /** False if the message was certainly not accepted. True does not guarantee delivery. */
  tell<P, T extends TellOf<P>>(to: ActorRef<P>, message: Sent<P, T>): boolean
  /** Rejects with an ActorError, or with the signal's reason. */
  ask<P, T extends AskOf<P>>(
    to: ActorRef<P>,
    message: Sent<P, T>,
    options?: OutsideAskOptions,
  ): Promise<ReplyOf<P[T]>>
  /** Stops an actor; resolves when it and its children have stopped. */
  stop(ref: AnyRef): Promise<void>
  /** Resolves when the actor has stopped, immediately if it already has. Rejects with the signal's reason. */
  terminated(ref: AnyRef, options?: { readonly signal?: AbortSignal }): Promise<void>
  /** Calls `listener` for each event; the returned function unsubscribes. */
  watch(listener: (event: SystemEvent) => void): () => void
  /** Starts a new node, or one that is down, without actors. */
  startNode(node: string): Promise<void>
  /** Kills a node as a power failure would: its actors run no further code. */
  killNode(node: string): Promise<void>
  counters(node: string): Promise<NodeCounters>
  /** Stops all actors, children first, then the nodes. Idempotent. Leaves no timer, handle or thread behind. */
  close(): Promise<void>
}

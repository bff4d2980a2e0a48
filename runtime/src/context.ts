// What an actor may do. Clock, randomness, files and sockets are accessible only through its context, so the same
// actor runs on worker threads, on the caller's thread and in virtual time.
import type {
  Clock,
  Files,
  Millis,
  Random,
  SendPath,
  Sockets,
  Tokens,
} from '@actorlog/io-interfaces'
import type { ActorRef, AnyRef, AskOf, BodyOf, ReplyOf, ReplyTo, Sent, TellOf } from './actor.ts'
import type { Block } from './arena/block.ts'
import type { LinkJudge } from './hosting/judged-links.ts'
import type { ActorKind } from './kinds.ts'
import type { SpawnOptions } from './system.ts'
import type { ThreadScope } from './thread-local.ts'

/** A node's access to the outside world. */
export interface Doors {
  readonly clock: Clock
  readonly random: Random
  readonly files: Files
  readonly sockets: Sockets
  /** Left out: no bearer token is valid. */
  readonly tokens?: Tokens
  /** How the files of a folder reach sockets, for reports. Left out: they are copied. */
  readonly sendPathOf?: (folder: string) => SendPath
  /** For threads that share files: runs a section while none of the others runs one. Left out: nothing is shared. */
  readonly exclusive?: <Result>(section: () => Result) => Result
  /** Adds to a count that the node's owner can read even while this thread blocks. Left out: nobody follows it. */
  readonly progress?: (name: string, by: number) => void
  /** Injects faults into the node's messages to other nodes, in systems that run in real time. */
  readonly judge?: LinkJudge
  /** Injects faults in a simulation: whether an actor leaves out this step. Left out: none is. */
  readonly omits?: (step: object) => boolean
}

/** Bounded memory whose bytes other threads can read without a copy. */
export interface Memory {
  /**
   * A block held by the caller, or undefined if there is not enough memory: then apply backpressure. With `shareMax`
   * (0 to 1) it also fails once that share of the memory would be in use, which reserves the rest for passing on what
   * was taken in.
   */
  allocate(sizeBytes: number, shareMax?: number): Block | undefined
  /** The live block that contains `view`; undefined if the view lies elsewhere. */
  blockOf(view: Uint8Array): Block | undefined
}

/** The body of the message that receives an answer: the reply's fields, and the asker's `carry`. */
export type Answer<Reply, Carry> = Reply & { readonly carry: Carry }

/** The actor's own tells that can receive this answer. */
export type Accepting<Self, Body> = {
  [T in TellOf<Self>]: Body extends BodyOf<Self[T]> ? T : never
}[TellOf<Self>]

/** The deadline of an ask, and a value to receive with its answer. */
export interface AskOptions<Carry> {
  /** The ask fails with `deadline` after this time; default: the system's `askTimeoutMs`. */
  readonly timeoutMs?: number
  /** A local value that is returned with the answer or the failure. It is never sent. */
  readonly carry?: Carry
}

/** The operations of an actor that do not depend on its protocol: what most helpers of an actor take. */
export interface BaseContext {
  readonly self: AnyRef
  /** The actor that spawned this one; undefined for a root, spawned from outside. */
  readonly parent: AnyRef | undefined
  /** The name of the node this actor lives on. */
  readonly node: string
  /** The key to this thread's `ThreadLocal` values. */
  readonly thread: ThreadScope
  /** Monotonic time in ms, read once per turn. */
  readonly now: Millis
  /** Wall-clock time in ms since 1970. */
  readonly timestamp: number
  /** This actor's own random stream, derived from the system's seed and the actor's path. */
  readonly random: Random
  readonly doors: Doors
  readonly arena: Memory
  /** How many messages wait behind the current one. Some may yet expire or be canceled, and never arrive. */
  readonly mailboxSize: number

  /**
   * Sends a message. False if it was not accepted: the mailbox or link was full, or the actor is dead. It then counts
   * as a dead letter.
   */
  tell<P, T extends TellOf<P>>(to: ActorRef<P>, message: Sent<P, T>): boolean
  /** Replies to an ask. Only the first reply counts; later ones, and those after the deadline, are ignored. */
  reply<Reply>(to: ReplyTo<Reply>, reply: Reply): void

  /** Starts a child on this thread. It stops when this actor stops or restarts. */
  spawn<P, Props>(kind: ActorKind<P, Props>, props: Props, options?: SpawnOptions): ActorRef<P>
  /** Stops an actor and its children before their next message; `stop(self)` takes effect after the current one. */
  stop(ref: AnyRef): void
  /** Requests the signal `terminated`, which follows immediately if the actor is already dead. */
  watch(ref: AnyRef): void
  unwatch(ref: AnyRef): void

  /** Cancels a timer. Its message is not received afterwards, even if it is already due. */
  cancelTimer(key: string): void

  /** Fails this actor as a thrown error would; its supervision applies. */
  fail(reason: string | Error): never
  /**
   * Fails this actor and bypasses its own supervision: the parent fails, and the parent's supervision applies. The
   * failure of a root stops the node.
   */
  escalate(reason: string | Error): never
  /** Increments a counter of this node. */
  count(name: string, by?: number): void
  /** Appends a line to this node's trace, a bounded buffer for post-mortems. */
  trace(line: string): void
}

/**
 * The operations of one actor. May be kept in a field for the lifetime of the instance. A helper that sends the actor
 * messages of its own takes the `Context` of just those, and the actor's context fits it.
 */
export interface Context<Self> extends BaseContext {
  readonly self: ActorRef<Self>
  /**
   * Sends an ask. The answer arrives as the actor's own message `then`, a failure as the signal `askFailed`. The
   * message object now belongs to the runtime, which may add `replyTo` to it; the same holds for replies.
   */
  ask<P, T extends AskOf<P>, Carry = undefined>(
    to: ActorRef<P>,
    message: Sent<P, T>,
    then: Accepting<Self, Answer<ReplyOf<P[T]>, Carry>>,
    options?: AskOptions<Carry>,
  ): void
  /** Delivers `message` after `afterMs`; replaces a timer with the same key. */
  startTimer(key: string, afterMs: number, message: Sent<Self, TellOf<Self>>): void
  /** Delivers `message` once this turn has nothing else to run; at most one per message type. */
  atTurnEnd(message: Sent<Self, TellOf<Self>>): void
  /** Shows other threads what was sent so far, without waiting for the end of the turn. It counts as a heartbeat. */
  publish(): void
  /**
   * Returns a callback for a door: its argument is delivered as the actor's own message `then`. A call outside a turn
   * runs a turn before it returns. The callback returns false if the actor is dead or far too many messages are
   * waiting. With `isCompletion` a full mailbox takes it too, as it takes a reply: the actor has begun the work, limits
   * its amount, and would wait for ever.
   */
  device<T extends TellOf<Self>>(
    then: T,
    options?: { readonly isCompletion?: boolean },
  ): (message: BodyOf<Self[T]>) => boolean
}

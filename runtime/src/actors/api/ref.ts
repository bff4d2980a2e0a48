// Refs as users see them: an actor or a pool, with a method for each of its messages.
import type { Duration } from '@actorlog/io-interfaces'

/** The messages of an actor whose definition is not known. */
// biome-ignore lint/suspicious/noExplicitAny: such a ref accepts every message.
export type AnyMessages = any

/** Limits of an ask. A handler that has begun runs on, and sees them in `this.callerSignal`. */
export interface AskOptions {
  /**
   * The ask rejects with ACTOR_ASK_DEADLINE after this time, which may be `Infinity`. Default: the system's
   * `askTimeout`.
   */
  readonly timeout?: Duration
  /** Aborting it rejects the ask with the signal's reason. */
  readonly signal?: AbortSignal
}

/** A method per message that resolves with the handler's result. For an `async *` handler, it returns the items. */
export type Asks<Messages> = {
  readonly [Name in keyof Messages]: Messages[Name] extends (...args: infer Args) => infer Reply
    ? unknown extends IteratorOf<Messages[Name]>
      ? (...args: Args) => Promise<Reply>
      : (...args: Args) => Promise<Reply> & ItemsOf<Reply>
    : never
}

/**
 * Unknown unless the reply is iterable. Any type parameter meets this condition, so it is decided at once. A
 * condition on such a reply would stay open, and its ask would be no plain promise.
 */
type IteratorOf<Method> = Method extends (
  ...args: infer _Args
) => { [Symbol.asyncIterator]: infer Iterate } | NonNullable<unknown> | null | undefined
  ? Iterate
  : unknown

type ItemsOf<Reply> = 0 extends 1 & Reply
  ? unknown
  : [Reply] extends [never]
    ? unknown
    : [Reply] extends [AsyncGenerator<infer Item, unknown, never>]
      ? AsyncIterableIterator<Item>
      : unknown

/** A method per message that resolves as soon as the mailbox has space for it. */
export type Tells<Messages> = {
  readonly [Name in keyof Messages]: Messages[Name] extends (...args: infer Args) => unknown
    ? (...args: Args) => Promise<void>
    : never
}

/** The address of an actor or a pool. It can be sent in messages, and compared with `===`. */
export interface Ref<Messages = AnyMessages> extends AsyncDisposable {
  /** The name of the definition. */
  readonly name: string
  /** The id of the actor or pool. */
  readonly id: string
  /** Sends a message without waiting for its result. Awaiting it slows the sender down to the actor's pace. */
  readonly tell: 0 extends 1 & Messages ? AnyMessages : Tells<Messages>
  /** Sends a message. If the handler throws, it rejects with ACTOR_FAILED, and that error as `cause`. */
  readonly ask: 0 extends 1 & Messages ? AnyMessages : Asks<Messages>
  /** Asks with limits: `ref.with({ timeout: '1s', signal }).ask.get()`. */
  with(options: AskOptions): Pick<Ref<Messages>, 'ask'>
  /** Stops a spawned actor or a pool at the end of an `await using` block. An actor by key lives on. */
  [Symbol.asyncDispose](): Promise<void>
}

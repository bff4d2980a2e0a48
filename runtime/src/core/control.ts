// The interface between a thread's core and its host, and the messages of the control lane.
import type { AnyRef, AskFailure, ReplyTo } from '../actor.ts'
import type { SystemEvent } from '../system.ts'

/** A message in the core, whose protocol only sender and receiver know. */
export interface AnyMessage {
  readonly type: string
}

/** The ask that a message belongs to. */
export interface AskEnvelope {
  readonly replyTo: ReplyTo<unknown>
  /** In ms, on the clock that all threads of the system share. */
  readonly deadline: number
}

/** The outcome of a delivery: accepted, no space, or no such actor. */
export type Admission = 'taken' | 'full' | 'dead'

/** Control messages, which keep actors alive, as plain data. They overtake other messages and are never starved. */
export type ControlMessage =
  | { readonly type: 'stop'; readonly target: AnyRef }
  | { readonly type: 'watch'; readonly target: AnyRef; readonly watcher: AnyRef }
  | { readonly type: 'unwatch'; readonly target: AnyRef; readonly watcher: AnyRef }
  | { readonly type: 'terminated'; readonly watcher: AnyRef; readonly target: AnyRef }
  | { readonly type: 'askFailed'; readonly ask: number; readonly reason: AskFailure }

/** How messages leave a thread. The core uses it only for refs and asks of other threads. */
export interface Outbound {
  /** `ask` is set if the sender expects an answer. */
  deliver(to: AnyRef, message: AnyMessage, ask: AskEnvelope | undefined): Admission
  /** Uses the data lane, behind earlier messages. If the reply cannot be delivered, the ask runs into its deadline. */
  reply(to: ReplyTo<unknown>, reply: object): void
  /** Never refused: if the control lane is full, its peer has failed. `thread` may be dead. */
  control(thread: number, message: ControlMessage): void
}

/** The failure of an actor, and the decision of its supervision. */
export type ActorFailure = Extract<SystemEvent, { readonly type: 'actorFailed' }>

/** What a core requires of its host. */
export interface ThreadHost extends Outbound {
  /** There is work and no turn is running: schedule one. Called at most once per turn. */
  wake(): void
  /** Runs a whole turn now, because a device called back outside a turn. */
  turn(): void
  /** `turn` never leaves work undone without scheduling another turn, so no `wake` is needed before it. */
  readonly turnsAtOnce?: boolean
  /** An escalation reached the thread: the core has stopped and runs nothing more. */
  failed(error: unknown): void
  report?(failure: ActorFailure): void
  /** An actor was spawned, or has received a message: a turn that does much takes long, but is not stuck. */
  progressed?(): void
  /** Makes what was sent visible to other threads now. */
  publish?(): void
}

/** Passes messages through their codecs even where that is not required, so that placement never changes behavior. */
export interface RoundTrip {
  message(to: AnyRef, message: AnyMessage): AnyMessage
  reply(method: number, reply: object): object
}

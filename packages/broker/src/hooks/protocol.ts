// What a broker's hooks and the owner of the cluster say to each other. The rules of faults live with the owner, so
// that they keep one state for all threads; a hook asks about an event only while its flag in shared memory is set.
import type {
  AttemptFate,
  CallFate,
  DiskFate,
  MessageFate,
  PowerLoss,
  SegmentFate,
} from '@actorlog/fault-effects'
import type { FileOperation } from '@actorlog/io-interfaces'

/** The index of each hook's flag. */
export const FLAGS = {
  attempts: 0,
  segments: 1,
  messages: 2,
  calls: 3,
  disk: 4,
  clock: 5,
  connections: 6,
} as const

/** Behind the flags: the number of the last connection that any broker has accepted. */
export const LAST_CONNECTION = 7

/** A fate of a request as plain data: a function stays with the owner, under a number. */
export type PlainCallFate =
  | Exclude<CallFate, { readonly change: unknown }>
  | { readonly type: 'alter' | 'reframe'; readonly change: number }

interface Question<Input, Output = undefined> {
  readonly input: Input
  readonly output: Output
}

/** What hooks ask, by name. */
export interface Questions {
  readonly attempt: Question<undefined, AttemptFate>
  readonly segment: Question<
    { connection: number; isInbound: boolean; position: number; bytes: Uint8Array },
    SegmentFate
  >
  readonly message: Question<
    { to: string; apiKey: number; isReply: boolean; sizeBytes: number },
    MessageFate
  >
  /** A request's frame. */
  readonly call: Question<Uint8Array, PlainCallFate>
  /** Applies the function of a PlainCallFate. */
  readonly change: Question<{ change: number; value: unknown }, unknown>
  readonly disk: Question<
    { index: number; operation: FileOperation; path: string; sizeBytes: number },
    DiskFate
  >
  /** The wall clock: what it is, and what the broker shall see. */
  readonly clock: Question<number, number>
  /** For a broker that cannot block its thread: keeps it from running for so many ms. */
  readonly occupy: Question<{ ms: number; fault: number | undefined }>
  readonly opened: Question<readonly number[]>
  readonly closed: Question<number>
}

/** Asks synchronously; undefined: nothing special happens. */
export type Ask = <Name extends keyof Questions>(
  name: Name,
  input: Questions[Name]['input'],
) => Questions[Name]['output'] | undefined

/** The owner's answers. */
export type Answers = {
  readonly [Name in keyof Questions]: (
    input: Questions[Name]['input'],
    broker: number,
  ) => Questions[Name]['output'] | undefined
}

/** What the owner tells a broker's hooks. */
export type HookCommand =
  /** A rule was removed, or a fault healed: ask again about what is being held. */
  | { readonly type: 'release' }
  /** Ask `opened` with all connections. */
  | { readonly type: 'report' }
  | { readonly type: 'reset'; readonly connection: number }
  | { readonly type: 'losePower'; readonly keeps: PowerLoss; readonly seed: number }

/** How a thread reaches the owner; plain data. */
export interface HookChannel {
  /** Of a BroadcastChannel, which, unlike a port, a restarted thread can open again. */
  readonly name: string
  readonly flags: Int32Array
  /** The memory of `UnhealedFaults`. */
  readonly unhealed: Int32Array
  /** Counts the owner's answers, so that the thread can wait for the next. */
  readonly answered: Int32Array
}

/** The messages on a channel, to the owner. */
export type ToOwner =
  | {
      readonly id: string
      readonly name: keyof Questions
      readonly input: Questions[keyof Questions]['input']
    }
  | { readonly done: number }

/** The messages on a channel, to the thread. */
export type ToThread =
  | { readonly id: string; readonly output: unknown }
  | { readonly number: number; readonly command: HookCommand }

/** What the hooks of one thread share. */
export interface HookContext {
  readonly flags: Int32Array
  readonly ask: Ask
  /** Runs `work` after `ms`, or once `fault` is healed, unless the broker has ended. */
  later(ms: number, work: () => void, fault?: number): void
  isHealed(fault: number | undefined): boolean
  /** Keeps the broker from running for this time, or until `fault` is healed. */
  block(ms: number, fault?: number): void
}

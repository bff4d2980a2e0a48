// What a kind with work outside its mailboxes adds to each of its partitions. Workflows are such a kind.
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import type { Acceptance } from '@actorlog/stateful-engine/messages'
import type { Hold } from '../store/records.ts'
import type { AskHost } from './asks.ts'

/** What `CrashGuard` stands before: a mailbox, or other work with a sequence. */
export interface Guarded {
  readonly first: { readonly id: string; readonly sequence: number }
}

/** Where such work waits. */
export interface GuardedQueue<Work> {
  putBack(work: Work): void
  suspend(work: Work): void
  resume(work: Work): void
}

/** What an extension uses of its partition. */
export interface ExtensionHost extends Omit<AskHost, 'mailboxes'> {
  readonly guard: {
    refusal(work: Guarded, kind: string, handler: string): Error | undefined
    admitsFrom<Work extends Guarded>(queue: GuardedQueue<Work>, work: Work): boolean
    ended(sequence: number): void
  }
  /** Whether the entity has any message that is not done. */
  isBusy(id: string): boolean
  holdOf(id: string): Hold | undefined
  /** Adds a message to the entity's mailbox, without the inbox and so without a transaction. Only within a step. */
  deliver(id: string, message: string, args: readonly unknown[], trace?: TraceHeaders): void
}

/** What an extension adds to the figures of its partition. */
export interface ExtensionFigures {
  readonly waiting: number
  /** Whether any of that work can go on before `nextAt`. */
  readonly hasWork: boolean
  readonly nextAt: number
}

/** One for each partition. */
export interface Extension {
  readonly figures: ExtensionFigures
  /** Nothing runs that a stop must wait for. */
  readonly isDrained: boolean
  /** Set while a handler awaits only promise callbacks. The step waits for it, so that both share a commit. */
  readonly settling: Promise<unknown> | undefined
  /** Does one piece of work, and returns whether there is something to commit. In a stop it begins nothing. */
  step(isStopping: boolean): boolean | Promise<boolean>
  /** A person has accepted the differences of a hold. */
  accept(id: string, fingerprint: number): void
  /** A person has accepted differences that need not have held the entity yet. */
  acceptAhead(id: string, acceptance: Acceptance): void
  /** The entity's state is about to be deleted. */
  deleted(id: string): void
}

// What a running task says of itself, for the view of its system. Both are plain data, as they cross threads.
import type { BlockedKey } from '../program/program.ts'

/** The most blocked keys that are listed for a partition, and for a program. */
export const LISTED_KEYS_MAX = 20

/** What is known at once. */
export interface TaskStatus {
  /** Undefined until the partition is restored. */
  readonly blockedKeys: { readonly count: number; readonly keys: readonly BlockedKey[] } | undefined
  /** Why it is not ready, as the end of a sentence that begins with "Partition 3". */
  readonly reason: string | undefined
}

/** What only the brokers can tell. */
export interface TaskLag {
  readonly lag: number | undefined
  /** As in `TaskStatus`. */
  readonly reason: string | undefined
}

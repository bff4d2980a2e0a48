// What a compactor asks of a replica, and the replica's replies.
import type { Cleanable, CleanedSegment, Compaction, CompactionOptions } from '@actorlog/storage'

/** In this order: look, begin, one swap per new segment, finish. */
export type CleaningOrder =
  | { readonly order: 'look' }
  | { readonly order: 'begin'; readonly means: CleaningResources }
  | { readonly order: 'swap'; readonly segment: CleanedSegment }
  | {
      readonly order: 'finish'
      readonly endOffset: number
      /** For the history. `isEarly`: only the timing 'fast' has made this round. */
      readonly removed?: { readonly records: number; readonly isEarly: boolean }
    }

/** What the compactor provides; the topic's settings provide the rest. */
export type CleaningResources = Pick<CompactionOptions, 'map' | 'buffers'>

/** The replica's answer to an order. */
export interface CleaningAnswer {
  /** False when there is nothing to do, or the log was changed meanwhile: the round is over. */
  readonly goesOn: boolean
  readonly found?: Cleanable
  readonly round?: Compaction
}

// The patterns in an application's input that some bugs need in order to show.

import type { Delivery } from '../tap/fetch-gate.ts'

/** Each pattern, as reports and the manual name it. */
export const PATTERNS = {
  batch: 'a batch of several records',
  partitions: 'a fetch with several partitions',
  topics: 'a fetch with several topics',
  key: 'several records of one key in a batch',
} as const

export type Pattern = keyof typeof PATTERNS

/** Records that an application gets at once. */
export interface Batch extends Delivery {
  /** Two of the records have the same key. */
  readonly repeatsKey: boolean
}

/** What has become of a pattern in a trial. `ruled-out`: the application or its topics do not allow it. */
export type PatternOutcome =
  | { readonly state: 'met' | 'missed' }
  | {
      readonly state: 'ruled-out'
      readonly reason: string
      /** Each instance has one partition of the topic, so only several topics together can have several. */
      readonly hasOnePartition?: boolean
    }

/** Whether batches that arrive at one moment give some instance the pattern. */
export function hasPattern(pattern: Pattern, batches: readonly Batch[]): boolean {
  if (pattern === 'batch') return batches.some(({ from, to }) => to - from > 1)
  if (pattern === 'key') return batches.some(({ repeatsKey }) => repeatsKey)
  return batches.some((one) =>
    batches.some(
      ({ instance, topic, partition }) =>
        instance === one.instance &&
        (topic !== one.topic || (pattern === 'partitions' && partition !== one.partition)),
    ),
  )
}

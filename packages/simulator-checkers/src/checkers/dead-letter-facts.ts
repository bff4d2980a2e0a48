// What the checkers of dead letters know: each group's dead letters, by the record that their headers name.
import type { DeadLetter, DeadLettersOperation } from '../history/share-operations.ts'
import type { Evidence } from './checker.ts'
import { haveDisksCorrupted } from './excuses.ts'

/** The level of share.version that has dead letters. */
const DEAD_LETTERS_LEVEL = 2

/** The complete reads of dead-letter topics; none if disks may have returned wrong bytes. */
export function deadLetterReads(evidence: Evidence): DeadLettersOperation[] {
  // A plan may lower the feature, and the brokers then write no dead letters.
  if (
    (evidence.plan.cluster.features?.['share.version'] ?? DEAD_LETTERS_LEVEL) < DEAD_LETTERS_LEVEL
  )
    return []
  if (haveDisksCorrupted(evidence, evidence.endedAtUs)) return []
  return evidence.operations.flatMap((one) =>
    one.f === 'deadLetters' && one.outcome === 'ok' ? one : [],
  )
}

/** A record of the group's own topics. */
export interface Source {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** The record that a dead letter is about. */
export function sourceOf({ headers }: DeadLetter): Source {
  return {
    topic: headers['__dlq.errors.topic'] ?? '',
    partition: Number(headers['__dlq.errors.partition']),
    offset: Number(headers['__dlq.errors.offset']),
  }
}

export function sourceName({ topic, partition, offset }: Source): string {
  return `${topic}-${partition} offset ${offset}`
}

/** By `sourceName`. */
export function bySource<Item>(
  items: Iterable<Item>,
  source: (item: Item) => Source,
): Map<string, Item[]> {
  const found = new Map<string, Item[]>()
  for (const item of items) {
    const name = sourceName(source(item))
    found.set(name, [...(found.get(name) ?? []), item])
  }
  return found
}

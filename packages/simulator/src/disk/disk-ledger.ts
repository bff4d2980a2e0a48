// Compares which disks hold which records before and after a fault destroys some: records that no disk holds afterwards
// are an excusable loss. Costs nothing in between.

import type { MemoryFiles } from '@actorlog/io-interfaces'
import type { ExcusedLoss } from '@actorlog/simulator-checkers/checkers'
import { type HeldBatch, type HeldBatches, heldBatches } from './held-batches.ts'

/** Whether a disk has this batch too; for a log emptied by deletion, whether its own reaches as far. */
function holds(held: HeldBatches, key: string, batch: HeldBatch): boolean {
  if (held.has(key)) return true
  if (batch.isDeleted !== true) return false
  for (const { log, lastOffset } of held.values())
    if (log === batch.log && lastOffset >= batch.lastOffset) return true
  return false
}

/**
 * The losses when an out-of-sync replica is elected: everything from the first batch that others have and it lacks.
 * Records deleted from the beginning of its log are no loss.
 */
export function overruledLosses(
  elected: HeldBatches,
  others: readonly HeldBatches[],
  cause: string,
): readonly ExcusedLoss[] {
  // A replica elected before it has fetched anything has deleted nothing.
  const startOffset =
    elected.size === 0 ? 0 : Math.min(...[...elected.values()].map(({ baseOffset }) => baseOffset))
  const gone = others
    .flatMap((held) => [...held])
    .filter(([key, batch]) => !holds(elected, key, batch) && !(batch.lastOffset < startOffset))
    .map(([, batch]) => batch)
  const [first] = gone
  if (first === undefined) return []
  const { topic, partition } = first
  const endOffset = Math.max(0, ...[...elected.values()].map(({ lastOffset }) => lastOffset + 1))
  const fromOffset = Math.min(endOffset, ...gone.map(({ baseOffset }) => baseOffset))
  const toOffset = Math.max(...gone.map(({ lastOffset }) => lastOffset)) + 1
  return [{ topic, partition, fromOffset, toOffset, faults: [cause] }]
}

/** Another disk, and whether its copy of a partition can still prevail. */
export interface OtherDisk {
  readonly files: MemoryFiles
  counts(topic: string, partition: number): boolean
}

/** The losses caused by `cause`: records held before, not after, and by no other disk that counts. */
export function deservedLosses(
  before: HeldBatches,
  after: HeldBatches,
  others: readonly OtherDisk[],
  cause: string,
): readonly ExcusedLoss[] {
  // The offset from which each log is lost: recovery drops everything behind a gap, even if it is intact.
  const goneFrom = new Map<string, number>()
  for (const [key, { place, log, baseOffset }] of before) {
    if (after.get(key)?.place === place) continue
    goneFrom.set(log, Math.min(baseOffset, goneFrom.get(log) ?? baseOffset))
  }
  if (goneFrom.size === 0) return []
  const gone = [...before].filter(([, { log, baseOffset }]) => {
    return baseOffset >= (goneFrom.get(log) ?? Number.POSITIVE_INFINITY)
  })
  const elsewhere = others.map(({ files, counts }) => {
    return {
      counts,
      held: heldBatches(files, { isWanted: (log) => goneFrom.has(log), isStrict: true }),
    }
  })
  const begins = new Map<string, number>()
  for (const { log, baseOffset } of before.values())
    if (!begins.has(log)) begins.set(log, baseOffset)
  const losses: ExcusedLoss[] = []
  for (const [key, batch] of gone) {
    const { log, topic, topicId, partition, baseOffset, lastOffset } = batch
    const isKept = elsewhere.some(
      (one) => holds(one.held, key, batch) && one.counts(topic, partition),
    )
    if (isKept) continue
    const last = losses.at(-1)
    const toOffset = lastOffset + 1
    const continues = last?.topic === topic && last.partition === partition
    if (last !== undefined && continues && last.toOffset === baseOffset) {
      losses[losses.length - 1] = { ...last, toOffset }
    } else {
      // A log that has lost everything starts at 0 again, and no longer shows what had been deleted.
      const fromOffset = baseOffset === begins.get(log) ? 0 : baseOffset
      losses.push({ topic, topicId, partition, fromOffset, toOffset, faults: [cause] })
    }
  }
  return losses
}

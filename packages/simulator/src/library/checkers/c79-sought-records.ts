// C79: a consumer delivers exactly the records that its seeks ask for. The account follows from the program's calls
// and the logs alone: it never asks the consumer for its position.
import type { LibraryChecker, Violation } from '../library-workload.ts'
import type { CommittedLog } from '../logs/committed-log.ts'

export const soughtRecords: LibraryChecker = {
  id: 'C79',
  name: 'sought-records',
  promise:
    'after a seek, a consumer delivers the sought record and all later ones, and none while it is paused',
}

/** What a program has done or been told about one partition. Topics are named by their ids. */
export type SeekStep = { readonly atUs: number; readonly partition: number } & (
  | {
      /** Also the start of a consumer. */
      readonly type: 'seek'
      readonly offset: number
      /** The topics that no broker served any more, so that the offset cannot mean them. */
      readonly gone: readonly string[]
    }
  | {
      readonly type: 'reset'
      readonly offset: number
      /** The topics that had been deleted by then. */
      readonly deleted: readonly string[]
    }
  | {
      readonly type: 'record'
      readonly offset: number
      readonly value: string
      readonly isPaused: boolean
    }
)

/** The steps in their order, and the logs of every topic that has had the name. The logs have no gaps. */
export interface SeekEvidence {
  readonly steps: readonly SeekStep[]
  readonly logs: readonly CommittedLog[]
}

/** The record that must arrive next in one partition. */
interface Owed {
  readonly offset: number
  /** Undefined until a record shows which topic is being read. */
  readonly topicId: string | undefined
  readonly gone: readonly string[]
}

/** The first violation of each partition. */
export function checkSeeks(evidence: SeekEvidence): readonly Violation[] {
  return [...follow(evidence).violations.values()]
}

/** The partitions of the present topic that have records which are still owed. */
export function partitionsOwed(evidence: SeekEvidence): readonly number[] {
  const { owed, violations } = follow(evidence)
  return evidence.logs
    .filter(({ isDeleted, partition, topicId, records }) => {
      if (isDeleted || violations.has(partition)) return false
      const next = owed.get(partition)
      const isHere = next !== undefined && (next.topicId ?? topicId) === topicId
      return (isHere ? next.offset : 0) < records.length
    })
    .map(({ partition }) => partition)
}

function follow({ steps, logs }: SeekEvidence): {
  readonly owed: ReadonlyMap<number, Owed>
  readonly violations: ReadonlyMap<number, Violation>
} {
  const owed = new Map<number, Owed>()
  const violations = new Map<number, Violation>()
  for (const step of steps) {
    const { partition, atUs } = step
    if (violations.has(partition)) continue
    const next = after(owed.get(partition), step, logs)
    if (typeof next !== 'string') owed.set(partition, next)
    else {
      const sentence = `the consumer of partition ${partition} ${next}`
      violations.set(partition, { checker: soughtRecords, sentence, atUs, partition })
    }
  }
  return { owed, violations }
}

/** What is owed after the step, or what is wrong with the step. */
function after(
  before: Owed | undefined,
  step: SeekStep,
  logs: readonly CommittedLog[],
): Owed | string {
  const { offset } = step
  if (step.type === 'seek') return { offset, topicId: undefined, gone: step.gone }
  if (before === undefined) return `got a ${step.type} before it was started`
  const { gone } = before
  if (step.type === 'reset') {
    if (step.deleted.every((topicId) => gone.includes(topicId)))
      return `was reset from ${before.offset} to ${offset}, although its topic has not been deleted since`
    return { offset, topicId: offset === 0 ? undefined : before.topicId, gone }
  }
  const received = `received ${step.value} at ${offset}`
  if (step.isPaused) return `${received} while it was paused`
  if (offset !== before.offset) return `${received} in place of offset ${before.offset}`
  // A send that is retried across a deletion may be in two topics.
  const topicIds = logs
    .filter((log) => log.partition === step.partition && log.records[offset]?.value === step.value)
    .map(({ topicId }) => topicId)
    .filter((topicId) => !gone.includes(topicId) && topicId === (before.topicId ?? topicId))
  if (topicIds.length === 0) return `${received}, which is not in the topic that it was reading`
  return { offset: offset + 1, topicId: topicIds.length === 1 ? topicIds[0] : undefined, gone }
}

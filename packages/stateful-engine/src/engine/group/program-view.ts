// The view of a program that runs in a system, and how it follows from those of its partitions. Pure.
import type { BlockedKey } from '../program/program.ts'
import { LISTED_KEYS_MAX, type TaskStatus } from '../task/task-status.ts'

/** A partition that a system runs. */
export interface ProgramPartitionView {
  /** The number of the partition. */
  readonly partition: number
  /** The thread that runs it, where 0 is the main thread. Undefined while it waits for one. */
  readonly worker: number | undefined
  /** The offsets of its inputs that it has not taken yet. Undefined if that is unknown. */
  readonly lag: number | undefined
  /** Why it is not ready. Undefined if it is. */
  readonly reason: string | undefined
}

/** A kind of entity, a processor or a workflow, as far as one system runs it. */
export interface ProgramView {
  /** Which of the three it is. */
  readonly kind: 'entity' | 'processor' | 'workflow'
  /** The name of its definition. */
  readonly name: string
  /** The partitions that this system runs, in order. */
  readonly partitions: readonly ProgramPartitionView[]
  /** The sum of those partitions' lags. Undefined if one of them is unknown. */
  readonly lag: number | undefined
  /** The keys that wait behind a failure. They do not make the program unready. */
  readonly blockedKeys: {
    /** Their number. Undefined while a partition cannot tell. */
    readonly count: number | undefined
    /** Up to 20 of them, the oldest first. */
    readonly keys: readonly BlockedKey[]
  }
  /** Whether the system is a member of the program's group, and all of its partitions are working. */
  readonly isReady: boolean
  /** Why it is not ready, as a sentence. Undefined if it is. */
  readonly reason: string | undefined
}

/** A partition with its blocked keys. */
export interface PartitionFindings extends ProgramPartitionView, Pick<TaskStatus, 'blockedKeys'> {}

/** A workflow is a kind of entity with a name of its own. */
export function identityOf(definition: {
  readonly name: string
  readonly workflow?: string
  readonly entity?: unknown
}): Pick<ProgramView, 'kind' | 'name'> {
  const { name, workflow, entity } = definition
  if (workflow !== undefined) return { kind: 'workflow', name: workflow }
  return { kind: entity === undefined ? 'processor' : 'entity', name }
}

/** `ofMember` is why the member itself is not ready. */
export function programViewOf(
  program: Pick<ProgramView, 'kind' | 'name'>,
  ofMember: string | undefined,
  findings: readonly PartitionFindings[],
): ProgramView {
  const reason = ofMember ?? findings.find((it) => it.reason !== undefined)?.reason
  const keys = findings.flatMap(({ blockedKeys }) => blockedKeys?.keys ?? [])
  // Without a membership, nothing says which partitions would have to be counted.
  const sumOf = (values: readonly (number | undefined)[]): number | undefined =>
    values.includes(undefined) || (ofMember !== undefined && values.length === 0)
      ? undefined
      : values.reduce((sum: number, it) => sum + (it ?? 0), 0)
  return {
    ...program,
    partitions: findings.map(({ blockedKeys: _, ...partition }) => partition),
    lag: sumOf(findings.map(({ lag }) => lag)),
    blockedKeys: {
      count: sumOf(findings.map(({ blockedKeys }) => blockedKeys?.count)),
      keys: keys.sort((a, b) => a.since - b.since).slice(0, LISTED_KEYS_MAX),
    },
    isReady: reason === undefined,
    reason,
  }
}

// Decides where a processor continues in its input, given what its changelog says. A stored offset is used only for
// the topic that it was taken from. Pure.
import { invalid } from '@actorlog/runtime/actors'
import type { TopicIdentity } from '../../cluster/topics.ts'
import type { StoredInput } from '../store/read-changelog.ts'

/** A processor's partition when it starts. */
export interface InputFacts {
  readonly group: string
  /** As in `Program`. */
  readonly owner: string
  readonly hasState: boolean
  readonly input: TopicIdentity
  readonly changelog: TopicIdentity
  /** Undefined if the changelog has none. */
  readonly offset: bigint | undefined
  /** Undefined without an offset, and in a changelog of release 0.1.0. */
  readonly stored: StoredInput | undefined
  /** The offsets of the processor's group in this partition, by topic; not needed if `stored` has the input's id. */
  readonly groupOffsets: ReadonlyMap<string, bigint>
}

/** Where to continue, and what to store with the next offset. */
export interface InputPosition {
  readonly from: bigint | 'earliest'
  readonly stored: StoredInput
  /** The input was created again: the stored offset, which is void. */
  readonly resetFrom?: bigint
  /** `from` is the offset of the group, which may be behind the changelog. */
  readonly isOfGroup?: boolean
  readonly warning?: string
}

/** Throws if the processor cannot continue without skipping records, or losing or splitting a key's state. */
export function inputPosition(facts: InputFacts): InputPosition {
  const { group, owner, hasState, input, changelog, offset, stored, groupOffsets } = facts
  const groupTopics = [...groupOffsets.keys()]
  const now = { ...input, changelogId: changelog.id }
  if (offset === undefined) {
    if ((groupOffsets.get(input.name) ?? 0n) === 0n) return { from: 'earliest', stored: now }
    throw invalid(
      `The group '${group}' has read '${input.name}', but '${changelog.name}' has no record of that: it was deleted, or the group is a consumer's. So ${owner} would lack its states, and repeat its work. Restore the changelog. To start over, use a new name, or run 'actorlog group delete ${group}'.`,
    )
  }
  const name = stored?.name ?? (groupTopics.includes(input.name) ? input.name : groupTopics[0])
  if (name !== undefined && name !== input.name) {
    throw invalid(
      `The input has changed: ${owner} has read '${name}' so far, and its offsets do not fit '${input.name}'. For another input, give it a new name.`,
    )
  }
  if (stored === undefined) return { from: offset, stored: now }
  if (stored.formerId === input.id)
    throw invalid(`A broker still describes the '${input.name}' that was deleted.`)
  if (hasState && stored.partitions !== input.partitions)
    throw partitionsChanged(owner, input, stored.partitions)
  if (stored.id === input.id) return { from: offset, stored: { ...stored, ...now } }
  if (stored.changelogId === changelog.id)
    return { from: 'earliest', stored: { ...now, formerId: stored.id }, resetFrom: offset }
  // `snapshot restore` renumbers the records, and with them the offsets of groups, but not one inside a record.
  const translated = groupOffsets.get(input.name)
  const where =
    translated === undefined
      ? `offset ${offset}, which is right only if the copy has kept the offsets`
      : `the offset of its group, ${translated}, which is right only if it did not run during the copy`
  const warning = `'${input.name}' and '${changelog.name}' are copies of the topics that ${owner} has used. It continues at ${where}.`
  if (translated === undefined) return { from: offset, stored: now, warning }
  return { from: translated, isOfGroup: true, stored: now, warning }
}

/**
 * Whether a record was processed before. A deposed leader calls a later offset out of range, and the consumer then goes
 * back to the start. Records that have replaced others after an unclean election have a higher epoch, and are new.
 */
export function isProcessed(
  record: { readonly offset: bigint; readonly leaderEpoch: number },
  { offset = 0n, input }: { offset?: bigint | undefined; input?: StoredInput | undefined },
): boolean {
  const epoch = input?.leaderEpoch
  return epoch !== undefined && record.offset < offset && record.leaderEpoch <= epoch
}

/** The error of a processor with state whose keys have moved to other partitions. */
export function partitionsChanged(owner: string, input: TopicIdentity, before: number): Error {
  // The older records of a key stay in its old partition.
  const keyBy = input.partitions > before ? " and 'keyBy: (record) => record.key'" : ''
  return invalid(
    `'${input.name}' has ${input.partitions} partitions, but the state of ${owner} is for ${before}, so keys would lose their state. To process the topic again from its start, give it a new name${keyBy}.`,
  )
}

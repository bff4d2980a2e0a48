// The progress that the partitions of a program have committed, as tools read it.
import type { Client, PartialOptions } from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'
import type { TopicIdentity } from '../cluster/topics.ts'
import { type Progress, readProgress } from '../engine/store/read-changelog.ts'
import { availablePartitions } from './availability.ts'

/** The options of a look-up, with the signal of the whole call. */
export type LookUp = PartialOptions & { readonly awaitsOpen?: boolean }

/** Each commit ends with its progress, so a topic without one among so many last records is somebody else's. */
const TAIL_OFFSETS_MAX = 4096n

/** By partition. Undefined where there is none, and null where the leader is unavailable. */
export async function readProgresses(
  client: Client,
  { name: topic, partitions }: Pick<TopicIdentity, 'name' | 'partitions'>,
  { awaitsOpen = false, ...lookUp }: LookUp,
): Promise<(Progress | undefined | null)[]> {
  const readable = await availablePartitions(client, [topic], partitions, lookUp)
  return Promise.all(
    Array.from({ length: partitions }, (_, partition) =>
      readable.includes(partition)
        ? readProgress(client, { topic, partition }, lookUp.signal, { awaitsOpen })
        : null,
    ),
  )
}

/** Of a topic that may be anybody's. Null if only partitions that are unavailable could have one. */
export async function firstProgress(
  client: Client,
  { name: topic, partitions }: TopicIdentity,
  { awaitsOpen = false, ...lookUp }: LookUp,
): Promise<Progress | undefined | null> {
  const readable = await availablePartitions(client, [topic], partitions, lookUp)
  const options = { spanMax: TAIL_OFFSETS_MAX, awaitsOpen }
  // A partition that has had no record may have none.
  for (const partition of readable) {
    const progress = await readProgress(client, { topic, partition }, lookUp.signal, options)
    if (progress !== undefined) return progress
  }
  return readable.length < partitions ? null : undefined
}

/** The sum of a figure; null if a part of it is unknown. */
export function sumOf(figures: readonly (number | null)[]): number | null {
  return figures.includes(null) ? null : figures.reduce((sum: number, it) => sum + (it ?? 0), 0)
}

/** A name need not be valid, or that of a topic or group that its user may read, or of a topic with our JSON. */
export function unlessForeign(error: unknown): undefined {
  const isForeign = /^((TOPIC|GROUP)_AUTHORIZATION_FAILED|INVALID_(TOPIC_EXCEPTION|ARGUMENT))$/
  if (error instanceof SyntaxError || isForeign.test(codeOf(error) ?? '')) return undefined
  throw error
}

// The way from one image to a later one as plain data, for a copy of the image on another thread. The copy keeps the
// structure that has not changed, so that `delta` stays cheap there too.
import type { Uuid } from '@actorlog/bytes'
import type { MetadataImage, PartitionImage, TopicImage } from './image.ts'
import type { PersistentMap } from './persistent-map.ts'

/** New values by key; undefined for an entry that is gone. */
type Entries<Of> =
  Of extends PersistentMap<infer K, infer V> ? readonly (readonly [K, V | undefined])[] : never

type Whole = Exclude<keyof MetadataImage, Scalar | 'topics' | 'beforeTransaction'>
type Scalar = 'endOffset' | 'epoch' | 'nextProducerId'

/** A topic with only its changed partitions. */
interface TopicPatch {
  readonly name: string
  readonly partitionCount: number
  readonly changed: ReadonlyMap<number, PartitionImage>
}

/** What has changed between two committed images. */
export type ImagePatch = Pick<MetadataImage, Scalar> & {
  readonly [Name in Whole]: Entries<MetadataImage[Name]>
} & { readonly topics: readonly (readonly [Uuid, TopicPatch | undefined])[] }

/** The patch that turns `before`, or a copy of it, into `after`. */
export function imagePatch(before: MetadataImage, after: MetadataImage): ImagePatch {
  const topics = entriesOf(before.topics, after.topics).map(([id, topic]) => {
    return [id, topic && topicPatch(before.topics.get(id), topic)] as const
  })
  return {
    endOffset: after.endOffset,
    epoch: after.epoch,
    nextProducerId: after.nextProducerId,
    topics,
    topicIds: entriesOf(before.topicIds, after.topicIds),
    brokers: entriesOf(before.brokers, after.brokers),
    controllers: entriesOf(before.controllers, after.controllers),
    features: entriesOf(before.features, after.features),
    configs: entriesOf(before.configs, after.configs),
    unifiedNames: entriesOf(before.unifiedNames, after.unifiedNames),
    kept: entriesOf(before.kept, after.kept),
  }
}

/** Applies a patch to the image that it was made from, or to a copy of that. */
export function patchedImage(image: MetadataImage, patch: ImagePatch): MetadataImage {
  const topics = patch.topics.map(([id, topic]) => {
    return [id, topic && patchedTopic(id, image.topics.get(id), topic)] as const
  })
  return {
    endOffset: patch.endOffset,
    epoch: patch.epoch,
    topics: withEntries(image.topics, topics),
    topicIds: withEntries(image.topicIds, patch.topicIds),
    brokers: withEntries(image.brokers, patch.brokers),
    controllers: withEntries(image.controllers, patch.controllers),
    features: withEntries(image.features, patch.features),
    configs: withEntries(image.configs, patch.configs),
    nextProducerId: patch.nextProducerId,
    unifiedNames: withEntries(image.unifiedNames, patch.unifiedNames),
    kept: withEntries(image.kept, patch.kept),
    beforeTransaction: undefined,
  }
}

function topicPatch(before: TopicImage | undefined, { name, partitions }: TopicImage): TopicPatch {
  const changed = [...partitions.entries()].filter(([at, it]) => before?.partitions[at] !== it)
  return { name, partitionCount: partitions.length, changed: new Map(changed) }
}

function patchedTopic(id: Uuid, before: TopicImage | undefined, patch: TopicPatch): TopicImage {
  const partitions = before?.partitions.slice(0, patch.partitionCount) ?? []
  for (const [index, partition] of patch.changed) partitions[index] = partition
  return { id, name: patch.name, partitions }
}

function entriesOf<K extends string | number, V>(
  before: PersistentMap<K, V>,
  after: PersistentMap<K, V>,
): (readonly [K, V | undefined])[] {
  const entries: (readonly [K, V | undefined])[] = []
  after.differences(before, (key, _was, is) => entries.push([key, is]))
  return entries
}

function withEntries<K extends string | number, V>(
  map: PersistentMap<K, V>,
  entries: readonly (readonly [K, V | undefined])[],
): PersistentMap<K, V> {
  let next = map
  for (const [key, value] of entries) {
    next = value === undefined ? next.delete(key) : next.set(key, value)
  }
  return next
}

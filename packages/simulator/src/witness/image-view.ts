// The cluster's metadata as invariants see it.

import type { MetadataImage, PersistentMap } from '@actorlog/metadata'
import type {
  BrokerTruth,
  ImageView,
  NamedPartition,
} from '@actorlog/simulator-checkers/invariants'

/** A view of one image on one broker. */
export class SeenImage implements ImageView {
  readonly broker: number
  readonly image: MetadataImage

  constructor(broker: number, image: MetadataImage) {
    this.broker = broker
    this.image = image
  }

  get endOffset(): number {
    return this.image.endOffset
  }

  text(): string {
    const { beforeTransaction: _, ...parts } = this.image
    return Object.entries(parts)
      .map(([name, part]) => `${name}: ${isMap(part) ? textOfMap(part) : part}`)
      .join('\n')
  }

  *partitions(): Iterable<NamedPartition> {
    for (const { id: topicId, name: topic, partitions } of this.image.topics.values())
      for (const [partition, truth] of partitions.entries())
        yield { topic, topicId, partition, truth }
  }

  registration(broker: number): BrokerTruth | undefined {
    return this.image.brokers.get(broker)
  }

  *registrations(): Iterable<readonly [broker: number, BrokerTruth]> {
    yield* this.image.brokers
  }
}

type SomeMap = PersistentMap<string, unknown> | ReadonlyMap<string, unknown>

/** Cached: images share their unchanged parts, and are immutable. */
const texts = new WeakMap<object, string>()

function textOfMap(map: SomeMap): string {
  return rememberedText(map, () => {
    const entries = Array.from(map as Iterable<[unknown, unknown]>, ([key, value]) => {
      const isPart = typeof value === 'object' && value !== null
      const text = isPart ? rememberedText(value, () => textOf(value)) : textOf(value)
      return `${key} ${text}`
    })
    return `[${entries.join(', ')}]`
  })
}

function rememberedText(part: object, make: () => string): string {
  const known = texts.get(part)
  if (known !== undefined) return known
  const text = make()
  texts.set(part, text)
  return text
}

function textOf(value: unknown): string {
  return JSON.stringify(value, (_name, part) => (isMap(part) ? [...part] : part)) ?? 'undefined'
}

function isMap(value: unknown): value is SomeMap {
  return (
    typeof value === 'object' && value !== null && Symbol.iterator in value && !Array.isArray(value)
  )
}

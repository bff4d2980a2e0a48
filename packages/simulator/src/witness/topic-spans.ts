// The topics of a run with the times of their creation and deletion, as committed by the quorum.

import type { MetadataImage } from '@actorlog/metadata'
import type { TopicSpan } from '@actorlog/simulator-checkers/checkers'

type Open = { -readonly [Name in keyof TopicSpan]: TopicSpan[Name] }

/** The topics of one run. */
export class TopicSpans {
  readonly #byId = new Map<string, Open>()

  get all(): readonly TopicSpan[] {
    return [...this.#byId.values()]
  }

  /** A newer state of the cluster. */
  seen({ topics }: MetadataImage, atUs: number): void {
    for (const [topicId, { name: topic }] of topics)
      if (!this.#byId.has(topicId))
        this.#byId.set(topicId, { topic, topicId, fromUs: atUs, untilUs: undefined })
    for (const span of this.#byId.values()) if (!topics.has(span.topicId)) span.untilUs ??= atUs
  }
}

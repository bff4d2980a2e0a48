// Follows the first offset of each partition whose first records were deleted.
import type { Place } from '@actorlog/actors'
import { keyOf, RecentMap } from './tables.ts'

/** Of one cluster. */
export class LogStarts {
  readonly #offsets = new RecentMap<number>()

  of({ topicId, partition }: Place): number {
    return this.#offsets.get(keyOf(topicId, partition)) ?? 0
  }

  /** False if the log began at this offset or later already. */
  raise(place: Place, offset: number): boolean {
    const isRaised = offset > this.of(place)
    if (isRaised) this.#offsets.set(keyOf(place.topicId, place.partition), offset)
    return isRaised
  }
}

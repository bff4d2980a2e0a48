// When the compactor looks for work, and at which topics. With the timing 'fast' it also looks between its regular
// searches, but only at topics that have a small limit for segments or for the lag of compaction. On another topic,
// only old timestamps can have rolled a segment, and its test expects to read every record.
import type { TopicConfig } from '@actorlog/config'
import type { BrokerView } from '../view/broker-view.ts'

const EARLY_MS = 250
const BACKOFF = 'log.cleaner.backoff.ms'
/** Limits that a test can reach. Larger ones are those of production, which tests often inherit. */
const TEST_MS_MAX = 60_000
const TEST_BYTES_MAX = 4 * 1024 * 1024

type View = Pick<BrokerView, 'settings' | 'timing'>

/** Of one compactor. */
export class CompactionSearches {
  /** When the next regular search is due. It stays in the past while that search finds work. */
  #regularAt = Number.NEGATIVE_INFINITY
  /** The current search is one of those between the regular ones. */
  isEarly = false

  /** The pause after a search that has found nothing. */
  restMs(view: View, now: number): number {
    const backoffMs = view.settings.number(BACKOFF)
    if (this.#regularAt <= now) this.#regularAt = now + backoffMs
    return hasEarlySearches(view) ? EARLY_MS : backoffMs
  }

  /** Says which topics a search looks at. */
  begin(view: View, now: number): (config: TopicConfig) => boolean {
    const isRegular = !hasEarlySearches(view) || now >= this.#regularAt
    this.isEarly = !isRegular
    return (config) => config.isCompacted && (isRegular || asksForCompaction(config))
  }
}

/** A user who gives the pause gets no other searches. */
function hasEarlySearches({ timing, settings }: View): boolean {
  return timing === 'fast' && settings.given(BACKOFF) === undefined
}

function asksForCompaction({ segmentMs, segmentBytes, maxCompactionLagMs }: TopicConfig): boolean {
  return (
    segmentMs <= TEST_MS_MAX || segmentBytes <= TEST_BYTES_MAX || maxCompactionLagMs <= TEST_MS_MAX
  )
}

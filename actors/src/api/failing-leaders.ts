// Delays a Metadata response that would name a leader whose broker has just died. A client asks as soon as its
// connection breaks, a moment before the controller has elected another leader. With the old one in the response, it
// would ask again only after its own backoff, which in librdkafka is up to a second.
import type { MetadataResponseInput } from '@actorlog/protocol/client'
import type { BrokerView } from '../view/broker-view.ts'
import { type Outcome, pause } from './api.ts'

/** From the death on: longer than the elections of a controller and of leaders, which without a quorum never end. */
const DELAY_MS_MAX = 500
const PAUSE_MS = 5

/** The result of `respond`, as soon as all leaders in it are alive or the delay is over. */
export function withLiveLeaders(
  view: BrokerView,
  respond: () => MetadataResponseInput,
): Outcome<MetadataResponseInput> {
  const answer = respond()
  if (view.timing === 'kafka') return { answer }
  const failing = [...view.failedAt.keys()].filter((id) => isFailing(view, id))
  const isOutdated =
    failing.length > 0 &&
    answer.topics.some(({ partitions }) => partitions.some((it) => failing.includes(it.leaderId)))
  if (!isOutdated) return { answer }
  const { image } = view
  // A response may have thousands of partitions, so it is built again only when something has changed.
  const check = (): Outcome<MetadataResponseInput> =>
    view.image === image && failing.every((id) => isFailing(view, id))
      ? pause(PAUSE_MS, check)
      : withLiveLeaders(view, respond)
  return pause(PAUSE_MS, check)
}

function isFailing({ failedAt, now }: BrokerView, brokerId: number): boolean {
  return now < (failedAt.get(brokerId) ?? Number.NEGATIVE_INFINITY) + DELAY_MS_MAX
}

// W20: every follower has one fetcher, and leaders have none.
import type { Invariant } from './invariant.ts'

/** Checked when no messages are in flight between the rooms of a broker. */
export const fetcherLegal: Invariant = {
  id: 'W20',
  name: 'fetcher-legal',
  promise:
    'a broker fetches each partition that it follows from one leader, and none that it leads',
  watch: (scene, found) => ({
    sampled(moment) {
      if (moment !== 'end') return
      const fetchers = new Map<string, number>()
      for (const { broker, leaderId, followed } of scene.fetchers()) {
        for (const place of followed) {
          const view = scene.replicas(place).find((each) => each.broker === broker)
          if (view === undefined) continue
          const { topic, partition } = view
          const key = `${broker}/${place.topicId}-${partition}`
          const other = fetchers.get(key)
          fetchers.set(key, leaderId)
          if (view.role !== 'leader' && other === undefined) continue
          const sentence =
            other === undefined
              ? `broker ${broker} leads ${topic}-${partition}, but fetches it from broker ${leaderId}`
              : `broker ${broker} fetches ${topic}-${partition} from both broker ${other} and broker ${leaderId}`
          found({ sentence, broker, topic, partition })
        }
      }
    },
  }),
}

// W26: followers delete what their leader has deleted: otherwise it would be back once one of them leads.
import type { Invariant } from './invariant.ts'
import type { ReplicaView } from './views.ts'

/** Where a log must begin by the end of the run. */
interface Due {
  readonly follower: ReplicaView
  readonly logStartOffset: number
}

/** Recorded when everything has healed, and checked after all clients have left. */
export const followedStart: Invariant = {
  id: 'W26',
  name: 'followed-start',
  promise: 'followers soon delete the records that their leader has deleted',
  watch(scene, found) {
    let due: readonly Due[] = []
    const followers = (): ReplicaView[] =>
      [...scene.fetchers()].flatMap(({ broker, followed }) =>
        followed.flatMap((at) => scene.replicas(at).find((one) => one.broker === broker) ?? []),
      )
    const leaderOf = (view: ReplicaView) =>
      scene
        .replicas(view)
        .find((one) => one.role === 'leader' && one.leaderEpoch === view.leaderEpoch)
    return {
      sampled(moment) {
        if (moment === 'healed')
          due = followers().map((follower) => {
            const logStartOffset = leaderOf(follower)?.logStartOffset ?? 0
            return { follower, logStartOffset }
          })
        if (moment !== 'end') return
        for (const { follower, logStartOffset } of due) {
          const { broker, topic, partition } = follower
          const now = scene.replicas(follower).find((one) => one.broker === broker)
          if (now?.role !== 'follower' || now.logStartOffset >= logStartOffset) continue
          const sentence =
            `broker ${broker} still has ${topic}-${partition} from offset ${now.logStartOffset} on, ` +
            `although its leader had deleted everything below ${logStartOffset} by the time the cluster recovered`
          found({ sentence, broker, topic, partition, offset: now.logStartOffset })
        }
      },
    }
  },
}

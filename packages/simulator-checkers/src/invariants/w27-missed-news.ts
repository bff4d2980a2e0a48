// W27: waiting readers are notified. A lost wake-up only shows in latency: until the next record arrives, or the
// follower drops out of the in-sync set.
import type { Invariant } from './invariant.ts'
import type { ReplicaView, WaitingReadView } from './views.ts'

/** After this many further requests, the reader must have received everything that the first sample showed. */
const REQUESTS_MIN = 2

/** Takes two samples: a request after the first would have brought everything that was missed there. */
export const missedNews: Invariant = {
  id: 'W27',
  name: 'missed-news',
  promise:
    'a fetch waits only while the leader has no new records and no new high watermark for it',
  watch(scene, found) {
    /** The first request that waited although there was more, by what it missed. */
    const waiting = new Map<string, number>()
    return {
      sampled() {
        for (const view of scene.waitingReads()) {
          const { broker, topicId, partition, session, sessionEpoch, fetchOffset } = view
          const replicas = scene.replicas(view)
          const leader = replicas.find((one) => one.broker === broker && one.role === 'leader')
          const follower = replicas.find((one) => one.broker === view.replicaId)
          const missed = leader && missedBy(view, leader, follower)
          if (leader === undefined || missed === undefined) continue
          // A disk that has lost the end of a segment leaves offsets without records before the next append.
          const loss = { fromOffset: fetchOffset, toOffset: leader.endOffset }
          if (missed.isOfRecords && scene.isExcused(view, loss)) continue
          const { topic, leaderEpoch } = leader
          const key = `${broker}/${session}/${topicId}-${partition}@${leaderEpoch} ${missed.behind}`
          const first = waiting.get(key) ?? sessionEpoch
          waiting.set(key, first)
          if (sessionEpoch - first < REQUESTS_MIN) {
            scene.lookSoon()
            continue
          }
          const who = view.readsToEnd ? 'follower' : 'consumer'
          const sentence = `the fetch of a ${who} waits at broker ${broker} for ${topic}-${partition} ${missed.what}`
          found({ sentence, broker, topic, partition, offset: fetchOffset })
        }
      },
    }
  },
}

interface Missed {
  readonly what: string
  /** False: a new high watermark. */
  readonly isOfRecords: boolean
  /** Stays the same as long as the reader has received none of it. */
  readonly behind: string
}

function missedBy(
  view: WaitingReadView,
  leader: ReplicaView,
  follower: ReplicaView | undefined,
): Missed | undefined {
  const { fetchOffset, readsToEnd } = view
  const endOffset = readsToEnd ? leader.endOffset : leader.lastStableOffset
  if (fetchOffset < endOffset) {
    const what = `from offset ${fetchOffset} on, although it could return records below ${endOffset}`
    return { what, isOfRecords: true, behind: `records ${fetchOffset}` }
  }
  if (view.highWatermark === Infinity) return undefined
  // A session may note a high watermark as sent that it has left out of the response, so the follower's own counts too.
  const known = follower?.leaderEpoch === leader.leaderEpoch ? follower.highWatermark : Infinity
  const highWatermark = Math.min(view.highWatermark, known)
  if (highWatermark >= leader.highWatermark) return undefined
  const what = `with high watermark ${highWatermark}, although that is already ${leader.highWatermark}`
  return { what, isOfRecords: false, behind: `high watermark ${highWatermark}` }
}

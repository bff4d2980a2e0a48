// W18: what counts as durable is durable.
import type { Acknowledged, Breach, DurableLog, Invariant, Scene } from './invariant.ts'
import type { ReplicaView } from './views.ts'

/** Reading a log takes time, so its durable end is checked at one sync in this many. */
const CHECKED_SYNC = 7

/**
 * Recovery trusts everything below the recovery point; the quorum relies on synced records, and on votes; the producers
 * of a topic with `flush.ms=0` or `flush.messages=1` rely on their answers.
 */
export const flushDiscipline: Invariant = {
  id: 'W18',
  name: 'flush-discipline',
  promise: 'records and votes that a broker considers durable survive a power failure',
  watch(scene, found) {
    let syncs = 0
    return {
      voter(view, before) {
        const { broker, epoch, votedFor } = view
        const hasSynced = before !== undefined && view.syncedOffset > before.syncedOffset
        if (hasSynced && syncs++ % CHECKED_SYNC === 0 && !scene.isForgetful(broker)) {
          const breach = lost({ view, name: 'its metadata', durableOffset: scene.durableEnd(view) })
          if (breach !== undefined) return found(breach)
        }
        const isSame = before?.epoch === epoch && before.votedFor === votedFor
        if (isSame || scene.isForgetful(broker)) return
        const left = scene.durableVote(view) ?? { epoch: 0, votedFor: -1 }
        if (left.epoch === epoch && left.votedFor === votedFor) return
        const sentence = `voter ${broker} has voted for ${votedFor} in epoch ${epoch}, but after a power failure it would remember ${left.votedFor} in epoch ${left.epoch}`
        found({ sentence, broker })
      },
      acknowledged(at) {
        const isr = scene.truth(at)?.isr ?? []
        const breach = answeredEarly(at, scene, ({ broker }) => isr.includes(broker))
        if (breach !== undefined) found(breach)
      },
      acknowledgedByLeader(at) {
        // A later leader may hold other records at these offsets.
        if (scene.truth(at)?.leaderEpoch !== 0) return
        const breach = answeredEarly(at, scene, ({ role }) => role === 'leader')
        if (breach !== undefined) found(breach)
      },
      sampled() {
        for (const log of scene.durable()) {
          const breach =
            (endsInGap(log, scene) ? undefined : lost(log)) ?? misplacedTrust(log, scene)
          if (breach !== undefined) found(breach)
        }
      },
    }
  },
}

/** The replicas that an answer speaks for must keep its record through a power failure. */
function answeredEarly(
  at: Acknowledged,
  scene: Scene,
  hasVouched: (view: ReplicaView) => boolean,
): Breach | undefined {
  if (!scene.syncsBeforeAnswers(at)) return undefined
  const { topic, partition, lastOffset } = at
  for (const view of scene.replicas(at).filter(hasVouched)) {
    const { broker, endOffset, syncedOffset } = view
    // Samples check what a replica calls synced. After a kill it calls less synced than is.
    if (syncedOffset > lastOffset || endOffset <= lastOffset || scene.isForgetful(broker)) continue
    const durableOffset = scene.durableEnd(view)
    const loss = { fromOffset: lastOffset, toOffset: lastOffset + 1, lacking: broker }
    if (durableOffset > lastOffset || scene.isExcused(at, loss)) continue
    const sentence = `offset ${lastOffset} of ${topic}-${partition} was acknowledged before its sync: after a power failure, the log of broker ${broker} would end at ${durableOffset}`
    return { sentence, broker, topic, partition, offset: lastOffset }
  }
  return undefined
}

function lost({
  view,
  name,
  durableOffset,
}: Pick<DurableLog, 'view' | 'name' | 'durableOffset'>): Breach | undefined {
  const { broker, syncedOffset } = view
  if (durableOffset >= syncedOffset) return undefined
  const sentence = `broker ${broker} considers ${name} durable up to ${syncedOffset}, but after a power failure it would end at ${durableOffset}`
  return { sentence, broker, offset: durableOffset }
}

/**
 * A follower may be truncated to an offset in a gap that compaction has left. After a restart its log ends behind its
 * last batch, as in Apache Kafka, and no record is missing.
 */
function endsInGap({ view, durableOffset }: DurableLog, scene: Scene): boolean {
  if (durableOffset >= view.syncedOffset || !('topicId' in view && scene.isCompacted(view)))
    return false
  return scene.log(view).batches(durableOffset, view.syncedOffset).length === 0
}

/** Recovery never checks what it trusts, so it must not trust records that were truncated since. */
function misplacedTrust(log: DurableLog, scene: Scene): Breach | undefined {
  const { view, name, left, trustedOffset } = log
  const { broker, endOffset } = view
  const start = 'logStartOffset' in view ? view.logStartOffset : 0
  if (trustedOffset <= start) return undefined
  const isSame = () =>
    left.hash(start, trustedOffset) === scene.log(view).hash(start, trustedOffset)
  const mayDiffer = 'topicId' in view && scene.isCompacted(view)
  if (trustedOffset <= endOffset && (mayDiffer || isSame())) return undefined
  const sentence = `after a power failure, broker ${broker} would not check ${name} below offset ${trustedOffset}, although its disk has different records there`
  return { sentence, broker, offset: trustedOffset }
}

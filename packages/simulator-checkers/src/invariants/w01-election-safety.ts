// W01: an epoch has one leader, both for partitions and for the quorum.
import type { Breach, Invariant } from './invariant.ts'
import type { ReplicaView, VoterView } from './views.ts'

/** At most one leader per partition and leader epoch; at most one per quorum epoch, and only until it restarts. */
export const electionSafety: Invariant = {
  id: 'W01',
  name: 'election-safety',
  promise: 'each leader epoch and each quorum epoch has at most one leader',
  watch: (scene, found) => {
    const partitionLeaders = new Map<string, number>()
    // A voter that has forgotten its vote may vote again.
    const told = (breach: Breach): void => {
      if (!scene.isQuorumForgetful) found(breach)
    }
    const quorumLeaders = new QuorumLeaders(told)
    return {
      replica(view, before) {
        if (view.role === 'leader' && !isSameLeadership(view, before))
          checkReplica(view, partitionLeaders, told)
      },
      voter: (view) => quorumLeaders.seen(view),
      brokerGone: (broker) => quorumLeaders.gone(broker),
    }
  },
}

function isSameLeadership(view: ReplicaView, before: ReplicaView | undefined): boolean {
  return before?.role === 'leader' && before.leaderEpoch === view.leaderEpoch
}

function checkReplica(
  { broker, topic, topicId, partition, leaderEpoch }: ReplicaView,
  leaders: Map<string, number>,
  found: (breach: Breach) => void,
): void {
  const key = `${topicId}-${partition}@${leaderEpoch}`
  const known = leaders.get(key)
  if (known === undefined) leaders.set(key, broker)
  else if (known !== broker) {
    const sentence = `brokers ${known} and ${broker} both led ${topic}-${partition} in leader epoch ${leaderEpoch}`
    found({ sentence, broker, topic, partition })
  }
}

/** The leader of each quorum epoch. */
class QuorumLeaders {
  readonly #found: (breach: Breach) => void
  readonly #leaders = new Map<number, { readonly broker: number; isOver: boolean }>()

  constructor(found: (breach: Breach) => void) {
    this.#found = found
  }

  seen({ broker, role, epoch, leaderId }: VoterView): void {
    if (leaderId < 0) return
    const known = this.#leaders.get(epoch)
    if (known === undefined) this.#leaders.set(epoch, { broker: leaderId, isOver: false })
    else if (known.broker !== leaderId) {
      const sentence = `broker ${broker} regards broker ${leaderId} as quorum leader of epoch ${epoch}, but broker ${known.broker} already led that epoch`
      this.#found({ sentence, broker })
    } else if (role === 'leader' && known.isOver) {
      const sentence = `broker ${broker} leads the quorum in epoch ${epoch} again after a restart`
      this.#found({ sentence, broker })
    }
  }

  gone(broker: number): void {
    for (const leader of this.#leaders.values()) if (leader.broker === broker) leader.isOver = true
  }
}

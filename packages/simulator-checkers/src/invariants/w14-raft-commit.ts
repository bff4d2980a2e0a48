// W14: the quorum commits by the rules of Raft.
import type { Breach, Invariant, Scene } from './invariant.ts'
import type { VoterView } from './views.ts'

/** Commits end in the leader's own epoch, are on a majority's disks and are never truncated; a vote is cast once. */
export const raftCommit: Invariant = {
  id: 'W14',
  name: 'raft-commit',
  promise:
    'a quorum leader commits only what a majority has synced, up to a record of its own epoch; this is never truncated; a voter votes once per epoch',
  watch: (scene, found) => {
    const durable = new Map<number, number>()
    const votes = new Map<string, number>()
    return {
      voter(view, before) {
        if (scene.isQuorumForgetful) return
        const { broker, highWatermark, endOffset, syncedOffset } = view
        durable.set(broker, syncedOffset)
        checkVote(view, votes, found)
        const committed = before?.highWatermark ?? 0
        if (endOffset < committed) {
          const sentence = `voter ${broker} truncated its metadata log to ${endOffset}, although offsets below ${committed} were committed`
          found({ sentence, broker, offset: endOffset })
        }
        // Its initial high watermark comes from a snapshot, which others have committed.
        if (view.role !== 'leader' || before === undefined || highWatermark <= committed) return
        checkCommit(view, durable, scene, found)
      },
    }
  },
}

function checkVote(
  { broker, epoch, votedFor }: VoterView,
  votes: Map<string, number>,
  found: (breach: Breach) => void,
): void {
  if (votedFor < 0) return
  const key = `${broker}@${epoch}`
  const known = votes.get(key)
  if (known === undefined) votes.set(key, votedFor)
  else if (known !== votedFor) {
    const sentence = `voter ${broker} voted for ${votedFor} in epoch ${epoch}, after it had voted for ${known}`
    found({ sentence, broker })
  }
}

function checkCommit(
  view: VoterView,
  durable: ReadonlyMap<number, number>,
  scene: Scene,
  found: (breach: Breach) => void,
): void {
  const { broker, epoch, highWatermark, voters } = view
  const of = scene.log(view).epochAt(highWatermark - 1)
  if (of !== epoch) {
    const sentence = `quorum leader ${broker} of epoch ${epoch} committed the offsets below ${highWatermark}, the last of which is from epoch ${of}`
    found({ sentence, broker, offset: highWatermark })
  }
  const having = voters.filter((id) => (durable.get(id) ?? 0) >= highWatermark).length
  const majority = Math.floor(voters.length / 2) + 1
  if (having >= majority) return
  const sentence = `quorum leader ${broker} committed the offsets below ${highWatermark}, synced by only ${having} of ${voters.length} voters`
  found({ sentence, broker, offset: highWatermark })
}

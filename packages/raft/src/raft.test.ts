// One replica, step by step: elections, replication, divergence, resignation and restarts; and the quorum-state file.
import { ONE_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import type { RaftRequest } from './effects.ts'
import { OBSERVERS_MAX } from './leadership.ts'
import { DEFAULT_TIMEOUTS } from './options.ts'
import { decodeQuorumState, encodeQuorumState, QuorumStateError, votersIn } from './quorum-state.ts'
import { Story, state, voteOf } from './story.test.kit.ts'
import {
  beginQuorumEpochRequest,
  endQuorumEpochRequest,
  fetchRequest,
  fetchResponse,
  quorumEpochResponse,
  voteResponse,
} from './wire.ts'

const E = errorCodes

t.test('a single voter elects itself immediately', async (t) => {
  const story = new Story({ voters: [1] })
  t.same(story.start(), [
    'persist epoch=1 leader=1 voted=-',
    '→ appendLeaderChange at 0',
    '→ activate',
    '→ sync',
    '→ leader epoch=1 leader=1',
  ])
  t.same(story.synced(), ['commit 1'])
  t.same(story.append('anna'), ['append at 1', 'sync'])
  t.same(story.synced(), ['commit 2', 'answer anna committed 1'])
})

t.test('a candidate needs a majority of pre-votes, then a majority of votes', async (t) => {
  const story = new Story({ state: state(1) })
  t.same(story.start(), ['unattached epoch=1 leader=-'])
  t.same(story.finds(2), [
    'send 2 preVote epoch=1',
    'send 3 preVote epoch=1',
    'prospective epoch=1 leader=-',
  ])
  const nobody = { leaderId: -1, leaderEpoch: 1 }
  t.same(story.answer(3, voteResponse(nobody, 0, true)), [
    'persist epoch=2 leader=- voted=1',
    '→ send 2 vote epoch=2',
    '→ send 3 vote epoch=2',
    '→ candidate epoch=2 leader=-',
  ])
  t.same(story.answer(2, voteResponse({ leaderId: -1, leaderEpoch: 2 }, 0, false)), [], 'one no')
  t.same(story.answer(3, voteResponse({ leaderId: -1, leaderEpoch: 2 }, 0, true)), [
    'persist epoch=2 leader=1 voted=-',
    '→ appendLeaderChange at 0',
    '→ activate',
    '→ sync',
    '→ send 2 beginQuorumEpoch',
    '→ send 3 beginQuorumEpoch',
    '→ leader epoch=2 leader=1',
  ])
})

t.test('the first election of a quorum skips the pre-vote', async (t) => {
  const story = new Story()
  story.start()
  t.same(story.finds(2), [
    'persist epoch=1 leader=- voted=1',
    '→ send 2 vote epoch=1',
    '→ send 3 vote epoch=1',
    '→ candidate epoch=1 leader=-',
  ])
})

t.test('a vote is persisted before the reply, and granted once per epoch', async (t) => {
  const story = new Story({ epochs: [1, 1] })
  story.start()
  t.same(
    story.ask(voteOf(2, 5, [1, 1])),
    ['persist epoch=5 leader=- voted=-', '→ reply anna no', '→ unattached epoch=5 leader=-'],
    'the candidate lacks an entry',
  )
  t.same(story.ask(voteOf(3, 5, [1, 2])), ['persist epoch=5 leader=- voted=3', '→ reply anna yes'])
  t.same(story.ask(voteOf(3, 5, [1, 2])), ['reply anna yes'], 'a retry gets the same reply')
  t.same(story.ask(voteOf(2, 5, [9, 9])), ['reply anna no'], 'another candidate is rejected')
  t.same(story.ask(voteOf(2, 4, [9, 9])), [`reply anna error ${E.FENCED_LEADER_EPOCH}`])
})

t.test('an invalid vote request is rejected', async (t) => {
  const story = new Story()
  story.start()
  const vote = voteOf(2, 1, [0, 0])
  const body = vote.body as Extract<RaftRequest, { api: 'vote' }>['body']
  const ask = (change: Partial<typeof body>) => {
    return story.ask({ api: 'vote', body: { ...body, ...change } })
  }
  t.same(ask({ clusterId: 'other' }), [`reply anna error ${E.INCONSISTENT_CLUSTER_ID}`])
  t.same(ask({ voterId: 3 }), [`reply anna error ${E.INVALID_VOTER_KEY}`])
  t.same(ask({ topics: [] }), [`reply anna error ${E.INVALID_REQUEST}`])
  t.same(story.ask(voteOf(9, 1, [0, 0])), [`reply anna error ${E.INCONSISTENT_VOTER_SET}`])
})

t.test('a voter that hears from its leader rejects pre-votes', async (t) => {
  const story = new Story().follow()
  t.same(story.ask(voteOf(3, 1, [1, 1], true)), ['reply anna yes'], 'not heard from the leader yet')
  const news = { errorCode: 0, highWatermark: 0, logStartOffset: 0 }
  story.answer(2, { api: 'fetch', body: fetchResponse({ leaderId: 2, leaderEpoch: 1 }, news) })
  t.same(story.ask(voteOf(3, 1, [1, 1], true)), ['reply anna no'])
  const leader = new Story().elect()
  t.same(leader.ask(voteOf(3, 1, [9, 9], true)), ['reply anna no'])
  t.equal(leader.raft.role, 'leader')
})

t.test(
  'a follower whose fetches time out campaigns, and returns to its leader if that answers',
  async (t) => {
    const story = new Story().follow()
    t.same(story.after(2000), [
      'send 2 preVote epoch=1',
      'send 3 preVote epoch=1',
      'prospective epoch=1 leader=2',
    ])
    const alive = { leaderId: 2, leaderEpoch: 1 }
    t.same(story.answer(3, voteResponse(alive, 0, false)), [])
    t.same(story.answer(2, voteResponse(alive, 0, false)), [
      'send 2 fetch from 0 epoch=0',
      'follower epoch=1 leader=2',
    ])
  },
)

t.test('a leader steps down for a leader of a higher epoch', async (t) => {
  const story = new Story().elect()
  story.append('bert')
  t.same(
    story.ask(beginQuorumEpochRequest('c', 1, { leaderId: 3, leaderEpoch: 4 })),
    [
      'answer bert notLeader 1',
      'persist epoch=4 leader=3 voted=-',
      '→ reply anna ok',
      '→ follower epoch=4 leader=3',
    ],
    'the fetch waits for the disk',
  )
  t.same(story.synced(), ['send 3 fetch from 2 epoch=1'])
  t.same(story.append('carl'), ['answer carl notLeader -1'])
})

t.test('an entry of the current epoch commits once a majority has it on disk', async (t) => {
  const story = new Story({ epochs: [1, 1], state: state(1) }).elect()
  t.same(story.append('bert'), ['append at 3', 'sync'])
  story.flushing()
  t.same(
    story.fetchedBy(2, 2, 1, 2),
    ['reply anna records from 2'],
    'entries of epoch 1 do not count',
  )
  t.equal(story.raft.highWatermark, 0)
  t.same(story.fetchedBy(2, 4, 2, 2), ['commit 3', 'activate', 'reply anna nothing hw=3'])
  t.same(story.synced(), ['commit 4', 'answer bert committed 3'], 'its own disk counts, too')
})

t.test(
  'a leader with an empty log is active immediately, but rejects voter changes until a commit',
  async (t) => {
    const story = new Story().elect()
    t.ok(story.raft.isActive, 'an empty log has no entry of uncertain status')
    const body = { clusterId: 'c', voterId: 2, voterDirectoryId: ONE_UUID }
    const remove: RaftRequest = { api: 'removeRaftVoter', body }
    t.same(story.ask(remove), [`reply anna error ${E.REQUEST_TIMED_OUT}`])
    t.same(story.fetchedBy(2, 1, 1), ['commit 1', 'reply anna nothing hw=1'])
    t.same(story.ask(remove), [`reply anna error ${E.UNSUPPORTED_VERSION}`], 'voters are static')
  },
)

t.test('a fetch waits for new records, a new high watermark or its deadline', async (t) => {
  const story = new Story().elect()
  story.fetchedBy(2, 1, 1)
  t.same(story.fetchedBy(3, 1, 1), ['reply anna nothing hw=1'], 'the high watermark is new')
  const waiting = { clusterId: 'c', replicaId: 3, epoch: 1, fetchOffset: 1, lastFetchedEpoch: 1 }
  const fetch = fetchRequest({ ...waiting, highWatermark: 1, maxWaitMs: 100 })
  t.same(story.ask(fetch), [])
  t.same(story.append('bert'), ['append at 1', 'sync'])
  t.same(story.flushing(), ['reply anna records from 1'], 'appends of one turn are sent together')
  t.same(story.ask(fetch), ['reply anna records from 1'])
  story.synced()
  const later = fetchRequest({ ...waiting, fetchOffset: 2, highWatermark: 2, maxWaitMs: 100 })
  t.same(story.ask(later), ['commit 2', 'answer bert committed 1'])
  t.same(story.after(99), [])
  t.same(story.after(1), ['reply anna nothing hw=2'])
})

t.test('fetches that expire at about the same time are answered together', async (t) => {
  const story = new Story().elect()
  const { fetchMaxWaitMs: maxWaitMs } = DEFAULT_TIMEOUTS
  const ask = (replicaId: number): string[] => {
    const where = { clusterId: 'c', epoch: 1, fetchOffset: 1, lastFetchedEpoch: 1 }
    return story.ask(fetchRequest({ ...where, replicaId, highWatermark: 1, maxWaitMs }))
  }
  t.same(ask(2), ['commit 1'])
  story.after(maxWaitMs / 20)
  t.same(ask(3), [])
  t.same(story.after((maxWaitMs * 19) / 20).length, 2)
})

t.test('a fetch with an invalid epoch or offset, or to a follower, is rejected', async (t) => {
  const story = new Story().elect()
  t.same(story.fetchedBy(2, 0, 0, 0), [`reply anna error ${E.FENCED_LEADER_EPOCH}`])
  t.same(story.fetchedBy(2, 0, 0, 9), [`reply anna error ${E.UNKNOWN_LEADER_EPOCH}`])
  t.same(story.fetchedBy(2, -1, 0), [`reply anna error ${E.INVALID_REQUEST}`])
  const follower = new Story().follow()
  t.same(follower.fetchedBy(3, 0, 0), [`reply anna error ${E.NOT_LEADER_OR_FOLLOWER}`])
})

t.test("a follower truncates to the leader's diverging epoch and fetches again", async (t) => {
  const leader = new Story({ epochs: [1, 1, 3, 3], state: state(3) }).elect()
  t.same(leader.fetchedBy(2, 5, 3, 4), ['reply anna diverges 3:4'], "longer than the leader's log")
  t.same(leader.fetchedBy(2, 4, 2, 4), ['reply anna diverges 1:2'], 'an epoch the leader lacks')
  const story = new Story({ epochs: [1, 1, 1, 2], state: state(2) }).follow()
  story.ask(beginQuorumEpochRequest('c', 1, { leaderId: 2, leaderEpoch: 4 }))
  const divergingEpoch = { epoch: 1, endOffset: 2 }
  const fields = { errorCode: 0, highWatermark: 0, logStartOffset: 0, divergingEpoch }
  const body = fetchResponse({ leaderId: 2, leaderEpoch: 4 }, fields)
  t.same(story.answer(2, { api: 'fetch', body }), ['truncate to 2', 'sync'])
  t.same(story.synced(), ['send 2 fetch from 2 epoch=1'])
})

t.test('a follower acknowledges only synced records, and commits none beyond them', async (t) => {
  const story = new Story().follow()
  const fields = { errorCode: 0, highWatermark: 2, logStartOffset: 0 }
  const records = Uint8Array.of(1, 1, 1)
  const body = fetchResponse({ leaderId: 2, leaderEpoch: 1 }, { ...fields, records })
  t.same(story.answer(2, { api: 'fetch', body }), ['appendAsFollower 3', 'sync'])
  t.same(story.synced(), ['commit 2', 'send 2 fetch from 3 epoch=1'])
})

t.test('a follower pauses after a response that changed nothing', async (t) => {
  const divergingEpoch = { epoch: 1, endOffset: 2 }
  for (const useless of [{ records: Uint8Array.of(1) }, { divergingEpoch }]) {
    const story = new Story({ epochs: [1, 1], state: state(1) }).follow()
    const fields = { errorCode: 0, highWatermark: 0, logStartOffset: 0 }
    const body = fetchResponse({ leaderId: 2, leaderEpoch: 1 }, { ...fields, ...useless })
    story.answer(2, { api: 'fetch', body })
    // The log has refused a damaged batch.
    story.epochs.length = 2
    t.same(story.synced(), [])
    t.same(story.after(DEFAULT_TIMEOUTS.retryBackoffMs), ['send 2 fetch from 2 epoch=1'])
  }
})

t.test('a leader that loses contact with a majority resigns', async (t) => {
  const story = new Story().elect()
  story.now += 500
  story.fetchedBy(2, 1, 1)
  story.after(DEFAULT_TIMEOUTS.checkQuorumMs - 500)
  t.equal(story.raft.role, 'leader', 'the leader and one follower are a majority of three')
  t.same(story.after(500).slice(-3), [
    'send 2 endQuorumEpoch',
    'send 3 endQuorumEpoch',
    'resigned epoch=1 leader=1',
  ])
  t.same(story.ask(voteOf(3, 1, [9, 9])), ['reply anna no'], 'it has voted for itself')
  t.same(story.after(500)[0], 'persist epoch=2 leader=- voted=-', 'and moves to a new epoch')
})

t.test('a fetch that diverges counts as contact with its voter', async (t) => {
  const story = new Story().elect()
  story.now += 500
  t.same(story.fetchedBy(2, 5, 1), ['reply anna diverges 1:1'])
  story.after(DEFAULT_TIMEOUTS.checkQuorumMs - 1)
  t.equal(story.raft.role, 'leader')
  story.after(1)
  t.equal(story.raft.role, 'resigned')
})

t.test('a voter that does not fetch is told the leader every half fetch timeout', async (t) => {
  const story = new Story().elect()
  const known = quorumEpochResponse('beginQuorumEpoch', { leaderId: 1, leaderEpoch: 1 }, 0)
  story.answer(2, known)
  for (const round of ['first', 'second']) {
    story.answer(3, known)
    t.same(story.after(DEFAULT_TIMEOUTS.fetchTimeoutMs / 2 - 1), [], round)
    story.fetchedBy(2, 0, 0)
    t.same(story.after(1), ['send 3 beginQuorumEpoch'], round)
  }
})

t.test('a restarted follower returns to its leader only if that is a voter', async (t) => {
  const started = (leaderId: number) =>
    new Story({ epochs: [4], state: state(4, leaderId) }).start()
  t.same(started(2), ['send 2 fetch from 1 epoch=4', 'follower epoch=4 leader=2'])
  t.match(started(9).at(-1), /unattached epoch=4 leader=-$/)
})

t.test('a restarted leader resigns, and a restarted voter keeps its vote', async (t) => {
  const leader = new Story({ epochs: [4], state: state(4, 1) })
  t.same(leader.start(), [
    'send 2 endQuorumEpoch',
    'send 3 endQuorumEpoch',
    'resigned epoch=4 leader=1',
  ])
  const voter = new Story({ epochs: [4], state: state(5, undefined, 2) })
  t.same(voter.start(), ['unattached epoch=5 leader=-'])
  t.same(voter.ask(voteOf(3, 5, [4, 1])), ['reply anna no'])
  t.same(voter.ask(voteOf(2, 5, [4, 1])), ['reply anna yes'])
  const behind = new Story({ epochs: [7] })
  t.same(
    behind.start()[0],
    'persist epoch=7 leader=- voted=-',
    'the log has a later epoch than the file',
  )
})

t.test('when a leader shuts down, its preferred successor campaigns immediately', async (t) => {
  const leader = new Story().elect()
  leader.fetchedBy(2, 1, 1)
  t.same(leader.tell(leader.raft.shutdown(leader.now)), [
    'send 2 endQuorumEpoch',
    'send 3 endQuorumEpoch',
    'resigned epoch=1 leader=1',
  ])
  const resigned = { leaderId: -1, leaderEpoch: 1 }
  t.same(leader.answer(2, quorumEpochResponse('endQuorumEpoch', resigned, 0)), [])
  t.same(leader.answer(3, quorumEpochResponse('endQuorumEpoch', resigned, 0)), ['stop'])
  const story = new Story().follow()
  const news = { errorCode: 0, highWatermark: 0, logStartOffset: 0 }
  story.answer(2, { api: 'fetch', body: fetchResponse({ leaderId: 2, leaderEpoch: 1 }, news) })
  const bye = endQuorumEpochRequest('c', { leaderId: 2, leaderEpoch: 1 }, [1, 3])
  t.same(story.ask(bye), ['reply anna ok'])
  t.same(story.after(0)[0], 'send 2 preVote epoch=1')
  t.same(new Story().tell(new Story().raft.shutdown(0)).at(0), 'stop', 'others stop immediately')
})

t.test('voters that meet before there is a leader campaign in order of id', async (t) => {
  const [first, second, third] = [1, 2, 3].map((id) => new Story({ id, state: state(1) }))
  for (const story of [first, second, third]) story?.start()
  t.match(first?.finds(2, 3), [/preVote/, /preVote/, /prospective/])
  t.same(second?.finds(1, 3), [])
  t.match(second?.after(DEFAULT_TIMEOUTS.electionTurnMs), [/preVote/, /preVote/, /prospective/])
  t.same(third?.finds(1, 2), [])
  t.same(third?.after(DEFAULT_TIMEOUTS.electionTurnMs), [])
  t.match(third?.after(DEFAULT_TIMEOUTS.electionTurnMs), [/preVote/, /preVote/, /prospective/])
})

t.test('a member that comes up gets the pending vote request immediately', async (t) => {
  const story = new Story({ state: state(1) })
  story.start()
  const [vote] = story.finds(2)
  t.same(story.finds(3), [], 'a request is in flight')
  t.same(story.tell(story.raft.lost(3, story.now)), [])
  t.same(story.finds(3), ['send 3 preVote epoch=1'])
  t.equal(vote, 'send 2 preVote epoch=1')
})

t.test('an observer finds the leader through any voter, and never votes', async (t) => {
  const story = new Story({ id: 9 })
  t.same(story.start(), ['send 2 fetch from 0 epoch=0', 'unattached epoch=0 leader=-'])
  const refused = { errorCode: E.FENCED_LEADER_EPOCH, highWatermark: 0, logStartOffset: 0 }
  const body = fetchResponse({ leaderId: 3, leaderEpoch: 6 }, refused)
  t.same(story.answer(2, { api: 'fetch', body }), [
    'persist epoch=6 leader=3 voted=-',
    '→ send 3 fetch from 0 epoch=0',
    '→ follower epoch=6 leader=3',
  ])
  const vote = voteOf(2, 7, [9, 9])
  const unaddressed = { ...vote.body, voterId: -1 } as Extract<RaftRequest, { api: 'vote' }>['body']
  const asked = story.ask({ api: 'vote', body: unaddressed })
  t.same(asked, [`reply anna error ${E.INCONSISTENT_VOTER_SET}`])
})

t.test('an unanswered request is retried', async (t) => {
  const story = new Story({ state: state(1) })
  story.start()
  story.finds(2)
  t.same(story.tell(story.raft.unanswered(2, 1, story.now)), [])
  t.same(story.after(DEFAULT_TIMEOUTS.retryBackoffMs), ['send 2 preVote epoch=1'])
  t.same(story.after(DEFAULT_TIMEOUTS.requestTimeoutMs)[0], 'unattached epoch=1 leader=-')
})

t.test('DescribeQuorum reports the progress of each replica', async (t) => {
  const story = new Story().elect()
  story.now = 100
  story.fetchedBy(2, 1, 1)
  story.fetchedBy(9, 0, 0)
  const partitions = [{ partitionIndex: 0 }]
  const asked = { topics: [{ topicName: '__cluster_metadata', partitions }] }
  const { topics } = story.raft.describeQuorum(asked, 150, 1_000_150)
  t.match(topics[0]?.partitions[0], {
    leaderId: 1,
    leaderEpoch: 1,
    highWatermark: 1,
    currentVoters: [
      { replicaId: 1, logEndOffset: 1, lastFetchTimestamp: 1_000_150 },
      { replicaId: 2, logEndOffset: 1, lastFetchTimestamp: 1_000_100 },
      { replicaId: 3, logEndOffset: -1, lastFetchTimestamp: -1, lastCaughtUpTimestamp: -1 },
    ],
    observers: [{ replicaId: 9, logEndOffset: 0, lastCaughtUpTimestamp: -1 }],
  })
  t.equal(story.raft.describeQuorum({ topics: [] }, 0, 0).errorCode, E.UNKNOWN_TOPIC_OR_PARTITION)
})

function observersOf({ raft, now }: Story): number[] | undefined {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const described = raft.describeQuorum({ topics }, now, now).topics[0]?.partitions[0]
  return described?.observers.map(({ replicaId }) => replicaId)
}

t.test('an observer is listed until five minutes after its last fetch', async (t) => {
  const story = new Story().elect()
  story.fetchedBy(7, 5, 1)
  t.same(observersOf(story), [], 'its log diverges')
  story.now = 100
  story.fetchedBy(8, 1, 1)
  story.now += 299_999
  story.fetchedBy(9, 1, 1)
  t.same(observersOf(story), [8, 9])
  story.now += 1
  t.same(observersOf(story), [9], 'without another fetch')
  story.fetchedBy(9, 1, 1)
  t.same([story.raft.highWatermarkOf(8), story.raft.highWatermarkOf(9)], [-1, 0])
})

t.test('beyond the limit, the observer with the oldest fetch is forgotten', async (t) => {
  const story = new Story().elect()
  const ids = Array.from({ length: OBSERVERS_MAX }, (_, index) => 10 + index)
  for (const id of ids) story.fetchedBy(id, 0, 0)
  t.equal(observersOf(story)?.join(), ids.join())
  story.fetchedBy(10, 0, 0)
  story.fetchedBy(9, 0, 0)
  t.equal(observersOf(story)?.join(), [...ids.slice(2), 10, 9].join())
})

t.test(
  'quorum-state is read in both versions, written in version 0, and rejected if malformed',
  async (t) => {
    const text =
      '{"clusterId":"","leaderId":1,"leaderEpoch":2,"votedId":-1,"appliedOffset":0,"currentVoters":[{"voterId":1}],"data_version":0}'
    t.same(decodeQuorumState(text), state(2, 1))
    t.equal(encodeQuorumState(state(2, 1), [1]), text)
    const id = 'bQg6Xk1ISsiUSXLWmeHnDg'
    const newer = `{"leaderId":-1,"leaderEpoch":3,"votedId":2,"votedDirectoryId":"${id}","data_version":1}`
    t.same(decodeQuorumState(newer), { ...state(3, undefined, 2), votedDirectoryId: id })
    t.same([votersIn(text), votersIn(newer)], [[1], []], 'the voters of version 1 are in the log')
    for (const wrong of ['', '[]', '{}', 'null', '{"data_version":7}', text.replace(':2', ':-2')]) {
      t.throws(() => decodeQuorumState(wrong), QuorumStateError, wrong)
    }
  },
)

t.test('a leader that restarts and is no voter any more moves to the next epoch', async (t) => {
  const story = new Story({ voters: [2, 3], epochs: [3], state: state(3, 1) })
  t.equal(story.start()[0], 'persist epoch=4 leader=- voted=-')
  t.equal(story.raft.role, 'unattached')
})

t.test('the timer is started only when the earliest deadline has moved', async (t) => {
  const { raft } = new Story({ state: state(1) })
  const timers = (effects: readonly { type: string }[]) =>
    effects.filter(({ type }) => type === 'startTimer').length
  t.equal(timers(raft.start(0)), 1)
  t.equal(timers(raft.flushing(1)), 0)
  t.equal(timers(raft.due(1)), 1, 'it has fired early')
  t.equal(timers(raft.shutdown(2)), 0, 'no deadline is left')
})

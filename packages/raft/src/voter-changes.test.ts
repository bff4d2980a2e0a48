// Voters are added and removed while members crash, trim their logs and are partitioned: committed entries survive, and
// the remaining voters make progress. Only one change at a time, and only by the leader.
import { assert } from '@actorlog/assert'
import { ONE_UUID, type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import type { RaftRequest } from './effects.ts'
import { DEFAULT_TIMEOUTS } from './options.ts'
import { KRAFT_VERSIONS, type QuorumVoter } from './quorum-voters.ts'
import { type Member, Simulation } from './simulation.test.kit.ts'
import { Story } from './story.test.kit.ts'
import { VOTERS_MAX } from './voter-set.ts'
import { fetchRequest, refusal, voteResponse } from './wire.ts'

const OLD_DISK: Uuid = 'bQg6Xk1ISsiUSXLWmeHnDg'
const NEW_DISK: Uuid = 'cQg6Xk1ISsiUSXLWmeHnDg'

function voterOf(voterId: number, voterDirectoryId: Uuid): QuorumVoter {
  return { voterId, voterDirectoryId, endpoints: [], kRaftVersionFeature: KRAFT_VERSIONS }
}

/** A single voter, and observer 4, which has caught up on its old disk. */
function withObserver(): Story {
  const story = new Story({ listed: [voterOf(1, ZERO_UUID)] })
  story.start()
  story.flushing()
  story.synced()
  fetched(story, OLD_DISK, 1)
  return story
}

function fetched(story: Story, directoryId: Uuid, fetchOffset: number): void {
  const { epoch } = story.raft
  const at = { epoch, fetchOffset, lastFetchedEpoch: fetchOffset === 0 ? 0 : epoch }
  const fields = { clusterId: 'c', replicaId: 4, directoryId, highWatermark: 0, maxWaitMs: 0 }
  story.ask(fetchRequest({ ...fields, ...at }))
}

function addOf(voterDirectoryId: Uuid): RaftRequest {
  const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 9093 }]
  const key = { clusterId: 'c', voterId: 4, voterDirectoryId }
  return {
    api: 'addRaftVoter',
    body: { ...key, timeoutMs: 100, listeners, ackWhenCommitted: false },
  }
}

t.test(
  'a voter can only be added with its current directory id, once that has caught up',
  async (t) => {
    const story = withObserver()
    const refused = [`reply anna error ${errorCodes.REQUEST_TIMED_OUT}`]
    t.same(story.ask(addOf(ONE_UUID)), refused, 'an unknown directory')
    fetched(story, NEW_DISK, 0)
    t.same(story.ask(addOf(OLD_DISK)), refused, 'a replaced directory')
    t.same(story.ask(addOf(NEW_DISK)), refused, 'an empty directory')
    fetched(story, NEW_DISK, 1)
    t.match(story.ask(addOf(NEW_DISK)), ['appendVoters 1,4', 'sync', 'reply anna ok'])
  },
)

t.test(
  'a leader formatted with the list of voters writes that list to the log for later members',
  async (t) => {
    const endpoints = [{ name: 'CONTROLLER', host: 'localhost', port: 9093 }]
    const story = new Story({ listed: [{ ...voterOf(1, ZERO_UUID), endpoints }], endpoints })
    story.start()
    story.flushing()
    t.same(story.synced(), ['commit 1', 'appendVoters 1', 'sync'])
    t.same(story.synced(), ['commit 3'], 'written once, after the record of its kraft.version')
  },
)

t.test('the last voter cannot be removed', async (t) => {
  const body = { clusterId: 'c', voterId: 1, voterDirectoryId: OLD_DISK }
  const story = new Story({ listed: [voterOf(1, OLD_DISK)], directoryId: OLD_DISK })
  story.start()
  story.synced()
  const refused = [`reply anna error ${errorCodes.VOTER_NOT_FOUND}`]
  t.same(story.ask({ api: 'removeRaftVoter', body }), refused)
})

t.test('no voter is added beyond the maximum, which could not be read back', async (t) => {
  const ids = Array.from({ length: VOTERS_MAX }, (_, at) => at + 10)
  const story = new Story({ id: 10, listed: ids.map((id) => voterOf(id, ZERO_UUID)) })
  const others = ids.slice(1)
  story.start()
  story.after(1_000)
  for (const id of others) story.answer(id, voteResponse({ leaderId: -1, leaderEpoch: 1 }, 0, true))
  t.equal(story.raft.role, 'leader')
  story.flushing()
  story.synced()
  for (const id of others) story.fetchedBy(id, 1, 1)
  fetched(story, NEW_DISK, 1)
  t.same(story.ask(addOf(NEW_DISK)), [`reply anna error ${errorCodes.INVALID_REQUEST}`])
})

t.test('a voter that has lost its disk asks another voter for the leader', async (t) => {
  const story = new Story({ listed: [voterOf(0, OLD_DISK), voterOf(1, OLD_DISK)] })
  t.match(story.start(), ['send 0 fetch from 0 epoch=0', 'unattached epoch=0 leader=-'])
})

t.test("fetches from a voter's replacement disk do not count towards the majority", async (t) => {
  const story = new Story({ listed: [voterOf(1, ZERO_UUID), voterOf(4, OLD_DISK)] })
  story.start()
  story.finds(4)
  story.after(DEFAULT_TIMEOUTS.electionTurnMs)
  story.answer(4, voteResponse({ leaderId: -1, leaderEpoch: 1 }, 0, true))
  t.equal(story.raft.role, 'leader')
  story.now += 1_000
  fetched(story, NEW_DISK, 9)
  story.after(DEFAULT_TIMEOUTS.checkQuorumMs - 1_000)
  t.equal(story.raft.role, 'resigned')
})

t.test("a voter's replacement disk is told about its leader periodically", async (t) => {
  const story = new Story({ listed: [voterOf(1, ZERO_UUID), voterOf(4, OLD_DISK)] })
  story.start()
  story.finds(4)
  story.after(DEFAULT_TIMEOUTS.electionTurnMs)
  const told = story.answer(4, voteResponse({ leaderId: -1, leaderEpoch: 1 }, 0, true))
  t.match(told.join(), /send 4 beginQuorumEpoch/)
  const refused = refusal('beginQuorumEpoch', errorCodes.INVALID_VOTER_KEY)
  story.answer(4, refused)
  t.notMatch(story.after(100).join(), 'beginQuorumEpoch')
  t.match(story.after(DEFAULT_TIMEOUTS.fetchTimeoutMs / 2).join(), /beginQuorumEpoch/)
})

t.test('DescribeQuorum reports the directory ids of observers', async (t) => {
  const partitions = [{ partitionIndex: 0 }]
  const asked = { topics: [{ topicName: '__cluster_metadata', partitions }] }
  const { topics } = withObserver().raft.describeQuorum(asked, 0, 0)
  const observers = [{ replicaId: 4, replicaDirectoryId: OLD_DISK }]
  t.match(topics[0]?.partitions[0], { observers })
})

t.test(
  'no committed entry is lost while voters change, and the current voters recover from faults',
  async (t) => {
    let changes = 0
    let appended = 0
    for (let seed = 1; seed <= 100; seed++) {
      try {
        const simulation = new Simulation(seed, seed % 2 === 0 ? 3 : 5, true, undefined, 'changed')
        simulation.forgets = seed % 4 < 2
        for (let step = 1; step <= 150; step++) {
          simulation.run(simulation.now + 250)
          simulation.stir()
        }
        simulation.heal()
        simulation.run(simulation.now + 5_000)
        const { id, raft } = simulation.activeLeader ?? {}
        assert(id === undefined || raft?.voterIds.includes(id) === true, 'the leader is a voter')
        for (let change = 1; change <= 10; change++) {
          simulation.run(simulation.now + 20_000, () => simulation.activeLeader !== undefined)
          simulation.changeVoters(simulation.activeLeader as Member)
          simulation.run(simulation.now + 300)
        }
        simulation.run(simulation.now + 20_000, () => simulation.activeLeader !== undefined)
        assert(simulation.activeLeader !== undefined, 'a leader emerges once faults have stopped')
        const before = simulation.appended
        simulation.append()
        simulation.run(simulation.now + 1000)
        assert(simulation.appended > before, 'an append commits once faults have stopped')
        changes += simulation.votersChanged
        appended += simulation.appended
      } catch (error) {
        t.fail(`seed ${seed}: ${(error as Error).stack}`)
        break
      }
    }
    t.comment(`${changes} voter changes, ${appended} appends committed`)
    t.ok(changes > 500, 'enough voter changes')
  },
)

t.test('a change that names another cluster, or no voter, is refused', async (t) => {
  const ask = (change: object) => {
    const { api, body } = addOf(OLD_DISK)
    return withObserver()
      .ask({ api, body: { ...body, ...change } } as RaftRequest)
      .at(-1)
  }
  t.equal(ask({ clusterId: 'other' }), `reply anna error ${errorCodes.INCONSISTENT_CLUSTER_ID}`)
  t.equal(ask({ clusterId: null }), 'reply anna ok', 'the cluster id is optional')
  for (const change of [{ voterId: -1 }, { voterDirectoryId: ZERO_UUID }, { listeners: [] }])
    t.equal(ask(change), `reply anna error ${errorCodes.INVALID_REQUEST}`)
  t.equal(ask({ voterId: 0 }), `reply anna error ${errorCodes.REQUEST_TIMED_OUT}`, '0 is an id')
})

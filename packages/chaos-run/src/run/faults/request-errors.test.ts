// The errors that the application's requests get, and the responses that carry them.

import { SURVIVABLE_ERRORS } from '@actorlog/chaos/faults/application'
import { joined, refusalOf, responseIn } from '@actorlog/fault-effects'
import { API_KEYS, encodeResponse, errorCodes } from '@actorlog/protocol'
import { apis } from '@actorlog/protocol/apis'
import { BatchBuilder } from '@actorlog/records'
import t from 'tap'
import { ApplicationHistory, livePlan } from '../../index.ts'
import { AbandonedMembers } from './abandoned-members.ts'
import { errorCodesIn } from './error-responses.ts'
import { RequestErrors } from './request-errors.ts'

const partition = { index: 0, partition: 0, partitionIndex: 0, currentLeaderEpoch: 0 }
const topicId = 'AQEBAQEBAQEBAQEBAQEBAQ'
const topic = {
  name: 'a',
  topic: 'a',
  topicId,
  partitions: [partition],
  partitionData: [partition],
}
const member = { groupId: 'g', memberId: 'm', memberEpoch: 1 }

function askedOf(name: string, apiVersion: number, fields = {}) {
  const body = {
    ...member,
    acks: -1,
    topics: [{ ...topic, partitionIndexes: [0] }],
    topicData: [topic],
    v3AndBelowTopics: apiVersion > 3 ? [] : [{ name: 'a', partitions: [0] }],
    ...(name === 'OffsetFetch' && apiVersion >= 8 && { groups: [member] }),
    ...(name === 'FindCoordinator' && apiVersion >= 4 && { coordinatorKeys: ['g'] }),
    ...fields,
  }
  const apiKey = API_KEYS.find((each) => each.name === name)?.key ?? -1
  return { apiKey, apiVersion, correlationId: 1, isAnswered: true, body: () => body }
}

function started() {
  const world = { nowMs: 0 }
  const history = new ApplicationHistory({ now: () => world.nowMs })
  const mark = () => ({ atMs: world.nowMs })
  const recovery = { isComplete: true, hasFetchedSince: () => recovery.isComplete, disturbed: mark }
  const context = { world, history, note: (event: never) => history.note(event) }
  const errors = new RequestErrors(context as never, recovery as never, 1)
  /** What the client gets, a second after its last request, if the broker responds so. */
  const send = (asked: ReturnType<typeof askedOf>, response: object, afterMs = 1_000) => {
    world.nowMs += afterMs
    const fate = errors.fateOf(asked)
    if (fate?.type !== 'reframe') return fate?.type === 'refuse' ? fate.errorCode : fate?.type
    const frame = joined(encodeResponse(apis.get(asked.apiKey) as never, asked, response as never))
    return errorCodesIn(responseIn(asked, fate.change(frame)))[0] ?? 0
  }
  return { errors, recovery, history, send }
}

const stored = {
  responses: [{ ...topic, partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 5 }] }],
}
const fetched = (errorCode = 0) => ({
  responses: [
    {
      ...topic,
      partitions: [
        {
          partitionIndex: 0,
          errorCode,
          highWatermark: 1,
          abortedTransactions: null,
          records: null,
        },
      ],
    },
  ],
})

t.test('each refusal of the table has its error, in every version that clients use', async (t) => {
  const wrong = SURVIVABLE_ERRORS.flatMap(({ api, outcomes }) => {
    const [min, max] = apis.get(askedOf(api, 0).apiKey)?.versions ?? [0, 0]
    const versions = Array.from({ length: max - min + 1 }, (_, at) => min + at)
    return outcomes.flatMap(({ how, error = 'NONE' }) =>
      versions.flatMap((version) => {
        if (how !== 'refused') return []
        const asked = askedOf(api, version)
        const frame = joined(refusalOf(asked, errorCodes[error]) ?? [])
        const isThere = errorCodesIn(responseIn(asked, frame)).includes(errorCodes[error])
        const isPossible = !error.includes('FETCH_SESSION') || version >= 7
        return isThere || !isPossible ? [] : `${api} v${version} ${error}`
      }),
    )
  })
  t.same(wrong, [])
})

t.test('a send gets each error that Kafka could give it, and its retry gets through', async (t) => {
  const got = (version: number, acks: number) => {
    const { errors, send } = started()
    const { isDone } = errors.begin({ requests: 'records' }, () => {})
    const all = Array.from({ length: 20 }, () =>
      send(askedOf('Produce', version, { acks }), stored),
    )
    t.ok(isDone())
    t.ok(all.every((each, at) => each === 0 || all[at + 1] === 0))
    t.same(errors.report[0]?.unmet, [])
    return all.filter((each) => each !== 0)
  }
  t.same(got(7, -1), [6, 56, 3, 19, 20, 7, 'disconnect', 'delay'])
  t.same(got(3, 1), [6, 3, 'disconnect', 'delay'])
})

t.test('a fetch gets its next error only when every partition is read again', async (t) => {
  const { errors, recovery, send } = started()
  errors.begin({ api: 'Fetch' }, () => {})
  const fetch = (response: object) => send(askedOf('Fetch', 11), response)
  t.same(
    [fetch({ responses: [] }), fetch(fetched())],
    [0, 6],
    'not in a response without partitions',
  )
  recovery.isComplete = false
  t.same([fetch(fetched()), fetch(fetched())], [0, 0])
  recovery.isComplete = true
  t.equal(fetch(fetched()), 56)
})

t.test('a newer leader epoch is never made up, and counts when it is real', async (t) => {
  const { errors, send } = started()
  errors.begin({}, () => {})
  const all = Array.from({ length: 20 }, () => send(askedOf('Fetch', 11), fetched()))
  t.notOk(all.includes(errorCodes.FENCED_LEADER_EPOCH))
  t.same(errors.report[0]?.unmet, ['FENCED_LEADER_EPOCH'])
  send(askedOf('Fetch', 11), fetched(errorCodes.FENCED_LEADER_EPOCH))
  t.same(errors.report[0]?.unmet, [])
})

t.test('a client that waits long after each error gets fewer of them at a time', async (t) => {
  const { errors, recovery, send } = started()
  errors.begin({ requests: 'join' }, () => {})
  recovery.isComplete = false
  const isFailed = (api: string) =>
    send(
      askedOf(api, 3),
      { errorCode: 0, throttleTimeMs: 0, assignment: new Uint8Array(0), topics: [] },
      5_000,
    ) !== 0
  t.same(['SyncGroup', 'SyncGroup', 'SyncGroup', 'SyncGroup'].map(isFailed), [
    true,
    true,
    false,
    false,
  ])
  t.same(['OffsetFetch', 'OffsetFetch'].map(isFailed), [true, false])
  recovery.isComplete = true
  t.ok(isFailed('SyncGroup'))
})

t.test('an error of the group waits until the application has recovered', async (t) => {
  const { errors, recovery, send } = started()
  const { end } = errors.begin({ requests: 'group' }, () => {})
  const beat = (afterMs: number) => send(askedOf('Heartbeat', 4), { errorCode: 0 }, afterMs)
  recovery.isComplete = false
  t.equal(beat(3_000), 0)
  recovery.isComplete = true
  t.equal(beat(3_000), errorCodes.NOT_COORDINATOR)
  recovery.isComplete = false
  t.same([beat(100), beat(3_000)], [errorCodes.COORDINATOR_NOT_AVAILABLE, 0], 'except for a retry')
  recovery.isComplete = true
  end()
  t.equal(beat(3_000), 0)
  t.match(errors.report, [{ api: 'Heartbeat', met: { length: 2 }, unmet: { length: 5 } }])
})

t.test('only the commits of a classic member get the errors of a generation', async (t) => {
  const possible = (groupType: 'classic' | 'consumer') => {
    const { errors, history, send } = started()
    history.members.set('m', { group: 'g', memberId: 'm', instanceId: null, groupType })
    send(askedOf('OffsetCommit', 9), { throttleTimeMs: 0, topics: [] })
    return errors.report[0]?.unmet.filter((name) => /GENERATION|REBALANCE|EPOCH/.test(name))
  }
  t.same(possible('classic'), ['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION'])
  t.same(possible('consumer'), ['STALE_MEMBER_EPOCH'])
})

t.test('a new member replaces the old one only where a group has one', async (t) => {
  const removals = (ids: string[], instances: number) => {
    const { history } = started()
    for (const memberId of ids)
      history.members.set(memberId, {
        group: 'g',
        memberId,
        instanceId: null,
        groupType: 'classic',
      })
    let count = 0
    const world = { openClient: () => ++count }
    const waits = { event: () => new Promise(() => {}) }
    const members = new AbandonedMembers({ history, world, waits } as never, instances)
    members.replaced('g')
    members.replaced('g')
    return count
  }
  t.same([removals(['a'], 1), removals(['a', 'b'], 1), removals(['a'], 2)], [1, 0, 0])
})

t.test("an idempotent producer's first batch for a partition is not refused", async (t) => {
  const got = (producerId: number, baseSequence: number, transactional = false) => {
    const { errors, send } = started()
    errors.begin({ error: 'NOT_ENOUGH_REPLICAS' }, () => {})
    const builder = new BatchBuilder()
    builder.append(0, null, null, [])
    const records = builder.build({ producerId, producerEpoch: 0, baseSequence, transactional })
    const topicData = [{ ...topic, partitionData: [{ index: 0, records }] }]
    return send(askedOf('Produce', 9, { topicData }), stored)
  }
  t.same([got(1, 0), got(1, 1), got(-1, 0), got(1, 0, true)], [0, 19, 19, 19])
})

t.test('a file that asks for an error which its API does not have is refused', async (t) => {
  const plan = (params: Record<string, string>) => () =>
    livePlan({ faults: [{ at: 0, kind: 'request-errors', params }] }, {})
  t.doesNotThrow(plan({ api: 'Heartbeat', error: 'ILLEGAL_GENERATION' }))
  t.throws(plan({ api: 'Produce', error: 'ILLEGAL_GENERATION' }), /faults\[0\].params.*no request/)
  t.throws(plan({ api: 'Produce', requests: 'group' }), /no request/)
})

t.test('an error that the battery owes stays open until its request has got it', async (t) => {
  const { errors, send } = started()
  const states = () => errors.trials.map(({ state }) => state[0]).join('')
  const fetchOffsets = () => send(askedOf('OffsetFetch', 5), { errorCode: 0, topics: [] })
  errors.begin({ requests: 'join' }, () => {}, true)
  for (let count = 0; count < 3; count++) fetchOffsets()
  t.same([states(), errors.nextErrorMs(['join'])], ['ddoiioo', 0])
  errors.excuse(['join'], 0)
  t.equal(states(), 'ddoiioo', 'the request is still made')
  for (let count = 0; count < 4; count++) fetchOffsets()
  t.same([states(), errors.nextErrorMs(['join'])], ['dddiidd', undefined])
})

t.test('an error that two steps of the battery ask for is injected once', async (t) => {
  const injected = (steps: number) => {
    const { errors, send } = started()
    for (let step = 0; step < steps; step++) errors.begin({ requests: 'join' }, () => {}, true)
    for (let count = 0; count < 20; count++)
      send(askedOf('OffsetFetch', 5), { errorCode: 0, topics: [] })
    return errors.count
  }
  t.same([injected(1), injected(2)], [5, 5])
})

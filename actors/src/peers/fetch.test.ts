// The fetch room: which partitions it reads, when it responds, and at what cost.

import { BrokerSettings, NO_LAYERS, topicConfig } from '@actorlog/config'
import { decodeMessage, encodeParts, errorCodes } from '@actorlog/protocol'
import {
  type FetchRequest,
  type FetchRequestInput,
  type FetchResponseInput,
  fetchApi,
} from '@actorlog/protocol/client'
import type { PartitionChange } from '@actorlog/replication'
import type { ActorRef, Block } from '@actorlog/runtime'
import { ActorKit } from '@actorlog/runtime/testing'
import t from 'tap'
import { ORDERS, OTHER, viewOf } from '../api/fixtures/small-cluster.ts'
import { unreadable } from '../partition/reading.ts'
import type { FetchProtocol } from '../protocols/fetch-protocol.ts'
import type { PartitionFetched } from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { FetchActor } from './fetch.ts'
import { fetchAnswerOf } from './fetch-answer.ts'
import type { HeldRead } from './read-space.ts'

const VERSION = fetchApi.latestStable
const FIRST = 5000
const OUT_OF_SYNC = { replicaId: 3, replicaEpoch: 43 }

/** A broker with a replica of every partition of `orders`. */
const view: BrokerView = viewOf({
  partition: (topicId, index) =>
    topicId === ORDERS ? ((FIRST + index) as ActorRef<never>) : undefined,
})

function read(highWatermark: number, ...records: Uint8Array[]): PartitionFetched {
  const sizeBytes = records.reduce((sum, { length }) => sum + length, 0)
  return {
    ...unreadable(0),
    highWatermark,
    logStartOffset: 0,
    lastStableOffset: 0,
    records,
    sizeBytes,
  }
}

/** A follower's request after a round trip through its codec. */
function request(
  [sessionId, sessionEpoch]: readonly [number, number],
  wants: readonly (readonly [partition: number, fetchOffset: number])[],
  more: Partial<FetchRequestInput> = {},
): FetchRequest {
  const partitions = wants.map(([partition, fetchOffset]) => {
    return { partition, fetchOffset, partitionMaxBytes: 1000, highWatermark: 0 }
  })
  const topics = partitions.length === 0 ? [] : [{ topicId: ORDERS, partitions }]
  const input = { sessionId, sessionEpoch, topics, maxWaitMs: 500, minBytes: 1, maxBytes: 10_000 }
  return roundTrip({ ...input, replicaState: { replicaId: 2, replicaEpoch: 42 }, ...more })
}

function roundTrip(input: FetchRequestInput): FetchRequest {
  const [bytes] = encodeParts(fetchApi.request, input, VERSION)
  return decodeMessage(fetchApi.request, bytes as Uint8Array, VERSION)
}

/** The fetch room, with replicas that answer from `state`. */
function room(seen: BrokerView = view) {
  const kit = new ActorKit<FetchProtocol>(new FetchActor({ view: seen }) as never)
  const state = new Map<number, HeldRead>()
  let reads = 0
  const serve = (): void => {
    for (let asked = kit.asked; asked.length > 0; asked = kit.asked) {
      kit.takeEffects()
      for (const ask of asked) {
        reads++
        const found = state.get((ask.to as number) - FIRST) ?? read(0)
        const isWithheld = ask.message['maxBytes'] === 0 && found.sizeBytes > 0
        kit.answer(ask, isWithheld ? { ...read(found.highWatermark), isWithheld } : found)
      }
    }
    kit.takeEffects()
  }
  const fetch = (
    asked: FetchRequest,
    hold?: (block: Block) => boolean,
  ): readonly { readonly response: FetchResponseInput }[] => {
    const message = { type: 'fetch', request: asked, apiVersion: VERSION } as const
    const { replies } = kit.ask(hold === undefined ? message : { ...message, hold })
    serve()
    return replies
  }
  const change = (partition: number, now: HeldRead, what: PartitionChange = 'all'): void => {
    state.set(partition, now)
    kit.tell({ type: 'changed', topicId: ORDERS, partition, change: what })
    serve()
  }
  const readsOf = (work: () => void): number => {
    const before = reads
    work()
    return reads - before
  }
  return { kit, state, fetch, change, readsOf, serve }
}

function named(replies: readonly { readonly response: FetchResponseInput }[]) {
  const { responses = [] } = replies[0]?.response ?? {}
  return responses.flatMap(({ partitions = [] }) => partitions.map((p) => p.partitionIndex))
}

function withRecords(replies: readonly { readonly response: FetchResponseInput }[]) {
  const { responses = [] } = replies[0]?.response ?? {}
  return responses.flatMap(({ partitions = [] }) =>
    partitions.flatMap((p) => (p.records?.length ? [p.partitionIndex] : [])),
  )
}

t.test('a fetch with 2 active partitions of 1000 costs two reads', async (t) => {
  const { fetch, change, readsOf } = room()
  const all = Array.from({ length: 1000 }, (_, index) => [index, 0] as const)
  const first = fetch(request([0, 0], all, { maxWaitMs: 0 }))
  t.equal(named(first).length, 1000)
  const id = first[0]?.response.sessionId ?? 0
  t.not(id, 0)
  let waiting: ReturnType<typeof fetch> = []
  const nothing = readsOf(() => (waiting = fetch(request([id, 1], []))))
  t.equal(nothing, 0)
  t.equal(waiting.length, 0)
  t.equal(
    readsOf(() => change(700, read(0, new Uint8Array(50)))),
    1,
  )
  t.same(named(waiting), [700])
  const next = readsOf(() => (waiting = fetch(request([id, 2], [[700, 1]]))))
  t.equal(next, 1)
})

/** The last records of a partition in leader epoch 3, up to `endOffset`. */
function last(endOffset: number, bytes: Uint8Array = new Uint8Array(60)): PartitionFetched {
  return { ...read(0, bytes), leaderEpoch: 3, caughtUpOffset: endOffset }
}

/** A follower in leader epoch 3 that has nothing to fetch from partitions 0 and 1, and no request in flight. */
function withFollower(seen: BrokerView = view, more: Partial<FetchRequestInput> = {}) {
  const made = room(seen)
  let [id, epoch] = [0, 0]
  const next = (wants: readonly (readonly [number, number])[], epochs = {}, maxWaitMs = 500) => {
    const asked = request([id, epoch++], wants, { maxWaitMs, ...more })
    for (const want of asked.topics[0]?.partitions ?? [])
      Object.assign(want, { currentLeaderEpoch: 3, lastFetchedEpoch: 3 }, epochs)
    return made.fetch(asked, () => false)
  }
  const both = [0, 1].map((partition) => [partition, 0] as const)
  id = next(both, {}, 0)[0]?.response.sessionId ?? 0
  const push = (partition: number, found: HeldRead, baseOffset = 0): void => {
    made.state.set(partition, { ...found, blocks: [] })
    const pushed = { baseOffset, found }
    made.kit.tell({ type: 'changed', topicId: ORDERS, partition, change: 'end', pushed })
    made.serve()
  }
  const acknowledged: unknown[] = []
  made.kit.onTold(FIRST as ActorRef<never>, (told) => void acknowledged.push(told['fetchOffset']))
  return { ...made, next, push, acknowledged }
}

t.test('a follower that keeps up is served and acknowledged without a read', async (t) => {
  const { kit, next, push, readsOf, acknowledged, state, serve } = withFollower()
  let waiting = next([])
  const reads = readsOf(() => {
    push(0, last(1))
    t.same(withRecords(waiting), [0])
    waiting = next([[0, 1]])
  })
  t.same([reads, acknowledged, waiting.length], [0, [1], 0])
  state.set(0, read(1))
  kit.advance(500)
  serve()
  t.match(waiting[0]?.response.responses, [{ partitions: [{ highWatermark: 1 }] }])
})

t.test('any other offset, epoch or state of the partition is read', async (t) => {
  const cases = {
    'another offset': { offset: 2 },
    'another leader epoch': { epochs: { currentLeaderEpoch: 4 } },
    'no leader epoch': { epochs: { currentLeaderEpoch: -1 } },
    'records of another epoch': { epochs: { lastFetchedEpoch: 2 } },
    'new records': { what: 'end' },
    'a new leader': { what: 'all' },
  } as const
  for (const [name, given] of Object.entries(cases)) {
    const { next, push, change, readsOf, acknowledged } = withFollower()
    next([])
    push(0, last(1))
    if ('what' in given) change(0, read(0), given.what)
    const offset = 'offset' in given ? given.offset : 1
    const reads = readsOf(() => next([[0, offset]], 'epochs' in given ? given.epochs : {}))
    t.same([reads, acknowledged], [1, []], name)
  }
})

t.test('pushed records are only used where the follower waits, and if they fit', async (t) => {
  const cases = {
    'another offset': [last(6), 5],
    'another epoch': [{ ...last(1), leaderEpoch: 4 }, 0],
    'too large': [last(1, new Uint8Array(1_001)), 0],
  } as const
  for (const [name, [found, baseOffset]] of Object.entries(cases)) {
    const { next, push, readsOf } = withFollower()
    next([])
    t.equal(
      readsOf(() => push(0, found, baseOffset)),
      1,
      name,
    )
  }
})

t.test('pushed records do not take the place of a batch that only fits in first', async (t) => {
  const { next, push, change } = withFollower()
  change(0, last(1, new Uint8Array(5_000)), 'end')
  push(1, last(1))
  t.same(withRecords(next([])), [0, 1])
})

t.test('pushed records are released once, whatever becomes of them', async (t) => {
  type Made = ReturnType<typeof withFollower>
  const endings = {
    fetched: ({ next }: Made) => next([]),
    'changed again': ({ change }: Made) => change(0, read(0), 'end'),
    'never fetched': ({ kit }: Made) => kit.advance(100),
  }
  for (const [name, end] of Object.entries(endings)) {
    const made = withFollower()
    const block = counted()
    made.push(0, { ...last(1), blocks: [block] })
    t.equal(block.releases, 0)
    end(made)
    t.equal(block.releases, 1, name)
    made.kit.advance(1_000)
    t.equal(block.releases, 1)
  }
})

t.test('a throttled follower gets no pushed records', async (t) => {
  const { next, push } = withFollower(throttledView(10), { replicaState: OUT_OF_SYNC })
  push(0, last(1, new Uint8Array(900)))
  t.same(withRecords(next([])), [0])
  push(1, last(1))
  t.same(withRecords(next([[0, 1]], {}, 0)), [])
})

t.test('a request with many unknown partitions and a small limit is answered', async (t) => {
  const unknown = Array.from({ length: 30_000 }, (_, index) => [index, 0] as const)
  const { fetch } = room(viewOf({ partition: () => undefined }))
  t.equal(named(fetch(request([0, -1], unknown, { maxBytes: 1_000 }))).length, unknown.length)
})

t.test('a new high watermark alone does not complete a waiting fetch', async (t) => {
  for (const replicaId of [2, -1]) {
    const { fetch, change } = room()
    const who = { replicaState: { replicaId, replicaEpoch: 42 } }
    const first = fetch(request([0, 0], [[0, 5]], { ...who, maxWaitMs: 0 }))
    const id = first[0]?.response.sessionId ?? 0
    const waiting = fetch(request([id, 1], [], who))
    change(0, read(5))
    t.equal(waiting.length, 0)
  }
})

t.test('a follower gets the new high watermark when its fetch times out', async (t) => {
  const { kit, fetch, change, readsOf, serve } = room()
  const first = fetch(request([0, 0], [[0, 5]], { maxWaitMs: 0 }))
  const waiting = fetch(request([first[0]?.response.sessionId ?? 0, 1], [], { maxWaitMs: 500 }))
  const reads = readsOf(() => change(0, read(5), 'highWatermark'))
  t.same([reads, waiting.length], [0, 0], 'nothing is read for it before')
  kit.advance(500)
  serve()
  t.match(waiting[0]?.response.responses, [
    { partitions: [{ partitionIndex: 0, highWatermark: 5 }] },
  ])
})

/** A follower of partitions 0 and 1, at 100 ms; the high watermark of 0 has moved at 0 ms. */
function withMovedHighWatermark(seen: BrokerView = view) {
  const made = room(seen)
  const wants = [0, 1].map((partition) => [partition, 5] as const)
  const id = made.fetch(request([0, 0], wants, { maxWaitMs: 0 }))[0]?.response.sessionId ?? 0
  made.change(0, read(5), 'highWatermark')
  made.kit.advance(100)
  return { ...made, id }
}

t.test(
  "a follower's high watermark does not travel with another partition's records",
  async (t) => {
    const { kit, id, fetch, change, serve, state } = withMovedHighWatermark()
    change(1, read(0, new Uint8Array(10)), 'end')
    t.same(named(fetch(request([id, 1], []))), [1])
    state.delete(1)
    const waiting = fetch(request([id, 2], [[1, 6]]))
    kit.advance(399)
    serve()
    t.equal(waiting.length, 0)
    kit.advance(1)
    serve()
    t.same(named(waiting), [0], 'but one wait after it has moved')
  },
)

t.test('a follower that never waits gets the high watermark in the same time', async (t) => {
  const { kit, id, fetch, change } = withMovedHighWatermark()
  change(1, read(0, new Uint8Array(10)), 'end')
  kit.advance(400)
  t.same(named(fetch(request([id, 1], []))).sort(), [0, 1])
})

t.test("a high watermark that went with its partition's records is not read again", async (t) => {
  const { kit, id, fetch, change, state, serve, readsOf } = withMovedHighWatermark()
  change(0, read(5, new Uint8Array(10)), 'end')
  t.match(fetch(request([id, 1], []))[0]?.response.responses, [
    { partitions: [{ partitionIndex: 0, highWatermark: 5 }] },
  ])
  state.set(0, read(5))
  fetch(request([id, 2], [[0, 6]]))
  kit.advance(500)
  t.equal(readsOf(serve), 0)
})

t.test('a high watermark that the follower moves itself is postponed too', async (t) => {
  const { kit, id, fetch, change, state, serve } = withMovedHighWatermark()
  change(0, read(5, new Uint8Array(10)), 'end')
  fetch(request([id, 1], []))
  state.set(0, read(6))
  change(1, read(0, new Uint8Array(10)), 'end')
  t.same(named(fetch(request([id, 2], [[0, 6]]))), [1])
  state.delete(1)
  kit.advance(499)
  const waiting = fetch(request([id, 3], [[1, 6]]))
  t.equal(waiting.length, 0)
  kit.advance(1)
  serve()
  t.match(waiting[0]?.response.responses, [
    { partitions: [{ partitionIndex: 0, highWatermark: 6 }] },
  ])
})

t.test('where consumers read from followers, any response takes the high watermark', async (t) => {
  const selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
  const settings = new BrokerSettings({
    ...NO_LAYERS,
    fixed: new Map([['replica.selector.class', selector]]),
  })
  const { id, fetch, change } = withMovedHighWatermark({ ...view, settings })
  change(1, read(0, new Uint8Array(10)), 'end')
  t.same(named(fetch(request([id, 1], []))), [0, 1])
})

t.test('records above the high watermark cause no reads for consumers', async (t) => {
  const { fetch, change, readsOf } = room()
  const who = { replicaState: { replicaId: -1, replicaEpoch: -1 } }
  const waiting = fetch(request([0, 0], [[0, 5]], who))
  const more = read(5, new Uint8Array(10))
  t.equal(
    readsOf(() => change(0, read(5), 'end')),
    0,
  )
  t.equal(
    readsOf(() => change(0, more, 'highWatermark')),
    1,
  )
  t.equal(waiting.length, 1)
})

t.test('each waiting fetch times out once', async (t) => {
  const { kit, fetch, serve } = room()
  const early = fetch(request([0, 0], [[0, 0]], { maxWaitMs: 100 }))
  const late = fetch(request([0, 0], [[1, 0]], { maxWaitMs: 300 }))
  for (const [ms, expected] of [
    [99, [0, 0]],
    [1, [1, 0]],
    [199, [1, 0]],
    [1, [1, 1]],
    [1000, [1, 1]],
  ] as const) {
    kit.advance(ms)
    serve()
    t.same([early.length, late.length], expected)
  }
})

t.test('a fetch waits until its minimum number of bytes is available', async (t) => {
  const { fetch, change } = room()
  const waiting = fetch(request([0, 0], [[0, 0]], { minBytes: 100 }))
  change(0, read(0, new Uint8Array(60)))
  t.equal(waiting.length, 0)
  change(0, read(0, new Uint8Array(60), new Uint8Array(60)))
  t.equal(waiting.length, 1)
})

t.test("a session's next request completes the waiting one", async (t) => {
  const { fetch } = room()
  const first = fetch(request([0, 0], [[0, 0]], { maxWaitMs: 0 }))
  const id = first[0]?.response.sessionId ?? 0
  const held = fetch(request([id, 1], []))
  t.equal(held.length, 0)
  const next = fetch(request([id, 2], [[1, 0]], { maxWaitMs: 0 }))
  t.same([held.length, next.length], [1, 1])
  t.same([named(held), named(next)], [[], [1]])
})

t.test('a new session is not read at the offsets of the old one', async (t) => {
  const { fetch, change, readsOf } = room()
  const first = fetch(request([0, 0], [[0, 0]], { maxWaitMs: 0 }))
  const id = first[0]?.response.sessionId ?? 0
  fetch(request([id, 1], []))
  const again = fetch(request([id, 0], [[0, 5]], { maxWaitMs: 0 }))
  fetch(request([again[0]?.response.sessionId ?? 0, 1], []))
  t.equal(
    readsOf(() => change(0, read(0, new Uint8Array(50)))),
    1,
    'an older offset would revert acknowledged progress',
  )
})

t.test('partitions that exceed the response limit come first in the next one', async (t) => {
  const { fetch, state } = room()
  for (let index = 0; index < 5; index++) state.set(index, read(1, new Uint8Array(600)))
  const all = [0, 1, 2, 3, 4].map((index) => [index, 0] as const)
  const limits = { maxBytes: 1200, maxWaitMs: 0 }
  const first = fetch(request([0, 0], all, limits))
  t.equal(named(first).length, 5, 'the first response names all')
  const id = first[0]?.response.sessionId ?? 0
  const seen = new Set<number | undefined>()
  for (let epoch = 1; epoch <= 4; epoch++) {
    for (const index of named(fetch(request([id, epoch], all, limits)))) seen.add(index)
  }
  t.equal(seen.size, 5, 'no partition starves')
})

/** A block that counts its releases. */
function counted() {
  const block = { bytes: new Uint8Array(60), releases: 0, retain: () => {}, release: () => {} }
  block.release = () => void block.releases++
  return block
}

t.test('only the first partition may exceed its limit by one batch', async (t) => {
  const { state, fetch } = room()
  state.set(1, read(5, new Uint8Array(1_001)))
  state.set(2, read(5, new Uint8Array(1_001)))
  const first = fetch(
    request(
      [0, 0],
      [
        [0, 0],
        [1, 0],
        [2, 0],
      ],
    ),
  )
  t.same(withRecords(first), [1])
  t.same(withRecords(fetch(request([first[0]?.response.sessionId ?? 0, 1], [[1, 5]]))), [2])
})

t.test('partitions left out for lack of space are returned next, unasked', async (t) => {
  for (const minBytes of [1, 1000]) {
    const { fetch, state } = room()
    const all = [0, 1, 2, 3, 4]
    for (const index of all) state.set(index, read(1, new Uint8Array(600)))
    let id = 0
    let wants = all.map((index): [number, number] => [index, 0])
    // The last one alone does not reach min bytes.
    for (const [epoch, expected] of all.slice(0, -1).entries()) {
      const answer = fetch(request([id, epoch], wants, { maxBytes: 1000, minBytes }))
      t.same(withRecords(answer), [expected])
      id = answer[0]?.response.sessionId ?? 0
      // From now on, the client fetches a new offset there, and does not repeat the others.
      state.set(expected, read(1))
      wants = [[expected, 1]]
    }
  }
})

t.test('record blocks are held by the response, or released without a client', async (t) => {
  for (const isThere of [true, false]) {
    const { fetch, change, state } = room()
    const [early, enough, other] = [counted(), counted(), counted()]
    const held: Block[] = []
    const hold = (block: Block): boolean => isThere && held.push(block) > 0
    state.set(0, { ...read(0, early.bytes), blocks: [early] })
    const replies = fetch(request([0, 0], [[0, 0]], { minBytes: 100 }), hold)
    t.equal(early.releases, 0)
    change(0, { ...read(0, enough.bytes, other.bytes), blocks: [enough, other] })
    t.equal(replies.length, 1)
    t.equal(early.releases, 1, 'it was read again')
    t.same(held, isThere ? [enough, other] : [])
    t.same([enough.releases, other.releases], isThere ? [0, 0] : [1, 1])
  }
})

t.test("a follower's records are released after the reply, and its errors reach it", async (t) => {
  const { kit, state, serve } = room()
  const block = counted()
  const diverging = { ...read(4), divergingEpoch: { epoch: 2, endOffset: 3 } }
  state.set(0, { ...read(7, block.bytes), blocks: [block] }).set(1, diverging)
  const ask = (sessionId: number, sessionEpoch: number) => {
    const wants = [0, 1].map((partition) => [partition, 0] as const)
    const { replicaState, ...fields } = request([sessionId, sessionEpoch], wants)
    const sender = { apiKey: fetchApi.key, replicaId: 2, brokerEpoch: replicaState.replicaEpoch }
    const { replies } = kit.ask({ ...fields, ...sender, type: 'replicaFetch' })
    serve()
    return replies
  }
  const [answer] = ask(0, 0)
  const partitions = [
    { partition: 0, highWatermark: 7, divergingEpoch: { epoch: -1, endOffset: -1 } },
    { partition: 1, highWatermark: 4, divergingEpoch: { epoch: 2, endOffset: 3 } },
  ]
  t.match(answer, { errorCode: 0, responses: [{ topicId: ORDERS, partitions }] })
  t.equal(answer?.responses[0]?.partitions[0]?.records[0], block.bytes, 'not a copy')
  t.equal(block.releases, 1)
  t.match(ask(answer?.sessionId ?? 0, 9), [{ errorCode: errorCodes.INVALID_FETCH_SESSION_EPOCH }])
})

t.test('the current leader is returned in versions that have the field', async (t) => {
  const target = { key: 'k', topicId: ORDERS, topicName: 'orders', want: { partition: 0 } } as never
  const found = { ...unreadable(errorCodes.NOT_LEADER_OR_FOLLOWER), leaderId: 3, leaderEpoch: 7 }
  const session = { told: () => true } as never
  for (let apiVersion = fetchApi.versions[0]; apiVersion <= VERSION; apiVersion++) {
    const asker = { session, isIncremental: false, apiVersion }
    const answer = fetchAnswerOf([{ target, found }], asker, view)
    encodeParts(fetchApi.response, answer, apiVersion)
    const told = answer.responses?.[0]?.partitions?.[0]?.currentLeader
    t.same(told, apiVersion >= 16 ? { leaderId: 3, leaderEpoch: 7 } : undefined)
  }
})

t.test('a broker without a replica returns the current leader', async (t) => {
  const kit = new ActorKit<FetchProtocol>(new FetchActor({ view: viewOf() }) as never)
  const consumer = { replicaState: { replicaId: -1, replicaEpoch: -1 } }
  const message = { type: 'fetch', request: request([0, 0], [[1, 0]], consumer) } as const
  const { replies } = kit.ask({ ...message, apiVersion: VERSION })
  t.match(replies[0]?.response, {
    responses: [{ partitions: [{ errorCode: 6, currentLeader: { leaderId: OTHER } }] }],
    nodeEndpoints: [{ nodeId: OTHER }],
  })
})

t.test('records that exceed the response limit are released', async (t) => {
  const { fetch, state } = room()
  const blocks = [counted(), counted(), counted()]
  for (const [index, block] of blocks.entries()) {
    state.set(index, { ...read(0, new Uint8Array(900)), blocks: [block] })
  }
  const wants = [0, 1, 2].map((index) => [index, 0] as const)
  fetch(request([0, 0], wants, { maxBytes: 1000 }), () => true)
  t.same(
    blocks.map(({ releases }) => releases),
    [0, 1, 1],
  )
})

function throttledView(rate: number): BrokerView {
  const fixed = new Map([['leader.replication.throttled.rate', String(rate)]])
  const throttled = new Map([['leader.replication.throttled.replicas', '*']])
  return {
    ...view,
    settings: new BrokerSettings({ ...NO_LAYERS, fixed }),
    topicConfig: () => topicConfig(throttled, NO_LAYERS),
  }
}

/** A fetch room that throttles replicas out of sync to this rate, and the fetches of broker 3. */
function throttledRoom(rate: number) {
  const all = room(throttledView(rate))
  const who = { replicaState: OUT_OF_SYNC, maxWaitMs: 60_000 }
  const fetchBoth = (session: readonly [number, number], offset = 0) => {
    const wants = [0, 1].map((index) => [index, offset] as const)
    return all.fetch(request(session, wants, who))
  }
  return { ...all, fetchBoth }
}

t.test('a throttled replica is checked every second, despite other changes', async (t) => {
  const { state, fetchBoth, change, readsOf, kit, serve } = throttledRoom(10)
  for (const index of [0, 1]) state.set(index, read(1, new Uint8Array(900)))
  const [first] = fetchBoth([0, 0])
  for (const index of [0, 1]) state.set(index, read(1))
  fetchBoth([first?.response.sessionId ?? 0, 1], 1)
  const looks = readsOf(() => {
    for (let n = 0; n < 4; n++) {
      kit.advance(500)
      serve()
      change(1, read(1), 'end')
    }
  })
  t.equal(looks, 4 + 2 * 2, 'each change, and all once a second')
})

t.test('only records actually sent count towards the throttle', async (t) => {
  const { state, fetchBoth } = throttledRoom(1_500)
  for (const index of [0, 1]) state.set(index, read(1, new Uint8Array(1_200)))
  const [first] = fetchBoth([0, 0])
  const next = fetchBoth([first?.response.sessionId ?? 0, 1])
  t.same(withRecords(next), [1], 'read before, but did not fit')
})

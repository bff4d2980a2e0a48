// Requests at a broker's listener: the effect of each fate, and the order of responses on a connection.

import type { CallFate } from '@actorlog/chaos/world'
import { askedIn, joined, RequestFrames, refusalOf } from '@actorlog/fault-effects'
import type { SocketEvents } from '@actorlog/io-interfaces'
import { decodeMessage, encodeRequest, encodeResponse } from '@actorlog/protocol'
import { apis } from '@actorlog/protocol/apis'
import { heartbeatApi, offsetFetchApi, produceApi } from '@actorlog/protocol/client'
import t from 'tap'
import { openNetwork } from '../network/index.ts'
import { TestKernel } from '../testing/test-kernel.ts'
import { openCalls } from './index.ts'

const PLAN = { delayMsMin: 1, delayMsMax: 2, slowRate: 0, segmentBytesMax: 50 }
const AT = { host: 'broker-1', port: 9092 }
const VERSION = 4

/** Collects incoming bytes, and passes on complete frames. */
class FrameInbox implements SocketEvents {
  readonly ends: string[] = []
  #bytes: Uint8Array = new Uint8Array(0)
  readonly #memory = new Uint8Array(32)
  readonly #whole: (frame: Uint8Array) => void
  constructor(whole: (frame: Uint8Array) => void) {
    this.#whole = whole
  }
  get restBytes(): number {
    return this.#bytes.length
  }
  buffer(): Uint8Array {
    return this.#memory
  }
  received(length: number): void {
    this.#bytes = joined([this.#bytes, this.#memory.subarray(0, length)])
    while (this.#bytes.length >= 4) {
      const end = 4 + new DataView(this.#bytes.buffer).getInt32(0)
      if (this.#bytes.length < end) return
      this.#whole(this.#bytes.slice(0, end))
      this.#bytes = this.#bytes.slice(end)
    }
  }
  drained(): void {}
  closed(code?: string): void {
    this.ends.push(code ?? 'closed')
  }
}

interface Circumstances {
  /** The broker dies amid the answers. */
  readonly isHalfway?: boolean
  /** The client half-closes the connection after its last request. */
  readonly halfCloses?: boolean
}

/** A client that sends three heartbeats, and a broker that answers them; `fate` applies to the second request. */
function threeHeartbeats(
  fate: CallFate | undefined,
  { isHalfway = false, halfCloses = false }: Circumstances = {},
) {
  const kernel = new TestKernel()
  const network = openNetwork(kernel, PLAN)
  const calls = openCalls(kernel)
  const executed: string[] = []
  const answers: string[] = []
  const atClient = new FrameInbox((frame) => {
    const { errorCode, throttleTimeMs } = decodeMessage(
      heartbeatApi.response,
      frame.subarray(9),
      VERSION,
    )
    answers.push(`${frame[7]}:${errorCode}:${throttleTimeMs} at ${Math.floor(kernel.nowUs / 1e5)}`)
  })
  let atBroker: FrameInbox | undefined
  calls.requests.add(({ ordinal, apiKey, from, body }) => {
    const { memberId } = body as { memberId: string }
    if (apiKey !== 12 || from !== 'client-1' || memberId !== `${ordinal}`) return undefined
    return ordinal === 2 ? fate : undefined
  })
  calls.door(1, network.door('broker-1')).listen(AT, {
    listening: () => {},
    failed: () => {},
    accepted: (socket) => {
      atBroker = new FrameInbox((frame) => {
        const asked = askedIn(frame)
        if (asked === undefined) return
        executed.push(`${asked.correlationId} at ${Math.floor(kernel.nowUs / 1e5)}`)
        socket.write(encodeResponse(heartbeatApi, asked, { errorCode: 0, throttleTimeMs: 0 }))
      })
      socket.start(atBroker, atBroker)
    },
  })
  network.door('client-1').connect(AT, {
    failed: () => {},
    connected: (socket) => {
      socket.start(atClient, atClient)
      for (const ordinal of [1, 2, 3]) {
        const options = { apiVersion: VERSION, correlationId: ordinal, clientId: 'one' }
        const body = { groupId: 'g', generationId: 1, memberId: `${ordinal}` }
        socket.write(encodeRequest(heartbeatApi, options, body))
      }
      if (halfCloses) socket.end()
    },
  })
  kernel.run(isHalfway ? 50 : 2_000)
  if (isHalfway) network.leave('broker-1')
  kernel.run(2_000)
  return {
    executed,
    answers,
    client: atClient.ends,
    broker: atBroker?.ends,
    rest: atClient.restBytes,
  }
}

const ALL = ['1 at 0', '2 at 0', '3 at 0']
const ANSWERS = ['1:0:0 at 0', '2:0:0 at 0', '3:0:0 at 0']

t.test('without a fate, all requests are executed and answered', async (t) => {
  t.match(threeHeartbeats(undefined), { executed: ALL, answers: ANSWERS, client: [] })
})

t.test('refuse: the request is not executed, and the response has the error code', async (t) => {
  const seen = threeHeartbeats({ type: 'refuse', errorCode: 27 })
  t.match(seen, {
    executed: ['1 at 0', '3 at 0'],
    answers: [ANSWERS[0], '2:27:0 at 0', ANSWERS[2]],
  })
})

t.test('alter: the request is executed, and its response changed', async (t) => {
  const change = (response: unknown) => ({ ...(response as object), throttleTimeMs: 77 })
  const seen = threeHeartbeats({ type: 'alter', change })
  t.match(seen, { executed: ALL, answers: [ANSWERS[0], '2:0:77 at 0', ANSWERS[2]] })
})

t.test('silence: the connection returns no further responses', async (t) => {
  const dropped = threeHeartbeats({ type: 'silence', isExecuted: false })
  t.same([dropped.executed, dropped.answers], [['1 at 0'], [ANSWERS[0]]])
  const lost = threeHeartbeats({ type: 'silence', isExecuted: true })
  t.same([lost.executed, lost.answers], [['1 at 0', '2 at 0'], [ANSWERS[0]]])
})

t.test('twice: the request is executed twice, and answered once', async (t) => {
  const seen = threeHeartbeats({ type: 'twice', gapMs: 500 })
  t.same([seen.executed, seen.answers], [[...ALL, '2 at 5'], ANSWERS])
})

t.test('delay: a late request or response delays those after it', async (t) => {
  const late = ['2:0:0 at 5', '3:0:0 at 5']
  const request = threeHeartbeats({ type: 'delay', requestMs: 500, responseMs: 0 })
  t.same([request.executed, request.answers.slice(1)], [['1 at 0', '2 at 5', '3 at 5'], late])
  const response = threeHeartbeats({ type: 'delay', requestMs: 0, responseMs: 500 })
  t.same([response.executed, response.answers.slice(1)], [ALL, late])
})

t.test('a client that half-closes gets all responses, however late they are', async (t) => {
  for (const [requestMs, responseMs] of [
    [0, 0],
    [500, 0],
    [0, 500],
  ] as const) {
    const fate = { type: 'delay', requestMs, responseMs } as const
    const { answers, client } = threeHeartbeats(fate, { halfCloses: true })
    t.same([answers.length, client], [3, ['closed']], `${requestMs} ms and ${responseMs} ms`)
  }
})

t.test('disconnect: the connection closes before, during or after the response', async (t) => {
  const before = threeHeartbeats({ type: 'disconnect', when: 'before' })
  t.match(before, { executed: ['1 at 0'], client: ['ECONNRESET'], broker: ['closed'] })
  const amid = threeHeartbeats({ type: 'disconnect', when: 'amid' })
  t.match(amid, { executed: ALL, answers: ANSWERS.slice(0, 1), client: ['closed'] })
  t.ok(amid.rest > 0)
  const after = threeHeartbeats({ type: 'disconnect', when: 'after' })
  t.match(after, { executed: ALL, answers: ANSWERS.slice(0, 2), client: ['closed'], rest: 0 })
})

t.test("reframe: the response's bytes are replaced", async (t) => {
  const change = (frame: Uint8Array) => frame.with(7, 99)
  t.equal(threeHeartbeats({ type: 'reframe', change }).answers[1], '99:0:0 at 0')
})

t.test('a delayed request never reaches a broker that has stopped', async (t) => {
  const seen = threeHeartbeats(
    { type: 'delay', requestMs: 500, responseMs: 0 },
    { isHalfway: true },
  )
  t.same([seen.executed, seen.client], [['1 at 0'], ['ECONNRESET']])
})

t.test('an error response can be built for all common APIs', async (t) => {
  const topic = { topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitions: [] }
  const bodies: Readonly<Record<number, object>> = {
    0: { topicData: [{ name: 'a', ...topic, partitionData: [{ index: 0 }] }] },
    1: { topics: [] },
    2: { topics: [{ name: 'a', partitions: [{ partitionIndex: 0 }] }] },
    3: { topics: [{ name: 'a', ...topic }] },
    8: { topics: [{ name: 'a', ...topic, partitions: [{ partitionIndex: 0 }] }] },
    9: { groups: [{ groupId: 'g' }] },
    10: { coordinatorKeys: ['g'] },
    11: {},
    12: {},
    13: {},
    14: {},
    18: {},
    22: {},
  }
  for (const [key, body] of Object.entries(bodies)) {
    const api = apis.get(Number(key))
    if (api === undefined) throw new Error(key)
    const asked = {
      ...{ apiKey: api.key, apiVersion: api.latestStable, correlationId: 9 },
      isAnswered: true,
      body: () => body,
    }
    t.ok(refusalOf(asked, 3), api.name)
  }
})

t.test('OffsetFetch is refused with an error in all versions', async (t) => {
  const topics = [{ name: 'orders', partitionIndexes: [1] }]
  const refused = (apiVersion: number) => {
    const asked = { apiKey: offsetFetchApi.key, apiVersion, correlationId: 9, isAnswered: true }
    const frame = joined(refusalOf({ ...asked, body: () => ({ groupId: 'g', topics }) }, 88) ?? [])
    return decodeMessage(offsetFetchApi.response, frame.subarray(8), apiVersion)
  }
  const partitions = [{ partitionIndex: 1, committedOffset: -1, errorCode: 88 }]
  // Version 1 is the last without a top-level error.
  t.match(refused(1), { topics: [{ name: 'orders', partitions }] })
  t.match(refused(2), { errorCode: 88 })
})

t.test('a SASL token without a header is no request', async (t) => {
  t.equal(askedIn(Buffer.from('\0\0\0\x0b\0App\0secret')), undefined)
})

t.test('frames are reassembled from any chunks, and malformed ones passed on', async (t) => {
  const frames = new RequestFrames()
  const sent = Uint8Array.of(0, 0, 0, 2, 7, 8, 0, 0, 0, 1, 9, 255, 255, 255, 255, 1, 2)
  const seen = [...sent].flatMap((byte) => {
    frames.buffer().set([byte])
    return frames.received(1).map((frame) => [...frame])
  })
  const broken = [[255, 255, 255, 255], [1], [2]]
  t.same(seen, [[0, 0, 0, 2, 7, 8], [0, 0, 0, 1, 9], ...broken])
})

t.test('a request is known to be answered or not from its header and acks', async (t) => {
  const isAnswered = (acks: number, apiVersion: number) => {
    const options = { apiVersion, correlationId: 7, clientId: 'a' }
    const request = { acks, timeoutMs: 1, topicData: [] }
    return askedIn(joined(encodeRequest(produceApi, options, request)))?.isAnswered
  }
  for (const version of [3, 9, 12]) {
    t.same([isAnswered(0, version), isAnswered(-1, version)], [false, true])
  }
})

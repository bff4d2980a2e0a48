// Quotas in virtual time: a client that waits as long as it is told gets the rate that was set.
import { replay } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import type { ApiHandler, Caller } from './api.ts'
import { batch } from './fixtures/requests.ts'
import { WILLING } from './fixtures/rooms.ts'
import { callerOf, IMAGE, type Room, send, viewOf } from './fixtures/small-cluster.ts'
import { handlerOf } from './index.ts'

const SECONDS = 120

/** Requests per second that succeed for a client, with a default quota for client ids. */
function rateOf(
  key: string,
  value: number,
  apiKey: number,
  request: object,
  {
    room = WILLING,
    handlingMs = 0,
    user,
    who,
  }: { room?: Room; handlingMs?: number; user?: string; who?: Partial<Caller> } = {},
): number {
  const entity = [{ entityType: user ? 'user' : 'client-id', entityName: user ?? null }]
  const records = [{ type: 'clientQuota', body: { entity, key, value, remove: false } }] as const
  const view = { ...viewOf({ image: replay(IMAGE, { ...IMAGE, records }) }) }
  let served = 0
  while (view.now < SECONDS * 1000) {
    const caller = callerOf(7, {
      ...who,
      throttle: (ms) => (mutedMs = ms),
      takeHandlingMs: () => handlingMs,
    })
    let mutedMs = 0
    const { answer } = send(handlerOf(apiKey) as ApiHandler, 7, request, { view, room, caller })
    const { throttleTimeMs, topics } = answer as {
      throttleTimeMs: number
      topics?: { errorCode: number }[]
    }
    if (throttleTimeMs !== mutedMs) throw new Error('the response names the time of the mute')
    if (topics?.[0]?.errorCode !== errorCodes.THROTTLING_QUOTA_EXCEEDED) served++
    view.now += 1 + mutedMs
  }
  return served / SECONDS
}

function holds(name: string, rate: number, wanted: number): void {
  t.ok(Math.abs(rate / wanted - 1) <= 0.15, `${name}: ${rate} of ${wanted} requests a second`)
}

const records = batch()
const produce = {
  acks: 1,
  timeoutMs: 1,
  topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
}
holds('produce', rateOf('producer_byte_rate', records.length * 20, 0, produce), 20)

const partitions = [{ partitionIndex: 0, errorCode: 0, highWatermark: 1, records: [records] }]
const fetched: Room = () => ({ response: { responses: [{ topic: 'orders', partitions }] } })
const fetch = { maxWaitMs: 0, minBytes: 1, topics: [], forgottenTopicsData: [] }
holds('fetch', rateOf('consumer_byte_rate', records.length * 20, 1, fetch, { room: fetched }), 20)

holds('request', rateOf('request_percentage', 0.2, 3, { topics: [] }), 20)
for (const [user, who] of [
  ['CN=a,street=b', { principal: 'User:CN=a,STREET=b' }],
  ['a', { principal: 'User:aa', earlier: [{ principal: 'User:a', grants: true }] }],
] as const) {
  const rate = rateOf('request_percentage', 0.2, 3, { topics: [] }, { user, who })
  holds(`the earlier spelling ${user}`, rate, 20)
}
holds('slow request', rateOf('request_percentage', 10, 3, { topics: [] }, { handlingMs: 5 }), 20)

const topics = [
  { name: 'new', numPartitions: 5, replicationFactor: 1, assignments: [], configs: [] },
]
holds('mutation', rateOf('controller_mutation_rate', 10, 19, { topics, timeoutMs: 1 }), 2)

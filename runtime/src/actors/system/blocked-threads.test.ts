// The decision alone. Real threads block in `cluster-api/src/stateful/failures/blocked-threads.test.ts`.
import t from 'tap'
import type { Address } from '../api/address.ts'
import type { ActorEvent } from '../api/events.ts'
import { ThreadTable } from '../transport/thread-table.ts'
import { BlockedThreads } from './blocked-threads.ts'
import { Directory } from './directory.ts'

const ENDS_AT_ONCE = /10000 ms.*'blockedTimeout'/
const COUNTER: Address = {
  name: 'counter',
  id: 'a',
  messages: [],
  capacity: 1,
  overflow: 'block',
  isPool: false,
  targets: [{ worker: 1, key: '1' }],
}

function start(handlerTimeoutMs = 300_000, blockedTimeoutMs?: number) {
  const events: ActorEvent[] = []
  const table = new ThreadTable(ThreadTable.allocate(), 1)
  const directory = new Directory()
  directory.add(COUNTER)
  const clock = { now: () => 0, timestamp: () => 0 }
  const report = (event: ActorEvent) => void events.push(event)
  const main = { table, clock, handlerTimeoutMs, report }
  const blocked = new BlockedThreads(main, directory, blockedTimeoutMs)
  const after = (forMs: number, sinceMs = 0) => blocked.reasonToEnd(1, { sinceMs, forMs })
  return { events, table, blocked, after }
}

t.test('plain code is reported once for each block, and gets handlerTimeout', async (t) => {
  const { events, after } = start()
  t.same([after(10_001), after(300_000)], [undefined, undefined])
  t.same(events, [{ type: 'workerBlocked', worker: 1, blockedMs: 10_001, limitMs: 300_000 }])
  t.match(after(300_001), /300000 ms.*'handlerTimeout'/)
  after(10_001, 400_000)
  t.equal(events.length, 2)
})

t.test("a partition's code ends its thread, unless a plain handler may be the cause", async (t) => {
  const { table, after } = start()
  table.countPendingPartitionCalls(1)
  t.match(after(10_001), ENDS_AT_ONCE)
  table.countOtherHandlers(1)
  t.equal(after(10_001), undefined)
  table.countRunningPartitionCalls(1)
  t.match(after(10_001), ENDS_AT_ONCE)
})

t.test('a thread ends at once if no state would be lost', async (t) => {
  const [partitions, stopping] = [start(), start()]
  partitions.blocked.partitionNames.add(COUNTER.name)
  stopping.blocked.forceStop(COUNTER, new Promise(() => {}), () => t.fail('spared'))
  t.match([partitions.after(10_001), stopping.after(10_001)], [ENDS_AT_ONCE, ENDS_AT_ONCE])
})

t.test('a stop learns that its thread is spared for another actor', async (t) => {
  const { blocked, after } = start()
  let spared = 0
  const other = { ...COUNTER, id: 'b', targets: [{ worker: 1, key: '2' }] }
  blocked.forceStop(other, new Promise(() => {}), () => spared++)
  t.same([after(10_001), spared], [undefined, 1])
})

t.test("the user's limits decide", async (t) => {
  t.match(start(300_000, 2000).after(2001), /2000 ms.*'blockedTimeout'/)
  t.match(start(2000).after(10_001), /10000 ms.*'handlerTimeout'/)
  t.equal(start(Number.POSITIVE_INFINITY).after(1e12), undefined)
})

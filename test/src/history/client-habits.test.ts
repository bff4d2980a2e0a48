// What real clients do only at times, request by request in virtual time, with the whole history that it must give.
import { Cluster, type HistoryEvent } from '@actorlog/broker'
import { fetchApi, metadataApi } from '@actorlog/protocol/client'
import t from 'tap'
import { CLUSTER_ID, OPTIONS, until, world } from '../scenarios/fixtures/virtual-cluster.ts'
import { Account, range } from './account.ts'
import { Caller, eventually, type Setting } from './caller.ts'
import { Group } from './group.ts'
import { Member } from './member.ts'
import { createTopic, offsetAt } from './topics.ts'
import { write as writeWith } from './writers.ts'

async function clientsOf(setting: Setting) {
  const writer = new Caller(setting, 'writer')
  const [place] = await createTopic(writer, 'orders', false, {})
  if (place === undefined) throw new Error('the topic has no partition')
  return {
    ...setting,
    writer,
    place,
    /** Each has its own connections. */
    caller: () => new Caller(setting, 'shop'),
    write: () => writeWith(writer, place),
    async join(protocol: 'consumer' | 'classic' = 'consumer') {
      const group = new Group('billing', protocol)
      const member = new Member(new Caller(setting, 'shop'), group, [place], 'A'.repeat(22))
      await eventually(setting, 'a partition', async () => member.assigned?.length === 1)
      await group.fetchOffset(member.caller, place)
      return {
        member,
        commit: (offset: number) => group.commit(member.caller, place, offset, member),
      }
    },
    async fetch(caller: Caller, fetchOffset: number, fields: object = {}) {
      const topics = [
        { ...place, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 50_000 }] },
      ]
      return (
        await caller.call(place, fetchApi, 13, { maxWaitMs: 30, minBytes: 1, topics, ...fields })
      ).response
    },
  }
}

async function play(steps: (clients: Awaited<ReturnType<typeof clientsOf>>) => Promise<unknown>) {
  const { system, doors, host } = await world(1, { nodes: ['broker-1'] })
  const history = { ignoredClients: [], hasRunTotals: true }
  const properties = { 'offsets.topic.num.partitions': '1' }
  const cluster = await until(
    system,
    Cluster.start(host, CLUSTER_ID, { ...OPTIONS, brokers: 1, properties, history }),
  )
  const setting: Omit<Setting, 'fail'> = {
    cluster,
    sockets: doors.sockets,
    account: new Account(),
    timing: 'default',
    sharesIds: false,
    sharesConnections: false,
    now: () => doors.clock.timestamp(),
    sleep: (ms) => new Promise((resolve) => doors.timer(ms, resolve)),
    pick: <T>(choices: readonly T[]) => choices[0] as T,
  }
  try {
    await until(
      system,
      new Promise((resolve, fail) =>
        clientsOf({ ...setting, fail })
          .then(steps)
          .then(resolve, fail),
      ),
    )
    const {
      history: { events },
      activity,
    } = await until(system, cluster.history.read('run'))
    return { events, lines: events.flatMap(lineOf), repeats: activity?.repeats }
  } finally {
    await cluster.close({ now: true })
  }
}

function lineOf(event: HistoryEvent): string[] {
  if (event.kind === 'positioned') return [`at ${event.offset}`]
  if (event.kind === 'below-minimum') return [`waits at ${event.offset} for ${event.minBytes}`]
  if (event.kind === 'connection-stalled') return [`no ${event.stage} x${event.times ?? 1}`]
  if (event.kind === 'metadata-unfollowed') return [event.address]
  if (event.kind !== 'sent') return []
  const { group = 'nobody', firstOffset, lastOffset, isAgain, isRefetch } = event
  return [
    `${group} ${firstOffset}-${lastOffset}${isAgain ? ' again' : ''}${isRefetch ? ' refetch' : ''}`,
  ]
}

for (const between of ['nothing', 'a commit', 'a write', 'its leave']) {
  t.test(
    `the Java consumer's repeated Fetch has no event and no fact, after ${between}`,
    async (t) => {
      const { lines, repeats } = await play(async ({ write, join, fetch, writer }) => {
        await write()
        const { member, commit } = await join()
        const { sessionId } = await fetch(member.caller, 0, { sessionEpoch: 0 })
        if (between === 'a commit') await commit(1)
        if (between === 'a write') await write()
        if (between === 'its leave') {
          // Its connections outlast its membership.
          member.caller.close = () => {}
          await member.end('leave', writer)
        }
        const repeated = await fetch(member.caller, 0, { sessionId, sessionEpoch: 1, topics: [] })
        t.ok(
          repeated.responses[0]?.partitions[0]?.records?.length,
          'the broker has sent the record twice',
        )
        await fetch(member.caller, 1, { sessionId, sessionEpoch: 2 })
      })
      t.same(lines, [between === 'a write' ? 'billing 0-1' : 'billing 0-0'])
      t.same(repeats, [])
    },
  )
}

for (const [protocol, refetches] of [
  ['classic', ['0-1']],
  ['consumer', ['1-1']],
] as const) {
  t.test(`a ${protocol} member that retries each record once is seen`, async (t) => {
    const { lines } = await play(async ({ write, join, fetch }) => {
      const { member } = await join(protocol)
      const { sessionId } = await fetch(member.caller, 0, { sessionEpoch: 0 })
      for (const offset of [0, 1]) {
        await write()
        for (const n of [1, 2])
          await fetch(member.caller, offset, { sessionId, sessionEpoch: 2 * offset + n })
      }
    })
    t.same(
      lines.filter((it) => it.endsWith('refetch')),
      refetches.map((it) => `billing ${it} refetch`),
    )
  })
}

t.test('a consumer that stays at one offset of its session is seen', async (t) => {
  const { lines } = await play(async ({ write, join, fetch }) => {
    await write()
    const { member } = await join()
    const { sessionId } = await fetch(member.caller, 0, { sessionEpoch: 0 })
    for (const sessionEpoch of [1, 2]) await fetch(member.caller, 0, { sessionId, sessionEpoch })
  })
  t.same(lines, ['billing 0-0', 'billing 0-0 refetch'])
})

t.test(
  'of the records that a member fetches twice, only the committed are sent again',
  async (t) => {
    const { lines } = await play(async ({ write, join, fetch }) => {
      for (const _ of range(0, 2)) await write()
      const { member, commit } = await join()
      await fetch(member.caller, 0)
      await commit(1)
      await fetch(member.caller, 0)
    })
    t.same(lines, ['billing 0-2', 'billing 0-0 again', 'billing 1-2 refetch'])
  },
)

t.test('a member that fetches over two connections has one range, until it skips', async (t) => {
  const { lines } = await play(async ({ write, join, fetch, caller }) => {
    const [{ member }, extra] = [await join(), caller()]
    for (const offset of range(0, 5)) {
      await write()
      await (offset % 2 ? fetch(extra, offset, { maxWaitMs: 0 }) : fetch(member.caller, offset))
      if (offset === 3) await fetch(member.caller, offset)
    }
    await fetch(extra, 5, { maxWaitMs: 0 })
    await write()
    await fetch(member.caller, 7)
  })
  t.same(lines, ['billing 0-5', 'at 7'])
})

t.test('two readers with one client id have one range each, by their connections', async (t) => {
  const { lines, events } = await play(async ({ write, fetch, caller }) => {
    const readers = [caller(), caller()]
    for (const reader of readers) await fetch(reader, 0)
    for (const offset of range(0, 9)) {
      await write()
      for (const reader of readers) await fetch(reader, offset)
    }
  })
  t.same(lines, ['at 0', 'at 0', 'nobody 0-9', 'nobody 0-9'])
  t.equal(new Set(events.filter((it) => it.kind === 'sent').map((it) => it.connection)).size, 2)
})

t.test(
  'a Fetch below its minimum has an event while it waits, or if it has waited long',
  async (t) => {
    const { lines } = await play(async ({ write, fetch, caller, sleep, fail }) => {
      const reader = caller()
      await fetch(reader, 0, { minBytes: 9_000, maxWaitMs: 1_500 })
      for (const [offset, maxWaitMs] of [500, 1_500].entries()) {
        await write()
        await fetch(reader, offset, { minBytes: 9_000, maxWaitMs })
      }
      fetch(reader, 2, { minBytes: 9_000, maxWaitMs: 30_000 }).catch(fail)
      await write()
      await sleep(100)
    })
    t.same(lines, [
      'at 0',
      'nobody 0-0',
      'waits at 1 for 9000',
      'nobody 1-1',
      'waits at 2 for 9000',
    ])
  },
)

t.test(
  'a silent connection has an event; a check of the port and a late request have none',
  async (t) => {
    const { lines } = await play(async ({ caller, sleep }) => {
      const [silent, check, late] = [caller(), caller(), caller()]
      for (const it of [silent, check, late]) await it.connection('any')
      check.close()
      await sleep(3_000)
      await late.call('any', metadataApi, 12, { topics: [{ name: 'orders' }] })
    })
    t.same(lines, ['no request x1'])
  },
)

for (const [waitMs, timeoutMs] of [
  [5_000, undefined],
  [21_000, 20_000],
] as const) {
  t.test(`a member that leaves ${waitMs} ms after its last records`, async (t) => {
    const { events } = await play(async ({ write, join, fetch, sleep, writer }) => {
      await write()
      const { member } = await join()
      await fetch(member.caller, 0)
      await sleep(waitMs)
      await member.end('leave', writer)
    })
    t.strictSame(
      events.flatMap((it) => (it.kind === 'left' ? [it.timeoutMs] : [])),
      [timeoutMs],
    )
  })
}

t.test('a member that has asked for the end goes on there over a new connection', async (t) => {
  const { lines } = await play(async ({ write, join, fetch, caller, place }) => {
    await write()
    const { member } = await join()
    const [first, second] = [caller(), caller()]
    // A producer shares the member's client id, so the id alone cannot name the member.
    await writeWith(member.caller, place)
    await offsetAt(member.caller, place, 'end')
    await fetch(first, 0)
    await fetch(first, 2)
    first.close()
    await fetch(second, 2)
    await write()
    await fetch(second, 2)
  })
  t.same(lines, ['billing 0-2'])
})

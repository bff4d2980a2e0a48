// Patterns, summaries, and an inspector on a system in virtual time.
import t from 'tap'
import { actorKind } from '../kinds.ts'
import { SimulatedSystem } from '../simulated/simulated-system.ts'
import { matchesPattern } from './pattern.ts'
import { summaryOf } from './summary.ts'

t.test('a pattern is a kind, or the end of a path', async (t) => {
  const matches = (pattern: string) => matchesPattern(pattern, 'node-1.2/pool/job-3.14', 'worker')
  const yes = ['*', 'worker', 'job-3', 'job-3.14', 'node-1/pool/job-3', 'node-1.2/*', 'node-1/*-3']
  const no = ['job', 'ob-3', 'pool', 'node-1', 'node-1.1/*', 'job-3.1', 'job-3*3.14', '.*']
  t.same(yes.filter(matches), yes)
  t.same(no.filter(matches), [])
  t.equal(matchesPattern(`${'*a'.repeat(200)}*b`, 'a'.repeat(250), 'kind'), false)
})

t.test('a summary shows numbers and names, and no other text or bytes', async (t) => {
  const value = {
    topic: 'orders',
    offsets: [1n, 2n ** 60n, Number.POSITIVE_INFINITY],
    configs: [{ name: 'ssl.key.password', value: 'hunter2' }],
    pairs: [['sasl.jaas.config', 'hunter2']],
    tokenId: 'hunter2',
    records: Buffer.from('hunter2'),
    users: new Map([['alice', 'hunter2']]),
  }
  t.strictSame(summaryOf(value, 100), {
    topic: 'orders',
    offsets: [1, '1152921504606846976', 'Infinity'],
    configs: [{ name: 'ssl.key.password', value: '<hidden>' }],
    pairs: [['<hidden>', '<hidden>']],
    tokenId: '<hidden>',
    records: '<7 bytes>',
    users: '<Map of 1>',
  })
})

t.test('a summary is bounded, also of a cycle', async (t) => {
  const cycle: { name: string; all: object[] } = { name: 'x'.repeat(1e6), all: [] }
  cycle.all = new Array(100_000).fill(cycle)
  t.ok(JSON.stringify(summaryOf(cycle, 64)).length < 64 * 300)
})

interface Adder {
  add(message: { readonly by: number }): void
}

const adder = actorKind<Adder>({
  name: 'adder',
  create: () => {
    let total = 0
    return {
      receive: ({ by }) => {
        total += by
      },
      inspect: () => ({ total }),
    }
  },
})

async function started() {
  const system = await SimulatedSystem.start({ kinds: [adder], seed: 1 })
  t.teardown(() => system.close())
  const ref = await system.spawn(adder, undefined, { name: 'a' })
  const add = (by: number) => {
    system.tell(ref, { type: 'add', by })
    system.run(system.nowMs + 10)
  }
  add(1)
  return { system, add, inspector: system.inspector('local') }
}

t.test('a stalled actor keeps its messages until the stall ends', async (t) => {
  const { system, add, inspector } = await started()
  await inspector.stall('a', 1000)
  add(2)
  add(4)
  t.match(await inspector.detail('a'), { status: 'stalled', mailbox: 2, state: { total: 1 } })
  system.run(system.nowMs + 1000)
  t.match(await inspector.detail('a'), { status: 'running', received: 3, state: { total: 7 } })
})

t.test('a crash ends a stall, and the next instance gets the mailbox', async (t) => {
  const { system, add, inspector } = await started()
  await inspector.stall('a', 60_000)
  add(2)
  await inspector.crash('a')
  system.run(system.nowMs + 10)
  t.match(await inspector.detail('a'), { status: 'restarting', mailbox: 1 })
  system.run(system.nowMs + 1000)
  t.match(await inspector.detail('a'), { status: 'running', restarts: 1, state: { total: 2 } })
})

t.test('a trace counts what does not fit, and ends when nobody polls', async (t) => {
  const { system, add, inspector } = await started()
  const poll = () => inspector.pollTrace(1, { pattern: 'adder' })
  await poll()
  for (let by = 0; by < 300; by++) add(by)
  const { entries, dropped } = await poll()
  t.match(entries[5], { path: 'a', type: 'add', fields: { by: 5 } })
  t.same([entries.length, dropped], [256, 44])
  system.run(system.nowMs + 11_000)
  add(1)
  t.same(await poll(), { entries: [], dropped: 0 })
})

// When a failure counts as a blocked key, in virtual time.

import { topic } from '@actorlog/client'
import { codec } from '@actorlog/cluster-api/schemas'
import { withSystem } from '@actorlog/cluster-api/test'
import { entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { checkPrograms } from './program-checks.ts'

const TIMEOUT_MS = 30_000
const input = topic('sales', { key: codec.string, value: codec.json<number>(), partitions: 1 })

/** Each value is the number of attempts that fail for it. */
function programs(backoff: '2s' | '1h') {
  const failed = new Map<string, number>()
  const attempt = (id: string, failures: number): void => {
    const count = (failed.get(id) ?? 0) + 1
    failed.set(id, count)
    if (count <= failures) throw new Error('no rate')
  }
  const retry = { backoff }
  const sums = processor('sums', {
    input,
    retry,
    process: (_, { key, value }) => attempt(`key ${key}`, value),
  })
  const till = entity('till', {
    partitions: 1,
    retry,
    on: { pay: (_, failures: number) => attempt('till', failures) },
  })
  return { sums, till, options: { run: [sums, till], topics: [input] } }
}

const HEALTHY = [{ status: 'ok', detail: '2, no blocked keys' }]
const BLOCKED = [
  { status: 'failed', detail: 'the entity till has 1 blocked id' },
  { status: 'failed', detail: 'the processor sums has 1 blocked key' },
]

for (const [name, backoff, failures, expected] of [
  ['a failure that its retry overcomes is no problem', '2s', 1, HEALTHY],
  ['a failure that has just begun and goes on is one', '2s', 99, BLOCKED],
  ['so is a failure whose retry is far away', '1h', 1, BLOCKED],
] as const) {
  t.test(name, async (t) => {
    const { till, options } = programs(backoff)
    await withSystem(options, async ({ cluster, system, advance }) => {
      await cluster.producer().send(input, { key: 'north', value: failures })
      await system.entity(till, 'ada').tell.pay(failures)
      await advance('500ms')
      const findings = checkPrograms(cluster, TIMEOUT_MS)
      await advance('10s')
      t.match(await findings, expected)
    })()
  })
}

t.test('failures that overlap and each pass are no problem', async (t) => {
  const { sums } = programs('2s')
  await withSystem({ run: [sums], topics: [input] }, async ({ cluster, advance }) => {
    const producer = cluster.producer()
    let findings: ReturnType<typeof checkPrograms> | undefined
    for (let second = 0; second < 12; second++) {
      await producer.send(input, { key: `k${second}`, value: 1 })
      await advance('1s')
      findings ??= checkPrograms(cluster, TIMEOUT_MS)
    }
    t.match(await findings, [{ status: 'ok' }])
  })()
})

t.test("an ordinary group's own topic with the name of a changelog is not read", async (t) => {
  const own = topic('billing-changelog', { key: codec.string, value: codec.string, partitions: 1 })
  await withSystem({ topics: [input, own] }, async ({ cluster }) => {
    await cluster.admin.alterGroupOffsets('billing', [{ topic: 'sales', partition: 0, offset: 0n }])
    const { restore } = t.capture(cluster.admin, 'listOffsets', async () => [])
    t.same(await checkPrograms(cluster, TIMEOUT_MS).finally(restore), [])
  })()
})

t.test('a changelog without a leader is not called healthy', async (t) => {
  const { sums } = programs('1h')
  await withSystem({ run: [sums], topics: [input] }, async ({ cluster, advance }) => {
    await cluster.producer().send(input, { key: 'north', value: 1 })
    await advance('10s')
    // With `onUnavailable`, this is the result for partitions without a leader.
    const { restore } = t.capture(cluster.admin, 'listOffsets', async () => [])
    const findings = await checkPrograms(cluster, TIMEOUT_MS).finally(restore)
    t.match(findings, [{ status: 'warning', detail: /sums has an unknown number of blocked keys/ }])
  })()
})

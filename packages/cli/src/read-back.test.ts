// Commands and routes that read their change back show the new state, while brokers are kept from learning of it.
import { join } from 'node:path'
import { eventually } from '@actorlog/assert/eventually'
import { awaitMetadata } from '@actorlog/broker'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(180_000)

const cluster = await Cluster.start({
  brokers: 3,
  port: 'auto',
  timing: 'kafka',
  console: true,
})
t.teardown(() => cluster.close())
const { admin } = cluster
const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)

async function route(method: string, path: string, body?: object) {
  const headers = { authorization: `Bearer ${cluster.http.token}` }
  const options = { method, headers, body: JSON.stringify(body) ?? null }
  return await (await fetch(`${cluster.http.url}/v1/console/${path}`, options)).json()
}

/** A broker's root actor applies the metadata. While it is stalled, clients get the old state. */
async function holdBack(...brokers: number[]) {
  await awaitMetadata(cluster.ownBrokers)
  const stalls = await Promise.all(brokers.map((id) => cluster.actors.stall(`broker-${id}`, '1m')))
  return {
    [Symbol.asyncDispose]: async () => void (await Promise.all(stalls.map((it) => it.heal()))),
  }
}

/** Holds the brokers back until the change has ended, or has asked broker 3 for the old state many times. */
async function whileBehind<T>(api: string, change: () => Promise<T>, brokers = [1, 2, 3]) {
  await using _held = await holdBack(...brokers)
  const target = { calls: { api, broker: 'broker-3' } }
  await using reads = await cluster.chaos.inject({
    kind: 'delayed-answer',
    target,
    params: { ms: 10 },
  })
  let hasEnded = false
  const result = change().finally(() => {
    hasEnded = true
  })
  await eventually(() => hasEnded || reads.fired >= 12)
  return { result, hasWaited: !hasEnded }
}

await admin.createTopics({ name: 'orders', partitions: 1 })

t.test('commands print the settings that they have changed', async (t) => {
  for (const [words, stdout] of Object.entries({
    'config set -t orders retention.ms=1000001': /^retention.ms +1000001 +DYNAMIC_TOPIC/m,
    'topic config orders retention.ms=1000002': /^retention.ms +1000002 +DYNAMIC_TOPIC/m,
    'config set -t orders --delete retention.ms': /^retention.ms +604800000 +DEFAULT/m,
    'config set -t orders min.cleanable.dirty.ratio=0.250': / 0.25 +DYNAMIC_TOPIC/,
    'config set log.retention.bytes=5000000': / 5000000 +DYNAMIC_DEFAULT_BROKER/,
    'config set --broker 3 log.retention.bytes=6000000': / 6000000 +DYNAMIC_BROKER/,
    'config set -g billing consumer.session.timeout.ms=50000': / 50000 +GROUP/,
  })) {
    const { result } = await whileBehind('DescribeConfigs', () => run(...words.split(' ')))
    t.match(await result, { code: 0, stdout, stderr: /^on the cluster at \S+\n$/ }, words)
  }
})

t.test("the console's routes respond when the last broker shows their change", async (t) => {
  for (const [api, method, path, body] of [
    ['Metadata', 'POST', 'topics', { name: 'made', partitions: 1, replicas: 1 }],
    ['DescribeConfigs', 'PUT', 'topics', { topic: 'made', config: { 'retention.ms': '7' } }],
    ['Metadata', 'PUT', 'topics', { topic: 'made', partitions: 2 }],
    ['Metadata', 'DELETE', 'topics?topic=made'],
  ] as const) {
    const { result, hasWaited } = await whileBehind(api, () => route(method, path, body), [3])
    t.ok(hasWaited, `${method} ${JSON.stringify(body)}`)
    if (method === 'POST') t.match(await result, [{ name: 'made', warnings: undefined }])
    else t.strictSame(await result, { done: true })
  }
})

t.test('a restore commits its offsets when every coordinator knows the topic', async (t) => {
  const file = join(t.testdir(), 'saved.gz')
  await cluster.producer().send('orders', { value: 'paid' })
  const groups = ['a', 'b', 'c']
  for (const group of groups)
    await admin.alterGroupOffsets(group, [{ topic: 'orders', partition: 0, offset: 1n }])
  t.match(await run('snapshot', 'save', file), { code: 0 })
  const restore = () => run('snapshot', 'restore', file, '--yes')
  t.match(await (await whileBehind('Metadata', restore, [3])).result, { code: 0 })
  t.match(
    await admin.describeGroups(groups),
    groups.map(() => ({ offsets: [{ committed: 1n }] })),
  )
})

t.test('a broker that stays behind is named, and its old value is not printed', async (t) => {
  await using _held = await holdBack(3)
  const warning = 'the change was made, but broker 3 does not show it yet'
  const stderr = new RegExp(`^on the cluster at \\S+\nwarning: ${warning}\n$`)
  const results = await Promise.all([
    run('config', 'set', '-t', 'orders', 'retention.ms=1000003'),
    run('config', 'set', '--broker', '3', 'log.retention.bytes=7000000'),
    route('PUT', 'topics', { topic: 'orders', config: { 'segment.ms': '1000004' } }),
  ])
  t.match(results, [
    { code: 0, stdout: / 1000003 /, stderr },
    { code: 0, stdout: '', stderr },
    { done: true, warnings: [warning] },
  ])
})

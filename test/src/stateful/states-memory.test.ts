// `states` lists far more than fits into the heap of its process, from a changelog that has each key twice.
import { execFile } from 'node:child_process'
import { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { searchSize } from '@actorlog/assert/long-tests'
import { Cluster, codec, topic } from 'actorlog'
import { processor, System } from 'actorlog/actors'
import t from 'tap'

t.setTimeout(900_000)

const HEAP_MIB = 128
const KEYS = searchSize(15_000, 1_000_000)
const TEXT_BYTES = searchSize(10_000, 50)

t.test(`${KEYS} keys in a heap of ${HEAP_MIB} MiB`, async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  const input = topic('input', { key: codec.string, value: codec.string, partitions: 1 })
  const changelog = topic('counts-changelog', { key: codec.string, value: codec.bytes })
  await cluster.admin.createTopics([input])
  const counts = processor('counts', {
    input,
    topics: { changelog: { 'min.compaction.lag.ms': 3_600_000 } },
    state: () => ({ n: 0, text: 'x'.repeat(TEXT_BYTES) }),
    process: (state) => state.n++,
  })
  await using system = await System.start({ workers: 0, cluster })
  const job = await system.run(counts)
  // The processor stores the states 1 and 2. Copying those to all keys is much quicker than processing each key.
  const producer = cluster.producer()
  await producer.sendBatch(
    input,
    ['k0', 'k1', 'k1'].map((key) => ({ key, value: '' })),
  )
  await eventually(async () => (await job.get('k1'))?.n === 2, { intervalMs: 0 })
  await job.close()
  const stored = new Map<
    string,
    { value: Uint8Array | null; headers: (readonly [string, Uint8Array | null])[] }
  >()
  for await (const { key, value, headers } of cluster.consumer({
    topics: changelog,
    from: 'earliest',
  })) {
    stored.set(key, { value, headers: [...headers] })
    if (key === 'progress' && JSON.parse(`${value}`).offset === '3') break
  }
  function* copies(of: string) {
    for (let at = 0; at < KEYS; at++) yield { ...stored.get(of), key: `all:k${(at * 7919) % KEYS}` }
  }
  await producer.sendAll(changelog, copies('all:k0'))
  await producer.sendAll(changelog, copies('all:k1'))
  const program = fileURLToPath(new URL('fixtures/list-states.ts', import.meta.url))
  const args = [`--max-old-space-size=${HEAP_MIB}`, program, cluster.bootstrapServers]
  const { stdout } = await promisify(execFile)(execPath, args)
  t.same(JSON.parse(stdout), { keys: KEYS, sum: 2 * KEYS, isAscending: true })
})

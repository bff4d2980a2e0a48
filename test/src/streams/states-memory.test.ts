// `states` lists far more than fits into the heap of its process, from a changelog that has each key twice.
import { execFile } from 'node:child_process'
import { execPath } from 'node:process'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { searchSize } from '@actorlog/assert/long-tests'
import { Cluster, codec, topic } from 'actorlog'
import { processor, System } from 'actorlog/actors'
import t from 'tap'

t.setTimeout(900_000)

const HEAP_MIB = 100
const [KEYS, TEXT_BYTES] = searchSize([30_000, 5000], [1_000_000, 50]) as [number, number]

async function isProcessed({ admin }: Cluster, count: number): Promise<boolean> {
  const [group] = await admin.describeGroups(['counts'], { lag: 'offsets' })
  return group?.offsets[0]?.committed === BigInt(count)
}

t.test(`${KEYS} keys in a heap of ${HEAP_MIB} MiB`, async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  const input = topic('input', { key: codec.string, value: codec.string, partitions: 1 })
  await cluster.admin.createTopics([input])
  const counts = processor('counts', {
    input,
    topics: { changelog: { 'min.compaction.lag.ms': 3_600_000 } },
    state: () => ({ n: 0, text: 'x'.repeat(TEXT_BYTES) }),
    process: (state) => state.n++,
  })
  await using system = await System.start({ workers: 0, cluster })
  const job = await system.run(counts)
  for (const round of [1, 2]) {
    const records = Array.from({ length: KEYS }, (_, at) => ({
      key: `k${(at * 7919) % KEYS}`,
      value: '',
    }))
    await cluster.producer().sendAll(input, records)
    while (!(await isProcessed(cluster, round * KEYS))) await setTimeout(100)
  }
  await job.close()
  const program = fileURLToPath(new URL('fixtures/list-states.js', import.meta.url))
  const args = [`--max-old-space-size=${HEAP_MIB}`, program, cluster.bootstrapServers]
  const { stdout } = await promisify(execFile)(execPath, args)
  t.same(JSON.parse(stdout), { keys: KEYS, sum: 2 * KEYS, isAscending: true })
})

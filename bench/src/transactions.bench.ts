// Small transactions per second on three brokers: each writes two records of 100 bytes to two partitions with three
// replicas, and commits. One producer shows the latency of the protocol, sixteen the cost. With another cluster in the
// same run, the figures that matter are the ratios:
//
//   node bench/dist/transactions.bench.js --against 127.0.0.1:29092
import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Client, type Producer } from '@actorlog/client'
import { bench, type Figure } from './bench.ts'
import { StartedCluster } from './started-cluster.ts'

const PARTITIONS = 6
const PRODUCERS = [1, 16]
const ROUND_MS = 2_000
const VALUE = new Uint8Array(100)

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    gate: { type: 'boolean' },
    'warm-up': { type: 'string', default: '10' },
  },
})

async function commitsPerSecond(producers: readonly Producer[], topic: string): Promise<number> {
  const begun = performance.now()
  let commits = 0
  const commitAll = async (producer: Producer, first: number): Promise<void> => {
    for (let at = first; performance.now() - begun < ROUND_MS; at += 1) {
      const transaction = await producer.transaction()
      for (const partition of [at % PARTITIONS, (at + 1) % PARTITIONS]) {
        void transaction.send(topic, { partition, value: VALUE })
      }
      await transaction.commit()
      commits += 1
    }
  }
  await Promise.all(producers.map(commitAll))
  return (1000 * commits) / (performance.now() - begun)
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
const cluster = await StartedCluster.start(home, ['--dir', join(home, 'data')])
const topic = `transaction-bench-${randomUUID()}`
const admins: Client[] = []
const clients: Client[] = []
try {
  const figures: Record<string, Figure> = {}
  for (const [name, servers] of [
    ['ours', cluster.bootstrapServers],
    ['theirs', values.against],
  ] as const) {
    if (servers === undefined) continue
    const admin = await Client.connect(servers)
    await admin.admin.createTopics({ name: topic, partitions: PARTITIONS, replicas: 3 })
    admins.push(admin)
    const producers: Producer[] = []
    // Connections of its own for each, since Apache Kafka serves one request of a connection at a time.
    for (let at = 0; at < Math.max(...PRODUCERS); at++) {
      const client = await Client.connect(servers)
      clients.push(client)
      producers.push(client.producer({ transactionalId: `${topic}-${at}` }))
    }
    await Promise.all(producers.map((producer) => producer.initTransactions()))
    for (const count of PRODUCERS) {
      const round = (): Promise<number> => commitsPerSecond(producers.slice(0, count), topic)
      figures[`${name} ${count}`] = { unit: 'transactions/s', round }
    }
  }
  await bench({
    name: 'transactions',
    figures,
    ratios: Object.fromEntries(
      PRODUCERS.map((it) => [`${it} at a time`, [`ours ${it}`, `theirs ${it}`]]),
    ),
    warmUpRounds: Number(values['warm-up']),
    rounds: 5,
    gates: (results) =>
      PRODUCERS.flatMap((count) => {
        const [ours, theirs] = [results[`ours ${count}`], results[`theirs ${count}`]]
        if (ours === undefined || theirs === undefined) return []
        const name = `transactions per second, ${count} at a time, against the other cluster`
        return [{ name, value: ours.median / theirs.median, atLeast: 3 }]
      }),
  })
} finally {
  for (const { admin } of admins) await admin.deleteTopics([topic])
  await Promise.all([...admins, ...clients].map((client) => client.close()))
  await cluster.stop()
  rmSync(home, { recursive: true })
}

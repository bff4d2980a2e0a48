// The worst of `conditions`, a delay of a second each way, for our client beside Kafka's Java client, and for a
// processor beside Kafka Streams. All have their default settings, and share one live broker. Both sides mostly wait,
// so they run at the same time and need no warm-up.
//
//   node bench/dist/conditions-java.bench.js [--loads producer,consumer,map,by-key,join] [--delay 1000]
//     [--records 200000]
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import { Cluster } from 'actorlog'
import { ApacheKafka } from './apache-kafka.ts'
import { Backlog } from './backlog.ts'
import { bench, type Figure } from './bench.ts'
import { ClientProcess } from './client-processes.ts'
import { kafkaStreams } from './kafka-streams.ts'
import { atExit } from './processes.ts'
import { loadsIn } from './processor-loads.ts'
import { ProcessorProcess } from './processor-process.ts'

/** What the clients' programs call these loads. */
const WORKLOADS = {
  producer: { ours: 'arrays', theirs: 'defaults' },
  consumer: { ours: 'records', theirs: 'records' },
}
/** The Java producer fills its buffer of 32 MiB in this time, and is then timed until that is empty. */
const PRODUCE_MS = 1000
const CLIENT_PARTITIONS = 6

const { values } = parseArgs({
  options: {
    delay: { type: 'string', default: '1000' },
    loads: { type: 'string', default: 'producer,consumer,map,by-key,join' },
    records: { type: 'string', default: '200000' },
  },
})
const records = Number(values.records)
const wanted = values.loads.split(',')
const others = wanted.filter((name) => !(name in WORKLOADS))
const processorLoads = others.length === 0 ? [] : loadsIn(others.join())
const missing = ApacheKafka.missing()
if (missing !== undefined) {
  process.stderr.write(`skipped Java's client and Kafka Streams: ${missing}\n`)
  process.exit()
}
const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
atExit(() => rmSync(home, { recursive: true, force: true, maxRetries: 10 }))
const figures: Record<string, Figure> = {}
const ratios: Record<string, readonly [string, string]> = {}

/** A side that fails has no figure, and a line says why. */
async function compare(
  load: string,
  rateOf: (side: 'ours' | 'theirs') => Promise<number>,
): Promise<void> {
  const measure = async (side: 'ours' | 'theirs'): Promise<void> => {
    const rate = await rateOf(side).catch((error: unknown) => {
      process.stderr.write(`${side} ${load} has failed: ${error}\n`)
      if (side === 'ours') process.exitCode = 1
      return Number.NaN
    })
    process.stderr.write(`${side} ${load}: ${Math.round(rate)} records/s\n`)
    figures[`${side} ${load}`] = { unit: 'records/s', round: () => rate }
  }
  await Promise.all([measure('ours'), measure('theirs')])
  ratios[load] = [`ours ${load}`, `theirs ${load}`]
}

async function compareClients(servers: string): Promise<void> {
  const loads = Object.entries(WORKLOADS).filter(([load]) => wanted.includes(load))
  if (loads.length === 0) return
  const sides = {
    ours: ClientProcess.start('actorlog', servers, home),
    theirs: await ClientProcess.startJava(servers, home),
  }
  for (const [load, workloads] of loads)
    await compare(load, async (side) => {
      const run = await sides[side]?.run(workloads[side], load, PRODUCE_MS, records)
      return run === undefined ? Number.NaN : run.records / run.seconds
    })
  await Promise.all([sides.ours?.stop(), sides.theirs?.stop()])
}

async function compareProcessors(servers: string, backlog: Backlog): Promise<void> {
  if (processorLoads.length === 0) return
  using ours = await ProcessorProcess.start(servers)
  using theirs = await kafkaStreams(servers, home)
  for (const load of processorLoads)
    await compare(load, async (side) => {
      const { seconds } = await backlog.run({ ours, theirs }[side], load)
      return backlog.records / seconds
    })
}

await using cluster = await Cluster.start({ brokers: 1, port: 'auto' })
const servers = cluster.bootstrapServers
await cluster.admin.createTopics(
  Object.keys(WORKLOADS).map((name) => ({ name, partitions: CLIENT_PARTITIONS })),
)
const value = new Uint8Array(100)
await cluster.producer().sendAll(
  'consumer',
  Array.from({ length: records }, (_, at) => ({ partition: at % CLIENT_PARTITIONS, value })),
)
await using backlog = await Backlog.write(servers, records, processorLoads)
await using _delay = await cluster.chaos.link(1, 'clients').delay(Number(values.delay))
await compareClients(servers)
await compareProcessors(servers, backlog)
const details = { records, delayMs: Number(values.delay) }
await bench({ name: 'conditions-java', figures, ratios, warmUpRounds: 0, rounds: 1, details })

// How much three brokers take and give, and what a gigabyte costs them in CPU seconds. With another cluster in the
// same run the figures that matter are ratios:
//
//   node bench/dist/load.bench.js --against 127.0.0.1:29092 --pids 4711,4712,4713
//
// With --hooks the other cluster is ours without fault hooks, which shows what they cost while none is armed.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Client } from '@actorlog/client'
import { bench, type Figure } from './bench.ts'
import { LoadedTopic } from './loads.ts'
import { cpuSeconds } from './processes.ts'
import { StartedCluster } from './started-cluster.ts'

const MEGABYTE = 1_000_000
const BIG = { totalBytes: 300 * MEGABYTE, batchBytes: 131_072, inFlight: 5 }
const SMALL = { totalBytes: 100 * MEGABYTE, batchBytes: 16_384, inFlight: 20 }
const RECORD_BYTES = 100
const THROUGH_COUNT = 500

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    pids: { type: 'string' },
    gate: { type: 'boolean' },
    hooks: { type: 'boolean' },
  },
})

/** The figures of one cluster; each round has a topic of its own, made by the first of them. */
class Judged {
  readonly #bootstrap: string
  readonly #pids: readonly number[]
  #client: Client | undefined
  #rounds = 0
  #cpuPerGb = Number.NaN
  #latencies: number[] = []

  constructor(bootstrap: string, pids: readonly number[]) {
    this.#bootstrap = bootstrap
    this.#pids = pids
  }

  figures(): Readonly<Record<string, Figure>> {
    const cpu = { unit: 'CPU-s/GB', round: () => this.#cpuPerGb }
    const percentile = (share: number) =>
      this.#latencies[Math.floor(this.#latencies.length * share)]
    return {
      big: { unit: 'M records/s', round: () => this.#fill(BIG, true) },
      bigCpu: cpu,
      consume: { unit: 'M records/s', round: () => this.#measured((topic) => topic.drain()) },
      consumeCpu: cpu,
      small: { unit: 'M records/s', round: () => this.#fill(SMALL) },
      smallCpu: cpu,
      throughP50: {
        unit: 'ms',
        round: () => this.#through().then(() => percentile(0.5) as number),
      },
      throughP99: { unit: 'ms', round: () => percentile(0.99) as number },
    }
  }

  async close(): Promise<void> {
    await this.#client?.close()
  }

  async #fill(load: typeof BIG, isFirst = false): Promise<number> {
    this.#client ??= await Client.connect(this.#bootstrap)
    const { admin } = this.#client
    if (isFirst) {
      if (this.#rounds > 0) await admin.deleteTopics([this.#name])
      this.#rounds++
      await admin.createTopics([{ name: this.#name, partitions: 6, replicas: 3 }])
    }
    const { totalBytes, batchBytes, inFlight } = load
    return this.#measured((topic) => topic.fill(totalBytes, batchBytes, inFlight))
  }

  /** Millions of records a second; notes what they cost the cluster. */
  async #measured(work: (topic: LoadedTopic) => Promise<number>): Promise<number> {
    const topic = await LoadedTopic.find(this.#client as Client, this.#name)
    const [begun, cpu] = [performance.now(), this.#cpuSeconds]
    const records = await work(topic)
    this.#cpuPerGb = ((this.#cpuSeconds - cpu) / (records * RECORD_BYTES)) * 1e9
    return records / (performance.now() - begun) / 1000
  }

  async #through(): Promise<void> {
    const topic = await LoadedTopic.find(this.#client as Client, this.#name)
    this.#latencies = (await topic.passThrough(THROUGH_COUNT)).toSorted((a, b) => a - b)
  }

  get #cpuSeconds(): number {
    return this.#pids.reduce((sum, pid) => sum + cpuSeconds(pid), 0)
  }

  get #name(): string {
    return `load-${process.pid}-${this.#rounds}`
  }
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-load-'))
const cluster = await StartedCluster.start(home, [])
const ours = new Judged(cluster.bootstrapServers, [cluster.pid])
const pids = (values.pids ?? '').split(',').filter((text) => text !== '')
if (values.hooks === true) process.env['ACTORLOG_FAULT_HOOKS'] = 'off'
const bare = values.hooks === true ? await StartedCluster.start(join(home, 'bare'), []) : undefined
const against = bare?.bootstrapServers ?? values.against
const theirs =
  against === undefined ? undefined : new Judged(against, bare ? [bare.pid] : pids.map(Number))
const others = Object.entries(theirs?.figures() ?? {}).map(([name, figure]) => [
  `${name}There`,
  figure,
])
try {
  await bench({
    name: 'load',
    figures: { ...ours.figures(), ...(Object.fromEntries(others) as Record<string, Figure>) },
    warmUpRounds: 3,
    rounds: 3,
  })
} finally {
  await theirs?.close()
  await ours.close()
  await bare?.stop()
  await cluster.stop()
  rmSync(home, { recursive: true })
}

// Our client beside librdkafka, kafkajs and @platformatic/kafka, on three of our brokers: values of 100 bytes without
// keys, six partitions, three replicas, idempotent producers with acks=all, consumers in a group. The clients take
// turns, and the CPU figures are those of the client's process alone, for a gigabyte of values.
//
//   node bench/dist/clients.bench.js [--quick] [--only REGEX] [--gate] [--beside CHECKOUT]
//
// `--beside` adds the producer and the consumer of another built checkout.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Client } from '@actorlog/client'
import { bench, type Figure } from './bench.ts'
import { libraryOf } from './checkout-export.ts'
import { type ClientName, ClientProcess, PACKAGES, type Run } from './client-processes.ts'
import { cpuSeconds } from './processes.ts'
import { StartedCluster } from './started-cluster.ts'

const { values } = parseArgs({
  options: {
    quick: { type: 'boolean' },
    only: { type: 'string' },
    gate: { type: 'boolean' },
    beside: { type: 'string' },
  },
})
const { ms, stored, ...rounds } =
  values.quick === true
    ? { ms: 300, stored: 120_000, warmUpRounds: 1, rounds: 2 }
    : { ms: 500, stored: 300_000, warmUpRounds: 2, rounds: 5 }
const VALUE_BYTES = 100
const SHAPE = { partitions: 6, replicas: 3 }
const UNIT = 'M records/s'

interface Workload {
  readonly figure: string
  readonly client: ClientName | 'beside'
  /** Its name in the client's program. */
  readonly name: string
  /** The figure that is the best of several, if it counts for one. */
  readonly rivalOf?: string
}

const PRODUCE: readonly Workload[] = [
  { figure: 'sendBatch', client: 'actorlog', name: 'arrays' },
  { figure: 'sendBatchBeside', client: 'beside', name: 'arrays' },
  { figure: 'librdkafka', client: 'librdkafka', name: 'send' },
  { figure: 'send', client: 'actorlog', name: 'send' },
  { figure: 'sendBeside', client: 'beside', name: 'send' },
  { figure: 'kafkajsSend', client: 'kafkajs', name: 'send', rivalOf: 'othersSend' },
  { figure: 'platformaticSend', client: 'platformatic', name: 'send', rivalOf: 'othersSend' },
  { figure: 'kafkajsArrays', client: 'kafkajs', name: 'arrays', rivalOf: 'othersArrays' },
  { figure: 'platformaticArrays', client: 'platformatic', name: 'arrays', rivalOf: 'othersArrays' },
]
const CONSUME: readonly Workload[] = [
  { figure: 'consume', client: 'actorlog', name: 'records' },
  { figure: 'consumeBeside', client: 'beside', name: 'records' },
  { figure: 'kafkajsEachMessage', client: 'kafkajs', name: 'records', rivalOf: 'othersConsume' },
  {
    figure: 'platformaticEvents',
    client: 'platformatic',
    name: 'events',
    rivalOf: 'othersConsume',
  },
  { figure: 'platformaticLoop', client: 'platformatic', name: 'records', rivalOf: 'othersConsume' },
  { figure: 'consumeBatches', client: 'actorlog', name: 'batches' },
  { figure: 'consumeBatchesBeside', client: 'beside', name: 'batches' },
  { figure: 'kafkajsEachBatch', client: 'kafkajs', name: 'batches', rivalOf: 'othersConsume' },
]
const RATIOS = {
  sendBatchToLibrdkafka: ['sendBatch', 'librdkafka'],
  sendBatchToOthersArrays: ['sendBatch', 'othersArrays'],
  sendToOthersSend: ['send', 'othersSend'],
  sendToOthersArrays: ['send', 'othersArrays'],
  consumeToOthers: ['consume', 'othersConsume'],
  consumeBatchesToOthers: ['consumeBatches', 'othersConsume'],
  sendBatchToBeside: ['sendBatch', 'sendBatchBeside'],
  sendToBeside: ['send', 'sendBeside'],
  sendCpuToBeside: ['sendCpu', 'sendBesideCpu'],
  consumeToBeside: ['consume', 'consumeBeside'],
  consumeCpuToBeside: ['consumeCpu', 'consumeBesideCpu'],
  consumeBatchesToBeside: ['consumeBatches', 'consumeBatchesBeside'],
} as const
const GOALS = [
  ['sendBatchToLibrdkafka', 1],
  ['sendToOthersSend', 2],
  ['consumeToOthers', 2],
  ['consumeBatchesToOthers', 2],
] as const

const home = mkdtempSync(join(tmpdir(), 'actorlog-clients-'))
const cluster = await StartedCluster.start(home, ['--set', 'group.initial.rebalance.delay.ms=0'])
const processes = new Map<Workload['client'], ClientProcess | undefined>()
let topics = 0

/** Each run writes a topic of its own, so that the disk holds only one run's records. */
async function produce({ admin }: Client, run: (topic: string) => Promise<Run>): Promise<Run> {
  const name = `written-${topics++}`
  await admin.createTopics({ name, ...SHAPE })
  const result = await run(name)
  await admin.deleteTopics([name])
  await brokersIdle()
  return result
}

/** Waits, at most a second, until the brokers have deleted the files: the next client must not pay for that. */
async function brokersIdle(): Promise<void> {
  for (let tries = 0; tries < 20; tries++) {
    const before = cpuSeconds(cluster.pid)
    await pause(50)
    if (cpuSeconds(cluster.pid) - before < 0.01) return
  }
}

async function fill(client: Client, name: string): Promise<void> {
  await client.admin.createTopics({ name, ...SHAPE })
  const value = new Uint8Array(VALUE_BYTES)
  const records = Array.from({ length: stored }, (_, at) => ({
    value,
    partition: at % SHAPE.partitions,
  }))
  await client.producer().sendBatch(name, records)
}

function startClient(name: Workload['client']): ClientProcess | undefined {
  const servers = cluster.bootstrapServers
  if (name !== 'beside') return ClientProcess.start(name, servers, home)
  return values.beside === undefined
    ? undefined
    : ClientProcess.startOurs(libraryOf(values.beside), servers)
}

function figuresOf(client: Client): Record<string, Figure> {
  const figures: Record<string, Figure> = {}
  const rivals = new Map<string, (() => number)[]>()
  for (const workload of [...PRODUCE, ...CONSUME]) {
    const { figure, client: owner, name, rivalOf } = workload
    if (!new RegExp(values.only ?? '').test(figure)) continue
    const child = processes.getOrInsertComputed(owner, startClient)
    if (child === undefined) continue
    let last: Run
    const rate = (): number => last.records / last.seconds / 1e6
    const round = async (): Promise<number> => {
      last = PRODUCE.includes(workload)
        ? await produce(client, (topic) => child.run(name, topic, ms))
        : await child.run(name, 'read', ms, stored)
      return rate()
    }
    figures[figure] = { unit: UNIT, round }
    figures[`${figure}Cpu`] = {
      unit: 'CPU-s/GB',
      round: () => (last.cpuSeconds / (last.records * VALUE_BYTES)) * 1e9,
    }
    if (rivalOf !== undefined) rivals.set(rivalOf, [...(rivals.get(rivalOf) ?? []), rate])
  }
  for (const [figure, rates] of rivals) {
    figures[figure] = { unit: UNIT, round: () => Math.max(...rates.map((rate) => rate())) }
  }
  return figures
}

try {
  const client = await Client.connect(cluster.bootstrapServers)
  try {
    const figures = figuresOf(client)
    await fill(client, 'read')
    await bench({
      name: 'clients',
      figures,
      ...rounds,
      ratios: RATIOS,
      gates: (readings) =>
        GOALS.flatMap(([name, atLeast]) => {
          const [ours, theirs] = RATIOS[name].map((figure) => readings[figure]?.median)
          return ours && theirs
            ? [{ name, value: Number((ours / theirs).toFixed(2)), atLeast }]
            : []
        }),
      details: { packages: Object.values(PACKAGES).flat() },
    })
  } finally {
    await client.close()
  }
} finally {
  for (const child of processes.values()) await child?.stop()
  await cluster.stop()
  rmSync(home, { recursive: true })
}

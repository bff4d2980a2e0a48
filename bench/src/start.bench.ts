// What the installed package costs before it does any work, and its memory: the import beside kafkajs's, the start of
// three brokers by the command line and by the library, on a new disk, and again with a gigabyte of logs. Each round is
// a process of its own. Memory is that of both processes for the command line: resident, or only its private part.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Client } from '@actorlog/client'
import { bench, type Figure, type Gate, type Reading } from './bench.ts'
import { type ImportCost, InstalledPackage } from './installed-package.ts'
import { BIG, compressed, LoadedCluster, SMALL } from './loaded-cluster.ts'
import { LoadedTopic } from './loads.ts'
import { MB_PER_MIB, peakResidentMib, privateMib } from './processes.ts'
import { StartedCluster } from './started-cluster.ts'

const LOG_BYTES = 2 ** 30
const REPLICAS = 3
/** A start leaves garbage, and its threads store their compiled code after 2 s: then a cluster counts as idle. */
const IDLE_MS = 2_500
const CONSOLE_POLL_MS = 1_000

/** Adds the compressed loads, and the one with 600 partitions; they take much longer. */
const hasAllLoads = process.argv.includes('--all-loads')

const root = mkdtempSync(join(tmpdir(), 'actorlog-start-'))
process.once('exit', () => rmSync(root, { recursive: true }))
const installed = new InstalledPackage(join(root, 'project'))
const library = installed.write(
  'library',
  `import { Cluster } from 'actorlog'
  const { bootstrapServers } = await Cluster.start({ brokers: 3, threads: true })
  console.log(JSON.stringify({ event: 'ready', bootstrapServers, readyMs: performance.now() }))`,
)
let homes = 0

function newHome(): string {
  return join(root, `home-${++homes}`)
}

/** Starts, reads figures, stops. */
async function run<T>(
  program: string,
  { home = newHome(), words = [] }: { home?: string; words?: readonly string[] },
  read: (cluster: StartedCluster) => T | Promise<T>,
): Promise<T> {
  const cluster = await StartedCluster.start(home, words, program)
  try {
    return await read(cluster)
  } finally {
    await cluster.stop()
  }
}

async function idleMb(cluster: StartedCluster): Promise<number> {
  await pause(IDLE_MS)
  return cluster.residentMib * MB_PER_MIB
}

/** Requests what a browser does that shows the console's first page, until `work` is done. */
async function withConsole({ consoleUrl }: StartedCluster, work: Promise<unknown>): Promise<void> {
  const { origin, hash } = new URL(consoleUrl ?? '')
  const get = async (path: string): Promise<string> => {
    const headers = { authorization: `Bearer ${hash.slice('#token='.length)}` }
    const response = await fetch(origin + path, { headers })
    if (!response.ok) throw new Error(`${path}: status ${response.status}`)
    return response.text()
  }
  const done = work.then(() => true)
  const polling = async (): Promise<void> => {
    for (const [asset] of (await get('/')).matchAll(/\/assets\/[^"]+/g)) await get(asset)
    do await Promise.all([get('/v1/console/overview'), get('/v1/faults')])
    while (!(await Promise.race([done, pause(CONSOLE_POLL_MS, false)])))
  }
  await Promise.all([done, polling()])
}

/** Reads the memory of one cluster as it does more and more, and leaves the logs that restarts find. */
async function memoryOf(cluster: StartedCluster) {
  const idle = await idleMb(cluster)
  const idlePrivate = privateMib(cluster.pid) * MB_PER_MIB
  await withConsole(cluster, pause(IDLE_MS))
  const idleWithConsole = cluster.residentMib * MB_PER_MIB
  const idleWithConsolePrivate = privateMib(cluster.pid) * MB_PER_MIB
  await using loads = await LoadedCluster.connect(cluster.bootstrapServers, [cluster.pid])
  const peakAfter = async (work: Promise<unknown>): Promise<number> => {
    await withConsole(cluster, work)
    return peakResidentMib(cluster.pid) * MB_PER_MIB
  }
  await peakAfter(loads.consume(BIG, 1))
  const loaded = await peakAfter(loads.produce(SMALL))
  const loadedPrivate = privateMib(cluster.pid) * MB_PER_MIB
  const more: Record<string, number> = {}
  if (hasAllLoads) {
    for (const codec of ['lz4', 'zstd'] as const) {
      more[`after-${codec}`] = await peakAfter(loads.produce(compressed(codec)))
    }
    more['after-600'] = await peakAfter(loads.produce({ ...SMALL, partitions: 600 }))
  }

  await using client = await Client.connect(cluster.bootstrapServers)
  await client.admin.createTopics([{ name: 'kept', partitions: 6, replicas: REPLICAS }])
  const kept = await LoadedTopic.find(client, 'kept')
  await kept.fillWith(BIG.batch, LOG_BYTES / REPLICAS, BIG.inFlight)
  return {
    idle,
    idlePrivate,
    idleWithConsole,
    idleWithConsolePrivate,
    loaded,
    loadedPrivate,
    ...more,
  }
}

const figures: Record<string, Figure> = {}

function addImport(figure: string, name: string): void {
  let cost: ImportCost
  const round = (): number => {
    cost = installed.importCost(name)
    return cost.ms
  }
  figures[figure] = { unit: 'ms', round }
  figures[`${figure}Cpu`] = { unit: 'CPU-ms', round: () => cost.cpuMs }
}

/** From before the process is spawned until it says that the cluster is ready. */
function addStart(
  figure: string,
  program: string,
  optionsOf: () => Parameters<typeof run>[1],
): void {
  let started: StartedCluster
  const round = async (): Promise<number> => {
    started = await run(program, optionsOf(), (cluster) => cluster)
    return started.waitMs
  }
  figures[figure] = { unit: 'ms', round }
  figures[`${figure}Cpu`] = { unit: 'CPU-s', round: () => started.cpuSeconds }
}

// These first starts also leave V8's compiled code for all later ones. That of the command line is in its state folder.
const filled = { home: newHome() }
const ofLibrary = await run(library, {}, async (cluster) => ({
  idleLibrary: await idleMb(cluster),
  idleLibraryPrivate: privateMib(cluster.pid) * MB_PER_MIB,
}))
await run(installed.commandLine, { ...filled, words: ['--memory'] }, idleMb)
const memory = { ...ofLibrary, ...(await run(installed.commandLine, filled, memoryOf)) }

addImport('import', 'actorlog')
addImport('importKafkajs', 'kafkajs')
addStart('library', library, () => ({}))
addStart('commandLine', installed.commandLine, () => ({ ...filled, words: ['--memory'] }))
addStart('disk', installed.commandLine, () => ({
  ...filled,
  words: ['--dir', join(newHome(), 'data')],
}))
addStart('restart', installed.commandLine, () => filled)
for (const [name, mb] of Object.entries(memory)) figures[name] = { unit: 'MB', round: () => mb }

/** What it may cost at most, as a share of it that is used. */
function within(reading: Reading | undefined, name: string, most: number): Gate {
  const value = most / (reading?.median ?? Number.NaN)
  return { name: `${name} within ${most} ${reading?.unit}`, value, atLeast: 1 }
}

await bench({
  name: 'start',
  figures,
  warmUpRounds: 1,
  rounds: 5,
  ratios: {
    import: ['import', 'importKafkajs'],
    importCpu: ['importCpu', 'importKafkajsCpu'],
    library: ['library', 'commandLine'],
    libraryCpu: ['libraryCpu', 'commandLineCpu'],
  },
  gates: (readings) =>
    Object.entries({ commandLine: 600, disk: 1_000, restart: 1_500, idle: 200, loaded: 500 }).map(
      ([name, most]) => within(readings[name], name, most),
    ),
})

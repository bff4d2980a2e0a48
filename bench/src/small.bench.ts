// What one small request costs three brokers on disk: a write, a transaction, an entity call, and an idle second.
// And what one record costs a processor. Counts hardly move with the machine's noise, so tune by them. CPU time is
// taken in other rounds, in turn with the floor.
//
//   node bench/dist/small.bench.js [--only writes,idle,entities,processors] [--rounds 5] [--beside CHECKOUT]
//     [--loads by-key,by-new-key,map,lookup,join] [--records 1000000] [--brief]
//
// `--beside` names another built checkout, whose loads then alternate with this one's. `--brief` takes no counts, and
// halves the warm-ups and the length of the rounds that go by time.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { stderr } from 'node:process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { AllocationMeter } from './allocation-meter.ts'
import { bench, type Counts, type Figure } from './bench.ts'
import { atExit, cpuSeconds, treeOf, wakeUps } from './processes.ts'
import { LOADS, loadsIn } from './processor-loads.ts'
import {
  entityLoads,
  floorLoad,
  idleLoads,
  type Side,
  type SmallLoad,
  type SmallLoads,
  writeLoads,
} from './small-loads.ts'
import { measureProcessors } from './small-processors.ts'
import { StartedCluster } from './started-cluster.ts'
import { StoredBatches } from './stored-batches.ts'
import { canCountSystemCalls, countSystemCalls } from './system-calls.ts'

const BESIDE = ' (beside)'
/** Each with the length of a round. An idle one must hold several of the brokers' periodic tasks. */
const GROUPS = [
  { name: 'writes', open: writeLoads, roundMs: 1500 },
  { name: 'idle', open: idleLoads, roundMs: 4000 },
  { name: 'entities', open: entityLoads, roundMs: 2000 },
]
const NAMES = [...GROUPS.map(({ name }) => name), 'processors']

const { values } = parseArgs({
  options: {
    beside: { type: 'string' },
    brief: { type: 'boolean', default: false },
    loads: { type: 'string', default: LOADS.join() },
    only: { type: 'string', default: NAMES.join() },
    records: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '5' },
  },
})
const wanted = values.only.split(',')
const unknown = wanted.find((name) => !NAMES.includes(name))
if (unknown !== undefined) throw new Error(`--only takes ${NAMES.join(', ')}, not ${unknown}`)
const groups = GROUPS.filter(({ name }) => wanted.includes(name))
const loads = loadsIn(values.loads)
const beside = values.beside === undefined ? undefined : resolve(values.beside)
const hasCounts = !values.brief
const timeShare = values.brief ? 0.5 : 1
const hasPerf = canCountSystemCalls()
if (hasCounts && !hasPerf && groups.length > 0)
  stderr.write("skipped system calls: they need `perf`, and the kernel's tracepoints\n")
const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
atExit(() => rmSync(home, { recursive: true, force: true }))
using allocations = await AllocationMeter.listen(join(home, 'allocations'))
using floor = await floorLoad(home)

async function startSide(checkout: string): Promise<Side> {
  const own = mkdtempSync(join(home, 'side-'))
  const program = join(checkout, 'packages/actorlog/bin/actorlog.js')
  // Entities and processors look for their topics before they create them, of which the brokers would warn.
  const cluster = await StartedCluster.start(own, ['--quiet', '--dir', join(own, 'data')], program)
  return { checkout, cluster, batches: new StoredBatches(join(own, 'data')) }
}

/** For one operation. Reading the brokers' counters is work for them, so it encloses the other counts. */
async function countsOf({ pid, side, run }: SmallLoad, ms: number): Promise<Counts> {
  const pids = treeOf(pid)
  side?.batches.countNew()
  const [earlier, before] = [await side?.cluster.counters(), await side?.cluster.counters()]
  const endAllocations = await allocations.begin(pids)
  const endSystemCalls = hasPerf ? await countSystemCalls(pids) : undefined
  const woken = wakeUps(pid)
  const operations = await run(ms)
  const totals = {
    'wake-ups': wakeUps(pid) - woken,
    'system calls': await endSystemCalls?.(),
    'allocated bytes': await endAllocations(),
  }
  const after = await side?.cluster.counters()
  // Less the messages of one reading.
  const added = (name: string): number | undefined =>
    after && (after[name] ?? 0) - 2 * (before?.[name] ?? 0) + (earlier?.[name] ?? 0)
  const all = {
    'actor messages': added('actors.received'),
    turns: added('actors.turns'),
    ...totals,
    'replicated writes': side?.batches.countNew(),
  }
  return Object.fromEntries(
    Object.entries(all).map(([name, total]) => [
      name,
      total === undefined ? null : total / operations,
    ]),
  )
}

function figuresOf({ name, pid, applicationPid, run }: SmallLoad, ms: number): [string, Figure][] {
  const pids = applicationPid === undefined ? [pid] : [pid, applicationPid]
  const taken = { rate: Number.NaN, applicationMicroseconds: Number.NaN }
  const round = async (): Promise<number> => {
    const [before, begun] = [pids.map(cpuSeconds), performance.now()]
    const operations = await run(ms)
    taken.rate = (1000 * operations) / (performance.now() - begun)
    const [own = Number.NaN, application = Number.NaN] = pids.map(
      (each, at) => (1e6 * (cpuSeconds(each) - (before[at] ?? Number.NaN))) / operations,
    )
    taken.applicationMicroseconds = application
    return own
  }
  const figures: [string, Figure][] = [[`${name}: CPU`, { unit: 'µs', round }]]
  if (applicationPid !== undefined)
    figures.push([
      `${name}: application's CPU`,
      { unit: 'µs', round: () => taken.applicationMicroseconds },
    ])
  return [...figures, [`${name}: rate`, { unit: '/s', round: () => taken.rate }]]
}

function ratiosOf(loads: readonly SmallLoad[]): Record<string, readonly [string, string]> {
  const pairs = loads.flatMap(({ name }) => [
    [name, floor.name],
    [name, `${name}${BESIDE}`],
    ...(name.startsWith('transaction') ? [[name, name.replace('transaction', 'write')]] : []),
  ])
  const ratios: Record<string, readonly [string, string]> = {}
  for (const [one, other] of pairs)
    ratios[`CPU of ${one} to ${other}`] = [`${one}: CPU`, `${other}: CPU`]
  for (const figure of ["application's CPU", 'rate'])
    for (const { name } of loads)
      ratios[`${figure} of ${name} to${BESIDE}`] = [
        `${name}: ${figure}`,
        `${name}${BESIDE}: ${figure}`,
      ]
  return ratios
}

async function measure(name: string, sides: readonly SmallLoads[], ms: number): Promise<void> {
  const [own, other] = sides
  const loads = (own?.loads ?? []).flatMap((load, at) => {
    const beside = other?.loads[at]
    return beside === undefined ? [load] : [load, { ...beside, name: `${load.name}${BESIDE}` }]
  })
  const all = name === 'idle' ? loads : [floor, ...loads]
  for (const { run, warmUpMs } of all) await run(timeShare * warmUpMs)
  const counts: Record<string, Counts> = {}
  if (hasCounts) for (const load of all) counts[load.name] = await countsOf(load, 2 * ms)
  await bench({
    name: `small ${name}`,
    figures: Object.fromEntries(all.flatMap((load) => figuresOf(load, ms))),
    ratios: ratiosOf(loads),
    warmUpRounds: 0,
    rounds: Number(values.rounds),
    details: { counts },
  })
}

const own = await startSide(fileURLToPath(new URL('../..', import.meta.url)))
const sides = [own]
try {
  if (beside !== undefined && groups.length > 0) sides.push(await startSide(beside))
  for (const { name, open, roundMs } of groups) {
    const opened = await Promise.all(sides.map(open))
    await measure(name, opened, timeShare * roundMs).finally(() =>
      Promise.all(opened.map((each) => each[Symbol.asyncDispose]())),
    )
  }
  if (wanted.includes('processors')) {
    const [records, rounds] = [Number(values.records), Number(values.rounds)]
    const servers = own.cluster.bootstrapServers
    await measureProcessors({ servers, beside, allocations, loads, records, rounds, hasCounts })
  }
} finally {
  await Promise.all(sides.map(({ cluster }) => cluster.stop()))
}

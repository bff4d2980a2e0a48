// Persisted calls behind HTTP, beside Restate: 1,000 counters, each call a read-modify-write that is synced to the disk
// before its answer. Each side is one server and one Node.js process with the counter's code, under the same load.
// Entities run twice: with their default number of partitions, and with one.
//
//   node bench/dist/entities-http.bench.js [--concurrency 1,50,500] [--seconds 3] [--rounds 5] [--sync-ms 0]
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { CounterProcess } from './counter-process.ts'
import { callOverHttp } from './http-load.ts'
import { cpuSeconds, residentMib } from './processes.ts'
import { RESTATE_PACKAGES, Restate } from './restate.ts'
import { StartedCluster } from './started-cluster.ts'

const COUNTERS = 1000

const { values } = parseArgs({
  options: {
    concurrency: { type: 'string', default: '1,50,500' },
    gate: { type: 'boolean' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '3' },
    'sync-ms': { type: 'string', default: '0' },
  },
})
const syncMs = Number(values['sync-ms'])
if (!(syncMs >= 0)) throw new Error('--sync-ms must be a number of milliseconds')
const installed = Restate.prepare()
if (syncMs > 0) slowDownSyncs()
const levels = values.concurrency.split(',').map(Number)

/**
 * Starts this program again under strace, which delays every sync of both sides and stops no other system call. A
 * preloaded library would not reach a server that is linked statically.
 */
function slowDownSyncs(): void {
  const mark = 'ACTORLOG_BENCH_SLOW_SYNCS'
  if (process.env[mark] !== undefined) return
  const calls = 'fsync,fdatasync'
  const delay = `--inject=${calls}:delay_exit=${Math.round(syncMs * 1000)}`
  const flags = ['--follow-forks', '--seccomp-bpf', '--output=/dev/null', `--trace=${calls}`, delay]
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  const env = { ...process.env, [mark]: '1' }
  const { error, status } = spawnSync('strace', [...flags, ...command], { env, stdio: 'inherit' })
  if (error !== undefined) throw new Error('--sync-ms needs strace', { cause: error })
  process.exit(status ?? 1)
}

function figuresOf(side: string, port: number, pids: readonly number[]): [string, Figure][][] {
  const counts = new Uint32Array(COUNTERS)
  const total = (of: (pid: number) => number): number => pids.reduce((sum, it) => sum + of(it), 0)
  let cpuPerCall = Number.NaN
  const rate = async (concurrency: number): Promise<number> => {
    const before = total(cpuSeconds)
    const ms = Number(values.seconds) * 1000
    const { calls, seconds } = await callOverHttp(port, counts, concurrency, ms)
    cpuPerCall = (total(cpuSeconds) - before) / calls
    return calls / seconds
  }
  return levels.map((level) => [
    [`${side}, ${level} at a time`, { unit: 'calls/s', round: () => rate(level) }],
    [`${side}, ${level}: CPU`, { unit: 'µs/call', round: () => cpuPerCall * 1e6 }],
    [`${side}, ${level}: memory`, { unit: 'MiB', round: () => total(residentMib) }],
  ])
}

async function compare(home: string, broker: StartedCluster): Promise<void> {
  const servers = broker.bootstrapServers
  await using counters = await CounterProcess.start({ servers, name: 'counter' })
  await using single = await CounterProcess.start({ servers, name: 'single', partitions: 1 })
  await using restate = installed === undefined ? undefined : await Restate.start(installed, home)
  const sides = [
    figuresOf('ours', counters.port, [broker.pid, counters.pid]),
    restate === undefined ? [] : figuresOf('Restate', restate.port, restate.pids),
    figuresOf('one partition', single.port, [broker.pid, single.pid]),
  ]
  const pairOf = (level: number, side = 'ours') =>
    [`${side}, ${level} at a time`, `Restate, ${level} at a time`] as const
  const pairs = levels.flatMap((level) => [pairOf(level), pairOf(level, 'one partition')])
  await bench({
    name: 'entities-http',
    figures: Object.fromEntries(levels.flatMap((_, at) => sides.flatMap((side) => side[at] ?? []))),
    ratios: Object.fromEntries(pairs.map((pair) => [pair[0], pair])),
    warmUpRounds: 2,
    rounds: Number(values.rounds),
    gates: (results) =>
      levels.flatMap((level) => {
        const [own, other] = pairOf(level).map((name) => results[name])
        if (own === undefined || other === undefined) return []
        const name = `${level} at a time, against Restate`
        return [{ name, value: own.median / other.median, atLeast: level === 1 ? 1 : 10 }]
      }),
    details: { packages: RESTATE_PACKAGES, syncMs },
  })
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
const flags = ['--brokers', '1', '--quiet', '--fsync', 'group', '--dir', join(home, 'data')]
const broker = await StartedCluster.start(home, flags)
try {
  await compare(home, broker)
} finally {
  await broker.stop()
  rmSync(home, { recursive: true })
}

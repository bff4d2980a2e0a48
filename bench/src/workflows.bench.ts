// Workflows beside DBOS and Temporal: each run adds 1 in five steps, one after the other, and its result is checked.
// Each side is one server that syncs to the disk before it answers, and one Node.js process that runs and calls the
// workflow. Temporal's steps are activities, on its development server, which does not show its speed in production.
// Then a new process of ours takes runs into a sleep of 30 days, and is left idle; its memory is all that is resident.
//
//   node bench/dist/workflows.bench.js [--open 1,100] [--seconds 3] [--rounds 3] [--sleeping 100000]
//                                      [--starting-seconds 600] [--idle-seconds 15] [--peers DBOS,Temporal]
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { install } from './npm-cache.ts'
import { peakResidentMib, residentMib } from './processes.ts'
import { skip } from './skipped.ts'
import { StartedCluster } from './started-cluster.ts'
import { type Server, startPostgres, startTemporal } from './workflow-servers.ts'

/** Runs are begun for `ms`. With `sleepers`, at most so many are, and they are taken into their sleep. */
interface Order {
  readonly open: number
  readonly ms: number
  readonly sleepers?: number
}

const PEERS = {
  DBOS: { packages: ['@dbos-inc/dbos-sdk@5.3.0'], needs: 'PostgreSQL', start: startPostgres },
  Temporal: {
    packages: ['client', 'worker', 'workflow'].map((it) => `@temporalio/${it}@1.28.0`),
    needs: 'the program temporal',
    start: startTemporal,
  },
}
const TIMES_DBOS: Readonly<Record<number, number>> = { 1: 1.5, 100: 10 }
const SLEEPING_MIB_MAX = 400e6 / 2 ** 20

const { values } = parseArgs({
  options: {
    gate: { type: 'boolean' },
    'idle-seconds': { type: 'string', default: '15' },
    open: { type: 'string', default: '1,100' },
    peers: { type: 'string', default: 'DBOS,Temporal' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
    sleeping: { type: 'string', default: '100000' },
    'starting-seconds': { type: 'string', default: '600' },
  },
})
const levels = values.open.split(',').map(Number)
const peers = values.peers.split(',').map((name) => {
  if (name === 'DBOS' || name === 'Temporal') return name
  throw new Error(`the peers are DBOS and Temporal, not ${name}`)
})

/** The process of one side. */
class Side implements AsyncDisposable {
  readonly name: string
  readonly pid: number
  readonly #child: ChildProcess
  readonly #exited: Promise<unknown>

  static async start(name: string, address: string, installed = ''): Promise<Side> {
    const program = new URL('../clients/workflow-side.mjs', import.meta.url)
    const side = new Side(
      name,
      fork(program, [name, address, installed], { stdio: [0, 2, 2, 'ipc'] }),
    )
    await side.#answer()
    return side
  }

  private constructor(name: string, child: ChildProcess) {
    this.name = name
    this.pid = child.pid ?? Number.NaN
    this.#child = child
    this.#exited = once(child, 'exit')
  }

  /** In runs a second. */
  async rate(order: Order): Promise<number> {
    const { runs, seconds } = await this.load(order)
    return runs / seconds
  }

  load(order: Order): Promise<{ runs: number; seconds: number }> {
    this.#child.send(order)
    return this.#answer()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#exited
  }

  async #answer(): Promise<{ runs: number; seconds: number }> {
    const answer = await Promise.race([once(this.#child, 'message'), this.#exited.then(() => {})])
    if (answer === undefined) throw new Error(`the process of ${this.name} has ended`)
    return answer[0]
  }
}

async function startPeer(
  name: keyof typeof PEERS,
  home: string,
): Promise<(AsyncDisposable & { side: Side }) | undefined> {
  const { packages, needs, start } = PEERS[name]
  const installed = install(packages, ['--ignore-scripts'])
  const server: Server | undefined = installed === undefined ? undefined : await start(home)
  if (server === undefined) {
    const why = installed ? `it needs ${needs}` : `npm cannot install ${packages.join(' ')}`
    return skip(name, why)
  }
  const side = await Side.start(name, server.address, installed).catch(async (error: unknown) => {
    await server[Symbol.asyncDispose]()
    throw error
  })
  return {
    side,
    async [Symbol.asyncDispose]() {
      await side[Symbol.asyncDispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

/** One peer at a time, so that neither works in the other's rounds. */
async function compare(home: string, ours: Side, name: keyof typeof PEERS): Promise<void> {
  await using peer = await startPeer(name, home)
  const sides = peer === undefined ? [ours] : [ours, peer.side]
  const ms = Number(values.seconds) * 1000
  const figures: Record<string, Figure> = {}
  const ratios: Record<string, readonly [string, string]> = {}
  for (const open of levels) {
    for (const side of sides) {
      const round = (): Promise<number> => side.rate({ open, ms })
      figures[`${side.name}, ${open} open`] = { unit: 'runs/s', round }
    }
    ratios[`${open} open`] = [`ours, ${open} open`, `${name}, ${open} open`]
  }
  // Temporal takes many seconds to finish 100 runs, so it gets one round, and a warm-up with fewer.
  const isSlow = name === 'Temporal'
  if (isSlow) await peer?.side.rate({ open: 5, ms })
  await bench({
    name: `workflows beside ${name}`,
    figures,
    ratios,
    warmUpRounds: isSlow ? 0 : 1,
    rounds: isSlow ? 1 : Number(values.rounds),
    gates: (results) =>
      levels.flatMap((open) => {
        const [own, other] = [results[`ours, ${open} open`], results[`DBOS, ${open} open`]]
        const atLeast = TIMES_DBOS[open]
        if (own === undefined || other === undefined || atLeast === undefined) return []
        return [{ name: `${open} open, against DBOS`, value: own.median / other.median, atLeast }]
      }),
    details: { packages: PEERS[name].packages },
  })
}

async function sleep(broker: StartedCluster, sleepers: number): Promise<void> {
  await using ours = await Side.start('sleepers', broker.bootstrapServers)
  const ms = Number(values['starting-seconds']) * 1000
  const { runs, seconds } = await ours.load({ open: 1000, ms, sleepers })
  await pause(Number(values['idle-seconds']) * 1000)
  await bench({
    name: `${runs} of ${sleepers} sleeping runs`,
    figures: {
      starting: { unit: 'runs/s', round: () => runs / seconds },
      'peak memory': { unit: 'MiB', round: () => peakResidentMib(ours.pid) },
      'idle memory': { unit: 'MiB', round: () => residentMib(ours.pid) },
    },
    warmUpRounds: 0,
    rounds: 1,
    gates: (results) => [
      { name: 'runs that were started in time', value: runs, atLeast: sleepers },
      {
        name: '400 MB, against idle memory',
        value: SLEEPING_MIB_MAX / results['idle memory'].median,
        atLeast: 1,
      },
    ],
  })
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
process.on('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 5 }))
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130))
const flags = ['--brokers', '1', '--fsync', 'group', '--dir', join(home, 'data')]
const broker = await StartedCluster.start(home, flags)
try {
  if (Number(values.rounds) > 0) {
    await using ours = await Side.start('ours', broker.bootstrapServers)
    for (const name of peers) await compare(home, ours, name)
  }
  if (Number(values.sleeping) > 0) await sleep(broker, Number(values.sleeping))
} finally {
  await broker.stop()
}

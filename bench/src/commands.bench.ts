// What the installed package costs around a test run: `exec`, `start -d`, an idle cluster, and a reset. Each figure is
// from a process of its own. `--beside FOLDER` adds the package that is installed there as a second side.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { env, execPath } from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { InstalledPackage } from './installed-package.ts'
import { atExit, cpuSeconds, MB_PER_MIB, residentMib } from './processes.ts'

const IDLE_SECONDS = 10
const RESET = `import { Cluster } from 'actorlog'
  const cluster = await Cluster.start()
  const names = Array.from({ length: 400 }, (_, at) => 'test-' + at)
  await cluster.admin.createTopics(names.map((name) => ({ name })))
  for (const name of names) await cluster.admin.alterGroupOffsets(name, [{ topic: name, partition: 0, offset: 0n }])
  const left = async () => (await cluster.admin.listGroups()).length + (await cluster.admin.listTopics()).length
  if ((await left()) !== 800) throw new Error('not all were made')
  const begun = performance.now()
  await cluster.reset()
  console.log(performance.now() - begun)
  if ((await left()) !== 0) throw new Error('not all were removed')
  await cluster.close()`

/** One installation, with a state folder of its own. */
class Side {
  readonly #project: string
  readonly #home: string

  constructor(project: string, home: string) {
    this.#project = project
    this.#home = home
  }

  node(...words: readonly string[]): string {
    const options = { cwd: this.#project, env: { ...env, ACTORLOG_HOME: this.#home } }
    return execFileSync(execPath, words, { ...options, encoding: 'utf8', stdio: 'pipe' })
  }

  actorlog(line: string): string {
    return this.node('node_modules/.bin/actorlog', ...line.split(' '))
  }

  /** Returns the id of the supervisor, which is the parent of the brokers' process. */
  start(): number {
    const { pid } = JSON.parse(this.actorlog('start -d --json --port auto'))
    return Number(/^PPid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])
  }

  stop(): void {
    this.actorlog('stop --if-running')
  }

  /** Leaves it as after an installation: without data, and without cached code. */
  forget(): void {
    const installed = join(this.#project, 'node_modules/actorlog')
    const caches = readdirSync(installed, { recursive: true, encoding: 'utf8' }).filter((it) =>
      it.endsWith('bundle/kept'),
    )
    for (const folder of [this.#home, ...caches.map((it) => join(installed, it))])
      rmSync(folder, { recursive: true, force: true })
  }
}

function timed(work: () => unknown): number {
  const begun = performance.now()
  work()
  return performance.now() - begun
}

async function idlePercent(pid: number): Promise<number> {
  const before = cpuSeconds(pid)
  await pause(1000 * IDLE_SECONDS)
  return (100 * (cpuSeconds(pid) - before)) / IDLE_SECONDS
}

/** In their order: each figure finds what those before it have left. */
function figuresOf(side: Side): Record<string, Figure> {
  let pid = 0
  const time = (work: () => unknown, before?: () => unknown): Figure => ({
    unit: 'ms',
    async round() {
      await before?.()
      return timed(work)
    },
  })
  const start = (): void => {
    pid = side.start()
  }
  return {
    node: time(() => side.node('-e', '0')),
    firstExec: time(
      () => side.actorlog('exec -- true'),
      () => side.forget(),
    ),
    exec: time(() => side.actorlog('exec -- true')),
    execOneBroker: time(() => side.actorlog('exec --brokers 1 -- true')),
    firstStart: time(start),
    // A cluster stores its compiled code after two seconds.
    start: time(start, () => pause(3000).then(() => side.stop())),
    idleAtFirst: { unit: '% of a core', round: () => idlePercent(pid) },
    idleLater: {
      unit: '% of a core',
      round: () => pause(2000 * IDLE_SECONDS).then(() => idlePercent(pid)),
    },
    idleMemory: { unit: 'MB', round: () => residentMib(pid) * MB_PER_MIB },
    stop: time(() => side.stop()),
    reset: { unit: 'ms', round: () => Number(side.node('--input-type=module', '-e', RESET)) },
  }
}

const { values } = parseArgs({ options: { beside: { type: 'string' } } })
const root = mkdtempSync(join(tmpdir(), 'actorlog-commands-'))
const own = new Side(new InstalledPackage(join(root, 'project')).folder, join(root, 'home'))
const other =
  values.beside === undefined ? undefined : new Side(values.beside, join(root, 'other-home'))
atExit(() => {
  for (const side of [own, other]) side?.stop()
  rmSync(root, { recursive: true })
})
const beside = Object.entries(other ? figuresOf(other) : {})
await bench({
  name: 'commands',
  warmUpRounds: 0,
  rounds: 3,
  figures: {
    ...figuresOf(own),
    ...Object.fromEntries(beside.map(([name, it]) => [`${name} beside`, it])),
  },
  ratios: Object.fromEntries(beside.map(([name]) => [name, [name, `${name} beside`]])),
})

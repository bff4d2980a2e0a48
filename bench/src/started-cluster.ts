// One cluster as people start it, by the command line, and what it costs: figures of both processes, the one in front
// and the one that holds the brokers.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import process, { env, execPath } from 'node:process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { cpuSeconds, isRunning, residentMib, signalAll } from './processes.ts'

const PROGRAM = fileURLToPath(new URL('../../packages/actorlog/bin/actorlog.js', import.meta.url))

/** A cluster that serves. */
export class StartedCluster {
  readonly bootstrapServers: string
  /** Undefined with `--no-console`. */
  readonly consoleUrl: string | undefined
  /** Undefined without `--schema-registry`. */
  readonly schemaRegistryUrl: string | undefined
  /** Told by the process of the brokers, from its own beginning. */
  readonly readyMs: number
  /** From before the program was started until it said that the cluster is ready. */
  readonly waitMs: number
  /** CPU seconds until then. */
  readonly cpuSeconds: number
  readonly #child: ChildProcess

  /** Starts three brokers with their state in `home`. Another `program` must print the same `ready` line. */
  static async start(
    home: string,
    words: readonly string[],
    program: string = PROGRAM,
  ): Promise<StartedCluster> {
    const begun = performance.now()
    const fixed = ['start', '--brokers', '3', '--port', 'auto', '--name', 'bench', '--json']
    const child = spawn(execPath, [program, ...fixed, ...words], {
      env: { ...env, ACTORLOG_HOME: home },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    // Before any listener that removes its files.
    const kill = (): void => signalAll(child.pid === undefined ? [] : [child.pid], 'SIGKILL')
    process.prependOnceListener('exit', kill)
    child.once('exit', () => process.off('exit', kill))
    for await (const line of createInterface({ input: child.stdout })) {
      const said = JSON.parse(line) as Record<string, unknown>
      if (said['event'] === 'ready') return new StartedCluster(child, said, begun)
    }
    throw new Error('the cluster ended before it was ready')
  }

  private constructor(child: ChildProcess, said: Record<string, unknown>, begun: number) {
    this.waitMs = performance.now() - begun
    this.#child = child
    this.readyMs = said['readyMs'] as number
    this.bootstrapServers = said['bootstrapServers'] as string
    this.consoleUrl = said['consoleUrl'] as string | undefined
    this.schemaRegistryUrl = said['schemaRegistryUrl'] as string | undefined
    this.cpuSeconds = cpuSeconds(this.pid)
    child.stdout?.resume()
  }

  get pid(): number {
    return this.#child.pid as number
  }

  /** Resident memory now. */
  get residentMib(): number {
    return residentMib(this.pid)
  }

  /** Those of all brokers, added up. It needs the console. */
  async counters(): Promise<Record<string, number>> {
    const url = new URL(this.consoleUrl ?? '')
    const token = new URLSearchParams(url.hash.slice(1)).get('token')
    const headers = { authorization: `Bearer ${token}` }
    const response = await fetch(new URL('/v1/status', url), { headers })
    if (!response.ok) throw new Error(`/v1/status has answered ${response.status}`)
    const { brokers } = (await response.json()) as {
      brokers: { counters: Record<string, number> }[]
    }
    const sums: Record<string, number> = {}
    for (const [name, count] of brokers.flatMap(({ counters }) => Object.entries(counters)))
      sums[name] = (sums[name] ?? 0) + count
    return sums
  }

  /** Controlled shutdown; resolves to the milliseconds it took, or to NaN if it had ended before. */
  async stop(): Promise<number> {
    if (!isRunning(this.#child)) return Number.NaN
    const begun = performance.now()
    const ended = once(this.#child, 'exit')
    this.#child.kill('SIGTERM')
    await ended
    return performance.now() - begun
  }
}

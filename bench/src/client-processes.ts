// The clients of clients.bench.ts and load.bench.ts, each in a process of its own. Their programs are in bench/clients.
import { type ChildProcessByStdio, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { execPath } from 'node:process'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { ApacheKafka, classPathOf, POM } from './apache-kafka.ts'
import { exportUrl, OWN_LIBRARY } from './checkout-export.ts'
import { install } from './npm-cache.ts'
import { skip } from './skipped.ts'

const PROGRAMS = fileURLToPath(new URL('../clients', import.meta.url))
/** No workload takes this long unless its client hangs. */
const RUN_MS_MAX = 60_000

/** What each JavaScript client needs from npm. */
export const PACKAGES = {
  kafkajs: ['kafkajs@2.2.4'],
  platformatic: ['@platformatic/kafka@2.20.0'],
} as const

export type ClientName = 'actorlog' | 'librdkafka' | keyof typeof PACKAGES

/** What one run of a workload did and cost. */
export interface Run {
  readonly records: number
  readonly seconds: number
  readonly cpuSeconds: number
}

/** A client that runs workloads on request. */
export class ClientProcess {
  readonly #name: string
  readonly #brokers: string
  readonly #child: ChildProcessByStdio<Writable, Readable, null>
  readonly #lines: AsyncIterator<string>
  readonly #exited: Promise<unknown>

  /** Undefined, after a line that says why, if the client cannot be installed. `folder` takes temporary files. */
  static start(name: ClientName, brokers: string, folder: string): ClientProcess | undefined {
    const command = commandOf(name, brokers, folder)
    return command === undefined ? undefined : new ClientProcess(name, brokers, command)
  }

  /** Our client, from the package's folder at the URL `library`. */
  static startOurs(library: string, brokers: string): ClientProcess {
    return new ClientProcess(library, brokers, ourCommand(library, brokers))
  }

  /** The same as `start` for Apache Kafka's own client, from Maven. */
  static async startJava(brokers: string, folder: string): Promise<ClientProcess | undefined> {
    const missing = ApacheKafka.missing()
    if (missing !== undefined) return skip('java', missing)
    const words = ['-cp', await classPathOf(POM, folder), join(PROGRAMS, 'JavaClient.java')]
    return new ClientProcess('java', brokers, ['java', ...words])
  }

  private constructor(name: string, brokers: string, [program, ...words]: Command) {
    this.#brokers = brokers
    this.#name = name
    this.#child = spawn(program, words, { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#exited = once(this.#child, 'exit')
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]()
  }

  /**
   * Runs a workload for at least `ms`. `stored` is the number of records in the topic. Only Java and librdkafka take
   * other `brokers`.
   */
  async run(
    workload: string,
    topic: string,
    ms: number,
    stored = 0,
    brokers: string = this.#brokers,
  ): Promise<Run> {
    const limit = setTimeout(() => this.#child.kill(), RUN_MS_MAX)
    this.#child.stdin.write(`${workload} ${topic} ${ms} ${stored} ${brokers}\n`)
    const line = await this.#lines.next()
    clearTimeout(limit)
    if (line.done === true) throw new Error(`${this.#name} did not finish the workload ${workload}`)
    return JSON.parse(line.value) as Run
  }

  async stop(): Promise<void> {
    this.#child.kill()
    await this.#exited
  }
}

type Command = readonly [program: string, ...words: string[]]

function ourCommand(library: string, brokers: string): Command {
  return [execPath, join(PROGRAMS, 'actorlog.mjs'), brokers, exportUrl(library, 'actorlog')]
}

function commandOf(name: ClientName, brokers: string, folder: string): Command | undefined {
  const script = join(PROGRAMS, `${name}.mjs`)
  if (name === 'actorlog') return ourCommand(OWN_LIBRARY, brokers)
  if (name === 'librdkafka') {
    const program = join(folder, name)
    const words = ['-O2', '-o', program, join(PROGRAMS, 'librdkafka.c'), '-lrdkafka']
    if (spawnSync('cc', words).status === 0) return [program]
    return skip(name, 'it needs cc and its headers (Debian: apt-get install gcc librdkafka-dev)')
  }
  const installed = install(PACKAGES[name])
  if (installed === undefined) return skip(name, `npm cannot install ${PACKAGES[name].join(' ')}`)
  return [execPath, script, brokers, installed]
}

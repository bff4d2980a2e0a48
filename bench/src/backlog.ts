// The inputs of the processor benchmarks, and one run over them. Each run is a new application, timed from when its
// group is stable until the committed results account for every record, so that no wait for members counts. Every
// result is checked.
import { setTimeout as pause } from 'node:timers/promises'
import { Cluster, type ConnectedCluster, codec, topic } from 'actorlog'
import { cpuSeconds } from './processes.ts'
import { type Application, type Load, PARTITIONS, WINDOW_MS } from './processor-loads.ts'

const KEYS = 1000
/** All within Kafka Streams' grace. */
const SPAN_MS = 50 * 60_000
const END_MS = 5 * 60_000
/** The right record of a pair comes so much later. */
const PARTNER_MS = 100
const RUN_MS_MAX = 600_000
const PADDING = 'x'.repeat(90)
const text = { key: codec.string, value: codec.string, partitions: PARTITIONS }

const WORDS = 'Größe 42, größer als erwartet: 配送は明日の予定です。'
const orderOf = (n: number): string =>
  `{"id":"order-${n}","customer":"customer-${n}","city":"Amsterdam","price":${n},"count":3,"paid":true`
/** The input and the result of the loads with a topic of their own, by the number of the key. */
const VALUES = {
  'not-ascii': {
    input: (n: number): string => `${n} ${WORDS}`,
    result: (n: number): string => `${n} ${WORDS} für k${n}`,
  },
  json: {
    input: (n: number): string => `${orderOf(n)}}`,
    result: (n: number): string => `${orderOf(n)},"total":${3 * n}}`,
  },
}

/** What a run has taken. CPU time is that of the application's process, with its start. */
export interface Taken {
  readonly seconds: number
  readonly cpuSeconds: number
}

export interface RunOptions {
  /** Called with the application's name once it has stopped, while its topics still exist. */
  readonly inspect?: (name: string) => Promise<void>
}

/** Takes the results of a run. */
interface Check {
  /** Returns whether every record is accounted for. */
  add(key: string, value: string): boolean
  /** Throws if a result is wrong. */
  end(): void
}

export class Backlog implements AsyncDisposable {
  readonly cluster: ConnectedCluster
  /** For the join, half of them are in each input. */
  readonly records: number
  readonly #prefix = `backlog-${Date.now()}`
  readonly #first = Date.now() - SPAN_MS - END_MS
  /** The count of each window, by the key of its result. Old keys begin with k, and new ones with n. */
  readonly #counts = new Map<string, number>()
  #runs = 0

  static async write(servers: string, records: number, loads: readonly Load[]): Promise<Backlog> {
    const backlog = new Backlog(await Cluster.connect(servers), records - (records % 2))
    await backlog.#write('input', backlog.#input())
    const names = Array.from({ length: KEYS }, (_, at) => ({ key: `k${at}`, value: `name-k${at}` }))
    const timestamp = backlog.#first - WINDOW_MS
    await backlog.#write(
      'table',
      names.map((it) => ({ ...it, timestamp })),
    )
    for (const load of ['not-ascii', 'json'] as const)
      if (loads.includes(load)) await backlog.#write(load, backlog.#values(VALUES[load].input))
    if (!loads.includes('join')) return backlog
    await backlog.#write('left', backlog.#side(0))
    await backlog.#write('right', backlog.#side(PARTNER_MS))
    return backlog
  }

  private constructor(cluster: ConnectedCluster, records: number) {
    this.cluster = cluster
    this.records = records
  }

  async run(application: Application, load: Load, options: RunOptions = {}): Promise<Taken> {
    const { inspect } = options
    const name = `${this.#prefix}-${this.#runs++}`
    const output = topic(`${name}-output`, text)
    await this.cluster.admin.createTopics([output])
    const before = cpuSeconds(application.pid)
    const job = { load, name, inputs: this.#prefix, output: output.name }
    const [started, begun] = [application.start(job), await this.#assignedAt(name)]
    const check =
      load === 'by-key' || load === 'by-new-key' ? this.#windows(load) : this.#each(load)
    const signal = AbortSignal.timeout(RUN_MS_MAX)
    const from = { topics: output, from: 'earliest', isolation: 'read_committed', signal } as const
    let isDone = false
    const consumer = this.cluster.consumer(from)
    for await (const { records } of consumer.batches()) {
      for (const { key, value } of records)
        if (!key.startsWith('end')) isDone = check.add(key, value)
      if (isDone) break
    }
    const seconds = (performance.now() - begun) / 1000
    const taken = { seconds, cpuSeconds: cpuSeconds(application.pid) - before }
    await Promise.all([started.then(() => application.stop()), consumer.close()])
    if (!isDone) throw new Error(`${name} has not accounted for all records of ${load}`)
    check.end()
    await inspect?.(name)
    await this.#delete(`${name}-`)
    return taken
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#delete(`${this.#prefix}-`).finally(() => this.cluster.close())
  }

  *#input(): Generator<{ key: string; value: string; timestamp: number; partition?: number }> {
    for (let at = 0; at < this.records; at++) {
      const timestamp = this.#first + Math.floor((at * SPAN_MS) / this.records)
      const [key, newKey] = [`k${at % KEYS}`, `n${(at * 7) % KEYS}`]
      for (const each of [key, newKey]) {
        const window = `${each}@${timestamp - (timestamp % WINDOW_MS)}`
        this.#counts.set(window, (this.#counts.get(window) ?? 0) + 1)
      }
      yield { key, value: `${newKey} ${PADDING}`, timestamp }
    }
    // They close the last windows, and are not counted.
    for (let partition = 0; partition < PARTITIONS; partition++)
      yield { key: 'end', value: 'end ', partition, timestamp: this.#first + SPAN_MS + END_MS }
  }

  *#values(of: (n: number) => string): Generator<{ key: string; value: string }> {
    for (let at = 0; at < this.records; at++) yield { key: `k${at % KEYS}`, value: of(at % KEYS) }
  }

  /** Each key has one record in each input, as an order and its payment do. */
  *#side(laterMs: number): Generator<{ key: string; value: string; timestamp: number }> {
    const pairs = this.records / 2
    for (let at = 0; at < pairs; at++) {
      const timestamp = this.#first + Math.floor((at * SPAN_MS) / pairs) + laterMs
      yield { key: `j${at}`, value: `j${at} ${PADDING}`, timestamp }
    }
  }

  async #write(name: string, records: Iterable<{ key: string; value: string }>): Promise<void> {
    const input = topic(`${this.#prefix}-${name}`, text)
    await this.cluster.admin.createTopics([input])
    await using producer = this.cluster.producer()
    await producer.sendAll(input, records)
  }

  /** Kafka Streams sends the counts that have changed with each commit; a processor sends each window once. */
  #windows(load: Load): Check {
    const counts = new Map<string, number>()
    let counted = 0
    return {
      add: (key, value) => {
        const added = Number(value) - (counts.get(key) ?? 0)
        if (added <= 0) throw new Error(`${load} has repeated the count of ${key}`)
        counted += added
        counts.set(key, Number(value))
        return counted >= this.records
      },
      end: () => {
        for (const [window, n] of counts) {
          const expected = this.#counts.get(window)
          if (window.startsWith(load === 'by-key' ? 'k' : 'n') && n === expected) continue
          throw new Error(`${load} has counted ${n} for ${window}, not ${expected}`)
        }
      },
    }
  }

  /** One result for each record, or for each pair. */
  #each(load: Load): Check {
    const upperCase = PADDING.toUpperCase()
    const resultOf = (key: string): string => {
      if (load === 'not-ascii' || load === 'json') return VALUES[load].result(Number(key.slice(1)))
      if (load === 'join') return `${key} ${PADDING} ${key} ${PADDING}`
      const number = (Number(key.slice(1)) * 7) % KEYS
      return load === 'map' ? `N${number} ${upperCase}` : `n${number} ${PADDING} name-${key}`
    }
    // The check shares the cores with what it times.
    const results =
      load === 'join' ? [] : Array.from({ length: KEYS }, (_, at) => resultOf(`k${at}`))
    const total = load === 'join' ? this.records / 2 : this.records
    const keys = load === 'join' ? total : KEYS
    const counts = new Uint32Array(keys)
    let count = 0
    return {
      add: (key, value) => {
        const at = Number(key.slice(1))
        if (value !== (results[at] ?? resultOf(key)))
          throw new Error(`${load} has sent '${value}' for ${key}`)
        counts[at] = (counts[at] ?? 0) + 1
        return ++count >= total
      },
      end: () => {
        const at = counts.findIndex((n, at) => n !== Math.ceil((total - at) / keys))
        if (at >= 0) throw new Error(`${load} has sent ${counts[at]} results for key number ${at}`)
      },
    }
  }

  /** Resolves with the time at which the group has its partitions. */
  async #assignedAt(group: string): Promise<number> {
    for (const until = performance.now() + RUN_MS_MAX; performance.now() < until; await pause(5)) {
      const groups = await this.cluster.admin.listGroups()
      if (groups.some((it) => it.group === group && it.state === 'Stable')) return performance.now()
    }
    throw new Error(`${group} has not become stable`)
  }

  async #delete(prefix: string): Promise<void> {
    const names = (await this.cluster.admin.listTopics()).map((it) => it.name)
    await this.cluster.admin.deleteTopics(names.filter((it) => it.startsWith(prefix)))
  }
}

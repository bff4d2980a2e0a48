// Counters as entities, in a process of their own so that its memory and CPU time are theirs.
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import type { Calls } from './counter-load.ts'

export interface CounterOptions {
  readonly servers: string
  readonly name: string
  readonly partitions?: number | undefined
}

/** The arguments of `callCounters`. */
export interface LoadOrder {
  readonly counts: Uint32Array
  readonly concurrency: number
  readonly ms?: number
  readonly by?: number
}

export interface Loaded extends Calls {
  readonly counts: Uint32Array
}

/** A process that runs the counters, and takes calls to them over HTTP. */
export class CounterProcess implements AsyncDisposable {
  readonly port: number
  readonly pid: number
  readonly #child: ChildProcess
  readonly #exited: Promise<unknown>

  static async start(
    options: CounterOptions,
    program: string | URL = new URL('counter-child.js', import.meta.url),
  ): Promise<CounterProcess> {
    const child = fork(program, [JSON.stringify(options)], { serialization: 'advanced' })
    const exited = once(child, 'exit')
    const { port } = await answerOf<AddressInfo>(child, exited)
    return new CounterProcess(child, exited, port)
  }

  private constructor(child: ChildProcess, exited: Promise<unknown>, port: number) {
    this.port = port
    this.pid = child.pid ?? Number.NaN
    this.#child = child
    this.#exited = exited
  }

  /** Has the process itself call its counters. */
  async load(order: LoadOrder): Promise<Calls> {
    this.#child.send(order)
    const { counts, ...calls } = await answerOf<Loaded>(this.#child, this.#exited)
    order.counts.set(counts)
    return calls
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.connected) this.#child.disconnect()
    await this.#exited
  }
}

async function answerOf<Answer>(child: ChildProcess, exited: Promise<unknown>): Promise<Answer> {
  const answer = await Promise.race([once(child, 'message'), exited.then(() => undefined)])
  if (answer === undefined) throw new Error('the process of the counters has ended')
  return answer[0]
}

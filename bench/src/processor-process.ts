// Processors in a process of their own, so that its allocations and CPU time are theirs.
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { Application, Job } from './processor-loads.ts'

export interface ProcessOptions {
  readonly servers: string
  /** The URL of the folder with the compiled package. */
  readonly library: string
  /** It counts by key without a processor: see `count-floor.ts`. */
  readonly isFloor?: boolean
}

export type Order = Job | 'stop' | 'promises'

const OWN_CHECKOUT = fileURLToPath(new URL('../..', import.meta.url))

export class ProcessorProcess implements Application, Disposable {
  readonly pid: number
  readonly #child: ChildProcess
  readonly #exited: Promise<unknown>

  static async start(
    servers: string,
    { checkout = OWN_CHECKOUT, isFloor = false }: { checkout?: string; isFloor?: boolean } = {},
  ): Promise<ProcessorProcess> {
    const library = pathToFileURL(join(checkout, 'packages/actorlog')).href
    const started = new ProcessorProcess({ servers, library, isFloor })
    await started.#answer()
    return started
  }

  private constructor(options: ProcessOptions) {
    this.#child = fork(new URL('processor-child.js', import.meta.url), [JSON.stringify(options)])
    this.#exited = once(this.#child, 'exit')
    this.pid = this.#child.pid ?? Number.NaN
  }

  start(job: Job): Promise<unknown> {
    return this.#ask(job)
  }

  stop(): Promise<unknown> {
    return this.#ask('stop')
  }

  /** Resolves to the function that ends the count, and gives the promises that the main thread has made. */
  async countPromises(): Promise<() => Promise<number>> {
    await this.#ask('promises')
    return () => this.#ask('promises')
  }

  [Symbol.dispose](): void {
    if (this.#child.connected) this.#child.disconnect()
  }

  #ask(order: Order): Promise<number> {
    this.#child.send(order)
    return this.#answer()
  }

  async #answer(): Promise<number> {
    const ended = this.#exited.then(() => undefined)
    const answer = await Promise.race([once(this.#child, 'message'), ended])
    if (answer === undefined) throw new Error('the process of the processors has ended')
    return answer[0]
  }
}

// Runs a registry on a thread of its own, so that parsing and checking schemas never delays a broker.

import { Worker } from 'node:worker_threads'
import { threadOptions } from '@actorlog/io-node/thread-options'
import type { AnswerListener } from '../http/app.ts'
import type { KafkaOptions, ListenOptions } from '../options.ts'
import type { FromRegistry, GatedRequest, RegistryData, ToRegistry } from './messages.ts'

export type { Answer } from '../api.ts'

/** Resolves to whether a request is served, and may take its time. */
export type Gate = (request: GatedRequest) => Promise<boolean>

/** A registry's thread. If it dies, another takes over its port: all its state is in the topic. */
export class RegistryThread {
  onAnswer: AnswerListener | undefined
  #options: ListenOptions
  readonly #warn: (message: string) => void
  #worker: Worker | undefined
  #kafka: KafkaOptions | undefined
  #url = ''
  #gate: Gate | undefined
  readonly #isGated = new Int32Array(new SharedArrayBuffer(4))

  /** Resolves when the port is open; rejects with the system's error, such as EADDRINUSE. */
  static async start(
    options: ListenOptions,
    warn: (message: string) => void,
  ): Promise<RegistryThread> {
    const thread = new RegistryThread(options, warn)
    await thread.#spawn()
    return thread
  }

  private constructor(options: ListenOptions, warn: (message: string) => void) {
    this.#options = options
    this.#warn = warn
  }

  get url(): string {
    return this.#url
  }

  /** Requests wait until this is called. */
  connect(kafka: KafkaOptions): void {
    this.#kafka = kafka
    this.#worker?.postMessage({ type: 'connect', kafka } satisfies ToRegistry)
  }

  /** From now on, each request waits for the gate. */
  setGate(gate: Gate): void {
    this.#gate = gate
    Atomics.store(this.#isGated, 0, 1)
  }

  /** Every answered change is committed, so nothing needs to be finished. */
  async close(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    await worker?.terminate()
  }

  #spawn(): Promise<void> {
    const worker = new Worker(new URL('./registry-thread.ts', import.meta.url), {
      workerData: { options: this.#options, isGated: this.#isGated } satisfies RegistryData,
      ...threadOptions(),
    })
    this.#worker = worker
    return new Promise((resolve, reject) => {
      let isListening = false
      worker.on('message', (message: FromRegistry) => {
        if (message.type === 'warning') return this.#warn(message.message)
        if (message.type === 'answer') return this.onAnswer?.(message.answer, message.authorization)
        if (message.type === 'request') {
          return void this.#gate?.(message.request).then((isServed) =>
            worker.postMessage({ type: 'verdict', id: message.id, isServed } satisfies ToRegistry),
          )
        }
        isListening = true
        this.#url = message.url
        this.#options = { ...this.#options, ports: [message.port] }
        resolve()
      })
      worker.on('error', (error: Error) =>
        isListening ? this.#warn(`its thread died: ${error.stack}`) : reject(error),
      )
      worker.once('exit', () => {
        if (isListening && this.#worker === worker)
          setTimeout(() => this.#restart(worker), 1_000).unref()
      })
    })
  }

  #restart(dead: Worker): void {
    if (this.#worker !== dead) return
    this.#spawn().catch((error: Error) => this.#warn(`it cannot be restarted: ${error.message}`))
    if (this.#kafka !== undefined) this.connect(this.#kafka)
  }
}

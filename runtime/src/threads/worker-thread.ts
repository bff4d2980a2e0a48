// A worker as the supervisor sees it: started, assigned to a node, called over the control plane, ended by
// `terminate`. It never restarts; a restarted node gets a new WorkerThread.

import {
  MessageChannel,
  type MessagePort,
  type ResourceLimits,
  receiveMessageOnPort,
  Worker,
} from 'node:worker_threads'
import { emitRedactedWarning } from '@actorlog/io-node/credentials'
import { threadLimits, threadOptions } from '@actorlog/io-node/thread-options'
import { wrap } from 'comlink'
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs'
import { ActorError, describeError } from '../errors.ts'
import type {
  RemoteControl,
  WorkerControl,
  WorkerInit,
  WorkerReport,
  WorkerSeed,
} from './control-plane.ts'
import { inheritingOptions } from './inheriting-options.ts'
import { type Output, printOutput } from './output.ts'
import { ownFile } from './own-files.ts'
import { TerminationGuard } from './termination-guard.ts'

const TERMINATE_AGAIN_MS = 100
const EXIT_MS = 3000

/** The options of a worker before it is assigned to a node. */
export interface WorkerThreadOptions {
  readonly module: string
  readonly entry?: URL | undefined
  /** For a thread that runs users' code. Without it, the thread gets neither flags nor NODE_OPTIONS. */
  readonly execArgv?: readonly string[] | undefined
  readonly resourceLimits?: ResourceLimits | undefined
}

/** The events of a worker that is assigned to a node. */
export interface WorkerEvents {
  report(report: WorkerReport): void
  /** The thread has ended; `error` is the reason, unless it was ended on purpose. */
  exited(error: string | undefined): void
}

/** A worker: first a spare that has loaded its modules, then, once, the thread of a node. */
export class WorkerThread {
  readonly control: RemoteControl
  /** The module that it loads. */
  readonly module: string
  readonly #worker: Worker
  readonly #exit: Promise<void>
  readonly #farPort: MessagePort
  readonly #reports: MessagePort
  #guard: TerminationGuard | undefined
  #events: WorkerEvents | undefined
  #name = 'spare'
  #error: string | undefined
  #isEnding = false
  #isGone = false
  #ending: Promise<void> | undefined
  /** Not a race with `#exit`, which would retain every answer until the thread ends. */
  readonly #unanswered = new Set<() => void>()

  constructor({ module, entry, execArgv, resourceLimits }: WorkerThreadOptions) {
    const program = entry ?? ownFile(() => new URL('./worker-main.ts', import.meta.url))
    this.module = module
    const { port1, port2 } = new MessageChannel()
    this.#farPort = port2
    const { port1: reports, port2: port } = new MessageChannel()
    this.#reports = reports
    const nodeOptions = execArgv && process.env['NODE_OPTIONS']
    const unprinted = new Int32Array(new SharedArrayBuffer(4))
    this.#worker = new Worker(program, {
      workerData: { module, port, nodeOptions, unprinted } satisfies WorkerSeed,
      transferList: [port],
      ...(execArgv === undefined ? threadOptions() : inheritingOptions(execArgv)),
      ...(resourceLimits === undefined ? {} : { resourceLimits: threadLimits(resourceLimits) }),
    })
    this.control = wrap<WorkerControl>(nodeEndpoint(port1))
    const received = (report: WorkerReport | Output): void =>
      report.type === 'output' ? printOutput(unprinted, report) : this.#events?.report(report)
    reports.on('message', received)
    this.#worker.on('error', (error: unknown) => {
      this.#error = describeError(error)
    })
    this.#exit = new Promise((resolve) => {
      this.#worker.on('exit', (code) => {
        // Node orders the exit only after the messages of `parentPort`.
        for (let left = receiveMessageOnPort(reports); left; left = receiveMessageOnPort(reports))
          received(left.message)
        reports.close()
        this.#isGone = true
        this.#guard?.close()
        port1.close()
        const reason = this.#isEnding ? undefined : `the thread exited with code ${code}`
        this.#events?.exited(this.#error ?? reason)
        for (const fail of this.#unanswered) fail()
        resolve()
      })
    })
  }

  /** True if it ended before it was assigned to a node. */
  get isGone(): boolean {
    return this.#isGone
  }

  /** Makes this the thread of a node; called once. */
  init(options: Omit<WorkerInit, 'port' | 'guard'>, events: WorkerEvents): void {
    this.#name = options.memory.name
    this.#events = events
    const port = this.#farPort
    this.#guard = new TerminationGuard()
    if (this.#isEnding || this.#isGone) this.#guard.close()
    const guard = this.#guard.word
    this.#reports.postMessage({ ...options, port, guard } satisfies WorkerInit, [port])
  }

  /** The result of a call, or ACTOR_NO_SUCH_NODE if the thread ends first: its port would never answer. */
  answer<T>(call: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const fail = (): void =>
        reject(new ActorError('ACTOR_NO_SUCH_NODE', `The thread '${this.#name}' has ended.`))
      if (this.#isGone) return fail()
      this.#unanswered.add(fail)
      void call.then(resolve, reject).finally(() => this.#unanswered.delete(fail))
    })
  }

  /** Stops the actors, waiting at most `timeoutMs` for a thread that does not respond. */
  async stopWithin(timeoutMs: number): Promise<void> {
    this.#isEnding = true
    await this.#within(timeoutMs, this.control.close())
  }

  /** Lets the thread end by itself. A termination would skip its listeners of 'exit', where a logger flushes. */
  async exit(): Promise<void> {
    let problem = `did not end within ${EXIT_MS} ms`
    await this.#within(EXIT_MS, this.control.exit()).catch((error: unknown) => {
      problem = `have thrown ${describeError(error)}`
    })
    if (this.#isGone || this.#ending !== undefined) return
    const text = `The thread '${this.#name}' is ended, as its listeners of 'exit' ${problem}`
    emitRedactedWarning(text, 'ActorWarning')
  }

  async #within(timeoutMs: number, call: Promise<void>): Promise<void> {
    let timer: NodeJS.Timeout | undefined
    const enough = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, timeoutMs)
    })
    await Promise.race([call, this.#exit, enough])
    clearTimeout(timer)
  }

  /** Terminates the thread as soon as its guard allows; resolves when it has ended and its disk writes are complete. */
  async terminate(error?: string): Promise<void> {
    this.#error ??= error
    this.#isEnding = true
    if (this.#guard?.tryTake() === false) await this.#guard.take()
    this.#ending ??= this.#terminateUntilExit()
    await this.#ending
  }

  /** A termination that comes while the inspector evaluates an expression ends only that expression. */
  async #terminateUntilExit(): Promise<void> {
    const timer = setInterval(() => this.#terminateAgain(), TERMINATE_AGAIN_MS).unref()
    await this.#worker.terminate()
    await this.#exit
    clearInterval(timer)
  }

  /** Each `terminate` adds a listener, and a thread in a native call may take any time to end. */
  #terminateAgain(): void {
    const worker = this.#worker
    const { length } = worker.listeners('exit')
    void worker.terminate()
    // Node's types give a listener as a `Function`, and take none back.
    const added = worker.listeners('exit').slice(length) as (() => void)[]
    for (const listener of added) worker.off('exit', listener)
  }
}

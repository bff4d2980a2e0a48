// What the code of a virtual thread sees of Node: timers, clocks, Atomics, workers and ports. The rest is the real one.
import { EventEmitter } from 'node:events'
import { createRequire } from 'node:module'
import { VirtualPort } from './ports.ts'
import type { VirtualProcess } from './process.ts'
import { THREAD_ENDED, type VirtualThread, VirtualTimer } from './thread.ts'

const real = createRequire(import.meta.url)

/** A context lacks these, or has classes of its own, of which a Buffer would be no instance. */
const SHARED_GLOBALS = {
  AbortController,
  AbortSignal,
  ArrayBuffer,
  Buffer,
  DOMException,
  Float64Array,
  Int32Array,
  Symbol,
  TextDecoder,
  TextEncoder,
  Uint8Array,
  URL,
  console,
  // When the real ones let go of an object is not seeded.
  FinalizationRegistry: class {
    register(): void {}
  },
  WeakRef: class {
    readonly deref: () => object
    constructor(target: object) {
      this.deref = () => target
    }
  },
}

const OWN_GLOBALS = [
  'Atomics',
  'MessageChannel',
  'MessagePort',
  'SharedArrayBuffer',
  'clearImmediate',
  'clearInterval',
  'clearTimeout',
  'crypto',
  'performance',
  'process',
  'queueMicrotask',
  'setImmediate',
  'setInterval',
  'setTimeout',
  'structuredClone',
] as const

/** The names that `globalsOf` defines. */
export const GLOBAL_NAMES: readonly string[] = [
  ...Object.keys(SHARED_GLOBALS),
  ...OWN_GLOBALS,
  'globalThis',
]

type Globals = Record<(typeof OWN_GLOBALS)[number], unknown>
type Callback = (...args: unknown[]) => void

/** What a worker gets from its parent. */
export interface WorkerStart {
  readonly parentPort: VirtualPort
  readonly workerData: unknown
}

export function globalsOf(thread: VirtualThread, process: VirtualProcess): Globals {
  const own: Globals = {
    ...timersOf(thread),
    Atomics: atomicsOf(thread, process),
    MessagePort: VirtualPort,
    MessageChannel: class {
      constructor() {
        const [port1, port2] = VirtualPort.pair(thread)
        Object.assign(this, { port1, port2 })
      }
    },
    SharedArrayBuffer: new Proxy(SharedArrayBuffer, {
      construct(_, [sizeBytes]) {
        process.sharedBytes += sizeBytes
        return new SharedArrayBuffer(sizeBytes)
      },
    }),
    crypto: { getRandomValues: (view: ArrayBufferView) => process.fillRandomly(view) },
    performance: {
      now: () => process.readClock(),
      eventLoopUtilization: () => ({ idle: process.now }),
    },
    process: processOf(thread, process),
    queueMicrotask: (task: () => void) => thread.realm.later(() => thread.guard(task)),
    structuredClone: (value: unknown, options?: { transfer?: unknown[] }) =>
      VirtualPort.deserialize(VirtualPort.serialize(value, options?.transfer), thread),
  }
  const globals = { ...SHARED_GLOBALS, ...own }
  return Object.assign(globals, { globalThis: globals })
}

/** The modules of Node, by their name. */
export function builtInsOf(
  thread: VirtualThread,
  process: VirtualProcess,
  globals: Globals,
  start: WorkerStart | undefined,
): (name: string) => unknown {
  const fill = (view: ArrayBufferView): ArrayBufferView => process.fillRandomly(view)
  const fakeTimers = (areFake: boolean): void => {
    thread.hasFakeTimers = areFake
  }
  const replaced: Record<string, object> = {
    'node:async_hooks': { createHook: () => ({ enable: () => ({ disable() {} }) }) },
    'node:crypto': { randomFillSync: fill },
    'node:module': { syncBuiltinESMExports() {} },
    'node:os': { availableParallelism: () => process.cores },
    'node:perf_hooks': { performance: globals.performance },
    'node:test': {
      mock: { timers: { enable: () => fakeTimers(true), reset: () => fakeTimers(false) } },
    },
    'node:timers': Object.fromEntries(
      Object.entries(globals).filter(([name]) => /^(set|clear)/.test(name)),
    ),
    'node:timers/promises': {
      setTimeout: (delayMs: number) =>
        new thread.realm.Promise<void>((resolve) => void thread.addTimer(resolve, delayMs)),
    },
    'node:worker_threads': {
      isMainThread: start === undefined,
      threadId: thread.id,
      parentPort: null,
      ...start,
      MessageChannel: globals.MessageChannel,
      MessagePort: VirtualPort,
      Worker: workerClassOf(thread, process),
      resourceLimits: {},
      receiveMessageOnPort(port: VirtualPort) {
        // Code cannot catch the end of a real thread. Here it could, and would then ask again for ever.
        return thread.life === 'ended' ? undefined : port.receive()
      },
    },
  }
  return (name) => {
    if (name === 'node:process') return globals.process
    const fields = replaced[name]
    if (fields === undefined) return real(name)
    return Object.create(real(name), Object.getOwnPropertyDescriptors(fields))
  }
}

function timersOf(
  thread: VirtualThread,
): Pick<Globals, keyof Globals & `${'set' | 'clear'}${string}`> {
  const remove = (list: VirtualTimer[], timer: VirtualTimer | undefined): void => {
    const at = timer === undefined ? -1 : list.indexOf(timer)
    if (at >= 0) list.splice(at, 1)
  }
  /** The pending timer of each interval, by its first one. */
  const intervals = new Map<VirtualTimer, VirtualTimer>()
  return {
    setTimeout: (run: Callback, delayMs?: number, ...args: unknown[]) =>
      thread.addTimer(() => run(...args), delayMs),
    clearTimeout: (timer?: VirtualTimer) => remove(thread.timers, timer),
    setInterval(run: Callback, everyMs: number) {
      const repeat = (): void => {
        const next = thread.addTimer(repeat, everyMs)
        next.isReferenced = first.isReferenced
        intervals.set(first, next)
        run()
      }
      const first = thread.addTimer(repeat, everyMs)
      return first
    },
    clearInterval: (first?: VirtualTimer) =>
      remove(thread.timers, first && (intervals.get(first) ?? first)),
    setImmediate(run: Callback, ...args: unknown[]) {
      const immediate = new VirtualTimer(() => run(...args), 0)
      thread.immediates.push(immediate)
      return immediate
    },
    clearImmediate: (immediate?: VirtualTimer) => remove(thread.immediates, immediate),
  }
}

function atomicsOf(thread: VirtualThread, process: VirtualProcess): object {
  const names = ['add', 'and', 'compareExchange', 'exchange', 'load', 'or', 'store', 'sub'] as const
  const operations = names.map((name) => [
    name,
    (words: Int32Array, ...args: number[]): number => {
      if (words.buffer === process.accountMemory) thread.checkAlive()
      else thread.step()
      return Reflect.apply(Atomics[name], Atomics, [words, ...args])
    },
  ])
  return {
    ...Object.fromEntries(operations),
    notify(words: Int32Array, index: number) {
      thread.step()
      process.notify(words, index)
    },
    wait(words: Int32Array, index: number, value: number, timeoutMs: number) {
      if (words[index] !== value) return 'not-equal'
      process.block(thread, timeoutMs, () => words[index] !== value)
      return words[index] === value ? 'timed-out' : 'ok'
    },
    waitAsync(words: Int32Array, index: number, value: number) {
      thread.step()
      if (words[index] !== value) return { async: false, value: 'not-equal' }
      const woken = new thread.realm.Promise((resolve) =>
        process.onNotify(words, index, () => thread.defer(() => resolve('ok'))),
      )
      return { async: true, value: woken }
    },
  }
}

function processOf(thread: VirtualThread, process: VirtualProcess): object {
  const { platform, versions, version, cwd, allowedNodeEnvironmentFlags } = globalThis.process
  return Object.assign(thread.events, {
    ...{ platform, versions, version, cwd, allowedNodeEnvironmentFlags },
    env: {},
    execArgv: [],
    argv: [],
    hrtime: { bigint: () => BigInt(Math.round(process.now * 1e6)) },
    nextTick: (tick: Callback, ...args: unknown[]) => void thread.ticks.push(() => tick(...args)),
    emitWarning: (warning: unknown) => void process.warnings.push(String(warning)),
    stdout: { write: (_: string, written: () => void) => thread.defer(written) },
    stderr: { write: (_: string, written: () => void) => thread.defer(written) },
    exit(code: number): never {
      thread.exit(code)
      throw THREAD_ENDED
    },
  })
}

function workerClassOf(parent: VirtualThread, process: VirtualProcess): unknown {
  return class Worker extends EventEmitter {
    readonly #thread: VirtualThread
    readonly #port: VirtualPort
    readonly #exit: Promise<number>

    constructor(url: URL, options: { workerData?: unknown; transferList?: unknown[] }) {
      super()
      const data = VirtualPort.serialize(options.workerData, options.transferList)
      const thread = process.addThread()
      const [port, parentPort] = VirtualPort.pair(parent, thread)
      const workerData = VirtualPort.deserialize(data, thread)
      thread.defer(() => process.loaderOf(thread, { parentPort, workerData })(url.href))
      this.#thread = thread
      this.#port = port.on('message', (message) => this.emit('message', message))
      this.#exit = new parent.realm.Promise((resolve) => this.once('exit', resolve))
      thread.onEnd = (code, error) => {
        if (error !== undefined) process.failed(thread, error)
        parent.defer(() => {
          while (port.isReady) port.deliver()
          if (error !== undefined) this.emit('error', error)
          this.emit('exit', code)
        })
      }
    }

    postMessage(value: unknown, transfer?: unknown[]): void {
      this.#port.postMessage(value, transfer)
    }

    terminate(): Promise<number> {
      if (this.#thread.life === 'alive') this.#thread.life = 'terminating'
      return this.#exit
    }

    ref(): void {}

    unref(): void {}
  }
}

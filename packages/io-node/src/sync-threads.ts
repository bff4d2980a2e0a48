// Runs syncs on other threads. libuv's pool is one queue for the whole process, which the user's program may fill with
// work of its own, and whose four threads a slow disk could take from that program. So a sync goes there only alone,
// and only after a probe has come through. Syncs that have to wait get threads of their own, which end when idle.

import fs from 'node:fs'
import process from 'node:process'
import { Worker } from 'node:worker_threads'

/** Called with the error of the system, or with null. */
export type SyncCallback = (error: Error | null) => void

/** What runs syncs; tests replace it. */
export interface SyncMeans {
  /** Calls back when libuv's pool has got to a request that does nothing. */
  probePool(done: () => void): void
  syncOnPool(descriptor: number, done: SyncCallback): void
  /** May throw. `ended` is called if the thread fails, also before it is ready. */
  startThread(events: { ready(): void; synced: SyncCallback; ended(): void }): SyncThread
  /** The timer keeps no process alive. */
  later(ms: number, call: () => void): void
}

/** A thread that runs one sync at a time. */
export interface SyncThread {
  sync(descriptor: number): void
  end(): void
}

/** As many as a broker's thread has syncs of logs in flight. */
const THREADS_MAX = 16
/** While syncs wait, they are counted at this interval. */
const LOOK_MS = 4
/** The count at which a thread is started, which costs about as much time as they have waited. */
const WAITS_MAX = 6
/** Waits are forgotten, and threads that had no sync end, at this interval. */
const IDLE_MS = 2_000

interface Job {
  readonly descriptor: number
  readonly done: SyncCallback
}

interface Own {
  readonly thread: SyncThread
  state: 'starting' | 'idle' | 'used' | Job
}

/** The syncs of one thread. Callers limit their number, since each holds a descriptor. */
export class SyncThreads {
  readonly #means: SyncMeans
  readonly #waiting: Job[] = []
  /** Oldest first, which is also the order in which they get work. */
  readonly #threads = new Set<Own>()
  /** `taken`: by a probe or a sync. `only`: all syncs go there at once. */
  #pool: 'free' | 'taken' | 'only'
  #waits = 0
  #isLooking = false
  #isTidying = false

  /** With `ownsPool`, no user's program runs in this process. */
  constructor(means: SyncMeans, { ownsPool }: { readonly ownsPool: boolean }) {
    this.#means = means
    this.#pool = ownsPool ? 'only' : 'free'
  }

  sync(descriptor: number, done: SyncCallback): void {
    this.#waiting.push({ descriptor, done })
    this.#assign()
  }

  #assign(): void {
    let hasReadyThread = false
    for (const own of this.#threads) {
      hasReadyThread ||= own.state !== 'starting'
      if (own.state !== 'idle' && own.state !== 'used') continue
      const job = this.#waiting.shift()
      if (job === undefined) return
      own.state = job
      own.thread.sync(job.descriptor)
    }
    if (this.#pool === 'only') {
      for (const { descriptor, done } of this.#waiting.splice(0))
        this.#means.syncOnPool(descriptor, done)
    }
    if (this.#waiting.length === 0) return
    if (this.#pool === 'free' && !hasReadyThread) this.#usePool()
    if (this.#isLooking) return
    this.#isLooking = true
    this.#means.later(LOOK_MS, () => this.#look())
  }

  /** No sync is tied to the probe, so a thread may take them all while it waits. */
  #usePool(): void {
    const release = (): void => {
      if (this.#pool === 'taken') this.#pool = 'free'
      this.#assign()
    }
    this.#pool = 'taken'
    this.#means.probePool(() => {
      const job = this.#waiting.shift()
      if (job === undefined) return release()
      this.#means.syncOnPool(job.descriptor, (error) => {
        release()
        job.done(error)
      })
    })
  }

  #look(): void {
    this.#isLooking = false
    const isStarting = [...this.#threads].some(({ state }) => state === 'starting')
    if (!isStarting) this.#waits += this.#waiting.length
    if (this.#waits >= WAITS_MAX && this.#threads.size < THREADS_MAX) {
      this.#waits = 0
      this.#startThread()
    }
    this.#tidyLater()
    this.#assign()
  }

  #startThread(): void {
    const settle = (error: Error | null): void => {
      const { state } = own
      own.state = 'used'
      this.#assign()
      if (typeof state === 'object') state.done(error)
    }
    const ended = (): void => {
      if (!this.#threads.delete(own)) return
      if (own.state === 'starting') this.#pool = 'only'
      // Nobody knows whether its sync has succeeded.
      settle(Object.assign(new Error('the thread of a sync has ended'), { code: 'EIO' }))
    }
    let own: Own
    try {
      const thread = this.#means.startThread({ ready: () => settle(null), synced: settle, ended })
      own = { thread, state: 'starting' }
      this.#threads.add(own)
    } catch {
      // The process may not have threads, or no further ones. Waiting for the pool is all that is left.
      this.#pool = 'only'
    }
  }

  #tidyLater(): void {
    if (this.#isTidying) return
    this.#isTidying = true
    this.#means.later(IDLE_MS, () => {
      this.#isTidying = false
      this.#waits = 0
      for (const own of this.#threads) {
        if (own.state === 'idle') {
          this.#threads.delete(own)
          own.thread.end()
        } else if (own.state === 'used') own.state = 'idle'
      }
      if (this.#threads.size > 0) this.#tidyLater()
    })
  }
}

/** Descriptors belong to the process, so the thread needs only their numbers. */
const PROGRAM = `
const { parentPort } = require('node:worker_threads')
const { fsyncSync } = require('node:fs')
parentPort.on('message', (descriptor) => {
  let failure = null
  try {
    fsyncSync(descriptor)
  } catch (error) {
    failure = { code: error.code ?? 'EIO', errno: error.errno }
  }
  parentPort.postMessage(failure)
})
parentPort.postMessage(null)`

/** Node's pool, threads and timers. */
export const nodeSyncMeans: SyncMeans = {
  // It fails without touching a disk.
  probePool: (done) => fs.access('', () => done()),
  syncOnPool: (descriptor, done) => fs.fsync(descriptor, done),
  startThread({ ready, synced, ended }) {
    const worker = new Worker(PROGRAM, { eval: true, execArgv: [], env: {} })
    let isReady = false
    worker.on('error', ended).on('exit', ended)
    worker.on('message', (failure: { code: string; errno?: number } | null) => {
      worker.unref()
      if (isReady) return synced(failure && Object.assign(new Error(failure.code), failure))
      isReady = true
      ready()
    })
    return {
      sync(descriptor) {
        worker.ref()
        worker.postMessage(descriptor)
      },
      end: () => void worker.terminate(),
    }
  },
  later(ms, call) {
    // A thread that was busy runs its timers before it hears of the syncs that have ended meanwhile.
    setTimeout(() => setImmediate(call), ms).unref()
  },
}

/** Set by `actorlog start` for the process of its brokers. */
export function ownsThreadPool(): boolean {
  return process.env['ACTORLOG_THREAD_POOL'] === 'own'
}

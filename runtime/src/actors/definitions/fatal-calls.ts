// Finds the message that keeps ending a worker thread, by `process.exit`, an endless loop or a lack of memory. Such a
// message is stored, so each new thread would handle it and die again.
//
// After a death, the next thread notes in shared memory which call it is running. A call that two threads have died in
// is not made again for a while: it throws, and takes the way of any failure.

import { createHook, executionAsyncResource } from 'node:async_hooks'
import { createHash } from 'node:crypto'
import type { Millis } from '@actorlog/io-interfaces'
import type { ActorDoors } from '../../actor-doors.ts'
import { ActorError } from '../../errors.ts'

/** One call of a user's function. The fields are read only after something has gone wrong, so they may be getters. */
export interface HandlerOrigin {
  /** Of the actor, entity or processor. */
  readonly name: string
  /** Its id or key. */
  readonly id: string
  readonly handler: string
  /** Tells the message or record from others, and is the same when it is handled again. */
  readonly input: string
}

/** What a thread is told of the deaths of its predecessors. */
export interface EarlierDeaths {
  /** Shared. The hash of the running call, or 0. */
  readonly running: Float64Array
  /** The hashes of the calls that it must not make, with the last cause of death. */
  readonly fatal: ReadonlyMap<number, string>
}

const DEATHS_MAX = 2
const CALLS_MAX = 1000
/** Noting costs time, and what blocked a thread once, such as a slow disk, may have passed. */
const REMEMBER_MS = 600_000

/** The main thread's side, for one worker. */
export class DeathRecord {
  readonly #running = new Float64Array(new SharedArrayBuffer(8))
  readonly #calls = new Map<number, { deaths: number; reason: string }>()
  #diedAt: Millis | undefined

  died(reason: string, now: Millis): void {
    if (now - (this.#diedAt ?? now) > REMEMBER_MS) this.#calls.clear()
    this.#diedAt = now
    const hash = this.#running[0] ?? 0
    if (hash === 0 || this.#calls.size === CALLS_MAX) return
    const deaths = (this.#calls.get(hash)?.deaths ?? 0) + 1
    this.#calls.set(hash, { deaths, reason: reason.split('\n')[0] ?? '' })
  }

  /** For the thread that starts now. */
  forNextThread(now: Millis): EarlierDeaths | undefined {
    this.#running[0] = 0
    if (this.#diedAt === undefined || now - this.#diedAt > REMEMBER_MS) return undefined
    const fatal = [...this.#calls].filter(([, { deaths }]) => deaths >= DEATHS_MAX)
    return { running: this.#running, fatal: new Map(fatal.map(([hash, it]) => [hash, it.reason])) }
  }
}

/** The worker's side. */
export class FatalCalls {
  #deaths: EarlierDeaths | undefined

  constructor(doors: ActorDoors, deaths: EarlierDeaths) {
    this.#deaths = deaths
    const { running } = deaths
    // A handler may also die after an `await`, or in a callback.
    const owners = new WeakMap<object, number>()
    const outer: number[] = []
    const hook = createHook({
      init(_id, _type, _trigger, resource) {
        if (running[0]) owners.set(resource, running[0])
      },
      before() {
        outer.push(running[0] ?? 0)
        running[0] = owners.get(executionAsyncResource()) ?? 0
      },
      after() {
        running[0] = outer.pop() ?? 0
      },
    }).enable()
    const forget = (): void => {
      hook.disable()
      running[0] = 0
      this.#deaths = undefined
    }
    doors.timer(REMEMBER_MS, forget).unref()
  }

  /** Calls `work`, unless threads have died in this call. */
  run(origin: HandlerOrigin, work: () => unknown): unknown {
    if (this.#deaths === undefined) return work()
    const { running, fatal } = this.#deaths
    const { name, id, handler, input } = origin
    const text = JSON.stringify([name, id, handler, input])
    const hash = createHash('sha256').update(text).digest().readUIntBE(0, 6)
    const reason = fatal.get(hash)
    if (reason !== undefined) {
      throw new ActorError(
        'ACTOR_FAILED',
        `'${handler}' of ${name}/${id} is not called, as its worker thread has died in it ${DEATHS_MAX} times: ${reason}`,
        { cause: new ActorError('ACTOR_FATAL_CALL', reason) },
      )
    }
    const outer = running[0] ?? 0
    running[0] = hash
    try {
      return work()
    } finally {
      running[0] = outer
    }
  }
}

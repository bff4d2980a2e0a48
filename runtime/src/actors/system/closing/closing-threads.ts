// The threads of a closing system, as the main thread gives them its steps and waits for their messages.

import type { Millis } from '@actorlog/io-interfaces'
import { textOf } from '@actorlog/io-node/errors'
import type { Target } from '../../api/address.ts'
import { sourceOf } from '../../imports/source.ts'
import type { TimeLimit } from '../../scheduling/time-limit.ts'
import { MAIN } from '../../thread/endpoint.ts'
import { codeOf } from '../../values/thrown.ts'
import type { SystemParts } from '../system.ts'
import { type Activity, activityOf, areIdle } from './activity.ts'
import * as onDemand from './on-demand.ts'
import { pause } from './thread-closing.ts'

type Limit = Pick<TimeLimit, 'hasPassed'>
type Count = 'underWayOf' | 'unfinishedOf'

/** What the end uses of its system. */
export interface ClosingParts
  extends Pick<SystemParts, 'endpoint' | 'workers' | 'inline' | 'directory' | 'stopOrder'> {
  hasSpawnedInline(): boolean
  quiesce(timeoutMs: Millis): Promise<void>
  flushTells(): Promise<void>
}

/** One for each system that closes. */
export class ClosingThreads {
  /** Once it is true, no further step begins. */
  isCutShort = false
  readonly #parts: ClosingParts
  #timedOutAt: Millis | undefined
  /** The threads that have not answered since then. */
  readonly #blocked = new Set<number>()
  /** Within a given timeout, progress counts for nothing. */
  readonly #needsProgress: boolean

  constructor(parts: ClosingParts, needsProgress: boolean) {
    this.#parts = parts
    this.#needsProgress = needsProgress
  }

  /** With the threads of pools that have been started, which a job may still do. */
  get workerThreads(): number[] {
    const { indexes, poolThreads } = this.#parts.workers
    const ofPools = poolThreads?.indexes.filter((index) => !poolThreads.isStopped(index)) ?? []
    return [...indexes.filter((index) => index !== MAIN), ...ofPools]
  }

  get hasTimedOut(): boolean {
    return this.#timedOutAt !== undefined
  }

  get #allThreads(): number[] {
    return [MAIN, ...this.workerThreads]
  }

  /** A call to this thread itself needs `setImmediate`, which a test of worker threads may have faked. */
  get hostThreads(): readonly number[] {
    const { hasSpawnedInline, workers, inline } = this.#parts
    return hasSpawnedInline() || workers === inline ? this.#allThreads : this.workerThreads
  }

  /** From now on, each message that is unfinished so far is progress when it finishes, as is what it passes on. */
  markAccepted(): void {
    if (!this.#needsProgress || !this.#hasAny('unfinishedOf')) return
    const { endpoint, inline } = this.#parts
    const threads = this.#allThreads
    onDemand.markAccepted(endpoint, inline.host?.actors.values() ?? [], threads)
    for (const thread of this.workerThreads) endpoint.notify(thread, 'markAccepted', threads)
    endpoint.peers.flush()
  }

  /** A step has run out of time. The later steps do not wait for the actors and threads that it has waited for. */
  timedOut(): void {
    this.#timedOutAt = this.#parts.endpoint.clock.now()
    for (const thread of this.workerThreads) {
      this.#blocked.add(thread)
      void this.call(thread, 'ping').then(() => this.#blocked.delete(thread))
    }
  }

  async awaitIdle(limit: Limit): Promise<void> {
    const { endpoint } = this.#parts
    // Messages pass between threads while they are asked, so only two equal answers in a row prove that none is left.
    for (let before = -1, looks = 0; !endpoint.isClosed && !limit.hasPassed; looks++) {
      const answers = await this.#activities().catch(() => undefined)
      const isEnding = this.#parts.workers.poolThreads?.isAnyEnding === true
      const isIdle = answers !== undefined && !isEnding && areIdle(answers, this.#blocked)
      const sent = answers?.reduce((sum, each) => sum + each.sent, 0) ?? 0
      if (isIdle && sent === before) break
      before = isIdle ? sent : -1
      if (isIdle) continue
      this.#endUnloadablePools()
      await pause(endpoint.doors, looks)
    }
  }

  /** Rejects if a thread dies. This thread sends even if it hosts no actor. */
  async #activities(): Promise<Activity[]> {
    const { endpoint, inline } = this.#parts
    const asked = this.hostThreads
      .filter((thread) => !this.#blocked.has(thread))
      .map((thread) => endpoint.call<Activity>(thread, 'the system', 'activity', this.#timedOutAt))
    const answers = await Promise.all(asked)
    return inline.host ? [...answers, activityOf(inline.host, this.#timedOutAt)] : answers
  }

  /** Their jobs would wait for an import until the time of `close` is over. They become dead letters instead. */
  #endUnloadablePools(): void {
    const { directory, workers, endpoint } = this.#parts
    for (const { targets } of directory.pools.keys()) {
      const isUnloadable = targets.every(({ worker, key }) => {
        const order = directory.orderOf(key)
        return order !== undefined && workers.imports?.hasFailed(worker, sourceOf(order))
      })
      for (const { worker, key } of isUnloadable ? targets : []) {
        directory.stopping(key)
        endpoint.notify(worker, 'kill', key)
      }
    }
  }

  /** Waits for what hooks have sent, and what that has caused. */
  async awaitEffects(limit: Limit): Promise<void> {
    if (!this.#hasAny('unfinishedOf')) return
    this.markAccepted()
    await this.awaitIdle(limit)
  }

  stop(targets: readonly Target[]): Promise<unknown> {
    const stops = this.hostThreads.map((thread) => {
      const keys = targets.filter(({ worker }) => worker === thread).map(({ key }) => key)
      for (const key of keys) this.#parts.directory.stopping(key)
      return keys.length > 0 && this.call(thread, 'stopActors', keys)
    })
    return Promise.all(stops)
  }

  /** What is put aside may end only with its actor, and so is not waited for by default. */
  async drain(limit?: Limit, count: Count = 'underWayOf'): Promise<void> {
    const isOver = (): boolean => this.#parts.endpoint.isClosed || limit?.hasPassed === true
    for (let looks = 0; !isOver() && this.#hasAny(count); looks++)
      await pause(this.#parts.endpoint.doors, looks)
  }

  #hasAny(count: Count): boolean {
    const { table } = this.#parts.endpoint
    // Twice, since a message may cause another on a thread whose count was read just before.
    return [...this.#allThreads, ...this.#allThreads].some((thread) => table[count](thread) > 0)
  }

  callAll<Result>(
    step: string,
    threads: readonly number[] = this.hostThreads,
  ): Promise<(Result | undefined)[]> {
    return Promise.all(threads.map((thread) => this.call<Result>(thread, step)))
  }

  /** Undefined if the thread dies or the time is over, each of which has its event. */
  async call<Result>(
    thread: number,
    step: string,
    ...args: unknown[]
  ): Promise<Result | undefined> {
    // A call would start such a thread.
    if (this.isCutShort || this.#parts.workers.poolThreads?.isStopped(thread)) return undefined
    try {
      return await this.#parts.endpoint.call<Result>(thread, 'the system', step, ...args)
    } catch (error) {
      // The later steps must still run, or the threads would keep the process alive.
      if (codeOf(error) !== 'ACTOR_DEAD' && codeOf(error) !== 'ACTOR_SYSTEM_CLOSED')
        process.emitWarning(
          `The step '${step}' of close() failed on thread ${thread}: ${textOf(error)}`,
          'ActorWarning',
        )
      return undefined
    }
  }
}

// The threads of a closing system, as the main thread gives them its steps and waits for their messages.
import type { Millis } from '@actorlog/ports'
import type { Target } from '../../api/address.ts'
import { sourceOf } from '../../imports/source.ts'
import type { TimeLimit } from '../../scheduling/time-limit.ts'
import { MAIN } from '../../thread/endpoint.ts'
import { codeOf } from '../../values/thrown.ts'
import type { SystemParts } from '../system.ts'
import type { Activity } from './thread-closing.ts'

const POLL_MS_MIN = 2
/** Each look at a thread reads all its actors, so a long wait looks less often. */
const POLL_MS_MAX = 100
const LOOKS_PER_MS_OF_POLL = 25

type Limit = Pick<TimeLimit, 'hasPassed'>
type Count = 'underWayOf' | 'unfinishedOf'

/** What the end uses of its system. */
export interface ClosingParts
  extends Pick<SystemParts, 'endpoint' | 'workers' | 'inline' | 'directory' | 'stopOrder'> {
  hasSpawnedInline(): boolean
  quiesce(timeoutMs: Millis): Promise<void>
}

/** One for each system that closes. */
export class ClosingThreads {
  /** Once it is true, no further step begins. */
  isCutShort = false
  readonly #parts: ClosingParts

  constructor(parts: ClosingParts) {
    this.#parts = parts
  }

  get workerThreads(): number[] {
    return this.#parts.workers.indexes.filter((index) => index !== MAIN)
  }

  get #allThreads(): number[] {
    return [MAIN, ...this.workerThreads]
  }

  /** A call to this thread itself needs `setImmediate`, which a test of worker threads may have faked. */
  get hostThreads(): readonly number[] {
    return this.#parts.hasSpawnedInline() ? this.#allThreads : this.#parts.workers.indexes
  }

  /** From now on, each message that is unfinished so far is progress when it finishes. */
  markAccepted(): void {
    const { endpoint } = this.#parts
    endpoint.channels.markAccepted()
    for (const thread of this.workerThreads) endpoint.notify(thread, 'markAccepted')
    endpoint.peers.flush()
  }

  async awaitIdle(limit: Limit): Promise<void> {
    const { endpoint } = this.#parts
    const indexes = this.hostThreads
    // Messages pass between threads while they are asked, so only two equal answers in a row prove that none is left.
    for (let before = -1, looks = 0; !endpoint.isClosed && !limit.hasPassed; looks++) {
      const asked = indexes.map((index) => endpoint.call<Activity>(index, 'the system', 'activity'))
      const answers: Activity[] = await Promise.all(asked).catch(() => [{ isIdle: false, sent: 0 }])
      const isIdle = endpoint.channels.busy === 0 && answers.every((each) => each.isIdle)
      const sent = answers.reduce((sum, each) => sum + each.sent, endpoint.channels.sent)
      if (isIdle && sent === before) break
      before = isIdle ? sent : -1
      if (isIdle) continue
      this.#endUnloadablePools()
      await pause(looks)
    }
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

  /** Waits for what hooks have sent, and what that has caused. So many messages were `stuck` before the hooks. */
  async awaitEffects(limit: Limit, stuck: number): Promise<void> {
    if (this.countOf('unfinishedOf') > 0) this.markAccepted()
    await this.drain(limit, 'underWayOf', stuck)
    // Only its thread knows whether a message that is put aside is still at work, as with a deferred promise.
    if (stuck === 0 && this.countOf('unfinishedOf') > 0) await this.awaitIdle(limit)
  }

  stop(targets: readonly Target[], graceMs: Millis | undefined): Promise<unknown> {
    const stops = this.hostThreads.map((thread) => {
      const keys = targets.filter(({ worker }) => worker === thread).map(({ key }) => key)
      for (const key of keys) this.#parts.directory.stopping(key)
      return keys.length > 0 && this.call(thread, 'stopActors', keys, graceMs)
    })
    return Promise.all(stops)
  }

  countOf(count: Count): number {
    return this.#allThreads.reduce((sum, it) => sum + this.#parts.endpoint.table[count](it), 0)
  }

  /** What is put aside may end only with its actor, and so is not waited for by default. */
  async drain(limit?: Limit, count: Count = 'underWayOf', stuck = 0): Promise<void> {
    const isOver = (): boolean => this.#parts.endpoint.isClosed || limit?.hasPassed === true
    // Twice, since a message may cause another on a thread whose count was read just before.
    const hasAny = (): boolean => this.countOf(count) > stuck || this.countOf(count) > stuck
    for (let looks = 0; !isOver() && hasAny(); looks++) await pause(looks)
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
    if (this.isCutShort) return undefined
    try {
      return await this.#parts.endpoint.call<Result>(thread, 'the system', step, ...args)
    } catch (error) {
      // The later steps must still run, or the threads would keep the process alive.
      if (codeOf(error) !== 'ACTOR_DEAD' && codeOf(error) !== 'ACTOR_SYSTEM_CLOSED')
        process.emitWarning(
          `The step '${step}' of close() failed on thread ${thread}: ${error}`,
          'ActorWarning',
        )
      return undefined
    }
  }
}

function pause(looks: number): Promise<void> {
  const delayMs = Math.min(POLL_MS_MIN + Math.floor(looks / LOOKS_PER_MS_OF_POLL), POLL_MS_MAX)
  return new Promise((resolve) => setTimeout(resolve, delayMs))
}

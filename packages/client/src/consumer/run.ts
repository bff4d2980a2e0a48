// One call of `consumer.run`: starts handlers for fetched records, as many at once as the concurrency and the order
// allow, and brings them to rest for a rebalance and at its end.
//
// A rebalance does not wait for a record that is between two attempts. The partition's next owner begins that record
// again, at attempt 1.

import type { Millis } from '@actorlog/io-interfaces'
import { ActorlogError } from '../errors.ts'
import { Attempts, type Handling } from './attempts.ts'
import { overdueError } from './callbacks.ts'
import type { Taken, TakenRecord } from './delivery.ts'
import { type OpenRecord, OpenRecords } from './open-records.ts'
import type { PartitionFlow } from './partition-flow.ts'

/** How far a partition may get ahead of its oldest unfinished record; after a crash these are handled again. */
const aheadMin = 1000
/** A run that has nothing to do commits after this time, without waiting for `commitInterval`. */
const idleCommitMs = 100
/** How long a run waits for its handlers once the consumer has closed, and their outcomes no longer count. */
const closedWaitMs = 10_000

/** The consumer as a run sees it. */
export interface RunHooks {
  /** False while the consumer is paused or its group rebalances. */
  mayDeliver(): boolean
  take(accepts: (flow: PartitionFlow) => boolean): Taken | undefined
  /** `take` may accept the partition again. */
  freed(flow: PartitionFlow): void
  /** Partitions were rewound and must be fetched again. */
  rewound(): void
  /** No handler is overdue: a member that has left its group for that may return. */
  responsive(): void
  /** Commits done records, if the consumer commits by itself. Never rejects. */
  commit(): Promise<void>
  /** How long a run that was stopped waits for its handlers. */
  readonly maxPollIntervalMs: number
}

/** The scheduler of one run. */
export class Run {
  /** Settles when the run was stopped and its last handler has finished. */
  readonly finished: Promise<void>
  readonly #handling: Handling
  readonly #hooks: RunHooks
  readonly #partitions = new Map<PartitionFlow, OpenRecords>()
  readonly #running = new Map<Attempts, OpenRecords>()
  /** Records whose key has become free. */
  #ready: OpenRecord[] = []
  #interrupt = new AbortController()
  /** Called once no handler is running; until then none starts. */
  #drained: (() => void)[] = []
  /** Running handlers whose partition is lost. */
  #lostRunning = 0
  #isStopped = false
  #isClosed = false
  #failure: { readonly error: unknown } | undefined
  #settle: () => void = () => {}
  #hasProgressed = false
  #cancelCommit: (() => void) | undefined
  #cancelWait: (() => void) | undefined

  constructor(handling: Handling, hooks: RunHooks) {
    this.#handling = handling
    this.#hooks = hooks
    this.finished = new Promise((resolve, reject) => {
      this.#settle = () => (this.#failure === undefined ? resolve() : reject(this.#failure.error))
    })
  }

  get concurrency(): number {
    return this.#handling.settings.concurrency
  }

  /** When the oldest running call of the handler began. */
  get busySince(): Millis | undefined {
    const times = [...this.#running.keys()].flatMap(({ busySince }) => busySince ?? [])
    return times.length === 0 ? undefined : Math.min(...times)
  }

  /** Starts what can start. */
  advance(): void {
    try {
      while (this.#running.size < this.concurrency && this.#mayStart) {
        const next = this.#ready.shift() ?? this.#takeNext()
        if (next?.taken.record === undefined) break
        this.#start(next, next.taken.record)
      }
    } catch (error) {
      this.fail(error)
    }
    if (this.#running.size === 0) this.#commitSoon()
  }

  /** Resolves when no handler is running, and whatever is not done has been taken back. */
  drain(): Promise<void> {
    return new Promise((resolve) => {
      this.#drained.push(resolve)
      this.#interrupt.abort()
      this.#restIfIdle()
    })
  }

  /** All other partitions are no longer ours: the outcomes of their handlers do not count. */
  keep(flows: readonly PartitionFlow[]): void {
    const kept = new Set(flows)
    this.#ready = this.#ready.filter(({ taken }) => kept.has(taken.flow))
    for (const [flow, open] of this.#partitions) {
      if (kept.has(flow)) continue
      this.#partitions.delete(flow)
      const { topic, partition } = flow
      const message = `${topic}-${partition} is no longer assigned to this consumer`
      open.lose(new ActorlogError('PARTITION_LOST', message, { topic, partition }))
    }
    this.#lostRunning = [...this.#running.values()].filter(({ lost }) => lost.aborted).length
  }

  stop(): void {
    if (this.#isStopped) return
    this.#isStopped = true
    this.#cancelCommit?.()
    this.#interrupt.abort()
    this.#waitForHandlers(this.#hooks.maxPollIntervalMs)
    this.#restIfIdle()
  }

  /** Stops; the first error is that of the run. */
  fail(error: unknown): void {
    if (!this.#isClosed) this.#failure ??= { error }
    this.stop()
  }

  /** The consumer closes, without waiting: a handler may be the one that closes it. Running records are not done. */
  close(): void {
    this.#isClosed = true
    this.stop()
    this.keep([])
    this.#waitForHandlers(Math.min(closedWaitMs, this.#hooks.maxPollIntervalMs))
    this.#handling.deadLetters?.close()
    for (const resolve of this.#drained.splice(0)) resolve()
  }

  /** After `ms` the run ends without the handlers that still run; their records are not done. */
  #waitForHandlers(ms: number): void {
    this.#cancelWait?.()
    if (this.#running.size === 0) return
    this.#cancelWait = this.#handling.doors.timer(ms, () => {
      const error = overdueError('a handler', ms)
      this.fail(error)
      for (const open of this.#partitions.values()) open.lose(error)
      this.#running.clear()
      this.#restIfIdle()
    })
  }

  get #mayStart(): boolean {
    return !this.#isStopped && this.#drained.length === 0 && this.#hooks.mayDeliver()
  }

  /** The next record that may start; those that must wait for their key are put aside. */
  #takeNext(): OpenRecord | undefined {
    const { orderBy, concurrency } = this.#handling.settings
    const openMax = orderBy === 'partition' ? 1 : Math.max(aheadMin, concurrency)
    for (;;) {
      const taken = this.#hooks.take((flow) => (this.#partitions.get(flow)?.size ?? 0) < openMax)
      if (taken === undefined) return undefined
      const open = this.#openOf(taken.flow)
      const startable = open.add(taken, this.#keyOf(taken))
      if (startable === undefined) continue
      if (taken.record !== undefined) return startable
      this.#done(open, startable)
    }
  }

  #start(started: OpenRecord, record: TakenRecord): void {
    const open = this.#openOf(started.taken.flow)
    const attempts = new Attempts(this.#handling, open.lost, this.#interrupt.signal)
    this.#running.set(attempts, open)
    const ended = (isDone: boolean): void => {
      if (!this.#running.delete(attempts)) return
      if (isDone && !open.lost.aborted) this.#done(open, started)
      if (open.lost.aborted) this.#lostRunning -= 1
      if (this.#lostRunning === 0) this.#hooks.responsive()
      this.#restIfIdle()
      this.advance()
    }
    // Later, so that a handler never runs inside a call of the consumer, which it may call itself.
    void Promise.resolve(record)
      .then((each) => attempts.run(each))
      .then(ended, (error: unknown) => {
        if (!open.lost.aborted) this.fail(error)
        ended(false)
      })
  }

  #done(open: OpenRecords, record: OpenRecord): void {
    const next = open.done(record)
    if (next !== undefined) this.#ready.push(next)
    this.#hooks.freed(open.flow)
    this.#hasProgressed = true
  }

  #restIfIdle(): void {
    if (this.#running.size > 0 || (this.#drained.length === 0 && !this.#isStopped)) return
    for (const open of this.#partitions.values()) open.takeBack()
    this.#ready = []
    this.#interrupt = new AbortController()
    this.#hooks.rewound()
    for (const resolve of this.#drained.splice(0)) resolve()
    if (!this.#isStopped) return
    this.#cancelWait?.()
    this.#settle()
  }

  #commitSoon(): void {
    if (!this.#hasProgressed || this.#isStopped || this.#cancelCommit !== undefined) return
    this.#cancelCommit = this.#handling.doors.timer(idleCommitMs, () => {
      this.#hasProgressed = false
      void this.#hooks.commit().then(() => {
        this.#cancelCommit = undefined
        if (this.#running.size === 0) this.#commitSoon()
      })
    })
  }

  #openOf(flow: PartitionFlow): OpenRecords {
    const known = this.#partitions.get(flow)
    if (known !== undefined) return known
    const open = new OpenRecords(flow)
    this.#partitions.set(flow, open)
    return open
  }

  /** Records with the same result wait for each other; null keys count as one key. */
  #keyOf({ record }: Taken): string | undefined {
    if (record === undefined || this.#handling.settings.orderBy !== 'key') return undefined
    const { key } = record.raw
    return key === null ? '' : `=${Buffer.from(key).toString('latin1')}`
  }
}

// Decides what becomes of a worker whose event loop is blocked.
//
// The end of a thread costs each plain actor there its state, so by default plain code gets `handlerTimeout`. An
// entity, a processor or a workflow loses nothing with its thread, but holds up all keys of its partition, so its
// thread ends at once.
import type { Millis } from '@actorlog/io-interfaces'
import type { Silence } from '../../threads/vitals.ts'
import { type Address, keyOf } from '../api/address.ts'
import type { ActorEvent } from '../api/events.ts'
import { GRACE_MS } from '../delivery/pools/job-timeout.ts'
import type { Endpoint } from '../thread/endpoint.ts'
import type { Directory } from './directory.ts'

/** After this time without a turn of its event loop, a thread counts as blocked. */
export const BLOCKED_MS = 10_000

/** The event `workerBlocked`. */
export type BlockedEvent = Extract<ActorEvent, { type: 'workerBlocked' }>

interface MainThread extends Pick<Endpoint, 'table' | 'clock' | 'handlerTimeoutMs'> {
  report(event: BlockedEvent): void
}

interface ForcedStop {
  readonly address: Address
  onSpared(): void
}

/** One for each system with worker threads. */
export class BlockedThreads {
  /** The names of the definitions whose actors run partitions. */
  readonly partitionNames: Set<string> = new Set()
  readonly #main: MainThread
  readonly #directory: Directory
  readonly #blockedTimeoutMs: Millis | undefined
  /** The stops that have run out of time, until they are over. */
  readonly #forcedStops = new Set<ForcedStop>()
  /** The start of each thread's last reported silence. */
  readonly #reported = new Map<number, Millis>()

  /** `blockedTimeoutMs` is undefined unless the user has set it. */
  constructor(main: MainThread, directory: Directory, blockedTimeoutMs: Millis | undefined) {
    this.#main = main
    this.#directory = directory
    this.#blockedTimeoutMs = blockedTimeoutMs
  }

  /** A stop has run out of time. `onSpared` is called while a thread that it waits for is blocked, and is not ended. */
  forceStop(address: Address, stopped: Promise<void>, onSpared: () => void): void {
    const stop = { address, onSpared }
    this.#forcedStops.add(stop)
    void stopped.then(() => this.#forcedStops.delete(stop))
  }

  /**
   * Whether a job within its `jobTimeout` may be what blocks the thread. That excuses no thread which a stop waits for.
   */
  mayBlock(worker: number): boolean {
    const { table, clock } = this.#main
    if (this.#stopsOn(worker).length > 0) return false
    const jobs = table.blockingJobsOf(worker)
    return jobs !== undefined && clock.now() < jobs.lastDueAt + GRACE_MS
  }

  /** Why the thread is to end now, or undefined if it may go on. */
  reasonToEnd(worker: number, { sinceMs, forMs }: Silence): string | undefined {
    if (this.#blockedTimeoutMs !== undefined || !this.#mayRunPlainCode(worker))
      return reasonOf(this.#blockedTimeoutMs ?? BLOCKED_MS, 'blockedTimeout')
    const limitMs = Math.max(this.#main.handlerTimeoutMs, BLOCKED_MS)
    if (forMs > limitMs) return reasonOf(limitMs, 'handlerTimeout')
    if (this.#reported.get(worker) !== sinceMs)
      this.#main.report({ type: 'workerBlocked', worker, blockedMs: Math.round(forMs), limitMs })
    this.#reported.set(worker, sinceMs)
    for (const { onSpared } of this.#stopsOn(worker)) onSpared()
    return undefined
  }

  #stopsOn(worker: number): ForcedStop[] {
    return [...this.#forcedStops].filter(({ address }) =>
      address.targets.some((target) => target.worker === worker),
    )
  }

  /** After an `await`, nothing shows whose code runs. If calls of both kinds are unfinished, the states count more. */
  #mayRunPlainCode(worker: number): boolean {
    const { isInPartitionCall, hasPartitionCalls, hasPlainCalls } =
      this.#main.table.openCodeOf(worker)
    if (isInPartitionCall || !this.#hasPlainActors(worker)) return false
    return hasPlainCalls || !hasPartitionCalls
  }

  /** An actor that is being stopped by force has no state left to lose. */
  #hasPlainActors(worker: number): boolean {
    if (this.#main.table.unlistedOf(worker) > 0) return true
    const ending = new Set(this.#stopsOn(worker).map(({ address }) => keyOf(address)))
    return this.#directory
      .addressesOn(worker)
      .some((address) => !this.partitionNames.has(address.name) && !ending.has(keyOf(address)))
  }
}

function reasonOf(limitMs: Millis, option: string): string {
  return `no sign of life for ${limitMs} ms. If a handler computes for that long, raise '${option}' in System.start().`
}

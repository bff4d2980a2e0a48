// A worker's own timer: it gives the heartbeat, measures the event loop and guards the heap. It fires often while the
// thread works, and only as often as the heartbeat needs while it is idle, since each wake-up costs CPU.
import type { Millis } from '@actorlog/io-interfaces'
import type { LoopLoad } from '../inspection/reports.ts'
import { endThread } from './end-thread.ts'
import { oldGeneration } from './heap.ts'
import { LoopMeter } from './loop-meter.ts'
import type { Vitals } from './vitals.ts'

// V8 aborts the whole process when a heap is full, in spite of limits; a thread that ends itself earlier prevents
// that.
const HEAP_SHARE_MAX = 0.9
const BUSY_INTERVAL_MS = 100
/** The longest interval, whatever the heartbeat allows. */
const IDLE_INTERVAL_MS = 1_250
/** From this share of an interval spent at work, a thread counts as busy. */
const BUSY_SHARE = 0.05
/** More than a thread adds to its old generation in one long interval. */
const IDLE_FREE_BYTES = 512 * 1024 * 1024

/** The time until the next check-up, given the last interval's share of work and the room in the heap. */
export function checkUpInterval(heartbeatMs: Millis, busyShare: number, freeBytes: number): Millis {
  const isIdle = busyShare < BUSY_SHARE && freeBytes > IDLE_FREE_BYTES
  return Math.min(heartbeatMs, isIdle ? IDLE_INTERVAL_MS : BUSY_INTERVAL_MS)
}

/** Runs from its creation until the thread ends, and keeps the thread alive while it sleeps. */
export class CheckUps {
  readonly #vitals: Vitals
  readonly #heartbeatMs: Millis
  readonly #meter = new LoopMeter()
  #fullLooks = 0

  constructor(vitals: Vitals, heartbeatMs: Millis) {
    this.#vitals = vitals
    this.#heartbeatMs = heartbeatMs
    this.#checkUpAfter(Math.min(heartbeatMs, BUSY_INTERVAL_MS))
  }

  get loop(): LoopLoad {
    return this.#meter.read()
  }

  #checkUpAfter(intervalMs: Millis): void {
    setTimeout(() => this.#checkUp(intervalMs), intervalMs)
  }

  #checkUp(intervalMs: Millis): void {
    this.#vitals.beat()
    const busyShare = this.#meter.tick(intervalMs)
    const { usedBytes, limitBytes } = oldGeneration()
    this.#checkUpAfter(checkUpInterval(this.#heartbeatMs, busyShare, limitBytes - usedBytes))
    const share = usedBytes / limitBytes
    // A single reading may include garbage that is about to be collected.
    this.#fullLooks = share > HEAP_SHARE_MAX ? this.#fullLooks + 1 : 0
    if (this.#fullLooks > 1)
      endThread(new Error(`the heap is full to ${Math.round(share * 100)} %`))
  }
}

// How long one input takes through the applications, as the run without faults has shown it. The waits of the battery
// follow from that, so that a slow consumer, a batch and a worker each get their time.

/** The next input may take this many times as long. */
const SLOWDOWN = 1.5

/** Those of one run. */
export class InputTimes {
  /** From an input to its last call or output. */
  spanMs = 0
  /** The longest wait for a call within that time. */
  pauseMs = 0
  /** The output comes well after Kafka or the caller has heard that the input is finished, as from an inbox. */
  hasWorker = false
  /** How long an input may stay unfinished after a fault. */
  patienceMs = 0
  /** Reads how many inputs lack their output now. */
  undelivered: () => Promise<number> = async () => 0

  /** How long the work on one input is awaited; `leastMs` is that of a fast application. */
  workMs(leastMs: number): number {
    return Math.max(leastMs, SLOWDOWN * this.spanMs)
  }

  /** After so long without a call, the applications are not amid an input. */
  quietMs(leastMs: number): number {
    return Math.max(leastMs, SLOWDOWN * this.pauseMs)
  }
}

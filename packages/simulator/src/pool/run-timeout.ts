// The time limit of a run. It counts CPU time, since on a busy machine every run is slow without being endless.

/** The most real time for a run, as a multiple of its limit, however little CPU time it has used. */
const BUSY_MAX = 10
const US_PER_MS = 1_000

/** The time limit of one run. */
export class RunTimeout {
  readonly #msMax: number
  readonly #running: () => number
  readonly #over = new AbortController()
  readonly #begunMs = performance.now()
  readonly #usage = process.cpuUsage()
  #timer: NodeJS.Timeout

  /** `running` gives the number of runs that share the CPU time of the process. */
  constructor(msMax: number, running: () => number) {
    this.#msMax = msMax
    this.#running = running
    this.#timer = setTimeout(() => this.#look(), msMax)
  }

  /** Aborted when the time is up. */
  get signal(): AbortSignal {
    return this.#over.signal
  }

  /** The run has ended. */
  end(): void {
    clearTimeout(this.#timer)
  }

  #look(): void {
    const { user, system } = process.cpuUsage(this.#usage)
    const leftMs = this.#msMax - (user + system) / US_PER_MS / Math.max(1, this.#running())
    const isTooLong = performance.now() - this.#begunMs >= this.#msMax * BUSY_MAX
    if (leftMs <= 0 || isTooLong) this.#over.abort()
    else this.#timer = setTimeout(() => this.#look(), Math.max(leftMs, this.#msMax / BUSY_MAX))
  }
}

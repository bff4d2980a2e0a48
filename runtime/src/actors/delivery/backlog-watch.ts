// Reports the messages that pile up at a sender, each time their number has doubled.

const REPORTED_MIN = 1000
/** A burst that its actor soon works off is no news. */
const PATIENCE_MS = 1000

/** One for each backlog that has become long. */
export class BacklogWatch {
  readonly #count: () => number
  readonly #report: () => void
  #limit = REPORTED_MIN
  #timer: NodeJS.Timeout | undefined

  static isNeededAt(count: number): boolean {
    return count >= REPORTED_MIN
  }

  constructor(count: () => number, report: () => void) {
    this.#count = count
    this.#report = report
  }

  /** A message has joined the backlog. */
  grew(): void {
    if (this.#timer !== undefined || this.#count() < this.#limit) return
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      if (this.#count() < this.#limit) return
      this.#limit = 2 * this.#count()
      this.#report()
    }, PATIENCE_MS).unref()
  }

  /** The backlog has ended. */
  close(): void {
    clearTimeout(this.#timer)
  }
}

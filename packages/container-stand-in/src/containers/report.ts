// What the user is told about the containers: warnings at once, and images and all failures at the end.
import { MESSAGES_MAX } from '../decisions/limits.ts'

/** Keeps each message once, since a suite may start the same container for every test. */
export class Report {
  /** How many containers of each image were started. */
  readonly images: Map<string, number> = new Map()
  /** What was refused, and the services that did not start. */
  readonly failures: Set<string> = new Set()
  readonly #warnings = new Set<string>()
  readonly #warn: (message: string) => void
  #warnsOfFailures = false

  constructor(warn: (message: string) => void) {
    this.#warn = warn
  }

  /** For a user who may not see the end. */
  warnOfFailures(): void {
    this.#warnsOfFailures = true
  }

  started(image: string): void {
    const key = this.images.has(image) || this.images.size < MESSAGES_MAX ? image : 'other images'
    this.images.set(key, (this.images.get(key) ?? 0) + 1)
  }

  fail(message: string): void {
    const fits = this.failures.has(message) || this.failures.size < MESSAGES_MAX
    this.failures.add(fits ? message : 'further failures of containers are not shown')
    if (this.#warnsOfFailures) this.warn(message)
  }

  warn(message: string): void {
    const fits = this.#warnings.has(message) || this.#warnings.size < MESSAGES_MAX
    const shown = fits ? message : 'further warnings about containers are not shown'
    if (!this.#warnings.has(shown)) this.#warn(shown)
    this.#warnings.add(shown)
  }
}

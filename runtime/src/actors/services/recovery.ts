// Closes a service that has reported that it is broken, and opens it again with a backoff.

import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/io-node/errors'
import type { ActorDoors, DoorTimer } from '../../actor-doors.ts'
import { ActorError } from '../../errors.ts'
import { inEmptyContext } from '../scheduling/async-context.ts'
import { settlesWithin } from '../scheduling/time-limit.ts'
import type { AnyService } from './service.ts'

const BACKOFF_MS_MIN = 10
const BACKOFF_MS_MAX = 2000
/** A value that breaks sooner than this counts as a failed attempt. */
const STABLE_MS = 5000
/** The `close` of a broken connection may wait for its peer for ever. */
const CLOSE_MS_MAX = 1000
const OPEN_MS_MAX = 30_000
/** For how long an outage holds up the calls of entities and the steps of workflows, which have retries after that. */
const PATIENCE_MS = 5000

/** What a recovery uses of its thread. */
export interface RecoveryParts {
  readonly doors: ActorDoors
  open(): Promise<unknown>
  /** Never rejects. */
  close(value: unknown): Promise<void>
  failed(handler: string, error: unknown): void
  broke(): void
  recovered(value: unknown): void
}

/** One service on one thread. */
export class ServiceRecovery {
  /** During an outage: resolves when it ends, or has lasted too long to wait for. Undefined from then on. */
  briefWait: Promise<unknown> | undefined
  readonly #service: AnyService
  readonly #parts: RecoveryParts
  #cause: unknown
  #endWait: (() => void) | undefined
  #attempts = 0
  #isEnded = false
  /** The backoff, or the time until a value counts as stable. */
  #timer: DoorTimer | undefined

  constructor(service: AnyService, parts: RecoveryParts) {
    this.#service = service
    this.#parts = parts
  }

  /** What a handler gets in place of the value. */
  get error(): ActorError {
    const text = `The service '${this.#service.name}' is being opened again, after this error: ${messageOf(this.#cause)}`
    return new ActorError('ACTOR_SERVICE_BROKEN', text, { cause: this.#cause })
  }

  /** Only the first report about a value counts, since closing it often causes more. */
  watch(value: unknown): void {
    let isReported = false
    const broken = (error?: unknown): void => {
      if (isReported || this.#isEnded) return
      isReported = true
      inEmptyContext(() => this.#broke(value, error ?? new Error('The service has broken.')))
    }
    try {
      Promise.resolve(this.#service.options?.watch?.(value, broken)).catch(broken)
    } catch (error) {
      broken(error)
    }
  }

  endBriefWait(): void {
    this.#endWait?.()
  }

  end(): void {
    this.#isEnded = true
    this.#timer?.cancel()
  }

  #broke(value: unknown, error: unknown): void {
    this.#timer?.cancel()
    this.#cause = error
    this.#parts.broke()
    this.#parts.failed('watch', error)
    const ended = new Promise<void>((resolve) => {
      this.#endWait = resolve
    })
    const wait = settlesWithin(
      this.#parts.doors,
      PATIENCE_MS,
      Promise.race([this.#replace(value), ended]),
    ).then(() => {
      if (this.briefWait === wait) this.briefWait = undefined
    })
    this.briefWait = wait
  }

  async #replace(old: unknown): Promise<void> {
    await settlesWithin(this.#parts.doors, CLOSE_MS_MAX, this.#parts.close(old))
    for (let failures = 1; !this.#isEnded; failures++) {
      const delayMs = exponentialBackoffMs(BACKOFF_MS_MIN, this.#attempts++, BACKOFF_MS_MAX)
      await new Promise<void>((resolve) => {
        this.#timer = this.#parts.doors.timer(delayMs, resolve)
      })
      try {
        return this.#adopt(await this.#open())
      } catch (error) {
        this.#cause = error
        // A long outage must not flood the log.
        if (Number.isInteger(Math.log2(failures))) this.#parts.failed('open', error)
      }
    }
  }

  async #open(): Promise<unknown> {
    const opening = this.#parts.open()
    if (await settlesWithin(this.#parts.doors, OPEN_MS_MAX, opening)) return opening
    opening.then(this.#parts.close, (error: unknown) => this.#parts.failed('open', error))
    throw new Error(`Its 'open' did not settle within ${OPEN_MS_MAX} ms.`)
  }

  #adopt(value: unknown): void {
    if (this.#isEnded) return void this.#parts.close(value)
    this.#timer = this.#parts.doors.timer(STABLE_MS, () => {
      this.#attempts = 0
    })
    this.#timer.unref()
    this.#parts.recovered(value)
    this.watch(value)
  }
}

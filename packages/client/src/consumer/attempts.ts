// Takes one record of a run to its end: calls the handler, again after a pause if it throws, and at last hands the
// record to the dead-letter topic.

import { exponentialBackoffMs, type Millis } from '@actorlog/io-interfaces'
import { markHandlerSignal } from '@actorlog/io-interfaces/handler-context'
import type { ClientDoors } from '../doors.ts'
import { explainBigint } from '../large-integers.ts'
import { onAbort } from '../on-abort.ts'
import { recordStart } from '../telemetry/traced-loop.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { DeadLetters } from './dead-letters.ts'
import { storedHeaders, type TakenRecord } from './delivery.ts'
import type { RecordHandler, RunSettings } from './run-options.ts'

const backoffMsMax = 30_000

/** What all records of a run share. */
export interface Handling {
  readonly handler: RecordHandler<unknown, unknown>
  readonly settings: RunSettings
  readonly deadLetters: DeadLetters | undefined
  readonly doors: ClientDoors
  readonly cluster: Pick<Cluster, 'telemetry'>
  readonly group: string | undefined
}

/** The attempts at one record. */
export class Attempts {
  /** When the current call began; undefined during a pause, which does not count against `maxPollInterval`. */
  busySince: Millis | undefined
  readonly #handling: Handling
  readonly #lost: AbortSignal
  readonly #interrupted: AbortSignal

  /** After `lost` the outcome does not count; after `interrupted` no further attempt begins. */
  constructor(handling: Handling, lost: AbortSignal, interrupted: AbortSignal) {
    this.#handling = handling
    this.#lost = lost
    markHandlerSignal(lost)
    this.#interrupted = interrupted
  }

  /** Resolves to whether the record is done; rejects if it has failed for good and no dead-letter topic took it. */
  async run(taken: TakenRecord): Promise<boolean> {
    const { handler, settings, doors, cluster, group } = this.#handling
    this.busySince = doors.clock.now()
    if (taken.decoded === undefined) {
      const { raw, error } = taken
      cluster.telemetry
        ?.begin(recordStart({ ...raw, headers: storedHeaders(raw) }, group))
        .fail(error)
      return await this.#giveUp(taken, error, 0)
    }
    for (let attempt = 1; ; attempt += 1) {
      const operation = cluster.telemetry?.begin({ ...recordStart(taken.decoded, group), attempt })
      const context = { signal: this.#lost, attempt }
      try {
        const record = attempt === 1 ? taken.decoded : taken.decodeAgain()
        await (operation === undefined
          ? handler(record, context)
          : operation.run(handler.bind(undefined, record, context)))
        operation?.end()
        return true
      } catch (error) {
        explainBigint(error)
        operation?.fail(error)
        if (this.#lost.aborted) return false
        if (attempt >= settings.attempts) return await this.#giveUp(taken, error, attempt)
      }
      const maxMs = Math.max(backoffMsMax, settings.backoffMs)
      await this.#pause(exponentialBackoffMs(settings.backoffMs, attempt - 1, maxMs))
      if (this.#lost.aborted || this.#interrupted.aborted) return false
      this.busySince = doors.clock.now()
    }
  }

  async #giveUp({ raw }: TakenRecord, error: unknown, attempts: number): Promise<true> {
    const { deadLetters } = this.#handling
    if (deadLetters === undefined) throw error
    await deadLetters.send(raw, error, attempts)
    return true
  }

  #pause(ms: number): Promise<void> {
    this.busySince = undefined
    if (this.#interrupted.aborted) return Promise.resolve()
    return new Promise((resolve) => {
      const end = (): void => {
        for (const cancel of cancels) cancel()
        resolve()
      }
      const cancels = [
        this.#handling.doors.timer(ms, end),
        onAbort(this.#lost, end),
        onAbort(this.#interrupted, end),
      ]
    })
  }
}

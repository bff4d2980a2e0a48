// A broker's events about its clients, until the owner of the cluster takes them. A broker has this queue only if its
// owner keeps a history.
import type { Clock } from '@actorlog/io-interfaces'
import {
  type BrokerReport,
  type ClientEvent,
  type ClientEventBatch,
  shortened,
} from '../../protocols/client-events.ts'

/** An event with a list counts once more for each entry. */
const EVENTS_MAX = 100_000
/** A batch ends after about so many characters, because a message between threads has a limit. */
const BATCH_LENGTH_MAX = 4 * 2 ** 20
const SLICE_EVENTS = 100
/** In a longer batch, runs go on across other writers and transactions, so that a heavy load stays cheap. */
const EXACT_EVENTS_MAX = 256
/** In a still longer batch, no step ends a run. */
const STEPPED_EVENTS_MAX = 5_000

/**
 * - 'step' changes what the events after it mean, as a join does, so it ends all runs.
 * - 'run' may be continued by like events.
 * - 'background' is a run that no history shows. It does not wake the owner, so an idle consumer costs nothing there.
 */
export type EventRole = 'step' | 'run' | 'background'

/** Shared by all connections of one broker. */
export class ClientEventQueue {
  readonly clock: Clock
  /** The number of the batch that is being filled. */
  batch = 0
  /** An event continues a run only within the same epoch. */
  epoch = 0
  readonly #wake: (isUrgent: boolean) => void
  #events: ClientEvent[] = []
  #size = 0
  #dropped = 0
  #told: 'nothing' | 'waiting' | 'urgent' = 'nothing'

  /** `wake` asks the owner to take the events: soon, or at once. */
  constructor(clock: Clock, wake: (isUrgent: boolean) => void) {
    this.clock = clock
    this.#wake = wake
  }

  get isExact(): boolean {
    return this.#events.length < EXACT_EVENTS_MAX
  }

  readonly report = (report: BrokerReport): void => {
    const at = this.clock.now()
    const isFrequent =
      report.type === 'deadLettered' ||
      report.type === 'deliveryEnded' ||
      (report.type === 'transactionEnded' && report.isCommitted && !this.isExact)
    this.add({ at, lastAt: at, ...report }, isFrequent ? 'run' : 'step')
  }

  /** The broker closes a connection because of a fault of its client. */
  reportCut(clientId: string | null, fault: string, reason: string): void {
    const client = clientId === null ? undefined : shortened(clientId)
    this.report({ type: 'connectionCut', client, fault, reason: shortened(reason) })
  }

  add(event: ClientEvent, role: EventRole, entries = 0): void {
    if (role === 'step' && this.#events.length < STEPPED_EVENTS_MAX) this.epoch += 1
    if (this.#size >= EVENTS_MAX) this.#dropped += 1
    else this.#events.push(event)
    this.#size += 1 + entries
    const isUrgent = this.#size >= EVENTS_MAX / 10
    if (isUrgent ? this.#told === 'urgent' : role === 'background' || this.#told !== 'nothing')
      return
    this.#told = isUrgent ? 'urgent' : 'waiting'
    this.#wake(isUrgent)
  }

  /** The next `ClientEventBatch`, as JSON. */
  take(): string {
    const parts: string[] = []
    let taken = 0
    for (
      let length = 0;
      taken < this.#events.length && length < BATCH_LENGTH_MAX;
      taken += SLICE_EVENTS
    ) {
      const json = JSON.stringify(this.#events.slice(taken, taken + SLICE_EVENTS))
      parts.push(json.slice(1, -1))
      length += json.length
    }
    this.#events = this.#events.slice(taken)
    // In this order, a pause between the two makes their offset too small. The history keeps the largest offset.
    const [timestamp, now, dropped] = [this.clock.timestamp(), this.clock.now(), this.#dropped]
    const rest: Omit<ClientEventBatch, 'events'> = {
      now,
      timestamp,
      dropped,
      hasMore: this.#events.length > 0,
    }
    this.#size = this.#events.length
    this.#dropped = 0
    this.#told = 'nothing'
    this.epoch += 1
    this.batch += 1
    return `{"events":[${parts.join()}],${JSON.stringify(rest).slice(1)}`
  }
}

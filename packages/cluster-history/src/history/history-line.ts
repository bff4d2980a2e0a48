// The history as single lines of JSON, which `logs` gets from a running cluster or from a file.
import type { HistoryEvent } from '@actorlog/broker'
import { plural } from '@actorlog/user-io/text'

/** Stands for events that are missing at its place. */
interface Omission {
  readonly kind: 'omitted'
  readonly timestamp: number
  /** Left out: the number is not known. */
  readonly events: number | undefined
}

/** An event or an omission, with its text. */
export type HistoryLine = (HistoryEvent | Omission) & { readonly message: string }

export function omission(timestamp: number, events: number | undefined, why: string): HistoryLine {
  const message = `${events === undefined ? 'events' : plural(events, 'event')} left out: ${why}`
  return { kind: 'omitted', timestamp: Math.floor(timestamp), events, message }
}

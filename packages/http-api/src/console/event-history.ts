// The latest events of a cluster. Each type has its own bound, so that a thousand elections do not push out the fault
// that caused them.

import type { ToldEvent } from '@actorlog/broker'

const EVENTS_PER_TYPE = 500

/** An event of the cluster, or of a group that the console watches. */
export interface ConsoleEvent extends Omit<ToldEvent, 'type'> {
  readonly type: ToldEvent['type'] | 'group'
}

/** An event and its position in the history. */
export interface NumberedEvent extends ConsoleEvent {
  readonly id: number
}

/** Keeps the latest events of each type. */
export class EventHistory {
  readonly #byType = new Map<string, NumberedEvent[]>()
  #count = 0

  /** The number of events so far, forgotten ones included. */
  get count(): number {
    return this.#count
  }

  add(event: ConsoleEvent): void {
    const events = this.#byType.get(event.type) ?? []
    this.#byType.set(event.type, events)
    if (events.push({ ...event, id: ++this.#count }) > EVENTS_PER_TYPE) events.shift()
  }

  /** Oldest first. */
  list(): NumberedEvent[] {
    return [...this.#byType.values()].flat().sort((a, b) => a.id - b.id)
  }
}

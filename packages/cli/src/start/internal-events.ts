// Sums up the events of internal topics, of which one kill causes one for each of their many partitions.

import type { ToldEvent } from '@actorlog/broker'
import { plural } from '@actorlog/user-io/text'

/** Events that follow each other this closely have one cause. */
const QUIET_MS = 1000
const HELD_MS_MAX = 5000
const INTERNAL = /^__(consumer_offsets|transaction_state|share_group_state)$/

interface Summary {
  readonly last: ToldEvent
  readonly partitions: Set<unknown>
}

/** Passes events on; those of an internal topic are held, and become one for each kind of change. */
export class InternalEvents {
  readonly #show: (event: ToldEvent) => void
  readonly #held = new Map<string, Summary>()
  #quiet: NodeJS.Timeout | undefined
  #overdue: NodeJS.Timeout | undefined

  constructor(show: (event: ToldEvent) => void) {
    this.#show = show
  }

  add(event: ToldEvent): void {
    const { topic, partition } = event.detail
    if (
      partition === undefined ||
      !INTERNAL.test(String(topic)) ||
      !['election', 'isr'].includes(event.type)
    ) {
      this.#show(event)
      return
    }
    const key = `${topic} ${event.type} ${event.note} ${isLeaderLost(event)}`
    const partitions = this.#held.get(key)?.partitions ?? new Set()
    // The line about the latest state comes last.
    this.#held.delete(key)
    this.#held.set(key, { last: event, partitions: partitions.add(partition) })
    clearTimeout(this.#quiet)
    this.#quiet = setTimeout(() => this.flush(), QUIET_MS)
    this.#overdue ??= setTimeout(() => this.flush(), HELD_MS_MAX)
  }

  /** Shows what is held. */
  flush(): void {
    clearTimeout(this.#quiet)
    clearTimeout(this.#overdue)
    this.#overdue = undefined
    for (const { last, partitions } of this.#held.values()) {
      const leader = isLeaderLost(last) ? ' without a leader' : ' with a new leader'
      const text = `${last.detail['topic']}: ${plural(partitions.size, 'partition')}${last.type === 'election' ? leader : ''}`
      this.#show(partitions.size === 1 ? last : { ...last, text })
    }
    this.#held.clear()
  }
}

function isLeaderLost({ type, detail }: ToldEvent): boolean {
  return type === 'election' && detail['to'] === -1
}

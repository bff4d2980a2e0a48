// A client outside the group that reads the group's offsets, as lag monitoring does. Only a read between commits can
// return an offset that was never replicated.

import type { ClientParts } from '@actorlog/chaos/clients'
import { Coordinator, type CoordinatorOptions } from '@actorlog/chaos/clients'
import type { History } from '@actorlog/simulator-checkers/history'
import { GroupOffsets } from './group-offsets.ts'
import type { GroupOptions } from './member-requests.ts'
import type { Place } from './place.ts'

/** One client. */
export class GroupMonitor {
  readonly #parts: ClientParts
  readonly #offsets: GroupOffsets

  constructor(parts: ClientParts, history: History, options: CoordinatorOptions & GroupOptions) {
    this.#parts = parts
    this.#offsets = new GroupOffsets(parts, history, new Coordinator(parts, options), options)
    parts.caller.refresh()
  }

  /** Fetches one offset; with `isOfAll`, by asking for all offsets of the group. */
  look(place: Place, isOfAll: boolean): void {
    this.#offsets.read([place], () => {}, isOfAll)
  }

  close(): void {
    this.#parts.caller.close()
  }
}

// Describes the lookups that may have missed a value, for the event `lookupsIncomplete`. `LateReports` counts them.

import type { ClientEvent } from '@actorlog/client'
import { plural } from '@actorlog/io-interfaces/wording'
import { shownBytes } from '../keys/key-conflicts.ts'
import type { ProcessorSettings } from '../settings.ts'

/** A processor that a table has stopped waiting for. */
export interface MissedFiller {
  readonly name: string
  /** Says what was the matter with it, as in "was behind". */
  readonly state: string
  /** False if all that the processor had left turns out to be transaction markers. It never rejects. */
  wasBehind(): Promise<boolean>
}

/** A lookup that may have missed a value. */
export interface IncompleteLookup {
  /** The lookups of a transaction with the same subject share an event, which describes the first. */
  readonly subject: object | string
  eventOf(count: number): IncompleteEvent
  /** Resolves with false if nothing was missed after all. It never rejects. */
  isReal?(): Promise<boolean>
}

type IncompleteEvent = Extract<ClientEvent, { type: 'lookupsIncomplete' }>
type Removal = 'compaction' | 'retention'

const REMOVALS: Readonly<Record<Removal, string>> = {
  compaction:
    'Compaction has removed records of that time, and it is unknown whether the key had one of them. Set min.compaction.lag.ms of the topic to more than the processor can be behind, plus any history.',
  retention:
    'Retention or a deletion has removed the first records of the topic, and it is unknown whether the key had one of them. To keep the values, give the topic cleanup.policy=compact.',
}

/** One for each table of a task. */
export class IncompleteLookups {
  readonly #settings: Pick<ProcessorSettings, 'name' | 'owner'>
  readonly #topic: string

  constructor(settings: Pick<ProcessorSettings, 'name' | 'owner'>, topic: string) {
    this.#settings = settings
    this.#topic = topic
  }

  unawaited(filler: MissedFiller): IncompleteLookup {
    const eventOf = (count: number): IncompleteEvent => {
      const text = `while the processor '${filler.name}' ${filler.state}, since the table's 'maxWait' had passed. It is unknown whether values were missed.`
      return this.#eventOf('max-wait', count, text, filler.name)
    }
    return { subject: filler, eventOf, isReal: filler.wasBehind }
  }

  /** `key` has a character per byte. */
  removed(cause: Removal, key: string, time: number): IncompleteLookup {
    const eventOf = (count: number): IncompleteEvent => {
      const at = new Date(time).toJSON() ?? time
      const text = `whose value may be gone, the first for the key ${shownBytes(key)} at ${at}. ${REMOVALS[cause]}`
      return this.#eventOf(cause, count, text)
    }
    return { subject: `${cause} in ${this.#topic}`, eventOf }
  }

  #eventOf(
    reason: IncompleteEvent['reason'],
    count: number,
    text: string,
    filler?: string,
  ): IncompleteEvent {
    const { name: processor, owner } = this.#settings
    const topic = this.#topic
    const message = `${owner} made ${plural(count, 'lookup')} in the table '${topic}' ${text}`
    return { type: 'lookupsIncomplete', message, processor, topic, reason, filler, count }
  }
}

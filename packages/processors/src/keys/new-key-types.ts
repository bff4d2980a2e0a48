// Warns if `keyBy` returns both numbers and their digits as strings, which are different keys.
//
// A task sees the new keys that it sends, and those that all other partitions send to it. So it needs no request.
import type { FetchedRecord } from '@actorlog/client'
import { warnOnce } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import type { ProcessorSettings } from '../settings.ts'

interface Example {
  readonly topic: string
  /** From `keyText`. */
  readonly key: string
}

/** The tasks of a processor on one thread share it. */
export class NewKeyTypes {
  readonly #settings: ProcessorSettings
  #number: Example | undefined
  #digits: Example | undefined

  constructor(settings: ProcessorSettings) {
    this.#settings = settings
  }

  see({ client }: Task, { topic }: FetchedRecord, key: string): void {
    if (this.#number && this.#digits) return
    if (!key.startsWith('"')) this.#number ??= { topic, key }
    // A string such as 'unknown' may stand beside numbers on purpose.
    else if (isNumeral(key.slice(1, -1))) this.#digits ??= { topic, key }
    const [number, digits] = [this.#number, this.#digits]
    if (number === undefined || digits === undefined) return
    const { name, owner } = this.#settings
    warnOnce(
      client,
      `new keys ${name}`,
      `Equal keys do not meet in ${owner}: 'keyBy' returns the number ${number.key} for a record of '${number.topic}', but the string ${digits.key} for a record of '${digits.topic}'. A number and a string are different keys. Return String(…) for all records.`,
    )
  }
}

function isNumeral(text: string): boolean {
  return Number.isFinite(Number(text)) && String(Number(text)) === text
}

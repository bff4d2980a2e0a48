// The fed records whose key has been in no send yet, to aim a crash at a commit that is ahead of its output. That is a
// hint for the aim and no evidence: a filter is often ahead, and of an application that changes keys it says nothing.

import type { ApplicationHistory } from '../../tap/application-history.ts'
import { partitionName, type TopicPartition } from '../../tap/events.ts'
import { digestOf } from '../../tap/record-summary.ts'

/** The largest burst; each commit looks at all of them. */
const RECORDS_MAX = 2_000

/** A fed record; it has its offset once it is stored. */
interface Fed {
  readonly key: Uint8Array | null
  readonly offset?: number
}

/** Those of one run. */
export class Unsent {
  /** The last commit has passed one of them. */
  isAhead = false
  /** Some commit has. */
  wasAhead = false
  /** The key of a fed record has been in a send. */
  keepsKeys = false
  /** A record has been sent after a later record of its partition. */
  hasOvertaken = false
  /** An output cannot be read, as with a table that has lost rows, so it shows no progress. */
  isOutputHidden = false
  /** By the name of a fed partition: behind the last record that is known to have had output. */
  readonly #outputEnds = new Map<string, number>()
  readonly #outputCounts = new Map<string, number>()
  readonly #history: ApplicationHistory
  /** By the digest of the key. */
  readonly #records = new Map<number | undefined, readonly [TopicPartition, Fed]>()

  constructor(history: ApplicationHistory) {
    this.#history = history
    history.onAim((aim) => {
      if (aim === 'send') this.#sent()
      else if (aim === 'commit') this.#committed()
    })
  }

  add(place: TopicPartition, record: Fed): void {
    const key = digestOf(record.key)
    // Of records with one key, a send is taken for that of the first.
    if (this.#records.size < RECORDS_MAX && !this.#records.has(key))
      this.#records.set(key, [place, record])
  }

  /** The fed record at this offset has had output. */
  passed(place: TopicPartition, offset: number): void {
    if (offset < this.outputEndOf(place)) return
    const name = partitionName(place)
    this.#outputEnds.set(name, offset + 1)
    this.#outputCounts.set(name, (this.#outputCounts.get(name) ?? 0) + 1)
  }

  /** Whether most records have had output, so that the lack of it tells that the application stands still. */
  isDense(place: TopicPartition): boolean {
    return 2 * (this.#outputCounts.get(partitionName(place)) ?? 0) > this.outputEndOf(place)
  }

  /** How far the output shows the application to have come. */
  outputEndOf(place: TopicPartition): number {
    return this.#outputEnds.get(partitionName(place)) ?? 0
  }

  #sent(): void {
    const { all } = this.#history.sends
    const first = all.findLastIndex(({ request }) => request !== all.at(-1)?.request) + 1
    for (const { identities } of all.slice(first).flatMap(({ records }) => records)) {
      const [place, fed] = this.#records.get(identities[0]) ?? []
      if (place && fed?.offset !== undefined) {
        this.hasOvertaken ||= fed.offset + 1 < this.outputEndOf(place)
        this.passed(place, fed.offset)
      }
      if (this.#records.delete(identities[0])) this.keepsKeys = true
    }
  }

  #committed(): void {
    this.isAhead = false
    if (!this.keepsKeys) return
    for (const [key, [place, { offset = Number.POSITIVE_INFINITY }]] of this.#records) {
      if (offset >= (this.#history.readsOf(place)?.commits.at(-1)?.offset ?? 0)) continue
      this.#records.delete(key)
      this.isAhead = true
      this.wasAhead = true
    }
  }
}

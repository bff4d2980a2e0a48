// Lets several registries write to one topic without a leader. Each write carries a stamp: its number, one more than
// that of the last write its registry had read, and the count and a hash of its records. Of the writes with one
// number, the first in the log counts. The others were decided on an outdated state: every reader rejects them, and
// their writers decide again. So does a write that timed out and arrives late.
//
// Compaction and Confluent's registry know nothing of stamps, so the next write repeats the true value of every key
// that a rejected record has. Records without a stamp count, unless they take another schema's id.

import { createHash } from 'node:crypto'
import type { CompatibilityLevel } from '@actorlog/record-schemas'
import { contextOf } from './contexts.ts'
import {
  type Change,
  configRecord,
  contextRecord,
  countersRecord,
  decodeRecord,
  type HighestIds,
  modeRecord,
  type SchemasRecord,
  versionRecord,
} from './records.ts'
import { RegistryState, raise } from './state.ts'

export const STAMP_HEADER = 'actorlog.write'

/** Records that count only together with their stamp. */
export interface StampedWrite {
  readonly stamp: string
  readonly records: readonly SchemasRecord[]
}

/** The state, and the order of the writes that made it. */
export class SchemasLog {
  readonly state: RegistryState
  #number = 0
  /** The stamp whose further records count; none once a rival has come between them. */
  #open: string | undefined
  readonly #openKeys = new Set<string>()
  readonly #rejectedKeys = new Set<string>()
  /** The highest ids that the topic itself tells of. */
  readonly #storedMaxIds = new Map<string, number>()

  /** `maxIds`: those of a topic that this one has replaced. */
  constructor(maxIds?: HighestIds, defaultCompatibility?: CompatibilityLevel) {
    this.state = new RegistryState(maxIds, defaultCompatibility)
  }

  get needsRepair(): boolean {
    return this.#rejectedKeys.size > 0
  }

  /** Whether ids were given that a new reader of the topic would not learn of. */
  get needsCounters(): boolean {
    return [...this.state.maxIds].some(
      ([context, id]) => id > (this.#storedMaxIds.get(context) ?? 0),
    )
  }

  /** Whether more records of the last write may follow. A decision must wait for them, or for a `fence`. */
  get isMidWrite(): boolean {
    return this.#open !== undefined && this.#openKeys.size < Number(this.#open.split('-')[1])
  }

  /** Returns whether the record counts. Throws if it cannot be read. */
  replay(record: SchemasRecord, stamp: string | undefined): boolean {
    const change = this.#decoded(record)
    if (stamp === undefined) this.#expectOwnId(change)
    if (stamp !== undefined && stamp !== this.#open) {
      const number = Number(/^(\d{1,15})-/.exec(stamp)?.[1] ?? 0)
      this.#open = number > this.#number ? stamp : undefined
      if (this.#open === undefined) {
        this.#rejectedKeys.add(record.key)
        return false
      }
      this.#number = number
      this.#openKeys.clear()
    }
    if (stamp !== undefined) this.#openKeys.add(record.key)
    this.#rejectedKeys.delete(record.key)
    this.state.replay(change)
    if (change.type === 'COUNTERS') raise(this.#storedMaxIds, change.maxIds)
    if (change.type === 'SCHEMA' && change.value !== null)
      raise(this.#storedMaxIds, [[contextOf(change.subject), change.value.id]])
    return true
  }

  /** The next write: these records, after the repairs that are due. */
  stamped(decided: readonly SchemasRecord[]): StampedWrite {
    const all = [...[...this.#rejectedKeys].map((key) => this.#current(key)), ...decided]
    // Compaction removes tombstones, and with them the highest id and the highest number.
    if (this.needsCounters || all.some(({ value }) => value === null))
      all.unshift(countersRecord(this.state.maxIds))
    return this.#next([...new Map(all.map((record) => [record.key, record])).values()])
  }

  /** A write that changes nothing, and after which no record of an earlier one counts. */
  fence(): StampedWrite {
    return this.#next([countersRecord(this.state.maxIds)])
  }

  #next(records: readonly SchemasRecord[]): StampedWrite {
    const hash = createHash('sha256').update(JSON.stringify(records)).digest('base64url')
    return { stamp: `${this.#number + 1}-${records.length}-${hash.slice(0, 22)}`, records }
  }

  #decoded(record: SchemasRecord): Change {
    try {
      return decodeRecord(record)
    } catch (error) {
      // Records may name the id of a schema that cannot be served, such as one of a fourth format.
      const id = /"id": ?(\d{1,10})\b/.exec(record.value ?? '')?.[1]
      const context = contextOf(/"subject": ?"([^"]{0,300})/.exec(record.key)?.[1] ?? '')
      raise(this.state.maxIds, [[context, Number(id ?? 0)]])
      throw error
    }
  }

  /** A deposed leader of Confluent's registry may have given an id again. There, too, the first schema keeps it. */
  #expectOwnId(change: Change): void {
    if (change.type !== 'SCHEMA' || change.value === null) return
    const { id, schema, subject, version } = change.value
    const [holder] = this.state.withId(contextOf(subject), id)
    if (holder === undefined || holder === this.state.version(subject, version)) return
    if (holder.schema !== schema) throw new Error(`the id ${id} names another schema already`)
  }

  #current(key: string): SchemasRecord {
    const { state } = this
    const change = decodeRecord({ key, value: null })
    if (change.type === 'SCHEMA') {
      const { subject, version } = change
      return { ...versionRecord(subject, version, state.version(subject, version) ?? null), key }
    }
    if (change.type === 'CONFIG')
      return { ...configRecord(change.subject, state.configs.get(change.subject) ?? null), key }
    if (change.type === 'MODE')
      return { ...modeRecord(change.subject, state.modes.get(change.subject) ?? null), key }
    if (change.type === 'CONTEXT')
      return { ...contextRecord(change.context, state.contexts.has(change.context)), key }
    return change.type === 'COUNTERS' ? countersRecord(state.maxIds) : { key, value: null }
  }
}

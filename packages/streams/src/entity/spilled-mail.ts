// The messages of one partition for which its mailboxes have no room. They are only in the store, in the order of
// their entity, and come back one at a time.
import type { Store } from '../engine/program.ts'
import type { Mail } from './mailboxes.ts'
import {
  decodeParked,
  type EntityProgress,
  encodeParked,
  numberedKey,
  numberIn,
  SPILLED_ENTITY,
  spilledPrefix,
} from './records.ts'
import { Schedule } from './schedule.ts'

/** What a store in memory spends on an entry and its index, beside the characters. */
const ENTRY_BYTES = 300

/** Messages by entity. An entity that has some is either busy, or queued here until it can begin. */
export class SpilledMail {
  count: number
  bytes: number
  readonly #store: Store
  /** By the sequence of their first message. */
  readonly #queued: Schedule

  constructor(store: Store, { spilled = 0, spilledBytes = 0 }: Partial<EntityProgress>) {
    this.count = spilled
    this.bytes = spilledBytes
    this.#store = store
    this.#queued = new Schedule(store, SPILLED_ENTITY)
  }

  /** `after` spares the store a search through the entity's deleted entries. */
  has(id: string, after: number): boolean {
    return this.#first(id, after) !== undefined
  }

  add({ id, sequence, trace, envelope }: Mail, queuesEntity: boolean): void {
    const value = encodeParked({ id, attempts: 0, trace: trace ?? null }, envelope)
    this.#store.put(numberedKey(spilledPrefix(id), sequence), { value })
    if (queuesEntity) this.#queued.add(sequence, 0, numberedKey(spilledPrefix(id), sequence))
    this.count++
    this.bytes += value.length + ENTRY_BYTES
  }

  /** The next message of a busy entity. */
  takeNext(id: string, after: number): Mail | undefined {
    const key = this.#first(id, after)
    return key === undefined ? undefined : this.#take(key)
  }

  /** The first message of a queued entity: of this one, or else of the one that has waited longest. */
  takeQueued(id?: string): Mail | undefined {
    if (this.count === 0) return undefined
    if (id === undefined) {
      const [key] = this.#queued.takeDue(Number.MAX_SAFE_INTEGER, 1)
      return key === undefined ? undefined : this.#take(key)
    }
    const mail = this.takeNext(id, 0)
    if (mail !== undefined) this.#queued.remove(mail.sequence, 0)
    return mail
  }

  /** Any message of a busy entity. */
  remove(id: string, sequence: number): Mail | undefined {
    return this.#take(numberedKey(spilledPrefix(id), sequence))
  }

  #first(id: string, after: number): string | undefined {
    if (this.count === 0) return undefined
    const prefix = spilledPrefix(id)
    return this.#store.range(prefix, 1, numberedKey(prefix, after + 1))[0]?.[0]
  }

  #take(key: string): Mail | undefined {
    const value = this.#store.get(key)?.value
    if (value === undefined) return undefined
    this.#store.delete(key)
    this.count--
    this.bytes -= value.length + ENTRY_BYTES
    const [{ id, trace }, envelope] = decodeParked(value)
    const sequence = numberIn(key, spilledPrefix(id))
    return { id, sequence, trace: trace ?? undefined, envelope, attempts: 0 }
  }
}

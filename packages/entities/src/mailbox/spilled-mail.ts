// The messages of one partition for which its mailboxes have no room. They are only in the store, in the order of
// their entity, and come back one at a time.
import type { Store } from '@actorlog/stateful-engine/program'
import {
  type EntityProgress,
  numberedKey,
  numberIn,
  SPILLED_ENTITY,
  spilledPrefix,
} from '../store/records.ts'
import { Schedule } from '../store/schedule.ts'
import { decodeMail, encodeMail, type Mail } from './mail.ts'

/** What a store in memory spends on an entry and its index, beside the characters. */
const ENTRY_BYTES = 300

/** Messages by entity. An entity that has some is busy, held, or queued here until it can begin. */
export class SpilledMail {
  count: number
  bytes: number
  told: EntityProgress['spilledTold']
  readonly #store: Store
  /** By the sequence of their first message. */
  readonly #queued: Schedule

  constructor(
    store: Store,
    { spilled = 0, spilledBytes = 0, spilledTold }: Partial<EntityProgress>,
  ) {
    this.count = spilled
    this.bytes = spilledBytes
    this.told = spilledTold
    this.#store = store
    this.#queued = new Schedule(store, SPILLED_ENTITY)
  }

  get hasQueued(): boolean {
    return this.count > 0 && Number.isFinite(this.#queued.nextAt)
  }

  /** `after` spares the store a search through the entity's deleted entries. */
  has(id: string, after: number): boolean {
    return this.#first(id, after) !== undefined
  }

  add(mail: Mail, queuesEntity: boolean): void {
    const { id, sequence, toldAt } = mail
    const value = encodeMail(mail)
    this.#store.put(numberedKey(spilledPrefix(id), sequence), { value })
    if (queuesEntity) this.#queued.add(sequence, 0, numberedKey(spilledPrefix(id), sequence))
    this.count++
    this.bytes += value.length + ENTRY_BYTES
    if (toldAt === undefined) return
    const { count = 0, oldest = toldAt } = this.told ?? {}
    this.told = { count: count + 1, oldest: Math.min(oldest, toldAt) }
  }

  /** Lets an entity begin that is neither busy nor held. */
  queue(id: string): void {
    const key = this.#first(id, 0)
    if (key !== undefined) this.#queued.add(numberIn(key, spilledPrefix(id)), 0, key)
  }

  /** A message of a busy entity, which stays stored. */
  get(id: string, sequence: number): Mail | undefined {
    const value = this.#store.get(numberedKey(spilledPrefix(id), sequence))?.value
    return value === undefined ? undefined : { ...decodeMail(value, sequence), storedIn: 'spilled' }
  }

  /** Stores what has changed in a message from `get`. */
  replace(mail: Mail): void {
    if (this.remove(mail.id, mail.sequence) !== undefined) this.add(mail, false)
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
    const mail = decodeMail(value, numberIn(key, key.slice(0, key.indexOf('\0') + 1)))
    const { told } = this
    if (told !== undefined && mail.toldAt !== undefined)
      this.told = told.count > 1 ? { ...told, count: told.count - 1 } : undefined
    return mail
  }
}

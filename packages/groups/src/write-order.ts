// When a write may be sent to the partition. The records of a modern group are changes that build on each other: if one
// write failed and the next succeeded, the log could give a partition to two members. So a group has one write at the
// partition at a time, and a failure also fails the writes that wait. Writes are always sent in the order of their
// numbers.
import type { GroupEffect } from './effects.ts'

type Append<W> = Extract<GroupEffect<W>, { type: 'append' }>

interface Held<W> {
  readonly effect: Append<W>
  readonly groupIds: ReadonlySet<string>
}

/** What a failed write takes with it. */
export interface Failure {
  /** Writes that were never sent. */
  readonly unsent: readonly number[]
  /** The modern groups that lose records. */
  readonly groupIds: ReadonlySet<string>
}

/** The writes of one shard that are sent or wait. */
export class WriteOrder<W> {
  #held: Held<W>[] = []
  /** The modern groups of each write at the partition. */
  readonly #sent = new Map<number, ReadonlySet<string>>()
  readonly #busy = new Set<string>()
  /** Per modern group, its newest write that timed out and is not known to be replicated. */
  readonly #late = new Map<string, number>()

  /** Returns the writes to send now. `groupIds` are the modern groups that the write changes. */
  add(effect: Append<W>, groupIds: ReadonlySet<string>): Append<W>[] {
    if (groupIds.size === 0 && this.#held.length === 0) return [effect]
    this.#held.push({ effect, groupIds })
    return this.#release()
  }

  /** The newest write of a modern group that is not known to be replicated. */
  newestOf(groupId: string): number | undefined {
    if (!this.#busy.has(groupId) && this.#held.length === 0) return this.#late.get(groupId)
    const held = this.#held.findLast(({ groupIds }) => groupIds.has(groupId))
    const sent = [...this.#sent].find(([, groupIds]) => groupIds.has(groupId))
    return held?.effect.write ?? sent?.[0] ?? this.#late.get(groupId)
  }

  /** Returns the writes to send now. */
  replicated(write: number): Append<W>[] {
    this.#end(write)
    for (const [groupId, late] of this.#late) if (late < write) this.#late.delete(groupId)
    return this.#release()
  }

  failed(write: number, isInLog: boolean): Failure {
    const own = this.#end(write)
    if (own.size === 0) return { unsent: [], groupIds: own }
    if (isInLog) for (const groupId of own) this.#late.set(groupId, write)
    const held = this.#held
    this.#held = []
    return {
      unsent: held.map(({ effect }) => effect.write),
      groupIds: new Set([
        ...(isInLog ? [] : own),
        ...held.flatMap(({ groupIds }) => [...groupIds]),
      ]),
    }
  }

  #end(write: number): ReadonlySet<string> {
    const groupIds = this.#sent.get(write) ?? new Set()
    this.#sent.delete(write)
    for (const groupId of groupIds) this.#busy.delete(groupId)
    return groupIds
  }

  #release(): Append<W>[] {
    const released: Append<W>[] = []
    for (const { effect, groupIds } of this.#held) {
      if ([...groupIds].some((groupId) => this.#busy.has(groupId))) break
      for (const groupId of groupIds) this.#busy.add(groupId)
      if (groupIds.size > 0) this.#sent.set(effect.write, groupIds)
      released.push(effect)
    }
    this.#held.splice(0, released.length)
    return released
  }
}

// Offsets that were committed in transactions that are still open. They take effect when the transaction commits;
// until then, requests for stable offsets have to retry.
import type { Committed } from './committed-state.ts'
import type { OffsetKey } from './group-record.ts'

/** One offset of an open transaction. */
export interface OpenOffset {
  readonly key: OffsetKey
  readonly value: Committed
}

/** The values of one key in log order. There are several only while a write is in flight, which may still fail. */
interface Versions {
  readonly key: OffsetKey
  values: Committed[]
}

/** Open offsets by producer. Positions in the log are given as in `Committed.recordOffset`. */
export class TransactionalOffsets {
  readonly #producers = new Map<number, Map<string, Versions>>()

  put(producerId: number, key: OffsetKey, value: Committed): void {
    let offsets = this.#producers.get(producerId)
    if (offsets === undefined) {
      offsets = new Map()
      this.#producers.set(producerId, offsets)
    }
    const values = offsets.get(textOf(key))?.values ?? []
    offsets.set(textOf(key), { key, values: [...values, value] })
  }

  /** The producer's record at this position is replicated, so its earlier values for the key no longer matter. */
  settle(producerId: number, key: OffsetKey, position: number): void {
    this.#keep(producerId, key, (at) => at >= position)
  }

  /** The producer's record for this position is not in the log. */
  revert(producerId: number, key: OffsetKey, position: number): void {
    this.#keep(producerId, key, (at) => at !== position)
  }

  /** A tombstone removes the earlier offsets of its key from every transaction. */
  remove(key: OffsetKey, position: number): void {
    for (const producerId of this.#producers.keys()) this.settle(producerId, key, position)
  }

  /** Removes and returns the offsets of the transaction that a marker at this position ends. */
  end(producerId: number, position: number): readonly OpenOffset[] {
    const ended: OpenOffset[] = []
    for (const { key, values } of this.#producers.get(producerId)?.values() ?? []) {
      const value = values.findLast(({ recordOffset }) => recordOffset < position)
      if (value !== undefined) ended.push({ key, value })
      this.settle(producerId, key, position)
    }
    return ended
  }

  has(key: OffsetKey): boolean {
    if (this.#producers.size === 0) return false
    const text = textOf(key)
    for (const offsets of this.#producers.values()) if (offsets.has(text)) return true
    return false
  }

  *keysOf(group: string): Iterable<OffsetKey> {
    const seen = new Set<string>()
    for (const offsets of this.#producers.values()) {
      for (const [text, { key }] of offsets) {
        if (key.group !== group || seen.has(text)) continue
        seen.add(text)
        yield key
      }
    }
  }

  /** The group of each offset. */
  *groups(): Iterable<string> {
    for (const offsets of this.#producers.values()) {
      for (const { key } of offsets.values()) yield key.group
    }
  }

  hasGroup(group: string): boolean {
    for (const _ of this.keysOf(group)) return true
    return false
  }

  #keep(producerId: number, key: OffsetKey, isKept: (position: number) => boolean): void {
    const offsets = this.#producers.get(producerId)
    const versions = offsets?.get(textOf(key))
    if (offsets === undefined || versions === undefined) return
    versions.values = versions.values.filter(({ recordOffset }) => isKept(recordOffset))
    if (versions.values.length === 0) offsets.delete(textOf(key))
    if (offsets.size === 0) this.#producers.delete(producerId)
  }
}

// Topic names contain no slash, so the text is unique.
function textOf({ group, topic, partition }: OffsetKey): string {
  return `${topic}/${partition}/${group}`
}

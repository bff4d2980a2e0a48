// The records that have changed a state since the states were last stored, and that a failure of their key must repeat.
// That is rare, so only their places are kept: objects for each would outlive a garbage collection, which then costs
// more than their steps.
import type { FetchedRecord } from '@actorlog/client'
import type { FetchedPlace } from '@actorlog/stateful-engine/program'
import type { Queue, RecordStep } from '../records/steps.ts'

type Fetch = FetchedPlace['fetch']

/** For each record: its offset in the fetch, `time`, `lookupTime`, `closedUpTo` and `at`. */
const NUMBERS = 5

/** In the order of their steps. */
export class UnsettledRecords {
  /** Of their values. */
  sizeBytes = 0
  readonly #inputRecordOf: (fetched: FetchedRecord) => FetchedRecord
  #keys: Queue[] = []
  /** Undefined for a record that was taken out. */
  #fetches: (Fetch | undefined)[] = []
  #numbers = new Float64Array(NUMBERS)

  /** `inputRecordOf` gives the record of a step from the one that was fetched for it. */
  constructor(inputRecordOf: (fetched: FetchedRecord) => FetchedRecord) {
    this.#inputRecordOf = inputRecordOf
  }

  get count(): number {
    return this.#keys.length
  }

  add(step: RecordStep, { fetch, offset }: FetchedPlace): void {
    const first = NUMBERS * this.#keys.length
    if (first === this.#numbers.length) {
      const larger = new Float64Array(2 * first)
      larger.set(this.#numbers)
      this.#numbers = larger
    }
    const numbers = this.#numbers
    numbers[first] = offset
    numbers[first + 1] = step.time
    numbers[first + 2] = step.lookupTime
    numbers[first + 3] = step.closedUpTo
    numbers[first + 4] = step.at
    this.#keys.push(step.key)
    this.#fetches.push(fetch)
    this.sizeBytes += Math.max(0, step.raw.valueSizeBytes)
  }

  /** Removes the records of these keys, and returns their steps. */
  takeOf(keys: ReadonlySet<Queue>): RecordStep[] {
    const byFetch = new Map<Fetch, number[]>()
    for (const [index, key] of this.#keys.entries()) {
      const fetch = this.#fetches[index]
      if (fetch === undefined || !keys.has(key)) continue
      const indexes = byFetch.get(fetch) ?? []
      byFetch.set(fetch, indexes)
      indexes.push(index)
      this.#fetches[index] = undefined
    }
    const steps = [...byFetch].flatMap(([fetch, indexes]) => {
      const records = fetch.recordsAt(indexes.map((it) => this.#numbers[NUMBERS * it] ?? -1))
      return records.map((record, nth) => {
        const index = indexes[nth] ?? -1
        return { index, step: this.#stepAt(index, record) }
      })
    })
    return steps.sort((a, b) => a.index - b.index).map(({ step }) => step)
  }

  clear(): void {
    this.#keys = []
    this.#fetches = []
    this.sizeBytes = 0
  }

  #stepAt(index: number, fetched: FetchedRecord): RecordStep {
    const [, time = 0, lookupTime = 0, closedUpTo = 0, at = 0] = this.#numbers.subarray(
      NUMBERS * index,
    )
    const [key, raw] = [this.#keys[index] ?? null, this.#inputRecordOf(fetched)]
    return {
      kind: 'record',
      queue: key,
      key,
      raw,
      time,
      lookupTime,
      closedUpTo,
      at,
      decoded: undefined,
    }
  }
}

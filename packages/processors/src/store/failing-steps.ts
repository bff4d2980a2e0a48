// The step that each blocked key fails at. It is stored, so that tools can list it, and a person can retry or skip it.
import { createHash } from 'node:crypto'
import type { BlockedKey, Store } from '@actorlog/stateful-engine/program'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { Queue } from '../records/steps.ts'
import { FAILING } from '../records/windows.ts'
import { entriesOf } from './keyed-state.ts'

/** A step whose last attempt has failed. */
export interface FailingStep extends BlockedKey {
  /** Tells it from all other failures of the processor, also from a later one of the same step. */
  readonly sequence: number
  /** As `decodedKeyOf`. `key` is the name that tools take. */
  readonly decodedKey?: string | undefined
  readonly queue: Queue
  /** `placeOf` the step. */
  readonly place: string
  /** In a join: the place of the other record, if it fails with just that one. */
  readonly pair: string | undefined
  /** Those of all owners of the partition. */
  readonly attempts: number
}

/** The most bytes that a safe integer holds. */
const SEQUENCE_BYTES = 6

export function decodeFailingStep(value: string): FailingStep {
  return decodeValue<FailingStep>(value)
}

/** At most one for each queue of a partition. */
export class FailingSteps {
  readonly #store: Store
  readonly #headers: Readonly<Record<string, string>>
  readonly #partition: number
  readonly #byQueue = new Map<Queue, FailingStep>()
  readonly #bySequence = new Map<number, FailingStep>()
  readonly #skipped = new Set<number>()

  /** `headers` are as for `BlockedRecords`. */
  constructor(store: Store, headers: Readonly<Record<string, string>>, partition: number) {
    this.#store = store
    this.#headers = headers
    this.#partition = partition
    for (const [, { value }] of entriesOf(store, FAILING)) this.#index(decodeFailingStep(value))
  }

  get count(): number {
    return this.#byQueue.size
  }

  get all(): FailingStep[] {
    return [...this.#byQueue.values()]
  }

  of(queue: Queue): FailingStep | undefined {
    return this.#byQueue.get(queue)
  }

  withSequence(sequence: number): FailingStep | undefined {
    return this.#bySequence.get(sequence)
  }

  /** An attempt has failed. `since` counts only for the first. */
  note(failed: Omit<FailingStep, 'sequence' | 'attempts'>): void {
    const { queue, place, pair, since } = failed
    const known = this.#byQueue.get(queue)
    if (known?.place === place && known.pair === pair) {
      const { sequence, attempts } = known
      return this.#put({ ...failed, sequence, since: known.since, attempts: attempts + 1 })
    }
    this.clear(queue)
    const sequence = createHash('sha256')
      .update(JSON.stringify([this.#partition, queue, place, pair, since]))
      .digest()
      .readUIntBE(0, SEQUENCE_BYTES)
    this.#put({ ...failed, sequence, attempts: 1 })
  }

  /** The step has got a queue of its own. */
  move(from: Queue, to: Queue): void {
    const known = this.#byQueue.get(from)
    if (known === undefined) return
    this.#byQueue.delete(from)
    this.#put({ ...known, queue: to })
  }

  clear(queue: Queue): void {
    const known = this.#byQueue.get(queue)
    if (known === undefined) return
    this.#byQueue.delete(queue)
    this.#bySequence.delete(known.sequence)
    this.#skipped.delete(known.sequence)
    this.#store.delete(`${FAILING}${known.sequence}`)
  }

  /** It is not stored: the next owner reads the person's order again. */
  skip({ sequence }: FailingStep): void {
    this.#skipped.add(sequence)
  }

  /** The failure of the step at this place, if a person has skipped it. */
  skippedAt(queue: Queue, place: string): FailingStep | undefined {
    const known = this.#byQueue.get(queue)
    return known?.place === place && this.#skipped.has(known.sequence) ? known : undefined
  }

  #put(step: FailingStep): void {
    this.#index(step)
    const stored = { value: encodeValue(step), headers: this.#headers }
    this.#store.put(`${FAILING}${step.sequence}`, stored)
  }

  #index(step: FailingStep): void {
    this.#byQueue.set(step.queue, step)
    this.#bySequence.set(step.sequence, step)
  }
}

// Recognizes a record that its producer has stored twice. The brokers do that only while they remember the producer,
// and once the inbox is trimmed, a restarted or new leader has nothing to remember it by. So the partition keeps the
// sequences that it has taken, for longer than any producer retries. Only a record whose very sequence is among them
// counts as a repeat.
import type { ProducerBatch } from '@actorlog/client'
import type { Store } from '@actorlog/stateful-engine/program'
import { PRODUCER } from './records.ts'

/** Sequences without a gap. */
type Run = [epoch: number, first: number, last: number]

/** What is stored for a producer. */
interface Taken {
  /** A copy of the topics gives the same producer ids to other producers. */
  readonly inbox: string
  /** That of its last record. */
  time: number
  /** The newest first. */
  runs: Run[]
}

/** Our client retries for two minutes. Commits without a transaction assume this much of the network too. */
export const KEEP_MS = 3_600_000
/** A producer has at most five batches on their way, which have fewer records than this. */
const RUNS_MAX = 5
const SEQUENCES_MAX = 2 ** 24
/** Sequences begin again at 0. */
const SEQUENCES = 2 ** 31

/** The producers of one partition of the inbox. */
export class TakenBatches {
  readonly #store: Store
  readonly #inbox: string
  /** By producer id, until the next `flush`. */
  readonly #changed = new Map<number, Taken>()
  #expireAt = 0

  /** `inbox` is the topic's id. */
  constructor(store: Store, inbox: string) {
    this.#store = store
    this.#inbox = inbox
  }

  /** Notes the record, unless it is one. `time` is when it was stored, so that a backlog makes nothing expire. */
  isRepeat(batch: ProducerBatch, offset: bigint, time: number): boolean {
    if (time >= this.#expireAt) this.#expire(time)
    const { producerId, producerEpoch: epoch } = batch
    const sequence = (batch.baseSequence + Number(offset) - batch.baseOffset) % SEQUENCES
    const taken = this.#changed.get(producerId) ?? this.#load(producerId)
    taken.time = time
    const [newest] = taken.runs
    if (newest?.[0] === epoch && newest[2] === sequence - 1 && taken.runs.length === 1) {
      newest[2] = sequence
      newest[1] = Math.max(newest[1], sequence - SEQUENCES_MAX)
      return false
    }
    const hasIt = ([its, first, last]: Run): boolean =>
      its === epoch && first <= sequence && sequence <= last
    if (taken.runs.some(hasIt)) return true
    const extended = taken.runs.find(([its, , last]) => its === epoch && last === sequence - 1)
    const isNear = (run: Run): boolean =>
      run[0] !== epoch ||
      (sequence - run[2] + SEQUENCES + SEQUENCES_MAX) % SEQUENCES < 2 * SEQUENCES_MAX
    const first = Math.max(extended?.[1] ?? sequence, sequence - SEQUENCES_MAX)
    const others = taken.runs.filter((run) => run !== extended && isNear(run))
    taken.runs = [[epoch, first, sequence], ...others.slice(0, RUNS_MAX - 1)]
    return false
  }

  /** Before a commit. */
  flush(): void {
    for (const [producerId, taken] of this.#changed)
      this.#store.put(PRODUCER + producerId, { value: JSON.stringify(taken) })
    this.#changed.clear()
  }

  #load(producerId: number): Taken {
    const stored: Taken | null = JSON.parse(this.#store.get(PRODUCER + producerId)?.value ?? 'null')
    const taken = stored?.inbox === this.#inbox ? stored : { inbox: this.#inbox, time: 0, runs: [] }
    this.#changed.set(producerId, taken)
    return taken
  }

  #expire(time: number): void {
    this.#expireAt = time + KEEP_MS / 4
    for (const [key, { value }] of this.#store.range(PRODUCER, Number.POSITIVE_INFINITY)) {
      const taken: Taken = JSON.parse(value)
      if (taken.time + KEEP_MS < time) this.#store.delete(key)
    }
  }
}

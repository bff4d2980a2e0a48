// Warns if the inputs of a processor without `keyBy` have equal keys in different partitions, or with different bytes.
//
// A task sees only its own partition, so it can only suspect that. The suspicion starts a comparison of all partitions.
// Keys of plain text in their murmur2 partitions raise none, and so cost no request.
import type { FetchedRecord } from '@actorlog/client'
import { partitionsOf, warnOnce } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import type { ProcessorSettings } from '../settings.ts'
import { formOf, judgeKeys, type KeySample, type Verdict } from './key-conflicts.ts'
import { newestKeys } from './newest-keys.ts'
import { MURMUR2, type Partitioner } from './partitioners.ts'

type State =
  | { readonly kind: 'unchecked' | 'comparing' | 'reported' }
  | { readonly kind: 'trusting'; readonly partitioner: Partitioner }

/** The pause after a comparison doubles each time. */
const PAUSE_MS = { min: 200, max: 600_000 }
const UNKNOWN: Verdict = { kind: 'unknown' }

/** The tasks of a processor on one thread share it. */
export class InputKeys {
  readonly #settings: ProcessorSettings
  #state: State = { kind: 'unchecked' }
  #pauseMs = PAUSE_MS.min
  /** The earliest time of the next comparison, by the monotonic clock. */
  #nextAt = Number.NEGATIVE_INFINITY
  /** The ends of the inputs at the last comparison, and its result. */
  #last = { ends: '', verdict: UNKNOWN }

  constructor(settings: ProcessorSettings) {
    this.#settings = settings
  }

  see(task: Task, raw: FetchedRecord, key: string): void {
    const state = this.#state
    if (state.kind === 'comparing' || state.kind === 'reported' || raw.key === null) return
    const partitioner = state.kind === 'trusting' ? state.partitioner : MURMUR2
    const isPlaced = partitioner.partitionOf(raw.key, partitionCount(task)) === raw.partition
    if (isPlaced && (state.kind === 'trusting' || formOf(key) === 'plain text')) return
    this.#state = { kind: 'comparing' }
    void this.#compareUntilKnown(task)
  }

  /** Repeats the comparison, since the partners of the first keys may come much later. */
  async #compareUntilKnown(task: Task): Promise<void> {
    const { client, signal } = task
    const { name, owner } = this.#settings
    let verdict = UNKNOWN
    while (verdict.kind === 'unknown' && !signal.aborted) {
      await pause(task, this.#nextAt - client.doors.clock.now())
      // The tasks read the same topics, and report what keeps them from it.
      verdict = await this.#compare(task).catch(() => UNKNOWN)
      this.#nextAt = client.doors.clock.now() + this.#pauseMs
      this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS.max)
    }
    if (verdict.kind === 'conflict') {
      this.#state = { kind: 'reported' }
      const message = `Equal keys do not meet in ${owner}: ${verdict.text}`
      warnOnce(client, `input keys ${name}`, message)
    } else if (verdict.kind === 'agreement')
      this.#state = { kind: 'trusting', partitioner: verdict.partitioner }
    else this.#state = { kind: 'unchecked' }
  }

  async #compare(task: Task): Promise<Verdict> {
    const { client, signal } = task
    signal.throwIfAborted()
    const places = task.inputs.flatMap(({ topic }) => partitionsOf(topic))
    const options = { isolation: 'read_committed', signal } as const
    const listed = await client.admin.listOffsets(places, 'latest', options)
    const ends = listed.map(({ offset }) => offset).join()
    if (ends === this.#last.ends) return this.#last.verdict
    const samples: KeySample[] = []
    for (const input of this.#settings.inputs) {
      const own: bigint[] = []
      for (const { topic, partition, offset } of listed)
        if (topic === input.name) own[partition] = offset ?? 0n
      samples.push(await newestKeys(client, input, own, signal))
    }
    this.#last = { ends, verdict: judgeKeys(samples, partitionCount(task)) }
    return this.#last.verdict
  }
}

/** The same for all inputs, or the processor would not have started. */
function partitionCount({ inputs }: Task): number {
  return inputs[0]?.topic.partitions ?? 1
}

/** Ends early with the task. */
function pause({ client, signal }: Task, ms: number): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      cancel()
      signal.removeEventListener('abort', end)
      resolve()
    }
    const cancel = client.doors.timer(Math.max(0, ms), end)
    signal.addEventListener('abort', end)
  })
}

// Notices that the last stable offset of a partition stands still, and finds out whether a transaction hangs there.
// Such a transaction is offered to the client's producers that may know its outcome, and otherwise reported.

import { Calls } from '../admin/calls.ts'
import { type HangingTransaction, hangingTransactions } from '../admin/hanging-transactions.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import { ActorlogError } from '../errors.ts'
import type { Cluster } from '../wire/cluster.ts'
import { isRefusedForGood } from '../wire/refused.ts'
import { type HangingReport, reportHanging } from './hanging-reports.ts'

/** The first look follows so long after an offset has stopped. The pauses then double, up to a limit. */
export const lookMs = 3000
const pauseMsMax = 20_000
const callMs = 10_000
/** Leaves its producer, in another process, the time to end it. */
const reportAfterMs = 10_000
/** For a transaction that may be alive, as far as the client's rights let it see. */
const reportDoubtAfterMs = 40_000

/** Resolves with 'finished' if it has ended the transaction or is about to, or with what it knows of it. */
export type Finisher = (
  calls: Calls,
  hanging: HangingTransaction,
) => Promise<'finished' | Pick<HangingReport, 'outcome' | 'refusedWith'> | undefined>

interface Held {
  readonly offset: number
  readonly since: number
  lookAt: number
}

const finishers = new WeakMap<Cluster, Set<Finisher>>()

/** The returned function removes it. */
export function addFinisher(cluster: Cluster, finisher: Finisher): () => void {
  const its = finishers.get(cluster) ?? new Set()
  finishers.set(cluster, its.add(finisher))
  return () => its.delete(finisher)
}

/** Sends no request while the stable offsets move. It tells partitions apart by their objects. */
export class StableOffsetWatch {
  readonly #cluster: Cluster
  readonly #held = new Map<TopicPartition, Held>()
  readonly #closed = new AbortController()
  /** Set while a look is due or under way. */
  #cancel: (() => void) | undefined

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** A leader has named these offsets. */
  note(place: TopicPartition, stableOffset: number, highWatermark: number): void {
    if (stableOffset < 0 || stableOffset >= highWatermark) return this.forget(place)
    if (this.#held.get(place)?.offset === stableOffset) return
    const since = this.#cluster.doors.clock.now()
    this.#held.set(place, { offset: stableOffset, since, lookAt: since + lookMs })
    this.#lookLater()
  }

  forget(place: TopicPartition): void {
    this.#held.delete(place)
  }

  close(): void {
    this.#closed.abort()
    this.#cancel?.()
  }

  #lookLater(): void {
    if (this.#cancel !== undefined || this.#held.size === 0 || this.#closed.signal.aborted) return
    this.#cancel = this.#cluster.doors.timer(lookMs, async () => {
      const now = this.#cluster.doors.clock.now()
      const due = [...this.#held].filter(([, { lookAt }]) => lookAt <= now)
      await Promise.all(due.map(([place, held]) => this.#look(place, held, now - held.since)))
      this.#cancel = undefined
      this.#lookLater()
    })
  }

  /** Never rejects. */
  async #look(place: TopicPartition, held: Held, heldMs: number): Promise<void> {
    const cluster = this.#cluster
    const { topic, partition } = place
    const calls = new Calls(cluster, { timeout: callMs, signal: this.#closed.signal })
    const nextMs = heldMs + Math.min(heldMs, pauseMsMax)
    // No pause puts off the first report.
    const nextAt =
      held.since + (heldMs < reportDoubtAfterMs ? Math.min(nextMs, reportDoubtAfterMs) : nextMs)
    try {
      for (const hanging of await hangingTransactions(calls, { topic, partition }))
        await settle(calls, hanging, heldMs, this.#closed.signal)
    } catch (error) {
      // The cluster is in trouble, which its other users report. The next look is not put off.
      if (!(error instanceof ActorlogError) || error.retriable) return
      if (isRefusedForGood(error) && heldMs >= reportDoubtAfterMs) {
        const offset = BigInt(held.offset)
        reportHanging(cluster, { topic, partition, offset, refusedWith: error.code })
      }
    }
    held.lookAt = nextAt
  }
}

async function settle(
  calls: Calls,
  hanging: HangingTransaction,
  heldMs: number,
  closed: AbortSignal,
): Promise<void> {
  let known: Awaited<ReturnType<Finisher>>
  for (const finish of finishers.get(calls.cluster) ?? []) {
    // One that fails has no proof for now, and is asked again at the next look.
    const found = await finish(calls, hanging).catch(() => undefined)
    closed.throwIfAborted()
    if (found === 'finished') return
    known ??= found
  }
  const { topic, partition, transactionStartOffset: offset, producerId, coordinated } = hanging
  if (heldMs < (coordinated === undefined && !known ? reportDoubtAfterMs : reportAfterMs)) return
  const { transactionalId } = coordinated ?? {}
  const found = { topic, partition, offset, producerId, transactionalId }
  reportHanging(calls.cluster, typeof known === 'object' ? { ...found, ...known } : found)
}

// Notices when a partition's backlog waits for its commits, and says why. Pure.
import { seconds } from '@actorlog/io-interfaces/wording'
import type { TransactionSize } from '../../cluster/transaction-size.ts'

/** Quicker commits are not what limits a partition. */
const SLOW_MS = 500
/** A backlog that is gone sooner needs no warning. */
export const BEHIND_MS = 30_000

type Size = Pick<TransactionSize, 'isCramped' | 'latencyMs' | 'timeoutMs'>

/** A commit that has succeeded. */
export interface Committed {
  readonly bytes: number
  readonly tookMs: number
  /** Records were waiting when it began, for which it had no room or which were not fetched yet. */
  readonly leftBacklog: boolean
}

/** Why a partition is behind. `text` follows its name in a sentence. */
export interface Slowness {
  readonly cause: 'timeout' | 'latency' | 'bandwidth'
  readonly text: string
}

const NO_RUN = { count: 0, bytes: 0, ms: 0, behindMs: 0, endedAt: 0 }

/** One for each task. */
export class SlowCommits {
  /**
   * The commits that were slow and have left a backlog. `behindMs` is their time less the time between them, so a quick
   * probe takes little away, and a pause ends the run.
   */
  #run = NO_RUN

  /** Gives the cause whenever such commits are ahead by `BEHIND_MS`. `now` is by the monotonic clock. */
  committed(
    { bytes, tookMs, leftBacklog }: Committed,
    size: Size,
    now: number,
  ): Slowness | undefined {
    if (!leftBacklog || tookMs < SLOW_MS) return undefined
    const keptMs = this.#run.behindMs - Math.max(0, now - tookMs - this.#run.endedAt)
    const before = keptMs > 0 ? this.#run : NO_RUN
    const run = {
      count: before.count + 1,
      bytes: before.bytes + bytes,
      ms: before.ms + tookMs,
      behindMs: Math.max(0, keptMs) + tookMs,
      endedAt: now,
    }
    this.#run = run.behindMs < BEHIND_MS ? run : NO_RUN
    if (run.behindMs < BEHIND_MS) return undefined
    const kib = Math.round(run.bytes / run.count / 1024)
    const facts = `has had a backlog for ${seconds(run.ms)}, as it waits for the brokers: a commit takes ${seconds(run.ms / run.count)} for ${kib} KiB.`
    const least = `Even a small one takes ${seconds(size.latencyMs)}`
    if (size.isCramped) {
      const text = `${facts} ${least}, so a larger one would not fit into 'transactionTimeout' (${seconds(size.timeoutMs)}). Raise that.`
      return { cause: 'timeout', text }
    }
    if (size.latencyMs >= SLOW_MS) {
      const text = `${facts} ${least}, so the brokers are far away or slow. Run it nearer to them, or spread the records over more partitions.`
      return { cause: 'latency', text }
    }
    const text = `${facts} Look for a quota, a link with little bandwidth or a long delay, or a slow broker.`
    return { cause: 'bandwidth', text }
  }
}

// Notices when a partition's backlog waits for its commits, and says why. Pure.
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

/** One for each task. */
export class SlowCommits {
  /** The commits in a row that were slow and have left a backlog. */
  #run = { count: 0, bytes: 0, ms: 0 }

  /** Gives the cause whenever such commits have gone on for `BEHIND_MS`. */
  committed({ bytes, tookMs, leftBacklog }: Committed, size: Size): Slowness | undefined {
    const { count, ms } = this.#run
    const run = { count: count + 1, bytes: this.#run.bytes + bytes, ms: ms + tookMs }
    const goesOn = leftBacklog && tookMs >= SLOW_MS
    this.#run = goesOn && run.ms < BEHIND_MS ? run : { count: 0, bytes: 0, ms: 0 }
    if (!goesOn || run.ms < BEHIND_MS) return undefined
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

export function seconds(ms: number): string {
  return `${Number((ms / 1000).toFixed(1))} s`
}

// Notes when the queue ahead of a handler's ask gets shorter, since its timeout counts from then. Otherwise a backlog
// would time out good asks, and their retries would lengthen it until none is answered in time.
import type { Client } from '@actorlog/client'

type GroupOffsets = Awaited<ReturnType<Client['committedOffsets']>>

/** An open ask from a handler. */
export interface QueuedAsk {
  readonly partition: number
  /** Counts the calls of the thread. */
  readonly serial: number
  readonly sentAt: number
  /** In the inbox; undefined until the cluster has named it. */
  offset: bigint | undefined
  /** When the partition's owner was last seen to move towards it, or past it. */
  approachedAt: number
}

/** Where the asks go. */
export interface QueuedAsksOptions {
  readonly doors: Client['doors']
  /** The time between two looks at the offsets. */
  readonly pollMs: number
  readonly readOffsets: () => Promise<GroupOffsets>
  readonly closed: AbortSignal
}

/** Those of one thread to one kind. */
export class QueuedAsks {
  readonly #options: QueuedAsksOptions
  readonly #asks = new Set<QueuedAsk>()
  /** By partition: the last reply to this thread, and the offset of the kind's group. */
  readonly #replies = new Map<number, { readonly serial: number; readonly at: number }>()
  readonly #offsets = new Map<number, bigint>()
  #cancelPoll: (() => void) | undefined

  constructor(options: QueuedAsksOptions) {
    this.#options = options
    options.closed.addEventListener('abort', () => this.#cancelPoll?.())
  }

  get isEmpty(): boolean {
    return this.#asks.size === 0
  }

  add(partition: number, serial: number): QueuedAsk {
    const sentAt = this.#options.doors.clock.now()
    const ask = { partition, serial, sentAt, offset: undefined, approachedAt: sentAt }
    this.#asks.add(ask)
    if (this.#cancelPoll === undefined) this.#pollLater()
    return ask
  }

  delete(ask: QueuedAsk): void {
    this.#asks.delete(ask)
  }

  replied(partition: number, serial: number, at: number): void {
    this.#replies.set(partition, { serial, at })
  }

  advancedAt({ partition, serial, approachedAt }: QueuedAsk): number {
    const reply = this.#replies.get(partition)
    return reply !== undefined && reply.serial < serial
      ? Math.max(reply.at, approachedAt)
      : approachedAt
  }

  #pollLater(): void {
    const { doors, pollMs, closed } = this.#options
    const isDone = this.isEmpty || closed.aborted
    this.#cancelPoll = isDone ? undefined : doors.timer(pollMs, () => void this.#poll())
  }

  async #poll(): Promise<void> {
    const { doors, pollMs, readOffsets } = this.#options
    const [oldest] = this.#asks
    if (oldest !== undefined && oldest.sentAt + pollMs <= doors.clock.now()) {
      // Without the offsets an ask times out as any other does, and reports that.
      this.#moved(await readOffsets().catch(() => []))
    }
    this.#pollLater()
  }

  #moved(offsets: GroupOffsets): void {
    const movedFrom = new Map<number, bigint>()
    for (const { partition, offset } of offsets) {
      const before = this.#offsets.get(partition)
      if (before !== undefined && before < offset) movedFrom.set(partition, before)
      this.#offsets.set(partition, offset)
    }
    const now = this.#options.doors.clock.now()
    for (const ask of this.#asks) {
      const from = movedFrom.get(ask.partition)
      if (from !== undefined && from <= (ask.offset ?? from)) ask.approachedAt = now
    }
  }
}

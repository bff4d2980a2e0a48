// Up to which time an input has been read. All that was stored before a moment lies before the end that its leader
// names afterwards.
import { ActorlogError } from '@actorlog/client'
import type { Input, Task } from '../program/program.ts'

/** An unclean election may have shortened the log, so an end that is not reached is asked for again after this long. */
const RELIST_MS = 2000
const RETRY_MS = 100

type Host = Pick<Task, 'client' | 'partition' | 'signal' | 'wake' | 'fail'>

/** The end of the log as it was at `timestamp`, or later. */
interface ListedEnd {
  readonly timestamp: number
  readonly offset: bigint
}

/** Asks for one end at a time, and only when a time is wanted. */
export class InputEnd {
  readonly #host: Host
  readonly #input: Pick<Input, 'topic' | 'peek' | 'hasReached'>
  #reachedTime = Number.NEGATIVE_INFINITY
  #end: ListedEnd | undefined
  /** By the monotonic clock; infinite while the leader is asked. */
  #listAt = 0

  constructor(host: Host, input: Pick<Input, 'topic' | 'peek' | 'hasReached'>) {
    this.#host = host
    this.#input = input
  }

  hasReachedTime(timestamp: number): boolean {
    if (timestamp <= this.#reachedTime) return true
    const { clock } = this.#host.client.doors
    if (this.#end !== undefined && this.#input.hasReached(this.#end.offset)) {
      this.#reachedTime = this.#end.timestamp
      this.#end = undefined
      if (Number.isFinite(this.#listAt)) this.#listAt = 0
      if (timestamp <= this.#reachedTime) return true
    }
    if (this.#end !== undefined && this.#input.peek() !== undefined) return false
    const leftMs = Math.max(this.#listAt - clock.now(), timestamp - clock.timestamp())
    if (leftMs <= 0) void this.#list()
    // The wall clock may jump.
    else if (Number.isFinite(leftMs)) this.#host.wake(Math.min(leftMs, RELIST_MS))
    return false
  }

  async #list(): Promise<void> {
    const { client, partition, signal } = this.#host
    const { clock } = client.doors
    const timestamp = clock.timestamp()
    const place = { topic: this.#input.topic.name, partition }
    this.#listAt = Number.POSITIVE_INFINITY
    try {
      // Not the last stable offset: stored records may lie behind an open transaction.
      const options = { confirmLeaders: true, signal }
      const [{ offset = 0n } = {}] = await client.admin.listOffsets([place], 'latest', options)
      if (this.#end === undefined || offset <= this.#end.offset) this.#end = { timestamp, offset }
      this.#listAt = clock.now() + RELIST_MS
    } catch (error) {
      const isGone = error instanceof ActorlogError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION'
      if (isGone || !(error instanceof ActorlogError && error.retriable))
        return this.#host.fail(error)
      this.#listAt = clock.now() + RETRY_MS
    }
    this.#host.wake()
  }
}

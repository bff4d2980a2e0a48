// The members of one pool on one thread, and the queues from which they take their jobs: one for each sending thread.
import type { Millis } from '@actorlog/ports'
import { ANSWERED, CLAIM } from '../frames.ts'
import type { Envelope } from '../hosted-actor.ts'
import type { Peer } from '../peers.ts'
import { draftOf, isParcel, type Packed } from '../values/packed.ts'
import {
  AT_SENDER,
  IN_SLOT,
  INLINE_BYTES_MAX,
  JobQueue,
  slotOfWindow,
  windowOf,
} from './job-queue.ts'
import { readJobValue } from './job-values.ts'

/** What a sender tells the threads of a pool before its first job. */
export interface QueueOffer {
  readonly number: number
  readonly queue: SharedArrayBuffer
  readonly values: SharedArrayBuffer
}

/** What an intake uses of a member. */
export interface Member {
  readonly parts: {
    readonly key: string
    readonly address: { readonly messages: readonly string[] }
  }
  /** Has it look for a job, unless it is busy. */
  wake(): void
  abort(from: Peer, ask: number): void
}

interface Source {
  readonly from: Peer
  readonly number: number
  readonly queue: JobQueue
  readonly values: Buffer
}

/** Where a job is from. */
export interface JobOrigin {
  readonly source: Source
  /** That of the sender's peer, when the job was taken. */
  readonly sentCount: number
}

/** One pool on one thread. */
export class PoolIntake {
  readonly members: Set<Member> = new Set()
  readonly #thread: number
  readonly #idle = new Set<Member>()
  /** The members that have taken a job, and wait for its arguments. */
  readonly #claims = new Map<Member, Pick<Envelope, 'from' | 'window'>>()
  #sources: Source[] = []
  #turn = 0
  #isWaking = false

  constructor(thread: number) {
    this.#thread = thread
  }

  add(from: Peer, { number, queue, values }: QueueOffer): void {
    this.#sources.push({ from, number, queue: new JobQueue(queue), values: Buffer.from(values) })
    this.wake()
  }

  remove(member: Member): void {
    this.members.delete(member)
    this.#idle.delete(member)
    this.#claims.delete(member)
  }

  /** There are jobs. The members take them after the frames that have arrived with this news. */
  wake(): void {
    if (this.#isWaking) return
    this.#isWaking = true
    queueMicrotask(() => {
      this.#isWaking = false
      for (const member of this.#idle) {
        this.#idle.delete(member)
        member.wake()
        if (this.#idle.has(member)) return
      }
    })
  }

  /** The next job for a free member. Without one, the member is woken later. */
  take(member: Member, now: Millis): Envelope | undefined {
    if (this.#claims.size > 0 && this.#claims.has(member)) return undefined
    do {
      // The senders take turns.
      for (let left = this.#sources.length; left > 0; left--) {
        this.#turn = (this.#turn + 1) % this.#sources.length
        const source = this.#sources[this.#turn] as Source
        const slot = source.queue.take(this.#thread, now)
        if (slot < 0) continue
        for (const { queue } of this.#sources) queue.progressAt = now
        const job = this.#open(source, slot, member)
        if (job !== undefined || !source.from.isDead) return job
      }
    } while (!this.#sources.every(({ queue }) => queue.sleep(this.#thread)))
    // The queue of a dead sender gets no further job.
    if (this.#sources.some(({ from }) => from.isDead))
      this.#sources = this.#sources.filter(({ from }) => !from.isDead)
    this.#idle.add(member)
    return undefined
  }

  /** The senders, each with the number of its queue. */
  get senders(): readonly Pick<Source, 'from' | 'number'>[] {
    return this.#sources
  }

  /** A message has reached a member's mailbox. */
  received(member: Member, { from, window }: Envelope): void {
    const claim = this.#claims.get(member)
    if (claim?.window === window && claim.from === from) this.#claims.delete(member)
  }

  /** The arguments that a dead thread has kept will not come. */
  threadDied(): void {
    for (const [member, { from }] of this.#claims) {
      if (from?.isDead !== true) continue
      this.#claims.delete(member)
      this.#idle.add(member)
    }
    this.wake()
  }

  /** Undefined if the arguments are at the sender, which is then asked for them. */
  #open(source: Source, slot: number, member: Member): Envelope | undefined {
    const { from, number, queue, values } = source
    const { message: index, ask, deadline, place } = queue.headerOf(slot)
    const window = windowOf(number, slot)
    if (place === AT_SENDER) {
      if (!from.isDead) this.#claims.set(member, { from, window })
      from.send([CLAIM, window, member.parts.key])
      return undefined
    }
    const message = member.parts.address.messages[index] as string
    // The slot stays as it is until the job is finished, so its bytes need no copy.
    const args = place === IN_SLOT ? queue.inlineBytes(slot) : readJobValue(values, place)
    if (place !== IN_SLOT) queue.markCopied(slot)
    const job = { source, sentCount: from.sentCount }
    return { from, window, ask, deadline, message, args, job }
  }
}

/**
 * Finishes a job by way of its slot, which saves a frame for each. False if a frame is needed: the result is too large,
 * or it would overtake what the handler has sent to the same thread.
 */
export function answerInSlot({ job, window, ask }: Envelope, result: Packed): boolean {
  if (job === undefined || isParcel(result)) return false
  const { from, number, queue } = job.source
  if (from.sentCount !== job.sentCount) return false
  const slot = slotOfWindow(window)
  if (ask !== 0) {
    const value = ArrayBuffer.isView(result) ? result : draftOf(result, undefined, 'result')
    const hasBlocks = !ArrayBuffer.isView(value) && value.blocks.length > 0
    if (value.length > INLINE_BYTES_MAX || hasBlocks) return false
    queue.writeInline(slot, ArrayBuffer.isView(value) ? value : value.buffer, value.length)
  }
  if (queue.pushAnswered(slot)) from.send([ANSWERED, number])
  return true
}

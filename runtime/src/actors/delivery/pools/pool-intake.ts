// The members of one pool on one thread, and the queues from which they take their jobs: one for each sending thread.
//
// A job that waits for a file and then computes would hold up another job on its thread. So a thread that has jobs
// takes no further one while another thread is idle, and leaves as many in the queue as threads with fewer jobs can
// take.

import type { Millis } from '@actorlog/io-interfaces'
import type { ActorDoors, DoorTimer } from '../../../actor-doors.ts'
import type { RunQueue, Task } from '../../scheduling/run-queue.ts'
import { ANSWERED, CLAIM } from '../../transport/frames.ts'
import {
  AT_SENDER,
  IN_SLOT,
  INLINE_BYTES_MAX,
  JobQueue,
  lowestThreadOf,
  type QueueOffer,
  queueOfWindow,
  slotOfWindow,
  windowOf,
} from '../../transport/job-queue.ts'
import { readJobValue } from '../../transport/job-values.ts'
import type { Peer } from '../../transport/peer.ts'
import type { ThreadTable } from '../../transport/thread-table.ts'
import { draftOf, isParcel, type Packed } from '../../values/packed.ts'
import { Envelope, type SharedJob } from '../mailbox.ts'

/** A thread that has not taken a job which was left to it for this long is busy with something else. */
const LEAVE_MS_MAX = 30
/**
 * While jobs keep coming, an idle thread looks for them this often. A sender then wakes only one thread for a job, and
 * this is the longest that the job waits if that thread turns out to be busy.
 */
const POLL_MS = 3

/** What an intake uses of a member. */
export interface Member {
  readonly parts: {
    readonly key: string
    readonly address: { readonly messages: readonly string[] }
  }
  /** Has it look for a job, unless it is busy. */
  runIfIdle(): void
  abort(from: Peer, ask: number): void
}

interface Source {
  readonly from: Peer
  readonly number: number
  readonly queue: JobQueue
  readonly values: Buffer
  /** Since when this thread leaves the queue's jobs to others, none of which has taken one. */
  leftSince: Millis | undefined
  /** The queue's `pushes` when this thread last went to sleep. */
  pushes: number
}

/** One pool on one thread. */
export class PoolIntake implements Task {
  readonly members: Set<Member> = new Set()
  readonly #thread: number
  readonly #doors: ActorDoors
  readonly #table: ThreadTable
  readonly #runQueue: RunQueue
  readonly #idle = new Set<Member>()
  /** The members that have taken a job and not finished it. */
  readonly #working = new Set<Member>()
  /** The members that have taken a job, and wait for its arguments. */
  readonly #claims = new Map<Member, Pick<Envelope, 'from' | 'window'>>()
  #sources: Source[] = []
  #turn = 0
  #isWaking = false
  #poll: DoorTimer | undefined

  constructor(thread: {
    readonly index: number
    readonly doors: ActorDoors
    readonly table: ThreadTable
    readonly runQueue: RunQueue
  }) {
    this.#runQueue = thread.runQueue
    this.#thread = thread.index
    this.#doors = thread.doors
    this.#table = thread.table
  }

  add(from: Peer, offer: QueueOffer): void {
    const [queue, values] = [new JobQueue(offer.queue), Buffer.from(offer.values)]
    this.#sources.push({
      from,
      number: offer.number,
      queue,
      values,
      leftSince: undefined,
      pushes: 0,
    })
    this.wake()
  }

  remove(member: Member): void {
    this.members.delete(member)
    this.#idle.delete(member)
    this.#claims.delete(member)
    this.finished(member)
    this.#showIfBusy()
    if (this.members.size > 0) return
    // The senders will give these queues to other pools.
    this.#sources = []
    this.#poll?.cancel()
  }

  /** The thread is about to end, so the queued jobs are left to other threads, and to its next start. */
  leave(): void {
    for (const { queue } of this.#sources) queue.setFree(this.#thread, false)
    this.#sources = []
  }

  /** There are jobs. The members take them after the frames that have arrived with this news. */
  wake(): void {
    if (this.#isWaking) return
    this.#isWaking = true
    this.#runQueue.add(this)
  }

  run(): void {
    this.#isWaking = false
    for (const member of this.#idle) {
      this.#idle.delete(member)
      member.runIfIdle()
      if (this.#idle.has(member)) return
      if (this.#idle.size > 0 && (!this.#runQueue.allowsMore || this.#runQueue.hasCallbacks))
        return this.wake()
    }
    this.#showIfBusy()
  }

  /** A member has no job any more, if it had one. */
  finished(member: Member): void {
    if (this.#working.delete(member)) this.#table.countJobs(-1)
  }

  /** The next job for a free member. Without one, the member is woken later. */
  take(member: Member, now: Millis): Envelope | undefined {
    if (this.#claims.size > 0 && this.#claims.has(member)) return undefined
    this.finished(member)
    do {
      // The senders take turns.
      for (let left = this.#sources.length; left > 0; left--) {
        this.#turn = (this.#turn + 1) % this.#sources.length
        const source = this.#sources[this.#turn] as Source
        const slot = this.#leavesJobsOf(source, now) ? -1 : source.queue.take(this.#thread, now)
        if (slot < 0) continue
        for (const { queue } of this.#sources) queue.progressAt = now
        const job = this.#open(source, slot, member)
        if (job === undefined && source.from.isDead) continue
        this.#working.add(member)
        this.#table.countJobs(1)
        return job
      }
    } while (!this.#sources.every((source) => this.#sleep(source)))
    // The queue of a dead sender gets no further job.
    const isOver = ({ from, queue }: Source): boolean => from.isDead && queue.length === 0
    if (this.#sources.some(isOver)) this.#sources = this.#sources.filter((each) => !isOver(each))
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

  /** A member begins a job whose arguments have come from its sender. Its time counts from now. */
  beginsClaimed({ from, window }: Envelope, now: Millis): void {
    const source = this.#sources.find(
      (each) => each.from === from && each.number === queueOfWindow(window),
    )
    source?.queue.setTakenAt(slotOfWindow(window), now)
    source?.queue.markCopied(slotOfWindow(window))
  }

  /** The arguments that a dead thread has kept will not come. */
  threadDied(): void {
    for (const [member, { from }] of this.#claims) {
      if (from?.isDead !== true) continue
      this.#claims.delete(member)
      this.finished(member)
      this.#idle.add(member)
    }
    this.wake()
  }

  /** Whether another thread is idle, or the threads with fewer jobs than this one can take all that are queued. */
  #leavesJobsOf(source: Source, now: Millis): boolean {
    const { queue, leftSince } = source
    source.leftSince = undefined
    const own = this.#table.jobsOf(this.#thread)
    if (own === 0) return false
    const { length } = queue
    let room = 0
    let others = 0
    for (let free = queue.freeThreads; free !== 0; free &= free - 1) {
      const thread = lowestThreadOf(free)
      const fewer = this.#table.isInCall(thread) ? 0 : own - this.#table.jobsOf(thread)
      if (fewer > 0) others |= 1 << thread
      room += fewer === own ? Number.POSITIVE_INFINITY : Math.max(0, fewer)
    }
    if (length === 0 || length > room) return false
    const since = Math.max(leftSince ?? now, queue.progressAt)
    if (now - since < LEAVE_MS_MAX) {
      source.leftSince = since
      return true
    }
    // Each of them says again that it is free when it next finds the queue empty.
    for (; others !== 0; others &= others - 1) queue.setFree(lowestThreadOf(others), false)
    return false
  }

  /** Asks to be woken for the next job of a queue. False if one has come meanwhile. */
  #sleep(source: Source): boolean {
    const { queue, leftSince } = source
    const { pushes } = queue
    // Nothing tells a thread that has left jobs to others whether they have taken them.
    const polls = leftSince !== undefined || pushes !== source.pushes
    source.pushes = pushes
    queue.setFree(this.#thread, true)
    const isEmpty = queue.sleep(this.#thread, polls)
    if (polls) this.#poll ??= this.#doors.timer(leftSince === undefined ? POLL_MS : 1, this.#look)
    return isEmpty || leftSince !== undefined
  }

  readonly #look = (): void => {
    this.#poll = undefined
    this.#runQueue.runAfter(() => this.wake())
  }

  /** A member that is neither idle nor working may only be letting the event loop run, and is still free. */
  #showIfBusy(): void {
    const hasFree = this.#idle.size > 0 || (this.#working.size === 0 && this.members.size > 0)
    if (!hasFree) for (const { queue } of this.#sources) queue.setFree(this.#thread, false)
  }

  /** Undefined if the arguments are at the sender, which is then asked for them. */
  #open(source: Source, slot: number, member: Member): Envelope | undefined {
    const { from, number, queue, values } = source
    const { message: index, ask, deadline, place } = queue.headerOf(slot)
    const window = windowOf(number, slot)
    if (place === AT_SENDER) {
      if (!from.isDead) this.#claims.set(member, { from, window })
      from.sendNow([CLAIM, window, member.parts.key])
      return undefined
    }
    const message = member.parts.address.messages[index] as string
    // The slot stays as it is until the job is answered, and the arguments are unpacked before that.
    const args = place === IN_SLOT ? queue.inlineBytes(slot) : readJobValue(values, place)
    if (place !== IN_SLOT) queue.markCopied(slot)
    const envelope = new Envelope(from, window, ask, deadline, message, args)
    envelope.job = new TakenJob(source)
    return envelope
  }
}

class TakenJob implements SharedJob {
  readonly #source: Source
  /** That of the sender's peer, when the job was taken. */
  readonly #sentCount: number

  constructor(source: Source) {
    this.#source = source
    this.#sentCount = source.from.sentCount
  }

  /** False if the result is too large, or would overtake what the handler has sent to the same thread. */
  answer({ window, ask }: Envelope, result: Packed): boolean {
    const { from, number, queue } = this.#source
    if (isParcel(result) || from.sentCount !== this.#sentCount) return false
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
}

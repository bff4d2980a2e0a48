// The sending side of a pool. A job goes into the shared queue, or waits here while that is full. The pool's capacity
// does not limit the queue: it decides when a tell resolves, and when `overflow: 'reject'` refuses.

import { assert } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import { Fifo } from '../../../core/fifo.ts'
import { nextTick, queueMicrotask } from '../../../core/ticks.ts'
import { type Address, keyOf, type Target } from '../../api/address.ts'
import type { PoolStats } from '../../api/pool-ref.ts'
import { inEmptyContext } from '../../scheduling/async-context.ts'
import { ABORT, type Loss, WAKE } from '../../transport/frames.ts'
import {
  AT_SENDER,
  IN_SLOT,
  INLINE_BYTES_MAX,
  inlineOffsetOf,
  type JobQueue,
  type QueueOffer,
  windowOf,
} from '../../transport/job-queue.ts'
import type { Extent } from '../../transport/job-values.ts'
import type { Parcel } from '../../values/format.ts'
import { ARGUMENTS, discard, draftOf, hasHandles, keptParcel, sizeOf } from '../../values/packed.ts'
import type { PoolOutlet } from '../../values/thread-ref.ts'
import { Draft } from '../../values/writer.ts'
import { BacklogWatch } from '../backlog-watch.ts'
import { ACCEPTED, Channel } from '../channel.ts'
import type { Channels } from '../channels.ts'
import { CLOSED, STOPPED } from '../dropped-messages.ts'
import { type AskRoute, deadlineOf, type OpenAsk } from '../open-asks.ts'
import { jobTimeoutError } from './job-timeout.ts'
import * as onDemand from './on-demand.ts'
import type { PoolMembers } from './pool-members.ts'

/** While the members keep up, a loop of sends uses no more of `JobValues` than this, or two values. */
const WARM_BYTES = 4 * 1024 * 1024
/** About what the operating system takes to provide a MiB of new pages. A sender waits that long for used ones. */
const WAIT_MS_PER_MIB = 2
const WAIT_MS_MIN = 1
/** After this many small jobs, a loop of sends wakes a member again, and looks for finished jobs if it needs slots. */
const SENDS_PER_LOOK = 64

const WAITING = -1
const ENDED = -2

/** One message to a pool, from its sending until a member has finished it. */
class Job implements AskRoute {
  readonly channel: PoolChannel
  readonly message: string
  readonly ask: OpenAsk | undefined
  /** Its slot in the queue, WAITING or ENDED. */
  slot: number = WAITING
  /** Its arguments, while they are on this thread. */
  args: Parcel | undefined
  /** Its arguments, while they are in `JobValues`. */
  extent: Extent | undefined
  /** What it counts for in `SenderPace`. */
  sizeBytes = 0
  /** It was sent before `markAccepted`. */
  isMarked = false

  constructor(channel: PoolChannel, message: string, ask: OpenAsk | undefined) {
    this.channel = channel
    this.message = message
    this.ask = ask
  }

  countsFrom(): Millis {
    return this.channel.countsFrom(this)
  }

  withdraw(): boolean {
    return this.channel.withdraw(this)
  }
}

/** The messages of one thread to one pool. */
export class PoolChannel extends Channel<Parcel> implements PoolOutlet {
  readonly key: string
  readonly #number: number
  readonly #threads: ReadonlySet<number>
  readonly #hasOwnThreads: boolean
  readonly #capacity: number
  /** 'stopping': the members are stopped once they have taken the jobs so far. */
  #phase: 'open' | 'stopping' | 'stopSent' | 'stopped' = 'open'
  /** From the first job, as many refs never send, until the last job of a stopped pool has ended. */
  #shared: JobQueue | undefined
  readonly #slots: (Job | undefined)[] = []
  readonly #freeSlots: number[] = []
  readonly #waiting = new Fifo<Job>()
  /** The jobs with an extent, in the order in which members take them. */
  readonly #uncopied = new Fifo<Job>()
  /** The tells beyond the capacity, each with the count of ended jobs that it waits for. */
  readonly #tells = new Fifo<{ readonly ended: number; readonly accept: () => void }>()
  /** The members that keep failing to start, each with the pool's last progress when it said so. */
  readonly #failing = new Map<string, Millis>()
  #members: PoolMembers | undefined
  #backlogWatch: BacklogWatch | undefined
  #uncopiedBytes = 0
  /** The job that a sender has waited for in vain. Nobody waits again until it is copied. */
  #slowJob: Job | undefined
  /** How many jobs were queued since the last burst ended. A burst has more jobs than the pool has threads. */
  #burst = 0
  #sent = 0
  #ended = 0

  constructor(address: Address, all: Channels) {
    super(address, all)
    this.#number = ++all.lastQueue
    this.key = keyOf(address)
    this.#threads = new Set(address.targets.map(({ worker }) => worker))
    this.#hasOwnThreads = address.targets.some(({ worker }) => worker > all.owner.options.workers)
    this.#capacity = address.capacity * address.targets.length
    all.pools.set(this.#number, this)
    all.owner.watches.add(address, () => this.#stopped())
  }

  get members(): PoolMembers {
    this.#members ??= new onDemand.PoolMembers(this.address, this.all.owner.refs)
    return this.#members
  }

  stats(): PoolStats {
    this.takeAnswers()
    let taken = this.#taken
    let unfinished = this.#sent - this.#ended
    let completed = this.#ended
    for (const { counts } of this.#members?.channels ?? []) {
      // A mailbox does not show its sender whether its first message has begun.
      taken += Math.min(1, counts.unfinished)
      unfinished += counts.unfinished
      completed += counts.ended
    }
    const running = Math.min(taken, this.address.targets.length)
    return { queued: unfinished - running, running, completed }
  }

  /** Of the jobs that any member may take. */
  get counts(): { readonly unfinished: number; readonly ended: number } {
    return { unfinished: this.#sent - this.#ended, ended: this.#ended }
  }

  /** How many jobs no member has taken. */
  get backlog(): number {
    return this.#sent - this.#ended - this.#taken
  }

  get #taken(): number {
    return this.#slots.filter(
      (job) => job !== undefined && this.#queue().takerOf(job.slot) !== undefined,
    ).length
  }

  get isBusy(): boolean {
    return this.#sent > this.#ended
  }

  protected get isFull(): boolean {
    return this.#phase === 'open' && this.#sent - this.#ended >= this.#capacity
  }

  protected prepare(given: unknown[]): Parcel {
    // Offering the queue writes a value, which would overwrite the draft.
    if (this.#phase === 'open' && this.#shared === undefined) this.#open()
    // The members then go on while this thread still sends, and fewer jobs must be kept here.
    if (this.#freeSlots.length === 0 && this.#sent % SENDS_PER_LOOK === 0) this.takeAnswers()
    const draft = draftOf(given, this.all.owner.refs, ARGUMENTS)
    // Taking what is transferred may fail, which must happen before the job counts as sent.
    return hasHandles(draft) ? keptParcel(draft) : draft
  }

  protected keep(args: Parcel): Parcel {
    return keptParcel(args)
  }

  protected send(message: string, args: Parcel, ask?: OpenAsk): Promise<void> {
    if (this.#phase !== 'open') {
      discard(args)
      this.recordDropped(message, ask?.number ?? 0, STOPPED)
      return ACCEPTED
    }
    const job = new Job(this, message, ask)
    if (this.#sent++ === this.#ended) this.all.busy++
    this.all.sent++
    this.all.owner.table.countUnfinished(1)
    if (ask !== undefined) ask.route = job
    if (this.#waiting.count === 0 && this.#hasSlot()) this.#push(job, args)
    else {
      this.#keepWith(job, args)
      this.#waiting.push(job)
      this.all.waiting++
    }
    if (this.#hasOwnThreads)
      for (const thread of this.#threads) this.all.owner.requestThread(thread, this.key)
    if (BacklogWatch.isNeededAt(this.#sent - this.#ended)) this.#watchBacklog()
    const waitsFor = this.#sent - this.#capacity
    if (ask !== undefined || waitsFor <= this.#ended) return ACCEPTED
    return new Promise((accept) => this.#tells.push({ ended: waitsFor, accept }))
  }

  protected sendStop(): void {
    if (this.#phase === 'open') this.#phase = 'stopping'
    this.#advance()
  }

  /** A member has returned the credit of a job. */
  handled(slot: number): void {
    this.#end(this.#takenJob(slot))
    this.#advance()
  }

  dropped(slot: number, loss: Loss): void {
    this.#drop(this.#takenJob(slot), loss)
    this.#advance()
  }

  /** Settles the jobs whose answers are in their slots. */
  takeAnswers(): void {
    const queue = this.#shared
    if (queue === undefined) return
    for (const slot of queue.takeAnswered()) {
      const job = this.#takenJob(slot)
      if (job.ask !== undefined)
        this.all.owner.answered(job.ask.number, queue.bytes, inlineOffsetOf(slot))
      this.#end(job)
    }
    this.#advance()
  }

  deliver(slot: number, { worker, key }: Target): void {
    const job = this.#takenJob(slot)
    const { message, ask, args } = job
    assert(args !== undefined, 'a claimed job has its arguments on this thread')
    const { peers, asks } = this.all.owner
    const window = windowOf(this.#number, slot)
    const isOver = ask !== undefined && !asks.isOpen(ask)
    // The member waits for this frame, and skips one whose deadline has passed.
    const deadline = isOver ? 0 : deadlineOf(ask)
    job.args = undefined
    peers.at(worker).deliver(key, window, ask?.number ?? 0, deadline, message, args)
    peers.flush(peers.at(worker))
    this.#advance()
  }

  /** The time from which the default timeout of a job counts: its start, and until then the pool's last progress. */
  countsFrom({ slot }: Job): Millis {
    const queue = this.#queue()
    return slot >= 0 && queue.takerOf(slot) !== undefined ? queue.takenAt(slot) : queue.progressAt
  }

  /** True if the job has not begun, and never will. Otherwise its member learns that the caller has given up. */
  withdraw(job: Job): boolean {
    assert(job.slot !== ENDED, 'an ask ends with its job')
    if (job.slot === WAITING || this.#queue().withdraw(job.slot)) {
      this.#end(job)
      // Not at once: the same signal may be about to withdraw the jobs behind this one.
      queueMicrotask(() => this.#advance())
      return true
    }
    if (job.args !== undefined) return true
    const thread = this.#queue().takerOf(job.slot) as number
    this.all.owner.peers.at(thread).sendNow([ABORT, this.key, job.ask?.number ?? 0])
    return false
  }

  /** Once no member can start, the asks that wait get the cause rather than their timeout. Tells stay. */
  cannotStart(member: string, error: unknown): void {
    const queue = this.#queue()
    const { progressAt } = queue
    this.#failing.set(member, progressAt)
    if (this.address.targets.some(({ key }) => this.#failing.get(key) !== progressAt)) return
    for (const job of [...this.#slots, ...this.#waiting]) {
      if (job?.ask === undefined || job.slot === ENDED) continue
      if (job.slot !== WAITING && !queue.withdraw(job.slot)) continue
      this.#end(job)
      this.all.owner.asks.take(job.ask.number)?.reject(error)
    }
    this.#advance()
  }

  /** Rejects the asks of a thread's jobs that had passed the pool's `jobTimeout` at that time. */
  rejectOverdue(thread: number, at: Millis): void {
    const { jobTimeoutMs = Number.POSITIVE_INFINITY } = this.address
    for (const { ask, slot, message } of this.#jobsOf(thread)) {
      if (ask === undefined || !this.#queue().hasArguments(slot)) continue
      if (at - this.#queue().takenAt(slot) <= jobTimeoutMs) continue
      const error = jobTimeoutError(this.address, message, jobTimeoutMs)
      this.all.owner.asks.take(ask.number)?.reject(error)
    }
  }

  /** The jobs that the thread had taken are lost. Those in the queue stay. */
  threadDied(thread: number, detail: string): void {
    if (!this.#threads.has(thread)) return
    // It may have died before it could say that there are answers.
    this.takeAnswers()
    const queue = this.#shared
    if (queue === undefined) return
    for (const job of this.#jobsOf(thread))
      this.#drop(job, { reason: 'worker-died', outcome: 'unknown', detail })
    queue.setFree(thread, false)
    if (this.#phase !== 'stopped') this.#offer(thread)
    // A job may have come while the thread was ending for idleness.
    if (this.#hasOwnThreads && this.backlog > 0) this.all.owner.requestThread(thread, this.key)
    this.#advance()
  }

  markAccepted(): void {
    for (const job of [...this.#slots, ...this.#waiting]) if (job !== undefined) job.isMarked = true
  }

  endWaiting(): void {
    for (const job of this.#withdrawAll()) this.#drop(job, CLOSED)
    for (const { accept } of this.#tells) this.all.parked.push(accept)
    this.#tells.clear()
    this.#advance()
  }

  close(): void {
    this.#phase = 'stopped'
    for (const job of this.#withdrawAll()) this.#end(job)
    for (const job of this.#slots) discard(job?.args)
    for (let tell = this.#tells.shift(); tell !== undefined; tell = this.#tells.shift())
      tell.accept()
    this.pace?.close()
  }

  /** A method, since V8 runs private getters slowly. */
  #queue(): JobQueue {
    assert(this.#shared !== undefined, 'a pool with jobs has a queue')
    return this.#shared
  }

  #watchBacklog(): void {
    this.#backlogWatch ??= new BacklogWatch(this.all.owner, this.address, () => ({
      atSender: this.backlog,
      message:
        [...this.#slots, ...this.#waiting].find((job) => this.#isUntaken(job))?.message ?? '',
      unfinished: this.#sent - this.#ended,
    }))
    this.#backlogWatch.grew(this.#sent - this.#ended)
  }

  #isUntaken(job: Job | undefined): boolean {
    if (job === undefined || job.slot === ENDED) return false
    return job.slot === WAITING || this.#queue().takerOf(job.slot) === undefined
  }

  #endBacklog(): void {
    this.#backlogWatch?.close()
    this.#backlogWatch = undefined
  }

  #open(): void {
    this.#shared = this.all.freeQueues.take(this.address.targets.length, this.#threads)
    for (const thread of this.#threads) this.#offer(thread)
    this.all.owner.peers.flush()
  }

  #offer(thread: number): void {
    const { all } = this
    const queue = this.#queue().memory
    const offer: QueueOffer = { number: this.#number, queue, values: all.jobValues.memory }
    all.owner.notify(thread, 'jobs', this.key, offer)
  }

  #jobsOf(thread: number): Job[] {
    return this.#slots.filter(
      (job): job is Job => job !== undefined && this.#queue().takerOf(job.slot) === thread,
    )
  }

  #takenJob(slot: number): Job {
    const job = this.#slots[slot]
    assert(job !== undefined, 'a job keeps its slot until its member has finished it')
    return job
  }

  #hasSlot(): boolean {
    const queue = this.#queue()
    return (this.#freeSlots.length > 0 || this.#slots.length < queue.slots) && queue.hasRoom
  }

  #push(job: Job, args: Parcel): void {
    const slot = this.#freeSlots.at(-1) ?? this.#slots.length
    const place = this.#place(job, args, slot)
    this.#freeSlots.pop()
    this.#slots[slot] = job
    job.slot = slot
    const queue = this.#queue()
    const sleeping = queue.push(slot, {
      message: this.address.messages.indexOf(job.message),
      ask: job.ask?.number ?? 0,
      deadline: deadlineOf(job.ask),
      place,
    })
    // A member is quicker than a loop that sends small jobs, and waking it for each would take most of the loop's time.
    if (this.#burst++ === this.#threads.size) nextTick(() => this.#endBurst())
    const mayWait =
      place === IN_SLOT && this.#burst > this.#threads.size && this.#burst % SENDS_PER_LOOK !== 0
    this.#wake(sleeping || (mayWait ? 0 : queue.takePolling(this.#loadOf)))
  }

  #endBurst(): void {
    this.#burst = 0
    const queue = this.#shared
    for (let left = Math.min(queue?.length ?? 0, this.#threads.size); left > 0; left--)
      this.#wake(queue?.takePolling(this.#loadOf) ?? 0)
  }

  #wake(idleThreads: number): void {
    if (idleThreads === 0) return
    const { peers } = this.all.owner
    for (const thread of this.#threads)
      if (idleThreads & (1 << thread)) peers.at(thread).send([WAKE, this.key])
    // The sender may go on for long without leaving its turn.
    peers.flush()
  }

  readonly #loadOf = (thread: number): number => {
    const { table } = this.all.owner
    return table.jobsOf(thread) + (table.isInCall(thread) ? 1 : 0)
  }

  /** Puts the arguments where any member can read them, if they can be shared and there is room. */
  #place(job: Job, args: Parcel, slot: number): number {
    // A draft would make a view for its `bytes`.
    const bytes = args instanceof Draft ? args.buffer : args.bytes
    const length = args instanceof Draft ? args.length : bytes.length
    const canShare = !hasHandles(args)
    if (canShare && args.blocks.length === 0 && length <= INLINE_BYTES_MAX) {
      this.#queue().writeInline(slot, bytes, length)
      job.args = undefined
      return IN_SLOT
    }
    this.#freeCopied(canShare ? sizeOf(args) : 0)
    job.extent = canShare ? this.all.jobValues.write(args) : undefined
    if (job.extent === undefined) {
      if (job.args === undefined) this.#keepWith(job, args)
      return AT_SENDER
    }
    job.args = undefined
    this.#uncopied.push(job)
    this.#uncopiedBytes += job.extent.length
    return job.extent.place
  }

  #keepWith(job: Job, args: Parcel): void {
    job.args = keptParcel(args)
    const sizeBytes = sizeOf(job.args)
    if (sizeBytes <= INLINE_BYTES_MAX) return
    job.sizeBytes = sizeBytes
    this.openPace().add(sizeBytes)
  }

  /** Makes room for a value, without waiting for credits, so that a long loop of sends reuses the same memory. */
  #freeCopied(sizeBytes: number): void {
    for (let job = this.#uncopied.first; job !== undefined; job = this.#uncopied.first) {
      const isInUse = job.extent !== undefined && !this.#queue().isCopied(job.slot)
      if (isInUse && !this.#waitUntilCopied(job, sizeBytes)) return
      this.#freeExtent(job)
      this.#uncopied.shift()
    }
  }

  #waitUntilCopied(job: Job, sizeBytes: number): boolean {
    const isNeeded = sizeBytes > 0 && this.#uncopiedBytes > Math.max(WARM_BYTES, 2 * sizeBytes)
    // A member on this thread could not take the job meanwhile.
    if (!isNeeded || job === this.#slowJob || this.#threads.has(this.all.owner.index)) return false
    const timeoutMs = Math.max(WAIT_MS_MIN, (WAIT_MS_PER_MIB * sizeBytes) / 2 ** 20)
    if (this.#queue().waitUntilCopied(job.slot, timeoutMs)) return true
    this.#slowJob = job
    return false
  }

  #freeExtent(job: Job): void {
    if (job.extent === undefined) return
    this.all.jobValues.free(job.extent)
    this.#uncopiedBytes -= job.extent.length
    job.extent = undefined
  }

  /** The record comes first: this thread may die in between, and the job must then still count as unfinished. */
  #drop(job: Job, loss: Loss): void {
    this.recordDropped(job.message, job.ask?.number ?? 0, loss)
    this.#end(job)
  }

  #end(job: Job): void {
    assert(job.slot !== ENDED, 'a job ends once')
    if (job.isMarked) this.all.progressed()
    if (job.slot >= 0) {
      this.#slots[job.slot] = undefined
      this.#freeSlots.push(job.slot)
    }
    job.slot = ENDED
    discard(job.args)
    job.args = undefined
    this.#freeExtent(job)
    if (job.sizeBytes > 0) this.pace?.remove(job.sizeBytes)
    this.all.owner.table.countUnfinished(-1)
    if (++this.#ended === this.#sent) this.all.busy--
  }

  /** Does what the end of a job allows. */
  #advance(): void {
    const waiting = this.#waiting
    for (let job = waiting.first; job !== undefined; job = waiting.first) {
      if (job.slot === WAITING && !this.#hasSlot()) break
      waiting.shift()
      this.all.waiting--
      if (job.slot === WAITING) this.#push(job, job.args as Parcel)
    }
    if (!BacklogWatch.isNeededAt(this.#sent - this.#ended)) this.#endBacklog()
    while ((this.#tells.first?.ended ?? Number.POSITIVE_INFINITY) <= this.#ended)
      this.#tells.shift()?.accept()
    if (this.#ended === this.#sent) this.#uncopied.clear()
    if (this.#phase === 'stopped' && this.#ended === this.#sent) this.#release()
    if (this.#phase !== 'stopping' || waiting.count > 0 || this.#shared?.isEmpty === false) return
    // A member that has taken a job must get its arguments before the stop.
    if (this.#slots.some((job) => job?.args !== undefined)) return
    this.#phase = 'stopSent'
    // Behind the messages that wait for a member's own mailbox.
    if (this.#members !== undefined) inEmptyContext(() => this.members.stop())
    else for (const target of this.address.targets) this.all.sendStop(target)
  }

  /** No member is left that could touch the queue, so the next pool may have it. */
  #release(): void {
    assert(this.#freeSlots.length === this.#slots.length, 'a pool without jobs has free slots only')
    this.all.pools.delete(this.#number)
    if (this.#shared !== undefined) this.all.freeQueues.give(this.#shared)
    this.#shared = undefined
  }

  /** All members have stopped. */
  #stopped(): void {
    this.#phase = 'stopped'
    for (const job of this.#withdrawAll()) this.#drop(job, STOPPED)
    this.#advance()
  }

  /** The jobs that no member has taken, and now none will. */
  #withdrawAll(): Job[] {
    const jobs = this.#slots.filter(
      (job): job is Job => job !== undefined && this.#queue().withdraw(job.slot),
    )
    for (let job = this.#waiting.shift(); job !== undefined; job = this.#waiting.shift()) {
      this.all.waiting--
      if (job.slot === WAITING) jobs.push(job)
    }
    this.#endBacklog()
    return jobs
  }
}

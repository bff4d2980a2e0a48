// The sending side of a pool. A job goes into the shared queue, or waits here while that is full. The pool's capacity
// does not limit the queue: it decides when a tell resolves, and when `overflow: 'reject'` refuses.
import type { Millis } from '@actorlog/ports'
import { Fifo } from '../../core/fifo.ts'
import { ACCEPTED, Channel } from '../channel.ts'
import type { Channels } from '../channels.ts'
import { MESSAGE, WAKE } from '../frames.ts'
import { type AskRoute, deathError, type OpenAsk } from '../open-asks.ts'
import { type Address, stoppedError, type Target } from '../ref.ts'
import type { Parcel } from '../values/format.ts'
import {
  ARGUMENTS,
  discard,
  draftOf,
  hasHandles,
  isParcel,
  type Packed,
  packDraft,
  sizeOf,
} from '../values/packed.ts'
import { Draft } from '../values/writer.ts'
import { AT_SENDER, IN_SLOT, INLINE_BYTES_MAX, JobQueue, windowOf } from './job-queue.ts'
import type { Extent } from './job-values.ts'
import type { QueueOffer } from './pool-intake.ts'

type Args = Draft | Uint8Array | Parcel

const NONE: readonly never[] = []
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
  args: Uint8Array | Parcel | undefined
  /** Its arguments, while they are in `JobValues`. */
  extent: Extent | undefined
  /** What it counts for in `UnhandledBytes`. */
  sizeBytes = 0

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
export class PoolChannel extends Channel<Args> {
  readonly #number: number
  readonly #threads: ReadonlySet<number>
  /** 'stopping': the members are stopped once they have taken the jobs so far. */
  #phase: 'open' | 'stopping' | 'stopSent' | 'stopped' = 'open'
  /** Made for the first job, as many refs never send. */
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
  #sent = 0
  #ended = 0

  constructor(address: Address, all: Channels) {
    super(address, all)
    this.#number = ++all.lastWindow
    this.#threads = new Set(address.targets.map(({ worker }) => worker))
    all.pools.set(this.#number, this)
    all.owner.watch(address, () => this.#stopped())
  }

  hasKey(key: string): boolean {
    return key === this.key
  }

  protected get isFull(): boolean {
    return this.#sent - this.#ended >= this.#capacity
  }

  protected prepare(given: unknown[]): Args {
    // Offering the queue writes a value, which would overwrite the draft.
    if (this.#phase === 'open') this.#open()
    const draft = draftOf(given, this.all.owner.refs, ARGUMENTS)
    return hasHandles(draft) ? packDraft(draft) : draft
  }

  protected send(message: string, given: Args | Packed, ask?: OpenAsk): Promise<void> {
    const job = new Job(this, message, ask)
    const args = Array.isArray(given) ? this.prepare(given) : (given as Args)
    const waitsFor = this.#sent + 1 - this.#capacity
    if (this.#phase === 'open' && this.#waiting.count === 0 && this.#hasSlot())
      this.#push(job, args)
    else {
      this.#keep(job, args)
      this.#waiting.push(job)
      this.all.waiting++
    }
    if (this.#sent++ === this.#ended) this.all.active.set(this.key, this)
    this.all.sent++
    this.all.countUnfinished(1)
    if (ask !== undefined) ask.route = job
    if (this.#phase !== 'open') this.#refuse(job)
    if (ask !== undefined || job.slot === ENDED || waitsFor <= this.#ended) return ACCEPTED
    return new Promise((accept) => this.#tells.push({ ended: waitsFor, accept }))
  }

  protected sendStop(): void {
    if (this.#phase === 'open') this.#phase = 'stopping'
    this.#advance()
  }

  /** A member has returned the credit of a job. */
  finished(slot: number): void {
    const job = this.#slots[slot]
    if (job !== undefined) this.#end(job)
    this.#advance()
  }

  /** Settles the jobs whose answers are in their slots. */
  takeAnswers(): void {
    const queue = this.#open()
    for (const slot of queue.takeAnswered()) {
      const job = this.#slots[slot] as Job
      if (job.ask !== undefined) this.all.owner.answered(job.ask.number, queue.inlineBytes(slot))
      this.#end(job)
    }
    this.#advance()
  }

  deliver(slot: number, { worker, key }: Target): void {
    const job = this.#slots[slot] as Job
    const { message, ask, args } = job
    const { peers, asks } = this.all.owner
    const window = windowOf(this.#number, slot)
    const isOver = ask !== undefined && !asks.isOpen(ask)
    // The member waits for this frame, and skips one whose deadline has passed.
    const deadline = isOver ? 0 : deadlineOf(ask)
    peers.at(worker).send([MESSAGE, key, window, ask?.number ?? 0, deadline, message, args])
    job.args = undefined
    this.#advance()
  }

  /** The time from which the default timeout of a job counts: its start, and until then the pool's last progress. */
  countsFrom({ slot }: Job): Millis {
    const queue = this.#open()
    return slot >= 0 && queue.takerOf(slot) !== undefined ? queue.takenAt(slot) : queue.progressAt
  }

  /** True if the job has not begun, and never will. Otherwise its member learns that the caller has given up. */
  withdraw(job: Job): boolean {
    // Its member has skipped it, or the ask would have been answered.
    if (job.slot === ENDED) return true
    if (job.slot === WAITING || this.#open().withdraw(job.slot)) {
      this.#end(job)
      // Not at once: the same signal may be about to withdraw the jobs behind this one.
      queueMicrotask(() => this.#advance())
      return true
    }
    if (job.args !== undefined) return true
    const thread = this.#open().takerOf(job.slot) as number
    this.all.owner.peers.at(thread).abort(this.key, job.ask?.number ?? 0)
    return false
  }

  /** Once no member can start, the asks that wait get the cause rather than their timeout. Tells stay. */
  cannotStart(member: string, error: unknown): void {
    const queue = this.#open()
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

  /** The jobs that the thread had taken are lost. Those in the queue stay. */
  threadDied(thread: number, reason: string | undefined): void {
    if (this.#shared === undefined || !this.#threads.has(thread)) return
    // It may have died before it could say that there are answers.
    this.takeAnswers()
    for (const job of this.#slots) {
      if (job === undefined || this.#shared.takerOf(job.slot) !== thread) continue
      this.#end(job)
      if (job.ask !== undefined)
        this.all.owner.asks.take(job.ask.number)?.reject(deathError(job.ask, reason))
    }
    this.#offer(this.#shared, thread)
    this.#advance()
  }

  close(): void {
    this.#phase = 'stopped'
    for (const job of this.#withdrawAll()) this.#end(job)
    for (let tell = this.#tells.shift(); tell !== undefined; tell = this.#tells.shift())
      tell.accept()
    this.unhandled.release()
  }

  get #capacity(): number {
    return this.address.capacity * this.address.targets.length
  }

  /** The queue, which the first call offers to the members. */
  #open(): JobQueue {
    if (this.#shared !== undefined) return this.#shared
    const queue = JobQueue.create(this.address.targets.length)
    this.#shared = queue
    for (const thread of this.#threads) this.#offer(queue, thread)
    this.all.owner.peers.flush()
    return queue
  }

  #offer({ memory }: JobQueue, thread: number): void {
    const { all, key } = this
    const offer: QueueOffer = { number: this.#number, queue: memory, values: all.jobValues.memory }
    all.owner.notify(thread, 'jobs', key, offer)
  }

  #hasSlot(): boolean {
    const queue = this.#open()
    return (this.#freeSlots.length > 0 || this.#slots.length < queue.slots) && queue.hasRoom
  }

  #push(job: Job, args: Args): void {
    const queue = this.#open()
    const slot = this.#freeSlots.at(-1) ?? this.#slots.length
    const place = this.#place(job, args, slot)
    this.#freeSlots.pop()
    this.#slots[slot] = job
    job.slot = slot
    const idleThreads = queue.push(slot, {
      message: this.address.messages.indexOf(job.message),
      ask: job.ask?.number ?? 0,
      deadline: deadlineOf(job.ask),
      place,
    })
    if (idleThreads === 0) return
    const { peers } = this.all.owner
    for (const thread of this.#threads)
      if (idleThreads & (1 << thread)) peers.at(thread).send([WAKE, this.key])
    // The sender may go on for long without leaving its turn.
    peers.flush()
  }

  /** Puts the arguments where any member can read them, if they can be shared and there is room. */
  #place(job: Job, args: Args, slot: number): number {
    const isBytes = ArrayBuffer.isView(args)
    const hasParts = !isBytes && args.blocks.length > 0
    const canShare = isBytes || !hasHandles(args)
    if ('length' in args && args.length <= INLINE_BYTES_MAX && !hasParts && canShare) {
      this.#open().writeInline(slot, isBytes ? args : args.buffer, args.length)
      job.args = undefined
      return IN_SLOT
    }
    this.#freeCopied()
    const parcel = isBytes ? { bytes: args, blocks: NONE, handles: NONE, transferred: NONE } : args
    job.extent = canShare ? this.all.jobValues.write(parcel) : undefined
    if (job.extent === undefined) {
      if (job.args === undefined) this.#keep(job, args)
      return AT_SENDER
    }
    job.args = undefined
    this.#uncopied.push(job)
    return job.extent.place
  }

  #keep(job: Job, args: Args): void {
    job.args = args instanceof Draft ? packDraft(args) : args
    if (!isParcel(job.args)) return
    job.sizeBytes = sizeOf(job.args)
    this.unhandled.add(job.sizeBytes)
  }

  /** Without waiting for their credits, so that a long loop of sends reuses the same memory. */
  #freeCopied(): void {
    for (let job = this.#uncopied.first; job !== undefined; job = this.#uncopied.first) {
      if (job.extent !== undefined && !this.#open().isCopied(job.slot)) return
      this.#freeExtent(job)
      this.#uncopied.shift()
    }
  }

  #freeExtent(job: Job): void {
    if (job.extent !== undefined) this.all.jobValues.free(job.extent)
    job.extent = undefined
  }

  #end(job: Job): void {
    if (job.slot >= 0) {
      this.#slots[job.slot] = undefined
      this.#freeSlots.push(job.slot)
    }
    job.slot = ENDED
    discard(job.args)
    job.args = undefined
    this.#freeExtent(job)
    if (job.sizeBytes > 0) this.unhandled.remove(job.sizeBytes)
    this.all.countUnfinished(-1)
    if (++this.#ended === this.#sent) this.all.active.delete(this.key)
  }

  /** Does what the end of a job allows. */
  #advance(): void {
    const waiting = this.#waiting
    for (let job = waiting.first; job !== undefined; job = waiting.first) {
      if (job.slot === WAITING && !this.#hasSlot()) break
      waiting.shift()
      this.all.waiting--
      if (job.slot === WAITING) this.#push(job, job.args as Uint8Array | Parcel)
    }
    while ((this.#tells.first?.ended ?? Number.POSITIVE_INFINITY) <= this.#ended)
      this.#tells.shift()?.accept()
    if (this.#ended === this.#sent) this.#uncopied.clear()
    if (this.#phase === 'stopped' && this.#ended === this.#sent) this.all.pools.delete(this.#number)
    if (this.#phase !== 'stopping' || waiting.count > 0 || this.#shared?.isEmpty === false) return
    // A member that has taken a job must get its arguments before the stop.
    if (this.#slots.some((job) => job?.args !== undefined)) return
    this.#phase = 'stopSent'
    for (const target of this.address.targets) this.all.sendStop(target)
  }

  /** All members have stopped. */
  #stopped(): void {
    this.#phase = 'stopped'
    for (const job of this.#withdrawAll()) this.#refuse(job)
    this.#advance()
  }

  /** The jobs that no member has taken, and now none will. */
  #withdrawAll(): Job[] {
    const jobs = this.#slots.filter(
      (job): job is Job => job !== undefined && this.#open().withdraw(job.slot),
    )
    for (let job = this.#waiting.shift(); job !== undefined; job = this.#waiting.shift()) {
      this.all.waiting--
      if (job.slot === WAITING) jobs.push(job)
    }
    return jobs
  }

  #refuse(job: Job): void {
    const { owner } = this.all
    this.#end(job)
    if (job.ask === undefined) owner.rejected(this.address, job.message, 'stopped')
    else owner.asks.take(job.ask.number)?.reject(stoppedError(this.address))
    queueMicrotask(() => this.#advance())
  }
}

/** Without a timeout of the user's, only the sender decides that a job has waited too long. */
function deadlineOf(ask: OpenAsk | undefined): Millis {
  return ask?.isTimeoutSet === true ? ask.due.dueAt : Number.POSITIVE_INFINITY
}

// Slows down a loop of awaited tells while its receiver holds too much: large values, of which 1,024 would fill the
// memory, or a full stash. The messages themselves leave at once; only the promise of a tell waits.
//
// The receiver may itself be waiting for the sender, which must not become a deadlock. So each time that it finishes
// nothing for a while, a few more tells get through: one the first time, two the second, and so on.

import type { Millis } from '@actorlog/io-interfaces'
import type { ActorDoors, DoorTimer } from '../../actor-doors.ts'
import { STASH_SURPLUS_MAX } from '../api/options.ts'
import { timerDelayOf } from '../scheduling/time-limit.ts'

const LIMIT_BYTES = 32 * 1024 * 1024
const STALL_MS_MIN = 2000
/**
 * Beyond it, a tell gets through a stall only to a receiver that takes no message. So senders that wait stay well below
 * the bound of the stash.
 */
const SURPLUS_PASSES_MAX = STASH_SURPLUS_MAX / 2

interface Pause {
  readonly promise: Promise<void>
  readonly resolve: () => void
  timer: DoorTimer
}

/** An actor with a full stash. */
export interface Stasher {
  readonly label: string
  /** Whether this channel has a message that the actor has neither finished nor put aside. */
  isBehind(): boolean
}

/** The pace of one channel. */
export class SenderPace {
  readonly #doors: ActorDoors
  #bytes = 0
  #count = 0
  #pause: Pause | undefined
  #progressAt: Millis = 0
  /** Longer for a receiver that has shown itself to be slow. */
  #stallMs: Millis = STALL_MS_MIN
  /** Since the receiver last finished a message. */
  #stalls = 0
  #passes = 0
  /** The tells that have met the receiver's full stash, since that last had room. */
  #surplus = 0
  #stasher: Stasher | undefined
  #hasWarned = false

  constructor(doors: ActorDoors) {
    this.#doors = doors
  }

  add(sizeBytes: number): void {
    if (this.#count++ === 0) this.#progressAt = this.#doors.clock.now()
    this.#bytes += sizeBytes
  }

  remove(sizeBytes: number): void {
    this.#bytes -= sizeBytes
    this.#count--
    this.progressed()
  }

  /** The actor keeps a tell beyond the capacity of its stash. */
  stashIsFull(stasher: Stasher): void {
    if (this.#surplus++ === 0) this.#progressAt = this.#doors.clock.now()
    this.#stasher = stasher
  }

  stashHasRoom(): void {
    this.#surplus = 0
    this.progressed()
    this.#stallMs = STALL_MS_MIN
  }

  /** The receiver has finished a message. */
  progressed(): void {
    const now = this.#doors.clock.now()
    this.#stallMs = Math.max(STALL_MS_MIN, 2 * (now - this.#progressAt))
    this.#progressAt = now
    this.#stalls = 0
    this.#passes = 0
    if (this.#isOver()) this.#watchAnew()
    else this.release()
  }

  /** Resolves after `accepted`, once the receiver is within its limits. */
  after(accepted: Promise<void>): Promise<void> {
    return this.#isOver() && this.#passes-- <= 0 ? accepted.then(() => this.#wait()) : accepted
  }

  /** The system has closed. */
  close(): void {
    this.#surplus = this.#bytes = 0
    this.release()
  }

  /** Lets the waiting senders go on. */
  release(): void {
    this.#pause?.timer.cancel()
    this.#pause?.resolve()
    this.#pause = undefined
  }

  /** One message may have any size. */
  #isOver(): boolean {
    return this.#surplus > 0 || (this.#count > 1 && this.#bytes > LIMIT_BYTES)
  }

  #wait(): Promise<void> | undefined {
    if (this.#pause !== undefined || !this.#isOver()) return this.#pause?.promise
    let resolve = (): void => {}
    const promise = new Promise<void>((done) => {
      resolve = done
    })
    this.#pause = { promise, resolve, timer: this.#watchForStall() }
    return promise
  }

  #watchAnew(): void {
    if (this.#pause === undefined) return
    this.#pause.timer.cancel()
    this.#pause.timer = this.#watchForStall()
  }

  #watchForStall(): DoorTimer {
    return this.#doors.timer(timerDelayOf(this.#stallMs), () => {
      this.#passes = this.#stalls++
      if (this.#surplus > 0) {
        this.#warn()
        // They double, since the sender itself may end the stashing, after thousands of further tells.
        this.#passes = Math.min(2 ** this.#passes, SURPLUS_PASSES_MAX - this.#surplus) - 1
        if (this.#passes < 0 && !this.#stasher?.isBehind()) return this.#watchAnew()
      }
      this.release()
    })
  }

  #warn(): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    process.emitWarning(
      `Tells to ${this.#stasher?.label} have waited for ${Math.round(this.#stallMs)} ms, because its stash is full. They go on when it has finished stashed or deferred messages. If it needs more room, raise mailbox.stashCapacity.`,
      'ActorWarning',
    )
  }
}

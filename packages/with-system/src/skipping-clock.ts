// Time that can be skipped, and held. A skip moves every wall clock, and the clocks and timers of the user's code. The
// monotonic clocks of brokers and Kafka clients do not see it, so no session ends and no heartbeat is owed.
//
// A hold is the reverse: the cluster takes its time to recover from a fault, and the wall clocks and the test's own
// timers do not see that. The timers of the other processes go on, as they restart the partitions.
import type { ClientDoors } from '@actorlog/client'

interface Waiting {
  readonly client: number
  leftMs(): number
  arm(): void
}

/** A held clock still creeps, so that what happens later has a later time. */
const HELD_SHARE = 0.999
/** Such a timer only lets other work run, so it is not held. */
const YIELDING_MS_MAX = 10

/** The skipped and the held time of one run. */
export class SkippingClock {
  readonly #world: { readonly nowMs: number }
  readonly #waiting = new Set<Waiting>()
  #skippedMs = 0
  /** Before the latest hold. */
  #heldMs = 0
  #hold = { fromMs: 0, untilMs: 0 }

  constructor(world: { readonly nowMs: number }) {
    this.#world = world
  }

  /** What to add to a wall clock. */
  get shiftMs(): number {
    return this.#skippedMs - this.#allHeldMs()
  }

  /** The time until the next timer of the user's code; infinite without one. */
  get untilNextMs(): number {
    let next = Number.POSITIVE_INFINITY
    for (const { leftMs } of this.#waiting) next = Math.min(next, leftMs())
    return next
  }

  skip(ms: number): void {
    this.#skippedMs += ms
    for (const waiting of this.#waiting) waiting.arm()
  }

  /** From now on, for at least this long. */
  hold(ms: number): void {
    const fromMs = Math.floor(this.#world.nowMs)
    this.#heldMs = this.#allHeldMs()
    this.#hold = { fromMs, untilMs: Math.max(this.#hold.untilMs, fromMs + ms) }
  }

  /** The time until the clocks run again. */
  get heldForMs(): number {
    return Math.max(0, this.#hold.untilMs - this.#world.nowMs)
  }

  /** Lets the clocks run again from now on. */
  endHold(): void {
    this.#hold.untilMs = Math.min(this.#hold.untilMs, Math.floor(this.#world.nowMs))
  }

  /** Lets the held clocks see this much of the time that they have missed. */
  release(ms: number): void {
    if (ms <= 0) return
    this.#heldMs -= ms
    for (const waiting of this.#waiting) waiting.arm()
  }

  /** The doors of a process's actors, and behind its global clocks and timers. */
  doorsOf(client: number, doors: ClientDoors, isTest: boolean): ClientDoors {
    const running = (): number => this.#world.nowMs + this.#skippedMs
    const held = (): number => running() - this.#allHeldMs(this.#world.nowMs)
    const timer = (afterMs: number, due: () => void): (() => void) => {
      const isHeld = isTest && afterMs > YIELDING_MS_MAX
      const now = isHeld ? held : running
      const dueAtMs = now() + afterMs
      let cancel = (): void => {}
      const waiting = {
        client,
        leftMs: () => dueAtMs - now(),
        arm: (): void => {
          cancel()
          cancel = doors.timer(waiting.leftMs(), () => {
            if (isHeld && waiting.leftMs() >= 1) return waiting.arm()
            this.#waiting.delete(waiting)
            due()
          })
        },
      }
      this.#waiting.add(waiting)
      waiting.arm()
      return () => {
        this.#waiting.delete(waiting)
        cancel()
      }
    }
    const clock = { now: isTest ? held : running, timestamp: () => doors.clock.timestamp() }
    return { ...doors, clock, timer }
  }

  /** Forgets the timers of a process that has ended. */
  leave(client: number): void {
    for (const waiting of this.#waiting)
      if (waiting.client === client) this.#waiting.delete(waiting)
  }

  /** By default in whole milliseconds, as wall clocks count, or they would step back between two. */
  #allHeldMs(nowMs = Math.floor(this.#world.nowMs)): number {
    const { fromMs, untilMs } = this.#hold
    return this.#heldMs + HELD_SHARE * (Math.min(nowMs, untilMs) - fromMs)
  }
}

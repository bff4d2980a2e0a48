// How far event time has come in one partition of an input: the highest time of its records, except that one wrong
// timestamp must not close every window. So a jump counts only when the next record agrees, or none follows.
// And by default no record moves it past the clock. Pure.

/** A time that is further than this beyond the stream time is a jump. */
export const JUMP_MS = 600_000

/**
 * The stream time of one partition. `latest` is always the latest time that the clock makes believable, and a record
 * that is read now moves the stream time no further than `ceiling`.
 */
export class StreamTime {
  time: number
  /** The time of the last record, if that was a jump. */
  jump: number | undefined
  /** The ceiling at which `jump` was read. */
  #jumpCeiling: number

  /** A stored jump counts as read at `ceiling`. */
  constructor(time: number, jump: number | undefined, ceiling: number) {
    this.time = time
    this.jump = jump
    this.#jumpCeiling = ceiling
  }

  isJump(time: number): boolean {
    return time > this.time + JUMP_MS
  }

  /** Looks at the time of the next record. Doing so again at the same ceiling changes nothing. */
  see(time: number, latest: number, ceiling: number): void {
    if (this.jump !== undefined && time >= this.jump - JUMP_MS) this.settleJump(latest)
    this.jump = undefined
    if (!this.isJump(time)) this.#moveTo(time, ceiling)
  }

  /** The record that was seen is processed. A step of its own, or one that is seen twice would agree with itself. */
  took(time: number, ceiling: number): void {
    if (!this.isJump(time)) return
    this.jump = time
    this.#jumpCeiling = ceiling
  }

  /** No record follows the one with this time. */
  settle(time: number, latest: number, ceiling: number): void {
    if (time > latest || time <= this.time) return
    this.#moveTo(time, ceiling)
    this.jump = undefined
  }

  /** The next record agrees with the jump, or none follows. */
  settleJump(latest: number): void {
    if (this.jump !== undefined) this.settle(this.jump, latest, this.#jumpCeiling)
  }

  #moveTo(time: number, ceiling: number): void {
    this.time = Math.max(this.time, Math.min(time, ceiling))
  }
}

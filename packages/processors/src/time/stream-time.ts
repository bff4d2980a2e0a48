// How far event time has come in one partition of an input: the highest time of its records, except that one wrong
// timestamp must not close every window. So a jump counts only when the next record agrees, or none follows. Pure.

/** A time that is further than this beyond the stream time is a jump. */
export const JUMP_MS = 600_000

/** The stream time of one partition. `latest` is always the latest time that the clock makes believable. */
export class StreamTime {
  time: number
  /** The time of the last record, if that was a jump. */
  jump: number | undefined

  constructor(time: number = Number.NEGATIVE_INFINITY, jump?: number) {
    this.time = time
    this.jump = jump
  }

  isJump(time: number): boolean {
    return time > this.time + JUMP_MS
  }

  /** Looks at the time of the next record. Doing so again changes nothing. */
  see(time: number, latest: number): void {
    const { jump } = this
    if (jump !== undefined && time >= jump - JUMP_MS) {
      // A stream that begins in the future does not follow the clock at all.
      if (jump <= latest || this.time === Number.NEGATIVE_INFINITY) this.time = jump
    }
    this.jump = undefined
    if (!this.isJump(time) && time > this.time) this.time = time
  }

  /** The record that was seen is processed. A step of its own, or one that is seen twice would agree with itself. */
  took(time: number): void {
    if (this.isJump(time)) this.jump = time
  }

  /** No record follows the one with this time. */
  settle(time: number, latest: number): void {
    if (time > latest || time <= this.time) return
    this.time = time
    this.jump = undefined
  }
}

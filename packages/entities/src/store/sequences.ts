// The numbers that a partition gives its messages and timers.

/** `EntityProgress` explains both fields. */
export class Sequences {
  readonly origin: string
  last: number

  constructor(origin: string, last: number) {
    this.origin = origin
    this.last = last
  }

  next(): number {
    return ++this.last
  }
}

// Sees whether a consumer sleeps after each empty fetch, as brod does for a second. An early answer sends such a
// consumer to sleep, and a record that it would have got at once waits for the end of that sleep.

/** A shorter time between an empty response and the next request is no rest. */
const REST_MS_MIN = 75
/** A single pause may be a rebalance or a garbage collection. */
const RESTS_IN_A_ROW = 2
/** A consumer that has once asked again at once is more likely busy, as with the records of another broker. */
const RESTS_IN_A_ROW_AFTER_PROMPT = 5
/**
 * While records keep coming, no response is empty, and nothing would correct a wrong guess. So the guess lasts only so
 * many times as long as the last rest. A consumer that does rest then loses one more rest.
 */
const MEMORY_PER_REST = 30
const MEMORY_MS_MAX = 60_000

/** Of one connection. */
export class ConsumerRests {
  /** When the last response left, if it was empty and no request has followed. */
  #emptyAt: number | undefined
  #inARow = 0
  #needed = RESTS_IN_A_ROW
  #forgottenAt = Number.NEGATIVE_INFINITY

  asked(now: number): void {
    if (this.#emptyAt === undefined) return
    const restMs = now - this.#emptyAt
    this.#emptyAt = undefined
    if (restMs < REST_MS_MIN) {
      this.#inARow = 0
      this.#needed = RESTS_IN_A_ROW_AFTER_PROMPT
    } else {
      this.#inARow += 1
      this.#forgottenAt = now + Math.min(MEMORY_MS_MAX, restMs * MEMORY_PER_REST)
    }
  }

  answered(isEmpty: boolean, now: number): void {
    this.#emptyAt = isEmpty ? now : undefined
  }

  wouldRest(now: number): boolean {
    return this.#inARow >= this.#needed && now < this.#forgottenAt
  }
}

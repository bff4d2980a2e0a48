// A thread's counters and recent events, for operators and post-mortems.
import { sometimes } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import type { AnyRef } from '../actor.ts'
import { type DeadLetter, type DeadLetterReason, LastFew } from './dead-letters.ts'

const DEAD_LETTERS_KEPT = 128
const TRACE_LINES_KEPT = 256
const NAMES_MAX = 1024

/** One line of a thread's trace. */
export interface TraceLine {
  readonly at: Millis
  readonly path: string
  readonly line: string
}

/** The counters of one thread, and its most recent dead letters and trace lines. */
export class Counts {
  deadLetters = 0
  expired = 0
  overloaded = 0
  lateReplies = 0
  failures = 0
  restarts = 0
  turns = 0
  readonly lastDeadLetters: LastFew<DeadLetter> = new LastFew(DEAD_LETTERS_KEPT)
  readonly lastTraceLines: LastFew<TraceLine> = new LastFew(TRACE_LINES_KEPT)
  readonly #named = new Map<string, number>()

  deadLetter(to: AnyRef, type: string, reason: DeadLetterReason, at: Millis): void {
    if (reason === 'expired') this.expired++
    else this.deadLetters++
    if (reason === 'full') {
      sometimes('mailbox.full')
      this.overloaded++
    }
    this.lastDeadLetters.add({ to, type, reason, at })
  }

  count(name: string, by: number): void {
    const known = this.#named.get(name)
    if (known === undefined && this.#named.size >= NAMES_MAX) return
    this.#named.set(name, (known ?? 0) + by)
  }

  named(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#named)
  }
}

// One attempt to connect, from the call to its result: rules may refuse it, delay it, or leave it unanswered.
import type { Attempt, AttemptFate, Link, Rules } from '@actorlog/chaos/world'
import type { ConnectEvents, Socket } from '@actorlog/io-interfaces'
import type { Kernel } from '../world/kernel.ts'
import type { OpenListener } from './addresses.ts'
import type { Life } from './life.ts'
import { BACKLOG_MAX, CONNECT_TIMEOUT_US, NOTES, REPEAT_US } from './network-limits.ts'
import type { Way } from './travel-time.ts'

/** What an attempt needs from its network. */
export interface ConnectingParts {
  readonly kernel: Kernel
  readonly rules: Rules<Attempt, AttemptFate>
  /** Attempts that wait for a rule to be removed. */
  readonly stalled: Set<Connecting>
  readonly life: Life
  readonly there: Way
  readonly back: Way
  listener(): OpenListener | undefined
  open(listener: OpenListener): Socket
  readonly events: ConnectEvents
}

/** One attempt. */
export class Connecting {
  readonly #own: ConnectingParts
  #deadlineUs: number | undefined
  /** The time before a dropped SYN is sent again. */
  #repeatUs = REPEAT_US
  #forget: () => void = () => {}

  constructor(parts: ConnectingParts) {
    this.#own = parts
  }

  get link(): Link {
    return this.#own.there.link
  }

  /** Applies the rules, at first and when they have changed. */
  retry(): void {
    const { rules, stalled, there } = this.#own
    stalled.delete(this)
    this.#forget()
    const fate = rules.isEmpty ? undefined : rules.fateOf({ link: there.link })
    if (fate === undefined) this.#travel(0)
    else if (fate.type === 'delay') this.#travel(fate.ms)
    else if (fate.type === 'refuse') this.#fail(there.travelUs(), fate.code)
    else this.#stall(Math.min(Math.round(fate.ms * 1000), CONNECT_TIMEOUT_US))
  }

  #stall(us: number): void {
    const { kernel, stalled } = this.#own
    // Stalling again does not extend the original timeout.
    this.#deadlineUs ??= kernel.nowUs + us
    stalled.add(this)
    this.#forget = kernel.plan(Math.max(0, this.#deadlineUs - kernel.nowUs), () => {
      stalled.delete(this)
      this.#fail(0, 'ETIMEDOUT')
    })
  }

  #travel(extraMs: number): void {
    const { kernel, there } = this.#own
    kernel.plan(there.travelUs() + Math.round(extraMs * 1000), () => this.#arrive())
  }

  #arrive(): void {
    const { kernel, life, back, listener, open, events } = this.#own
    if (life.isGone) return
    const found = listener()
    if (found === undefined) return this.#fail(back.travelUs(), 'ECONNREFUSED')
    if (found.life.waiting >= BACKLOG_MAX) return this.#repeat()
    const near = open(found)
    kernel.plan(back.travelUs(), () => life.now(() => events.connected(near)))
  }

  /** With a full backlog, the SYN is dropped silently, and sent again after 1 s, 2 s, 4 s, … */
  #repeat(): void {
    const us = this.#repeatUs
    this.#repeatUs *= 2
    // The intervals add up to the connect timeout.
    if (this.#repeatUs > CONNECT_TIMEOUT_US) return this.#fail(us, 'ETIMEDOUT')
    this.#own.kernel.plan(us, () => this.#arrive())
  }

  #fail(afterUs: number, code: string): void {
    const { kernel, life, events } = this.#own
    kernel.note(NOTES.failed, afterUs)
    kernel.plan(afterUs, () => life.now(() => events.failed(code)))
  }
}

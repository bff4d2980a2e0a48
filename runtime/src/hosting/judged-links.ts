// Lets a node's judge decide the fate of each message that leaves the node, in real time. A delayed message holds back
// those behind it on its link, unless its fate lets them overtake.
import type { Clock, Millis } from '@actorlog/io-interfaces'
import { Fifo } from '../core/fifo.ts'
import type { PassageFate } from '../simulated/passage.ts'

/** Decides about the messages and replies that a node sends to other nodes; control messages always pass. */
export interface LinkJudge {
  /** Read for every message; while it is false, `fateOf` is not called. */
  readonly isArmed: boolean
  fateOf(to: string, body: object, isReply: boolean): PassageFate | undefined
  /** Runs `work` after `delayMs`, or once `fault` is healed, unless the node has ended. */
  later(delayMs: Millis, work: () => void, fault?: number): void
  isHealed(fault: number | undefined): boolean
}

/** A message that is about to leave. */
export interface Departure {
  readonly to: string
  readonly body: object
  readonly isReply: boolean
  send(): void
  /** Keeps the memory of the message valid until the returned function is called. */
  retain?(): () => void
}

interface Delayed {
  readonly dueAt: Millis
  readonly fault: number | undefined
  readonly send: () => void
}

/** The most messages that a node delays at a time; more are lost, as by a full queue in a network. */
const DELAYED_MAX = 10_000

/** The outgoing links of one node. */
export class JudgedLinks {
  readonly #judge: LinkJudge
  readonly #clock: Clock
  readonly #sent: () => void
  readonly #queues = new Map<string, Fifo<Delayed>>()
  #delayed = 0

  /** `sent` is called after delayed messages have been sent, outside a turn. */
  constructor(judge: LinkJudge, clock: Clock, sent: () => void) {
    this.#judge = judge
    this.#clock = clock
    this.#sent = sent
  }

  /** While false, messages need not be offered to `takes`. */
  get isActive(): boolean {
    return this.#delayed > 0 || this.#judge.isArmed
  }

  /** False if the message is unaffected, and the caller must send it as usual. */
  takes(departure: Departure): boolean {
    const { to, body, isReply } = departure
    const fate = this.#judge.isArmed ? this.#judge.fateOf(to, body, isReply) : undefined
    if (fate === undefined && !this.#queues.has(to)) return false
    const { copies = 1, delayMs = 0, mayOvertake = false, againAfterMs = 0, fault } = fate ?? {}
    if (copies >= 1) this.#delay(departure, delayMs, mayOvertake, fault)
    if (copies === 2)
      this.#delay(departure, delayMs + againAfterMs, mayOvertake || againAfterMs > 0, fault)
    return true
  }

  #delay(departure: Departure, delayMs: Millis, mayOvertake: boolean, fault?: number): void {
    if (this.#delayed >= DELAYED_MAX) return
    this.#delayed++
    const release = departure.retain?.()
    const send = (): void => {
      this.#delayed--
      departure.send()
      release?.()
    }
    if (mayOvertake) {
      const overtake = (): void => {
        send()
        this.#sent()
      }
      this.#judge.later(delayMs, overtake, fault)
      return
    }
    const { to } = departure
    const queue = this.#queues.get(to) ?? new Fifo<Delayed>()
    queue.push({ dueAt: this.#clock.now() + delayMs, fault, send })
    if (this.#queues.has(to)) return
    this.#queues.set(to, queue)
    this.#judge.later(delayMs, () => this.#drain(to, queue, queue.shift()), fault)
  }

  #drain(to: string, queue: Fifo<Delayed>, first: Delayed | undefined): void {
    let next = first
    for (; next !== undefined && this.#leftMs(next) <= 0; next = queue.shift()) next.send()
    if (next === undefined) this.#queues.delete(to)
    else this.#judge.later(this.#leftMs(next), () => this.#drain(to, queue, next), next.fault)
    this.#sent()
  }

  #leftMs({ dueAt, fault }: Delayed): Millis {
    return this.#judge.isHealed(fault) ? 0 : dueAt - this.#clock.now()
  }
}

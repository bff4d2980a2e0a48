// The broker's end of a client connection, split into requests and answers. Rules for requests take effect here; the
// order on the connection is kept, since a broker answers in the order of the requests.
import { int32At } from '@actorlog/bytes'
import type { Address, Receiver, Socket, SocketEvents } from '@actorlog/io-interfaces'
import { altered, refusalOf } from './answers.ts'
import type { CallFate, Healable } from './fates.ts'
import { AnswerFrames, FRAME_HEAD, joined, RequestFrames } from './frames.ts'
import { PartQueue } from './part-queue.ts'
import { type Asked, askedIn } from './request.ts'

/** Requests held here; beyond it, the client's socket is not read. */
const WAITING_BYTES_MAX = 1024 * 1024
/** ApiVersions v0 without a client id, with a correlation id that clients do not use. */
const BARRIER = Uint8Array.of(0, 0, 0, 10, 0, 18, 0, 0, 0x80, 0, 0, 0, 0xff, 0xff)

/** The parts that the socket is made of. */
export interface CallSocketParts {
  readonly socket: Socket
  /** The broker has had requests on this connection before, and may still owe their answers. */
  readonly isMidway?: boolean
  fateOf(asked: Asked, frame: Uint8Array): CallFate | undefined
  /** The fate `twice` has passed its copy to the broker. Later responses on this connection wait for the copy's. */
  repeated?(asked: Asked): void
  /** The broker has answered a request; a fate may still change or drop the answer. Not called for a copy. */
  answered?(asked: Asked, frame: readonly Uint8Array[]): void
  /** Runs `event` after `ms`, or once `fault` is healed, but only while the broker is alive and running. */
  later(ms: number, event: () => void, fault?: number): void
}

/** One request, from its arrival until its answer has been sent. */
interface Exchange {
  readonly asked: Asked
  readonly frame: Uint8Array
  readonly fate: CallFate | undefined
  /** The second execution of a request, whose answer is dropped. */
  readonly isCopy: boolean
  answer: readonly Uint8Array[] | undefined
  isDue: boolean
}

/** One connection of one client. */
export class CallSocket implements Socket, Receiver, SocketEvents {
  readonly #own: CallSocketParts
  readonly #requests = new RequestFrames()
  readonly #answers = new AnswerFrames()
  readonly #inbox = new PartQueue()
  readonly #waiting: Exchange[] = []
  #waitingBytes = 0
  readonly #unanswered: Exchange[] = []
  #receiver: Receiver | undefined
  #events: SocketEvents | undefined
  #isPaused = false
  #holdsBack = false
  #isDelayed = false
  #isMute = false
  /** The client has half-closed the connection, which the broker does not know yet. */
  #owesEnded = false
  #isEnding = false
  #isClosed = false
  #hasHadFate = false
  #needsBarrier: boolean
  #timers = 0

  constructor(parts: CallSocketParts) {
    this.#own = parts
    this.#needsBarrier = parts.isMidway === true
  }

  /** A request was silenced, and nothing will be answered again. */
  get isMute(): boolean {
    return this.#isMute
  }

  /** It holds nothing and will change nothing, so that the connection can go on without it. */
  get isIdle(): boolean {
    const isHolding = this.#holdsBack || this.#isMute || this.#isEnding || this.#owesEnded
    if (isHolding || this.#timers + this.#waiting.length + this.#inbox.bytes > 0) return false
    const isPlain = ({ fate, isCopy, answer }: Exchange): boolean => !(fate || isCopy || answer)
    return this.#requests.isEmpty && this.#unanswered.every(isPlain)
  }

  /** Passes on the rest of a frame that began before this socket did. */
  passOn(bytes: Uint8Array): void {
    this.#inbox.add(bytes)
    this.#deliver()
  }

  get remote(): Address {
    return this.#own.socket.remote
  }

  get pendingBytes(): number {
    return this.#own.socket.pendingBytes
  }

  get hasMetFault(): boolean {
    return this.#hasHadFate || this.#own.socket.hasMetFault === true
  }

  start(receiver: Receiver, events: SocketEvents): void {
    this.#receiver = receiver
    this.#events = events
    this.#own.socket.start(this, this)
  }

  write(parts: readonly Uint8Array[]): void {
    if (this.#isClosed) return
    for (const frame of this.#answers.add(parts)) this.#answered(frame)
  }

  pause(): void {
    this.#isPaused = true
    this.#holdBack()
  }

  resume(): void {
    this.#isPaused = false
    this.#own.later(0, () => this.#admit())
  }

  end(): void {
    this.#isEnding = true
    this.#flush()
  }

  destroy(): void {
    this.#isClosed = true
    this.#own.socket.destroy()
  }

  buffer(): Uint8Array {
    return this.#requests.buffer()
  }

  received(length: number): void {
    for (const frame of this.#requests.received(length)) this.#arrived(frame)
    this.#admit()
  }

  drained(): void {
    this.#events?.drained()
  }

  ended(): void {
    this.#owesEnded = true
    this.#deliver()
  }

  closed(code?: string): void {
    this.#isClosed = true
    this.#events?.closed(code)
  }

  #arrived(frame: Uint8Array): void {
    const asked = askedIn(frame)
    if (asked === undefined) {
      // Not a request: passed on unchanged.
      this.#inbox.add(frame)
      return
    }
    const fate = this.#own.fateOf(asked, frame)
    if (fate !== undefined) this.#hasHadFate = true
    this.#waiting.push({ asked, frame, fate, isCopy: false, answer: undefined, isDue: false })
    this.#waitingBytes += frame.length
    if (this.#waitingBytes > WAITING_BYTES_MAX) this.#holdBack()
  }

  /** Passes requests on in order, as far as they may arrive now. */
  #admit(): void {
    while (!this.#isPaused && !this.#isDelayed && !this.#isMute && !this.#isClosed) {
      const exchange = this.#waiting.shift()
      if (exchange === undefined) break
      this.#waitingBytes -= exchange.frame.length
      this.#begin(exchange)
    }
    this.#deliver()
    if (!this.#holdsBack || this.#isPaused || this.#waitingBytes > WAITING_BYTES_MAX) return
    this.#holdsBack = false
    this.#own.socket.resume()
  }

  /** Stops reading from the client until there is room again. */
  #holdBack(): void {
    this.#holdsBack = true
    this.#own.socket.pause()
  }

  #begin(exchange: Exchange): void {
    const { fate } = exchange
    switch (fate?.type) {
      case 'refuse':
        return this.#refuse(exchange, fate.errorCode)
      case 'silence':
        this.#isMute = true
        return fate.isExecuted ? this.#execute(exchange) : undefined
      case 'delay':
        if (fate.requestMs <= 0) return this.#execute(exchange)
        this.#isDelayed = true
        return this.#after(fate.requestMs, fate, () => {
          this.#isDelayed = false
          this.#execute(exchange)
          this.#admit()
        })
      case 'twice':
        this.#execute(exchange)
        return this.#after(fate.gapMs, fate, () => {
          this.#own.repeated?.(exchange.asked)
          this.#execute({ ...exchange, isCopy: true, answer: undefined })
          this.#deliver()
        })
      case 'disconnect':
        if (fate.when === 'before') return this.#hangUp()
        this.#execute(exchange)
        return exchange.asked.isAnswered ? undefined : this.end()
      default:
        return this.#execute(exchange)
    }
  }

  #execute(exchange: Exchange): void {
    if (exchange.asked.isAnswered) this.#unanswered.push(exchange)
    this.#inbox.add(exchange.frame)
  }

  #refuse(exchange: Exchange, errorCode: number): void {
    if (!exchange.asked.isAnswered) return
    const answer = refusalOf(exchange.asked, errorCode)
    if (answer === undefined) return this.#hangUp()
    this.#awaitEarlierAnswers()
    this.#unanswered.push(exchange)
    exchange.answer = answer
    this.#flush()
  }

  /** A refusal must not overtake answers that are unknown here: it waits for that to a request sent behind them. */
  #awaitEarlierAnswers(): void {
    const asked = this.#needsBarrier ? askedIn(BARRIER) : undefined
    this.#needsBarrier = false
    if (asked === undefined) return
    const rest = { fate: undefined, isCopy: true, answer: undefined, isDue: false }
    this.#execute({ asked, frame: BARRIER, ...rest })
  }

  #deliver(): void {
    const receiver = this.#receiver
    if (receiver === undefined) return
    while (this.#inbox.bytes > 0 && !this.#isPaused && !this.#isClosed)
      receiver.received(this.#inbox.take(receiver.buffer()))
    const isLeft = this.#waiting.length + this.#inbox.bytes > 0 || this.#isDelayed || this.#isMute
    if (!this.#owesEnded || isLeft || this.#isClosed) return
    this.#owesEnded = false
    if (this.#events?.ended === undefined) this.end()
    else this.#events.ended()
  }

  #answered(frame: readonly Uint8Array[]): void {
    const id = correlationIdOf(frame)
    const exchange = this.#unanswered.find(
      ({ asked, answer }) => answer === undefined && asked.correlationId === id,
    )
    if (exchange === undefined) return this.#own.socket.write(frame)
    if (!exchange.isCopy) this.#own.answered?.(exchange.asked, frame)
    const isPlain = exchange.fate === undefined && exchange === this.#unanswered[0]
    // A held answer must be copied, since the broker reuses its memory.
    exchange.answer = isPlain ? frame : [joined(frame)]
    this.#flush()
  }

  /** Sends the answers that are ready, in the order of the requests. */
  #flush(): void {
    for (;;) {
      const exchange = this.#unanswered[0]
      if (exchange?.answer === undefined || this.#isClosed) {
        if (this.#isEnding) this.#own.socket.end()
        return
      }
      const { fate } = exchange
      if (fate?.type === 'delay' && fate.responseMs > 0 && !exchange.isDue) {
        this.#after(fate.responseMs, fate, () => {
          exchange.isDue = true
          this.#flush()
        })
        return
      }
      this.#unanswered.shift()
      this.#send(exchange, exchange.answer)
    }
  }

  #send({ asked, fate, isCopy }: Exchange, answer: readonly Uint8Array[]): void {
    const { socket } = this.#own
    if (isCopy) return
    switch (fate?.type) {
      case 'silence':
        return
      case 'alter':
        return socket.write(altered(asked, joined(answer), fate.change))
      case 'reframe':
        return socket.write([fate.change(joined(answer))])
      case 'disconnect': {
        const whole = joined(answer)
        const length = fate.when === 'amid' ? whole.length >> 1 : whole.length
        if (fate.when !== 'instead') socket.write([whole.subarray(0, length)])
        return socket.end()
      }
      default:
        return socket.write(answer)
    }
  }

  /** Breaks the connection like a network failure, which the broker notices too. */
  #hangUp(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#own.socket.destroy()
  }

  #after(ms: number, { fault }: Healable, run: () => void): void {
    this.#timers++
    const due = (): void => {
      this.#timers--
      if (!this.#isClosed) run()
    }
    this.#own.later(ms, due, fault)
  }
}

function correlationIdOf(frame: readonly Uint8Array[]): number {
  const first = frame[0] ?? new Uint8Array(0)
  const front = first.length >= FRAME_HEAD + 4 ? first : joined(frame)
  return int32At(front, FRAME_HEAD)
}

// The messages that have reached an actor. The senders' windows bound them.
import type { Millis } from '@actorlog/io-interfaces'
import type { STOP } from '../transport/frames.ts'
import type { Peer } from '../transport/peer.ts'
import type { Packed } from '../values/packed.ts'
import type { HandlerCall } from './handler-call.ts'

export type Handler = (state: unknown, ...args: unknown[]) => unknown

/** What an actor has requested itself: a timer, the news of a watch, or the next turn of a stream. */
export interface OwnMessage {
  /** Returns its handler when its turn has come, or undefined if it was canceled. */
  take(wasStashed: boolean): Handler | undefined
  readonly isTimer?: boolean
  /** It does not keep its actor from being idle. */
  readonly isBackground?: boolean
  /** The call of the stream. */
  readonly resumes?: HandlerCall
}

/** Published messages that follow each other in a mailbox. Each gets an envelope only at its turn. */
export interface EnvelopeSeries {
  readonly count: number
  take(): Envelope
  /** For a message that is dropped, and so needs no copy of its arguments. */
  takeUnread(): Envelope
}

/** A message in a mailbox. */
export class Envelope {
  /** Undefined for an own message. */
  readonly from: Peer | undefined
  /** It changes when the message is put aside. */
  window: number
  /** 0 for a tell. */
  readonly ask: number
  readonly deadline: Millis
  readonly message: string | typeof STOP
  args: Packed
  own: OwnMessage | undefined
  /** For a job that was read from the shared memory of a pool. */
  job: SharedJob | undefined
  /** Its caller has aborted, or has reached its timeout. */
  isAborted = false
  /** It has had a turn, and has left the mailbox without an answer. */
  isAside = false
  /** The arguments of a stashed message. */
  values: unknown[] | undefined
  /** If it is set, this envelope only keeps the place of those messages. */
  series: EnvelopeSeries | undefined
  next: Envelope | undefined

  constructor(
    from: Peer | undefined,
    window: number,
    ask: number,
    deadline: Millis,
    message: string | typeof STOP,
    args: Packed,
  ) {
    this.from = from
    this.window = window
    this.ask = ask
    this.deadline = deadline
    this.message = message
    this.args = args
  }

  static own(message: string | typeof STOP, own?: OwnMessage, args: Packed = []): Envelope {
    const envelope = new Envelope(undefined, 0, 0, 0, message, args)
    envelope.own = own
    return envelope
  }
}

/** A job with a slot in a pool's queue. */
export interface SharedJob {
  /** Finishes the job by way of its slot. False if a frame is needed. */
  answer(envelope: Envelope, result: Packed): boolean
}

/** A linked list, so that an idle actor has no array. */
export class Mailbox {
  first: Envelope | undefined
  last: Envelope | undefined

  push(envelope: Envelope): void {
    if (this.last === undefined) this.first = envelope
    else this.last.next = envelope
    this.last = envelope
  }

  shift(): Envelope | undefined {
    const { first } = this
    if (first === undefined) return undefined
    const { series } = first
    if (series !== undefined && series.count > 1) return series.take()
    this.first = first.next
    first.next = undefined
    if (this.first === undefined) this.last = undefined
    return series === undefined ? first : series.take()
  }

  findAsk(from: Peer, ask: number): Envelope | undefined {
    let each = this.first
    while (each !== undefined && (each.ask !== ask || each.from !== from)) each = each.next
    return each
  }

  /** Takes the chosen messages out. The others keep their order. A series is chosen as a whole, and to be dropped. */
  remove(isChosen: (envelope: Envelope) => boolean): Envelope[] {
    const chosen: Envelope[] = []
    let each = this.first
    this.first = this.last = undefined
    while (each !== undefined) {
      const { next, series }: Envelope = each
      each.next = undefined
      if (!isChosen(each)) this.push(each)
      else if (series === undefined) chosen.push(each)
      else while (series.count > 0) chosen.push(series.takeUnread())
      each = next
    }
    return chosen
  }
}

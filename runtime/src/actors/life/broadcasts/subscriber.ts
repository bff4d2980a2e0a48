// The published messages of one actor. To the actor it is their sender, so it hears what becomes of each, as the
// channel of a tell does: it counts them as unfinished, and reports those that are dropped.
import { assert } from '@actorlog/assert'
import { Fifo } from '../../../core/fifo.ts'
import { ACCEPTED } from '../../delivery/channel.ts'
import type { Unfinished } from '../../delivery/channels.ts'
import { recordDropped } from '../../delivery/dropped-messages.ts'
import { Envelope, type EnvelopeSeries } from '../../delivery/mailbox.ts'
import { ASIDE, DROPPED, type Frame, type Loss } from '../../transport/frames.ts'
import type { Peer } from '../../transport/peer.ts'
import type { Cell } from '../cell.ts'
import { type Publication, Series } from './publication.ts'

/** Beyond its capacity. It is half of what may wait at a sender, so that one subscriber cannot make `publish` throw. */
const SURPLUS_MAX = 500_000
/** The series without room on one thread. A series has many messages, unless other messages come between them. */
const SURPLUS_SERIES_MAX = 1_000_000
/** The window of a message until its actor puts it aside. */
const IN_MAILBOX = 1
const FULL: Loss = { reason: 'full', outcome: 'not-written' }

/** What the subscribers of a thread share. */
export interface SubscriberLimits {
  surplusSeries: number
}

/** One for each actor that has subscribed. */
export class Subscriber implements Peer, Unfinished {
  readonly cell: Cell
  /** The keys of its sets. */
  readonly sets: Set<string> = new Set()
  readonly index: number
  readonly isDead = false
  readonly isAside = false
  readonly sentCount = 0
  readonly #limits: SubscriberLimits
  #received = 0
  /** The messages that have left its mailbox, by their end or by being put aside. */
  #ended = 0
  /** The number of the last message before `markAccepted`. */
  #marked = 0
  /** The latest messages, whose publishers wait until it has room for them. */
  #surplus: { readonly all: Fifo<Series>; last: Series } | undefined
  #surplusCount = 0
  /** How many promises of its messages to its own sets are pending. */
  #publishing = 0

  constructor(cell: Cell, limits: SubscriberLimits) {
    this.cell = cell
    this.index = cell.endpoint.index
    this.#limits = limits
  }

  get hasSubscriptions(): boolean {
    return this.sets.size > 0
  }

  get definition(): string {
    return this.cell.parts.address.name
  }

  get counts(): Unfinished['counts'] {
    return { unfinished: this.#received - this.#ended, ended: this.#ended }
  }

  markAccepted(): void {
    this.#marked = this.#received
  }

  receive(publication: Publication): void {
    const { cell } = this
    const { capacity, overflow } = cell.parts.settings
    const surplus = this.#received - this.#ended - capacity
    if (surplus >= 0) {
      const isKept = overflow === 'block' && surplus < SURPLUS_MAX && this.#keep(publication)
      if (!isKept) return this.#report(publication.message, FULL)
    }
    this.#received++
    cell.endpoint.table.countUnfinished(1)
    const { last } = cell.mailbox
    // Most subscribers keep up, and then need no series. A large value is still copied only at its turn.
    if (last === undefined && publication.isSmall)
      return cell.enqueue(envelopeOf(publication, this))
    const series = last?.series
    if (series instanceof MailboxSeries && series.append(publication)) return
    const place = new Envelope(this, IN_MAILBOX, 0, 0, publication.message, undefined)
    place.series = new MailboxSeries(publication, this)
    cell.enqueue(place)
  }

  /**
   * It has published to a set of its own. While it may be waiting for that, no publisher waits for it. Otherwise the
   * members of a busy chat would wait for each other, and each for itself.
   */
  releasePublishersUntil(accepted: Promise<void>): void {
    if (accepted === ACCEPTED || this.cell.endpoint.isClosed) return
    this.#publishing++
    this.releasePublishers()
    void accepted.then(() => this.#publishing--)
  }

  /** Returns the credits of the messages that it has no room for. */
  releasePublishers(): void {
    while (this.#surplus !== undefined) this.#makeRoom()
  }

  // ---- what the actor tells the sender of a message ----

  credit(window: number): void {
    const { table, channels } = this.cell.endpoint
    if (window !== IN_MAILBOX) return table.countAside(-1)
    table.countUnfinished(-1)
    if (this.#ended++ < this.#marked) channels.progressed()
    const withRoom = this.#received - this.#ended - this.#surplusCount
    if (withRoom < this.cell.parts.settings.capacity) this.#makeRoom()
  }

  send(frame: Frame): void {
    if (frame[0] === DROPPED) {
      this.#report(frame[3], frame[4])
      this.credit(frame[1])
    } else if (frame[0] === ASIDE) {
      this.cell.endpoint.table.countAside(1)
      this.credit(frame[1])
    }
  }

  sendNow(frame: Frame): void {
    this.send(frame)
  }

  hasAborted(): boolean {
    return false
  }

  deliver(): void {
    assert(false, 'no actor sends to a subscriber')
  }

  reply(): void {
    assert(false, 'a published message is no ask')
  }

  /** False if the thread has too many such messages. */
  #keep(publication: Publication): boolean {
    if (this.#publishing > 0) return true
    if (this.#surplus?.last.append(publication) !== true) {
      if (this.#limits.surplusSeries >= SURPLUS_SERIES_MAX) return false
      this.#limits.surplusSeries++
      const last = new Series(publication)
      this.#surplus = { all: this.#surplus?.all ?? new Fifo(), last }
      this.#surplus.all.push(last)
    }
    publication.lacksRoom()
    this.#surplusCount++
    return true
  }

  #makeRoom(): void {
    const all = this.#surplus?.all
    const first = all?.first
    if (all === undefined || first === undefined) return
    this.#surplusCount--
    first.shift().hasRoom()
    if (first.count > 0) return
    all.shift()
    this.#limits.surplusSeries--
    if (all.count === 0) this.#surplus = undefined
  }

  #report(message: string, loss: Loss): void {
    recordDropped(this.cell.endpoint, this.cell.parts.address, message, 0, loss)
  }
}

class MailboxSeries extends Series implements EnvelopeSeries {
  readonly #subscriber: Subscriber

  constructor(first: Publication, subscriber: Subscriber) {
    super(first)
    this.#subscriber = subscriber
  }

  take(): Envelope {
    return envelopeOf(this.shift(), this.#subscriber)
  }

  takeUnread(): Envelope {
    return new Envelope(this.#subscriber, IN_MAILBOX, 0, 0, this.shift().message, undefined)
  }
}

function envelopeOf(publication: Publication, from: Subscriber): Envelope {
  return new Envelope(from, IN_MAILBOX, 0, 0, publication.message, publication.copyArguments())
}

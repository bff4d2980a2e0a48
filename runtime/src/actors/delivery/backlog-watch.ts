// Reports the messages that pile up at a sender, each time their number has doubled.
import type { DoorTimer } from '../../actor-doors.ts'
import type { Address } from '../api/address.ts'
import type { ChannelOwner } from './channels.ts'

const REPORTED_MIN = 1000
/** A burst that its actor soon works off is no news. */
const PATIENCE_MS = 1000

/** The messages of one thread to one actor or pool. */
interface Backlog {
  readonly atSender: number
  /** The name of the first that waits at the sender. */
  readonly message: string
  readonly unfinished: number
}

/** One for each backlog that has become long. */
export class BacklogWatch {
  readonly #thread: Pick<ChannelOwner, 'doors' | 'report'>
  readonly #receiver: Address
  readonly #read: () => Backlog
  #limit = REPORTED_MIN
  #timer: DoorTimer | undefined

  static isNeededAt(count: number): boolean {
    return count >= REPORTED_MIN
  }

  constructor(
    thread: Pick<ChannelOwner, 'doors' | 'report'>,
    receiver: Address,
    read: () => Backlog,
  ) {
    this.#thread = thread
    this.#receiver = receiver
    this.#read = read
  }

  /** A message has joined the backlog. */
  grew(atSender: number): void {
    if (atSender >= this.#limit)
      this.#timer ??= this.#thread.doors.timer(PATIENCE_MS, () => this.#look()).unref()
  }

  /** The backlog has ended. */
  close(): void {
    this.#timer?.cancel()
  }

  #look(): void {
    this.#timer = undefined
    const { atSender, message, unfinished } = this.#read()
    if (atSender < this.#limit) return
    this.#limit = 2 * atSender
    const { name, id } = this.#receiver
    this.#thread.report({ type: 'mailboxGrowing', name, id, message, waiting: unfinished })
  }
}

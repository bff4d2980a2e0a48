// The sending side of broadcasts. A message is packed once, and goes as one frame to each thread that has a bit in the
// shared table. That thread returns its credit when the message has room in the mailbox of each of its subscribers.
//
// No published message waits at its sender, so a slow subscriber holds back none from the others. Only the promise
// waits.
import type { Address } from '../../api/address.ts'
import type { Tells } from '../../api/ref.ts'
import { added } from '../../counters/counters.ts'
import type { Broadcast } from '../../definitions/broadcasts/broadcast.ts'
import { ACCEPTED, Channel } from '../../delivery/channel.ts'
import type { Channels } from '../../delivery/channels.ts'
import { MailboxChannel } from '../../delivery/mailbox-channel.ts'
import type { Endpoint } from '../../thread/endpoint.ts'
import { lowestThreadOf } from '../../transport/job-queue.ts'
import { ARGUMENTS, type Packed, packReusable } from '../../values/packed.ts'
import { WeakValues } from '../../values/weak-values.ts'
import type { Cell } from '../cell.ts'
import { copyOfPacked } from './publication.ts'
import { setKeyOf, slotOf } from './set-keys.ts'

type Methods = Record<string, (...args: unknown[]) => Promise<void>>

/** How many messages a loop of awaited calls may be ahead of the room in the mailboxes. */
const WINDOW = 16

/** One for each thread that publishes. */
export class Publishers {
  /** How many messages this thread has published, by the name of the broadcast. */
  readonly counts: Map<string, { published: number }> = new Map()
  readonly #endpoint: Endpoint
  readonly #channels = new WeakValues<SetChannel>()

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint
  }

  /** `actor` is the publisher, if it is one. */
  methodsOf<Messages>(broadcast: Broadcast<Messages>, key: string, actor?: Cell): Tells<Messages>
  methodsOf(broadcast: Broadcast<unknown>, key: string, actor?: Cell): Methods {
    const setKey = setKeyOf(broadcast, key)
    const channel = this.#channels.get(setKey) ?? this.#open(broadcast, key, setKey)
    const methods: Methods = {}
    for (const message of broadcast.messages)
      methods[message] = (...args) => {
        const accepted = channel.tell(message, args)
        if (actor?.subscriber?.sets.has(setKey)) actor.subscriber.releasePublishersUntil(accepted)
        return accepted
      }
    return methods
  }

  #open({ name }: Broadcast<unknown>, id: string, setKey: string): SetChannel {
    const address = { name, id, messages: [], capacity: WINDOW, isPool: false, targets: [] }
    const count = this.counts.get(name) ?? added(this.counts, name, { published: 0 })
    const { channels } = this.#endpoint
    const channel = new SetChannel({ ...address, overflow: 'block' }, channels, setKey, count)
    this.#channels.set(setKey, channel)
    return channel
  }
}

/** The messages of one thread to one set of subscribers. */
class SetChannel extends Channel {
  readonly #key: string
  readonly #slot: number
  readonly #count: { published: number }
  /** By thread. */
  readonly #windows: (ThreadWindow | undefined)[] = []

  constructor(address: Address, all: Channels, key: string, count: { published: number }) {
    super(address, all)
    this.#key = key
    this.#slot = slotOf(key, all.owner.table.subscribed)
    this.#count = count
  }

  get isBusy(): boolean {
    return this.#windows.some((window) => window?.isBusy)
  }

  protected get isFull(): boolean {
    return this.isBusy
  }

  protected prepare(given: unknown[]): Packed {
    return packReusable(given, this.all.owner.refs, ARGUMENTS)
  }

  protected keep(args: Packed): Packed {
    return args
  }

  protected send(message: string, args: Packed): Promise<void> {
    const threads = Atomics.load(this.all.owner.table.subscribed, this.#slot)
    this.#count.published++
    // This thread's earlier tells come first, also those that wait here for room.
    for (const channel of this.all.backlogs.values())
      if ((threads & (1 << channel.target.worker)) !== 0 && channel.messages.includes(message))
        channel.sendBacklog()
    let accepted = ACCEPTED
    for (let left = threads; left !== 0; left &= left - 1) {
      const isLast = (left & (left - 1)) === 0
      // A parcel gives its memory to the thread that it is sent to.
      const own = isLast ? args : copyOfPacked(args, 'parcels')
      const next = this.#windowTo(lowestThreadOf(left)).sendAtOnce(message, own)
      if (next !== ACCEPTED) accepted = accepted === ACCEPTED ? next : accepted.then(() => next)
    }
    return accepted
  }

  /** Nobody can stop a set, and its windows are ended and closed as those of actors are. */
  protected sendStop(): void {}

  endWaiting(): void {}

  close(): void {}

  #windowTo(worker: number): ThreadWindow {
    const targets = [{ worker, key: this.#key }]
    this.#windows[worker] ??= new ThreadWindow({ ...this.address, targets }, this.all, this)
    return this.#windows[worker]
  }
}

/** The messages of one thread to the subscribers of one set on one thread. */
class ThreadWindow extends MailboxChannel {
  /** Keeps the set's channel alive while messages are under way, so that later messages share their window. */
  readonly set: SetChannel

  constructor(address: Address, all: Channels, set: SetChannel) {
    super(address, all)
    this.set = set
  }

  sendAtOnce(message: string, args: Packed): Promise<void> {
    const accepted = this.send(message, args)
    if (this.backlog > 0) this.sendBacklog()
    return this.pace?.after(accepted) ?? accepted
  }
}

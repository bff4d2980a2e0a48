// A thread as its own peer. A message goes straight into the mailbox, and its answer or credit is a call.
//
// Rarer news, such as a drop, an abort or an event, may call a user's listener or send further messages. That must not
// happen inside `tell` or a handler, so the run queue passes such news on, in order and before the next handler.
import type { Millis } from '@actorlog/io-interfaces'
import { isByKey } from '../definitions/keys.ts'
import { Envelope } from '../delivery/mailbox.ts'
import {
  ANSWERED,
  CREDIT,
  type Frame,
  MESSAGE,
  REPLY,
  type STOP,
  WATCH,
} from '../transport/frames.ts'
import type { Peer } from '../transport/peer.ts'
import { discardIn } from '../transport/peers.ts'
import type { Packed } from '../values/packed.ts'
import type { Endpoint } from './endpoint.ts'

/** The own thread of an endpoint. */
export class LocalPeer implements Peer {
  readonly index: number
  readonly isDead = false
  sentCount = 0
  readonly #endpoint: Endpoint

  constructor(endpoint: Endpoint) {
    this.index = endpoint.index
    this.#endpoint = endpoint
  }

  deliver(
    key: string,
    window: number,
    ask: number,
    deadline: Millis,
    message: string | typeof STOP,
    args: Packed,
  ): void {
    if (this.#mustFollowNews()) this.send([MESSAGE, key, window, ask, deadline, message, args])
    else
      this.#endpoint.receiver?.deliver(
        key,
        new Envelope(this, window, ask, deadline, message, args),
      )
  }

  reply(window: number, ask: number, value: Packed): void {
    const endpoint = this.#endpoint
    if (this.#mustFollowNews()) return this.sendNow([REPLY, window, ask, value])
    endpoint.answered(ask, value)
    endpoint.channels.handled(window, 0)
    endpoint.peers.flush()
  }

  credit(window: number): void {
    if (this.#mustFollowNews()) this.send([CREDIT, window, 1])
    else this.#endpoint.channels.handled(window, 1)
  }

  send(frame: Frame): void {
    const endpoint = this.#endpoint
    if (frame[0] !== ANSWERED) this.sentCount++
    if (endpoint.peers.isClosed) discardIn(frame)
    // A watch calls no listener, and must be in place before a new child's start can fail.
    // The watch of an actor by key must follow the message that starts it, unless that has been delivered.
    else if (frame[0] === WATCH && !(this.#mustFollowNews() && isByKey(frame[1])))
      endpoint.received(this, frame)
    else endpoint.runQueue.callSoon(() => endpoint.received(this, frame))
  }

  sendNow(frame: Frame): void {
    this.send(frame)
    this.#endpoint.peers.flush()
  }

  hasAborted(): boolean {
    return false
  }

  /** For example, the end of a stream must not overtake its items, nor a message an abort. */
  #mustFollowNews(): boolean {
    return this.#endpoint.runQueue.hasCallbacks || this.#endpoint.isClosed
  }
}

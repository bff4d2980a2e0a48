// The caller's side of an `async *` handler: an ask whose items arrive before its answer.

import type { Millis } from '@actorlog/io-interfaces'
import { emitRedactedWarning } from '@actorlog/io-node/credentials'
import { messageOf } from '@actorlog/io-node/errors'
import type { ActorDoors } from '../../actor-doors.ts'
import { Fifo } from '../../core/fifo.ts'
import { DEMAND, STREAM_WINDOW } from '../transport/frames.ts'
import type { Peer } from '../transport/peer.ts'
import { needsDiscard, type Packed } from '../values/packed.ts'
import type { AskLimits } from '../values/thread-ref.ts'
import { codeOf } from '../values/thrown.ts'
import type { AskSettings, Channel } from './channel.ts'
import type { ItemReceiver } from './open-asks.ts'
import { UnreadHandles } from './unread-handles.ts'

type Result = IteratorResult<unknown>

/** One frame asks for so many further items. */
const DEMAND_ITEMS = STREAM_WINDOW / 2
/** A caller may well open a stream some time before its loop. */
const UNREAD_MS = 1000
/** Stands for the generator's return value. */
const LAST = {}
const done = async (value?: unknown): Promise<Result> => ({ done: true, value })

/** No generator, since the `return` of a generator would wait behind a `next` that may never end. */
export class StreamReader implements AsyncIterableIterator<unknown> {
  readonly #items = new Fifo<Result>()
  readonly #waiting = new Fifo<(result: Result | Promise<Result>) => void>()
  readonly #signal: AbortSignal | undefined
  /** What follows the items, once that is known. */
  #ending: (() => Promise<Result>) | undefined
  #withdraw: (() => void) | undefined
  #demand: (() => void) | undefined
  #doors: ActorDoors | undefined
  #waitsSince: Millis = 0
  #taken = 0
  #label: string
  #isRead = false
  /** What the generator has thrown, until the reader gets it. */
  #failure: unknown
  #unread: UnreadHandles | undefined

  constructor(outlet: Pick<Channel, 'ask'>, message: string, args: unknown[], limits: AskLimits) {
    this.#signal = limits.signal
    this.#label = `The stream '${message}'`
    const items: ItemReceiver = {
      receive: (value, packed, from, key, ask) => this.#receive(value, packed, from, key, ask),
      willEndWith: (packed) => this.#holdHandles(LAST, packed),
      waitsSince: () => (this.#waiting.count > 0 ? this.#waitsSince : this.#now),
    }
    const onOpen: AskSettings['onOpen'] = (ask, { asks, doors }) => {
      this.#label += ` of ${ask.label}`
      this.#doors = doors
      this.#withdraw = () => asks.withdraw(ask)
    }
    outlet.ask(message, args, { ...limits, items, onOpen }).then(
      (value) => this.#finish(value),
      (error: unknown) => this.#fail(error),
    )
  }

  next(): Promise<Result> {
    this.#isRead = true
    const signal = this.#signal
    if (signal?.aborted === true && this.#items.count > 0) {
      this.#dropItems()
      this.#ending = () => Promise.reject(signal.reason)
    }
    return new Promise((resolve) => {
      this.#waiting.push(resolve)
      this.#deliver()
    })
  }

  return(value?: unknown): Promise<Result> {
    this.#isRead = true
    this.#withdraw?.()
    if (this.#failure !== undefined)
      this.#warn(`was left before its error: ${messageOf(this.#failure)}`)
    this.#failure = undefined
    this.#dropItems()
    this.#ending = done
    this.#deliver()
    return done(value)
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  get #now(): Millis {
    return this.#doors?.clock.now() ?? 0
  }

  #receive(value: unknown, packed: Packed, from: Peer, key: string, ask: number): void {
    this.#demand ??= () => from.sendNow([DEMAND, key, ask, DEMAND_ITEMS])
    const item: Result = { done: false, value }
    this.#holdHandles(item, packed)
    this.#items.push(item)
    this.#deliver()
    if (!this.#isRead && this.#items.count === STREAM_WINDOW)
      this.#doors
        ?.timer(UNREAD_MS, () => {
          if (!this.#isRead && this.#ending === undefined)
            this.#warn('waits for a reader. Read it with "for await", or send it with tell.')
        })
        .unref()
  }

  #holdHandles(item: object, packed: Packed): void {
    if (!needsDiscard(packed)) return
    this.#unread ??= new UnreadHandles(this)
    this.#unread.add(item, packed)
  }

  #dropItems(): void {
    this.#items.clear()
    this.#unread?.close()
  }

  #finish(value: unknown): void {
    this.#end(() => {
      this.#unread?.taken(LAST)
      return done(value)
    })
  }

  /** A promise that nobody awaits would be an unhandled rejection. A stream has only its reader. */
  #fail(error: unknown): void {
    // The items that have arrived are not given out any more.
    if (this.#signal?.aborted === true) this.#unread?.close()
    if (!this.#isRead && this.#signal?.aborted !== true)
      this.#warn(`has failed before anybody read it: ${messageOf(error)}`)
    else if (codeOf(error) === 'ACTOR_FAILED') this.#failure = error
    this.#end(() => {
      this.#failure = undefined
      return Promise.reject(error)
    })
  }

  #warn(text: string): void {
    emitRedactedWarning(`${this.#label} ${text}`, 'ActorWarning')
  }

  #end(ending: () => Promise<Result>): void {
    this.#ending ??= ending
    this.#deliver()
  }

  #deliver(): void {
    while (this.#waiting.count > 0) {
      const item = this.#items.shift()
      if (item !== undefined) {
        if (++this.#taken % DEMAND_ITEMS === 0 && this.#ending === undefined) this.#demand?.()
        this.#unread?.taken(item)
        this.#waiting.shift()?.(item)
      } else if (this.#ending !== undefined) {
        this.#waiting.shift()?.(this.#ending())
        this.#ending = done
      } else {
        this.#waitsSince = this.#now
        return
      }
    }
  }
}

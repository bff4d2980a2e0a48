// Messages to chosen members of a pool: to the member of a key, or to all. They go through each member's own mailbox.
import type { Address } from '../../api/address.ts'
import { invalid } from '../../api/options.ts'
import type { PoolRef } from '../../api/pool-ref.ts'
import type { Ref } from '../../api/ref.ts'
import { hashOf } from '../../definitions/keys.ts'
import { discard, packReusable } from '../../values/packed.ts'
import { type AskLimits, type Outlet, type RefTable, ThreadRef } from '../../values/thread-ref.ts'
import type { MailboxChannel } from '../mailbox-channel.ts'
import { StreamReader } from '../stream-reader.ts'

/** The members of one pool, as one thread sends to them. */
export class PoolMembers implements Outlet {
  readonly broadcast: PoolRef['broadcast']
  readonly channels: readonly MailboxChannel[]
  readonly #members: readonly Ref[]
  readonly #refs: RefTable
  readonly #streams: readonly string[]

  constructor(pool: Address, refs: RefTable) {
    this.#refs = refs
    this.#streams = pool.streams ?? []
    this.#members = pool.targets.map((target, member) =>
      refs.refOf({
        ...pool,
        id: `${pool.id}#${member}`,
        isPool: false,
        isMember: true,
        targets: [target],
      }),
    )
    this.channels = this.#members.map((ref) => refs.partsOf(ref).outlet as MailboxChannel)
    // Not this ref itself, which would arrive in a message as that of the pool.
    const all = new ThreadRef(pool, this, refs)
    this.broadcast = { ask: all.ask, tell: all.tell, with: (options) => all.with(options) }
  }

  route(key: unknown): Ref {
    if (typeof key !== 'string' && typeof key !== 'number' && typeof key !== 'bigint')
      throw invalid(
        `route() takes a string or a number as its key, not ${key === null ? key : typeof key}.`,
      )
    return this.#members[hashOf(String(key)) % this.#members.length] as Ref
  }

  tell(message: string, args: unknown[]): Promise<void> {
    const [first] = this.channels
    // Its own promise, which knows whether it is awaited.
    if (first?.isClosed === true) return first.tell(message, args)
    this.#checkReusable(args)
    const accepted = Promise.all(this.channels.map((it) => it.tell(message, args))).then(() => {})
    // Most tells are not awaited; for those the dead letter is the report.
    accepted.catch(() => {})
    return accepted
  }

  async ask(message: string, args: unknown[], limits: AskLimits): Promise<unknown[]> {
    if (this.#streams.includes(message))
      throw invalid(
        `'${message}' is a stream, which a broadcast cannot ask for. Use pool.route(key).`,
      )
    this.#checkReusable(args)
    return await Promise.all(this.channels.map((it) => it.ask(message, args, limits)))
  }

  /** Its loop gets the refusal of `ask`. */
  stream(message: string, args: unknown[], limits: AskLimits): AsyncIterableIterator<unknown> {
    return new StreamReader(this, message, args, limits)
  }

  stop(): void {
    for (const channel of this.channels) channel.stop()
  }

  /** A transfer would reach the first member only. */
  #checkReusable(args: unknown[]): void {
    discard(packReusable(args, this.#refs, 'arguments of a broadcast'))
  }
}

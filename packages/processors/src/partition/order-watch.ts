// Looks for new orders to retry or skip while a key fails. The partitions of a thread share the looks, since an outage
// fails keys in all of them.
import type { Client } from '@actorlog/client'
import type { Task } from '@actorlog/stateful-engine/program'
import { type OrdersPosition, readOrders, type UnblockOrder } from '../store/unblock-orders.ts'

const LOOK_EVERY_MS = 1000

/** A partition that has failing keys. */
export interface OrderListener {
  readonly hasFailing: boolean
  obey(order: UnblockOrder): void
}

const watches = new WeakMap<Client, Map<string, OrderWatch>>()

/** One for each processor and client. */
export class OrderWatch {
  readonly #client: Client
  readonly #processor: string
  /** With the function that forgets the listener. */
  readonly #listeners = new Map<OrderListener, () => void>()
  #position: OrdersPosition | undefined
  /** Set while it has listeners. */
  #looking: AbortController | undefined

  static of({ client, program }: Task): OrderWatch {
    const byName = watches.get(client) ?? new Map<string, OrderWatch>()
    const watch = byName.get(program.name) ?? new OrderWatch(client, program.name)
    watches.set(client, byName.set(program.name, watch))
    return watch
  }

  private constructor(client: Client, processor: string) {
    this.#client = client
    this.#processor = processor
  }

  /** The listener gets the orders that are given from now on, until no key of it fails or `signal` aborts. */
  add(listener: OrderListener, signal: AbortSignal): void {
    if (this.#listeners.has(listener) || signal.aborted) return
    const remove = (): void => {
      signal.removeEventListener('abort', remove)
      this.#listeners.delete(listener)
      if (this.#listeners.size > 0) return
      this.#looking?.abort()
      this.#looking = undefined
    }
    signal.addEventListener('abort', remove)
    this.#listeners.set(listener, remove)
    if (this.#looking !== undefined) return
    this.#looking = new AbortController()
    this.#lookLater(this.#looking.signal)
  }

  #lookLater(signal: AbortSignal): void {
    const cancel = this.#client.doors.timer(LOOK_EVERY_MS, () => {
      signal.removeEventListener('abort', cancel)
      void this.#look(signal)
    })
    signal.addEventListener('abort', cancel)
  }

  async #look(signal: AbortSignal): Promise<void> {
    const take = (order: UnblockOrder): void => {
      for (const listener of this.#listeners.keys()) listener.obey(order)
    }
    const from = this.#position
    // The next look tries again, and the tasks report what is wrong with the cluster.
    this.#position = await readOrders(this.#client, this.#processor, take, { from, signal }).catch(
      () => from,
    )
    for (const [listener, remove] of this.#listeners) if (!listener.hasFailing) remove()
    if (!signal.aborted) this.#lookLater(signal)
  }
}

// The model service on `actorlog/actors`: the real library in a simulated process, with at most one planted bug.
import { Client } from '@actorlog/client'
import { actor, entity, processor, StatefulSystem, workflow } from '@actorlog/stateful-system'
import type { Order } from './model-client.ts'
import type { Surroundings } from './model-service.ts'
import type { Shape } from './shape.ts'
import { topicsOf } from './topic-names.ts'

/** With the bug `throws`, the work fails for one amount in so many. */
const FAILING_EVERY = 7
const PARTITIONS = 2

/** Sends a record as part of the current commit. */
interface Sender {
  send(topic: string, record: { key: string; value: string }): unknown
}

/** One process. */
export class LibraryService {
  readonly #shape: Shape
  readonly #around: Surroundings

  constructor(shape: Shape, around: Surroundings) {
    this.#shape = shape
    this.#around = around
  }

  async start(): Promise<void> {
    const { process, backend, port } = this.#around
    const doors = process.takeTurns()
    await process.sleep(this.#shape.startMs)
    const cluster = await Client.connect(process.bootstrap, { doors })
    const system = await StatefulSystem.start({ workers: 0, cluster })
    process.beforeExit.push(() => system.close())
    const [customer, billing] = [this.#entity(), this.#workflow()]
    const { library, input, listens } = this.#shape
    if (library === 'entity') await system.run(customer)
    if (library === 'workflow') await system.run(billing)
    if (input === 'http') {
      const take = (order: Order): Promise<unknown> =>
        library === 'entity'
          ? system.entity(customer, order.id).tell.bill(order)
          : system.workflow(billing, order.id).start(order)
      backend.listeners.set(port, {
        process,
        serve: (order, respond) => process.run(() => take(order).then(respond)),
      })
      return
    }
    const isDurable = library === 'durable' || library === 'journal'
    const ledger = isDurable ? await system.spawn(LEDGER, 'all') : undefined
    if (library === 'journal' || (isDurable && listens))
      process.run(() => this.#readJournal(cluster))
    const work = (sender: Sender, order: Order) => this.#work(sender, order)
    await system.run(
      processor('intake', {
        input: topicsOf(this.#shape).inputs[0],
        retry: this.#retry,
        ...(this.#shape.sharesKeys && { keyBy: () => 'customer' }),
        async process(_, { value }) {
          const order: Order = JSON.parse(String(value))
          if (library === 'entity') return void this.entity(customer, order.id).tell.bill(order)
          if (library === 'workflow') return void this.workflow(billing, order.id).start(order)
          await ledger?.ask.book(order)
          if (library !== 'journal') await work(this, order)
        },
      }),
    )
  }

  async #readJournal(cluster: Client): Promise<void> {
    const [{ library, bug }, { process, isRestart, standsStill }] = [this.#shape, this.#around]
    const consumer = cluster.consumer({ group: 'view', topics: 'ledger', from: 'earliest' })
    const producer = cluster.producer()
    process.beforeExit.push(() => consumer.close())
    const handle = async (order: Order): Promise<void> => {
      if (bug === 'hangs' && isRestart) await new Promise(standsStill)
      if (library === 'journal') await this.#work(producer, order)
    }
    await consumer.run(({ value }) => handle(JSON.parse(String(value))), { retry: this.#retry })
  }

  get #retry(): { readonly attempts: number } {
    const { onFailure, retries } = this.#shape
    return { attempts: onFailure === 'dead-letter' ? retries + 1 : Number.POSITIVE_INFINITY }
  }

  #entity() {
    const { workMs } = this.#shape
    const work = (sender: Sender, order: Order) => this.#work(sender, order)
    return entity('customer', {
      partitions: PARTITIONS,
      retry: this.#retry,
      on: {
        async bill(_, order: Order): Promise<void> {
          if (workMs > 0) this.after(workMs, 'due', order)
          else await work(this, order)
        },
        due(_, order: Order): Promise<void> {
          return work(this, order)
        },
      },
    })
  }

  #workflow() {
    const { workMs } = this.#shape
    const charge = (order: Order, key: string) => this.#attempt(order, () => this.#call(order, key))
    return workflow('billing', {
      partitions: PARTITIONS,
      retry: this.#retry,
      async run(order: Order) {
        if (workMs > 0) await this.sleep('regret', workMs)
        await this.step('charge', ({ key }) => charge(order, key))
      },
    })
  }

  #work(sender: Sender, order: Order): Promise<void> {
    const { output } = topicsOf(this.#shape)
    return this.#attempt(order, async () =>
      this.#shape.output === 'api'
        ? await this.#call(order, order.id)
        : sender.send(output, { key: order.id, value: JSON.stringify(order) }),
    )
  }

  async #attempt(order: Order, effect: () => Promise<unknown>): Promise<void> {
    const { bug, onFailure } = this.#shape
    if (bug === 'throws' && order.amount % FAILING_EVERY === 0) throw new Error('no such tariff')
    if (bug === 'early') return void effect().catch(() => {})
    try {
      await effect()
    } catch (error) {
      if (bug === 'swallows') return
      if (onFailure === 'dead-letter') this.#around.backend.failedWork.add(order.id)
      throw error
    }
  }

  #call(order: Order, key: string): Promise<void> {
    const { backend, connections, process, newKey } = this.#around
    const sent = this.#shape.bug === 'repeats' ? newKey() : key
    return connections.use((ask) => ask(() => backend.called(order, sent, process.nowMs)))
  }
}

const LEDGER = actor('ledger', {
  journal: 'ledger',
  state: () => ({ sum: 0 }),
  apply(state, { amount }: Order) {
    state.sum += amount
  },
  on: {
    book(_, order: Order): void {
      this.persist(order)
    },
  },
})

// The shop that a release has left in the middle, and that today's code continues.
//
//   signups ──▶ tidy ──▶ customers (a table)
//                           ▼
//   orders ──────────────▶ route ──▶ routed ──▶ settle ──▶ settled ──▶ hours, visits ──▶ totals
//   payments ─────────────────────────────────────▲
//
// Since 0.7.0, `route` tells the entity `stock`, and that sends to `routed`.
import type { Cluster } from 'actorlog'
import type { EntityDefinition, ProcessorDefinition } from 'actorlog/actors'

type Library = Pick<typeof import('actorlog'), 'codec' | 'topic'> &
  Pick<typeof import('actorlog/actors'), 'processor' | 'entity'>

type Stage = ProcessorDefinition | EntityDefinition<{ reserve(order: Order): void }>

/** An order, or its payment. The later stages add to `note`. */
interface Order {
  readonly id: number
  readonly customer: string
  readonly note: string
}

interface Collected {
  orders: string[]
}

export const SHOP_TOPICS: readonly string[] = [
  ...['signups', 'customers', 'orders', 'payments'],
  ...['routed', 'settled', 'totals'],
]
/** The release has got the orders before this one. */
export const LEFT_AT = 24
const ORDERS = 40
const CUSTOMERS = ['ada', 'bob', 'cy']
const REGIONS = ['North', 'South', 'East', 'West']
const DAY = Date.UTC(2024, 4, 1)
const MINUTE = 60_000

/** In the order of the chain. With `isDeclared`, each input and table names the processor that writes it. */
export function shopOf(
  { processor, entity, topic, codec }: Library,
  isDeclared = false,
  hasEntity = false,
): Stage[] {
  const ordersIn = (name: string) => topic(name, { key: codec.string, value: codec.json<Order>() })
  const textsIn = (name: string) => topic(name, { key: codec.string, value: codec.string })
  const [routed, settled, customers] = [
    ordersIn('routed'),
    ordersIn('settled'),
    textsIn('customers'),
  ]
  const from = <T>(topic: T, filledBy: Stage | Stage[]): T =>
    isDeclared ? ({ topic, filledBy } as T) : topic
  const minuteOf = (time: number): number => (time - DAY) / MINUTE
  const tidy = processor('tidy', {
    input: textsIn('signups'),
    process(_, { key, value }) {
      this.send(customers, { key, value: value.toLowerCase() })
    },
  })
  const stock = entity('stock', {
    partitions: 2,
    on: {
      reserve(_, value: Order) {
        this.send(routed, { key: this.id, value })
      },
    },
  })
  const route = processor('route', {
    input: ordersIn('orders'),
    tables: { customers: from(customers, tidy) },
    process(_, { key, value }) {
      const note = this.tables.customers.get(value.customer) ?? 'unknown'
      if (hasEntity) this.entity(stock, key).tell.reserve({ ...value, note })
      else this.send(routed, { key, value: { ...value, note } })
    },
  })
  const settle = processor('settle', {
    input: [from(routed, hasEntity ? [route, stock] : route), ordersIn('payments')],
    window: { within: '15m' },
    join({ key, value }) {
      this.send(settled, { key, value: { ...value, note: `${value.note} paid` } })
    },
    unmatched({ topic, key, value }) {
      if (topic === routed.name)
        this.send(settled, { key, value: { ...value, note: `${value.note} unpaid` } })
    },
    late({ value }) {
      this.send('totals', { value: `late in settle: #${value.id}` })
    },
  })
  const collector = (name: string, window: { size: '1h' } | { gap: '25m' }, merging = {}) =>
    processor(name, {
      input: from(settled, settle),
      keyBy: ({ value }) => value.customer,
      window,
      state: (): Collected => ({ orders: [] }),
      process: ({ orders }, { value }) => orders.push(`#${value.id} ${value.note}`),
      ...merging,
      closed({ orders }, { key, start, end }) {
        const span = `${minuteOf(start)}..${minuteOf(end)}`
        this.send('totals', { value: `${name} of ${key} ${span}: ${orders.sort().join(', ')}` })
      },
      late({ value }) {
        this.send('totals', { value: `late in ${name}: #${value.id}` })
      },
    })
  const merge = (earlier: Collected, later: Collected) => earlier.orders.push(...later.orders)
  const [hours, visits] = [
    collector('hours', { size: '1h' }),
    collector('visits', { gap: '25m' }, { merge }),
  ]
  return [tidy, route, ...(hasEntity ? [stock] : []), settle, hours, visits]
}

/**
 * Writes the orders from `from` up to but excluding `to`, with the signups and payments of their time, in order. An
 * order comes every 10 minutes, and is paid 12 minutes later, except for every fifth. Its customer has often
 * moved just before.
 */
export async function order(cluster: Cluster, from: number, to: number): Promise<void> {
  const producer = cluster.producer()
  for (let id = from; id < to; id++) {
    const at = (minutes: number): Date => new Date(DAY + (10 * id + minutes) * MINUTE)
    const region = REGIONS[id % REGIONS.length] ?? ''
    if (id % 3 !== 2)
      await producer.send('signups', { key: customerOf(id), value: region, timestamp: at(0) })
    await producer.send('orders', { ...recordOf(id), timestamp: at(1) })
    if (id % 5 !== 0) await producer.send('payments', { ...recordOf(id - 1), timestamp: at(3) })
  }
}

/** Writes the rest of the input, and then a paid order of the next day to each partition, which closes the windows. */
export async function orderTheRest(cluster: Cluster): Promise<void> {
  await order(cluster, LEFT_AT, ORDERS)
  const timestamp = new Date(DAY + 24 * 60 * MINUTE)
  const last = [0, 1, 2, 3, 4, 5].map((at) => ({ ...recordOf(ORDERS + at), timestamp }))
  for (const topic of ['orders', 'payments']) await cluster.producer().sendAll(topic, last)
}

/** Resolves when the totals have each order twice, by its hour and by its visit, or when a record is late. */
export async function totalsOf(cluster: Cluster): Promise<string[]> {
  const totals: string[] = []
  const options = { topics: 'totals', from: 'earliest', isolation: 'read_committed' } as const
  await using consumer = cluster.consumer(options)
  for await (const { value } of consumer) {
    totals.push(`${value}`)
    if (`${value}`.startsWith('late') || totals.join().split('#').length > 2 * ORDERS) break
  }
  return totals.sort()
}

function customerOf(id: number): string {
  return CUSTOMERS[(id >> 1) % CUSTOMERS.length] ?? ''
}

function recordOf(id: number): { key: string; value: string } {
  const order: Order = { id, customer: customerOf(id), note: '' }
  return { key: `o-${id}`, value: JSON.stringify(order) }
}

// The traffic of `actorlog demo`: a shop that takes orders, a group that bills them, and a group that cannot keep up.

import { setTimeout } from 'node:timers/promises'
import { Client, type Producer } from '@actorlog/client'
import { runOffice } from './office.ts'

const ORDERS_PER_TICK = 20
const TICK_MS = 100
/** Two thirds of the rate of the orders. */
const SLOW_MS_PER_RECORD = 7.5
const RETRY_MS = 1_000
const REPORT_MS = 5_000
const REPORT_PAUSE_MS = 10_000
const items = ['coffee', 'tea', 'cocoa', 'mug', 'grinder', 'kettle', 'filter']

/** As in `--topic`. */
export const shopTopics: readonly string[] = ['orders:6', 'payments:3', 'refunds:1']

/** Runs until `signal` aborts. Each part starts again after an error, since breaking the cluster is the point. */
export async function runShop(
  {
    bootstrapServers,
    schemaRegistryUrl,
  }: { readonly bootstrapServers: string; readonly schemaRegistryUrl?: string | undefined },
  signal: AbortSignal,
): Promise<void> {
  const parts = {
    shop: takeOrders,
    billing: bill,
    analytics: analyze,
    reports: report,
    office: (client: Client) => runOffice(client, schemaRegistryUrl, signal),
  }
  await Promise.all(
    Object.entries(parts).map(async ([clientId, part]) => {
      while (!signal.aborted) {
        try {
          // The demo's failed commits and offset resets are no news to whoever causes them.
          const onEvent = (): void => {}
          const client = await Client.connect(bootstrapServers, {
            clientId,
            signal,
            onEvent,
            isTraced: false,
          })
          await part(client, signal).finally(() => client.close({ timeout: RETRY_MS }))
        } catch {
          await setTimeout(RETRY_MS, undefined, { signal }).catch(() => {})
        }
      }
    }),
  )
}

async function takeOrders(client: Client, signal: AbortSignal): Promise<void> {
  const producer = client.producer()
  for (let first = 1; ; first += ORDERS_PER_TICK) {
    const orders = Array.from({ length: ORDERS_PER_TICK }, (_, index) => {
      const id = first + index
      const order = { id, item: items[id % items.length], total: 4.5 + ((id * 37) % 90) }
      return {
        key: `cart-${(id * 7) % 500}`,
        value: JSON.stringify(order),
        headers: { source: 'web' },
      }
    })
    await Promise.all([
      producer.sendAll('orders', orders, { signal }),
      setTimeout(TICK_MS, undefined, { signal }),
    ])
  }
}

async function bill(client: Client, signal: AbortSignal): Promise<void> {
  const producer: Producer = client.producer()
  const consumer = client.consumer({
    topics: 'orders',
    group: 'billing',
    commitInterval: 500,
    signal,
  })
  for await (const { records } of consumer.batches()) {
    const payments = records.map(({ key, partition, offset }) => ({
      key,
      value: JSON.stringify({ order: `${partition}/${offset}`, status: 'paid' }),
    }))
    await producer.sendAll('payments', payments, { signal })
  }
}

async function analyze(client: Client, signal: AbortSignal): Promise<void> {
  const consumer = client.consumer({
    topics: 'orders',
    group: 'analytics',
    commitInterval: 500,
    signal,
  })
  for await (const _ of consumer) await setTimeout(SLOW_MS_PER_RECORD, undefined, { signal })
}

/** A job that joins its group and leaves it again, so that the timeline has rebalances before anything is broken. */
async function report(client: Client, signal: AbortSignal): Promise<void> {
  const consumer = client.consumer({ topics: 'payments', group: 'reports', signal })
  const endsAt = performance.now() + REPORT_MS
  for await (const _ of consumer.batches()) if (performance.now() > endsAt) break
  await consumer.close()
  await setTimeout(REPORT_PAUSE_MS, undefined, { signal })
}

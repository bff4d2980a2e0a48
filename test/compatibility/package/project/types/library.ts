// The types arrive, and are not `any`.
import { Cluster, codec, topic } from 'actorlog'
import { type Scenario, scenario, workload } from 'actorlog/sim'

const Orders = topic('orders', { key: codec.string, value: codec.json<{ total: number }>() })

export async function send(): Promise<bigint> {
  const cluster = await Cluster.start({ brokers: 3, threads: true })
  const producer = cluster.producer()
  // @ts-expect-error: the total is a number
  await producer.send(Orders, { key: 'cart-1', value: { total: 'much' } })
  return (await producer.send(Orders, { key: 'cart-1', value: { total: 9.5 } })).offset
}

export const quiet: Scenario = scenario({ topics: [], workloads: [workload('queue')] })
// @ts-expect-error: topics are a list
scenario({ topics: 3 })

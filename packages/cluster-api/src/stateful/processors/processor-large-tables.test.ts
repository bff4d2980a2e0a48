// Processors start on ten days of prices, which would take more memory than a table may have.

import { topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { codec } from '../../schemas/codec.ts'

t.setTimeout(600_000)

const COUNT = 600
const STEP_MS = 864e6 / COUNT
const BEGIN = Date.now() - 864e6
const PADDING = 'x'.repeat(950_000)

const Prices = topic('prices', { key: codec.string, value: codec.string, partitions: 1 })
const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
t.teardown(() => cluster.close())
await cluster.admin.createTopics([Prices])
const producer = cluster.producer({ compression: 'lz4', allowExpiredTimestamps: true })
for (let at = 0; at < COUNT; at++) {
  const timestamp = BEGIN + at * STEP_MS
  await producer.send(Prices, { key: 'tea', value: `${at} ${PADDING}`, timestamp })
}

let processors = 0

/** Each order is for the time just after that price. Resolves with the prices that they find. */
async function pricesAt(table: object, orders: number[]): Promise<number[]> {
  const name = `bill-${processors++}`
  const input = topic(name, { key: codec.string, value: codec.string, partitions: 1 })
  await cluster.admin.createTopics([input])
  const records = orders.map((at) => ({ key: '', value: '', timestamp: BEGIN + at * STEP_MS + 1 }))
  await producer.sendAll(input, records)
  await using system = await System.start({ workers: 0, cluster })
  const found: number[] = []
  return await new Promise((resolve, reject) => {
    system.watch((event) => event.type === 'actorFailed' && reject(event.error))
    const bill = processor(name, {
      input,
      tables: { prices: { topic: Prices, ...table } },
      process(_state, { offset }) {
        found[Number(offset)] = Number.parseInt(this.tables.prices.get('tea') ?? '', 10)
        if (found.length === orders.length) resolve(found)
      },
    })
    system.run(bill).catch(reject)
  })
}

t.test('a backlog of old orders finds the prices of their days', async (t) => {
  const orders = Array.from({ length: 30 }, (_, at) => at * 20)
  t.same(await pricesAt({ history: '1h' }, orders), orders)
})

t.test('an order of today needs only the last prices', async (t) => {
  t.same(await pricesAt({ history: '1h' }, [599, 598]), [599, 598], 'with history')
  t.same(await pricesAt({}, [599]), [599], 'without')
  t.same(await pricesAt({ timestamp: () => 0 }, [0]), [599], 'and without times')
})

t.test('the prices that were dropped for a wrong first time are read again', async (t) => {
  t.same(await pricesAt({}, [150, 100, 101]), [150, 100, 101])
})

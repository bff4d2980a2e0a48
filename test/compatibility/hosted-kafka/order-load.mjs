// Feeds the chain of processors with orders that are in time order in each partition, and knows their totals.
import { repeatUntilStopped } from '../../src/driver/driver.ts'
import { Orders, Totals, WINDOW_MS } from './service.mjs'
import { whileProgressing } from './while-progressing.mjs'

const CUSTOMERS = 7
const PAUSE_MS = 150
/** Event time runs faster than the clock, so that any delay of a partition is many windows long. */
const STEP_MS = 1000
/** Longer than any grace, and shorter than a jump that has to be confirmed. */
const LAST_STEP_MS = 540_000

export const customerOf = (id) => `customer-${id % CUSTOMERS}`

export class OrderLoad {
  #cluster
  #time = Math.floor(Date.now() / 86_400_000 - 2) * 86_400_000
  #records = 0
  #numbers = new Map()
  /** By customer and window. */
  #expected = new Map()
  #producer
  #stop

  constructor(cluster) {
    this.#cluster = cluster
    this.#producer = cluster.producer()
    this.#stop = repeatUntilStopped(PAUSE_MS, () => this.#feed())
  }

  /** Closes all windows, and compares their totals. */
  async finish() {
    await this.#stop()
    // For each customer in each partition. Their own windows stay open.
    this.#time += LAST_STEP_MS
    const last = Array.from({ length: 3 * CUSTOMERS }, (_, at) => this.#order(at % 3))
    await this.#producer.sendAll(Orders, last)
    const totals = []
    const options = { topics: Totals, from: 'earliest', isolation: 'read_committed' }
    const consumer = this.#cluster.consumer(options)
    void consumer.run(({ key, value }) => void totals.push({ key, ...value }))
    const due = new Map(this.#expected)
    const wrong = await whileProgressing(`${due.size} windows close`, () => totals.length, due.size)
      .then(() => [])
      .catch(({ message }) => [message])
    await consumer.close()
    for (const { key, late, start, count, sum } of totals) {
      const name = `${key} at ${start}`
      const [got, wanted] = [{ count, sum }, due.get(name)].map((each) => JSON.stringify(each))
      if (late !== undefined) wrong.push(`order ${late} was late`)
      else if (got !== wanted) wrong.push(`${name} has ${got}, not ${wanted}`)
      due.delete(name)
    }
    return { records: this.#records, wrong }
  }

  #feed() {
    this.#time += STEP_MS
    const records = [0, 1, 2].map((partition) => this.#order(partition))
    for (const record of records) this.#expect(record)
    return this.#producer.sendAll(Orders, records)
  }

  #order(partition) {
    const id = this.#records++
    const value = { id, customer: customerOf(id) }
    // New shops keep coming, so that some have no state of newer code.
    const key = `shop-${partition}-${Math.floor(id / 90)}`
    return { key, partition, timestamp: new Date(this.#time), value }
  }

  #expect({ key, value }) {
    const number = (this.#numbers.get(key) ?? 0) + 1
    this.#numbers.set(key, number)
    const name = `${value.customer} at ${this.#time - (this.#time % WINDOW_MS)}`
    const { count, sum } = this.#expected.get(name) ?? { count: 0, sum: 0 }
    this.#expected.set(name, { count: count + 1, sum: sum + number })
  }
}

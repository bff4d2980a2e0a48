// Entities and processors beside a floor: plain code on our client, with no retries, timers or recovery. The size is
// the number of positions in each state.
import assert from 'node:assert/strict'
import {
  connect,
  installed,
  measured,
  measuredCalls,
  newName,
  newTopic,
  position,
  positions,
} from './measure.mjs'

const CALLS = 5_000
/** A run with this many calls is long enough to hide V8's warm-up. */
const LONG_CALLS = 60_000
const OPEN_CALLS = 50
const ENTITIES = 10
const RECORDS = 50_000
const LONG_RECORDS = 300_000
const KEYS = 100
const COMMIT_MS = 100

async function startSystem(cluster) {
  return installed('actorlog/actors').System.start({ workers: 0, cluster })
}

function entityCalls(message, calls) {
  return async (size) => {
    const basket = installed('actorlog/actors').entity(newName(), {
      partitions: 1,
      state: () => ({ visits: 0, positions: [] }),
      handlers: { read: { readOnly: true } },
      on: {
        fill(state) {
          state.positions = positions(size)
        },
        write(state) {
          state.visits += 1
          return state.positions.length
        },
        read: (state) => state.positions.length,
      },
    })
    const system = await startSystem(await connect())
    await system.run(basket)
    const refOf = (number) => system.entity(basket, `basket-${number % ENTITIES}`)
    for (let number = 0; number < ENTITIES; number++) await refOf(number).ask.fill()
    return measuredCalls(calls, OPEN_CALLS, async (number) => {
      assert.equal(await refOf(number).ask[message](), size)
    })
  }
}

/** As a service with a database: it parses the state, and sends the new one or a short record. */
function floorCalls(message, calls) {
  return async (size) => {
    const cluster = await connect()
    const [topic, producer] = [await newTopic(cluster), cluster.producer()]
    const stored = Array(ENTITIES).fill(JSON.stringify({ visits: 0, positions: positions(size) }))
    return measuredCalls(calls, OPEN_CALLS, async (number) => {
      const at = number % ENTITIES
      const state = JSON.parse(stored[at])
      assert.equal(state.positions.length, size)
      if (message === 'write') stored[at] = JSON.stringify({ ...state, visits: state.visits + 1 })
      const value = message === 'write' ? stored[at] : message
      await producer.send(topic, { key: `basket-${at}`, value })
    })
  }
}

async function backlog(cluster, count) {
  const { codec, topic } = installed('actorlog')
  const input = topic(await newTopic(cluster), { key: codec.string, value: codec.json() })
  const recordOf = (_, number) => ({ key: `key-${number % KEYS}`, value: position(number) })
  await cluster.producer().sendAll(input, Array.from({ length: count }, recordOf))
  return input
}

async function processor(size, count) {
  const cluster = await connect()
  const [input, system] = [await backlog(cluster, count), await startSystem(cluster)]
  let left = count
  return measured(count, async () => {
    await new Promise((resolve, reject) => {
      const totals = installed('actorlog/actors').processor(newName(), {
        input,
        state: () => ({ total: 0, positions: [] }),
        process(state, { value }) {
          if (state.total === 0) state.positions = positions(size)
          state.total += value.count
          if (--left === 0) resolve()
        },
      })
      system.run(totals).catch(reject)
    })
    await system.close()
  })
}

/** It keeps the states in a Map, and writes those that have changed in a transaction. */
async function floorProcessor(size, count) {
  const cluster = await connect()
  const [input, changelog] = [await backlog(cluster, count), await newTopic(cluster)]
  const producer = cluster.producer({ transactionalId: changelog })
  const [states, changed] = [new Map(), new Set()]
  let [left, committedAt] = [count, performance.now()]
  return measured(count, async () => {
    const consumer = cluster.consumer({ group: changelog, topics: input })
    for await (const { records } of consumer.batches()) {
      for (const { key, value } of records) {
        if (!states.has(key)) states.set(key, { total: 0, positions: positions(size) })
        states.get(key).total += value.count
        changed.add(key)
      }
      left -= records.length
      if (left > 0 && performance.now() - committedAt < COMMIT_MS) continue
      const written = [...changed].map((key) => ({ key, value: JSON.stringify(states.get(key)) }))
      await producer.transaction((it) => it.sendBatch(changelog, written))
      changed.clear()
      committedAt = performance.now()
      if (left === 0) return
    }
  })
}

function entityLoad(message, calls) {
  return { actorlog: entityCalls(message, calls), other: floorCalls(message, calls) }
}

function processorLoad(count) {
  return {
    actorlog: (size) => processor(size, count),
    other: (size) => floorProcessor(size, count),
  }
}

export const LOADS = {
  'entity-write': entityLoad('write', CALLS),
  'entity-write-long': entityLoad('write', LONG_CALLS),
  'entity-read': entityLoad('read', CALLS),
  'entity-read-long': entityLoad('read', LONG_CALLS),
  processor: processorLoad(RECORDS),
  'processor-long': processorLoad(LONG_RECORDS),
}

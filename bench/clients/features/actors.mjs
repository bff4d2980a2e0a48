// Durable actors and streams of results. The size is the number of events, actors or results.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { Worker } from 'node:worker_threads'
import { callAll, connect, installed, measured, newName, newTopic, position } from './measure.mjs'

const { System, actor, entity } = installed('actorlog/actors')
const OPEN_CALLS = 50
const RESULTS = 200_000

export const counter = actor('counter', {
  module: fileURLToPath(import.meta.url),
  on: {
    async *upTo(_, count) {
      for (let number = 1; number <= count; number++) yield { number }
    },
  },
})

const COUNTING_THREAD = `
  const { parentPort } = require('node:worker_threads')
  parentPort.on('message', (count) => {
    for (let number = 1; number <= count; number++) parentPort.postMessage({ number })
  })`

/** Its state keeps each event. */
function newLedger() {
  return actor('ledger', {
    journal: newName(),
    state: () => ({ entries: [] }),
    apply(state, entry) {
      state.entries.push(entry)
    },
    on: {
      book(_, number) {
        this.persist(position(number))
      },
      length: (state) => state.entries.length,
    },
  })
}

async function startSystem() {
  return System.start({ workers: 0, cluster: await connect() })
}

/** Measures the second of two runs. `prepare` returns the work of one. */
async function secondRun(count, prepare) {
  await (await prepare())()
  return measured(count, await prepare())
}

function durableEvents(count) {
  return secondRun(count, async () => {
    const ledger = await (await startSystem()).spawn(newLedger(), 'only')
    return async () => {
      await callAll(count, OPEN_CALLS, (number) => ledger.ask.book(number))
      assert.equal(await ledger.ask.length(), count)
    }
  })
}

function plainSends(count) {
  return secondRun(count, async () => {
    const cluster = await connect()
    const [topic, producer] = [await newTopic(cluster), cluster.producer()]
    return () =>
      callAll(count, OPEN_CALLS, (number) =>
        producer.send(topic, { key: 'only', value: JSON.stringify(position(number)) }),
      )
  })
}

function durableSpawns(count) {
  return secondRun(count, async () => {
    const [system, ledger] = [await startSystem(), newLedger()]
    return async () => {
      await callAll(count, OPEN_CALLS, async (number) => {
        const ref = await system.spawn(ledger, `ledger-${number}`)
        await ref.ask.book(number)
      })
      await system.close()
    }
  })
}

function newEntities(count) {
  return secondRun(count, async () => {
    const system = await startSystem()
    const ledger = entity(newName(), {
      state: () => ({ entries: [] }),
      on: { book: (state, number) => state.entries.push(position(number)) },
    })
    return async () => {
      await system.run(ledger)
      await callAll(count, OPEN_CALLS, (it) => system.entity(ledger, `ledger-${it}`).ask.book(it))
      await system.close()
    }
  })
}

/** `read` takes all results of one stream, and returns the number in the last. */
function streams(count, read) {
  const all = () => callAll(RESULTS / count, 1, async () => assert.equal(await read(), count))
  return secondRun(RESULTS, () => all)
}

async function actorStreams(count) {
  const ref = await (await System.start({ workers: 1 })).spawn(counter, 'only')
  return streams(count, async () => {
    let last
    for await (const { number } of ref.ask.upTo(count)) last = number
    return last
  })
}

async function postedStreams(count) {
  const worker = new Worker(COUNTING_THREAD, { eval: true })
  await once(worker, 'online')
  let finish
  worker.on('message', ({ number }) => number === count && finish(number))
  return streams(count, () => {
    worker.postMessage(count)
    return new Promise((resolve) => {
      finish = resolve
    })
  })
}

export const LOADS = {
  'durable-events': { actorlog: durableEvents, other: plainSends },
  'durable-spawns': { actorlog: durableSpawns, other: newEntities },
  results: { actorlog: actorStreams, other: postedStreams },
}

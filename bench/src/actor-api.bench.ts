// Asks from the main thread to one worker, without generated codecs: actorlog/actors, comlink and piscina. Each keeps
// 256 calls outstanding, with a number or with an object as argument and result.
import { MessageChannel, Worker } from 'node:worker_threads'
import { System } from 'actorlog/actors'
import { wrap } from 'comlink'
import { Piscina } from 'piscina'
import { type Counter, counter, type Order } from './actor-api-thread.ts'
import { bench, type Figure } from './bench.ts'

const OUTSTANDING = 256
const ROUND_MS = 500
const FACTOR = 5

const module = new URL('./actor-api-thread.js', import.meta.url)
const system = await System.start({ workers: 1 })
const ref = await system.spawn(counter, 'bench')
const { port1, port2 } = new MessageChannel()
const worker = new Worker(module, { workerData: { comlink: port2 }, transferList: [port2] })
const proxy = wrap<Counter>(port1)
// With the default of one task at a time, piscina would not be pipelined.
const pool = new Piscina({
  filename: module.href,
  minThreads: 1,
  maxThreads: 1,
  concurrentTasksPerWorker: OUTSTANDING,
})

const orderOf = (id: number): Order => ({ id, item: 'keyboard', quantity: 2 })

function calls(call: (n: number) => Promise<unknown>, outstanding = OUTSTANDING): Figure {
  const round = async (): Promise<number> => {
    const begin = performance.now()
    let done = 0
    let isOver = false
    setTimeout(() => (isOver = true), ROUND_MS)
    const loop = async (): Promise<void> => {
      for (; !isOver; done++) await call(done)
    }
    await Promise.all(Array.from({ length: outstanding }, loop))
    return (done / (performance.now() - begin)) * 1000
  }
  return { unit: `calls/s, ${outstanding} outstanding`, round }
}

await bench({
  name: 'actor-api',
  warmUpRounds: 1,
  rounds: 5,
  figures: {
    actors: calls(() => ref.ask.add(1)),
    comlink: calls(() => proxy.add(1)),
    piscina: calls(() => pool.run(1, { name: 'add' })),
    actorsObjects: calls((n) => ref.ask.order(orderOf(n))),
    comlinkObjects: calls((n) => proxy.order(orderOf(n))),
    piscinaObjects: calls((n) => pool.run(orderOf(n), { name: 'order' })),
    actorsLone: calls(() => ref.ask.add(1), 1),
    comlinkLone: calls(() => proxy.add(1), 1),
    piscinaLone: calls(() => pool.run(1, { name: 'add' }), 1),
  },
  gates: (readings) =>
    (['', 'Objects'] as const).flatMap((kind) =>
      (['comlink', 'piscina'] as const).map((other) => ({
        name: `actors${kind} / ${other}${kind}`,
        value: readings[`actors${kind}`].median / readings[`${other}${kind}`].median,
        atLeast: FACTOR,
      })),
    ),
})
port1.close()
await Promise.all([system.close(), worker.terminate(), pool.destroy()])

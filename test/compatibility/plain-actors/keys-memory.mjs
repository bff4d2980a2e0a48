// keys-memory.mjs KEYS: actors by key that were used once each leave nothing in the heap of any thread.
import { setTimeout } from 'node:timers/promises'
import { actor, isActorThread, System } from 'actorlog/actors'

const GROWTH_BYTES_MAX = 2_000_000
const BATCH = 2000

/** A ref leaves its table in a task that follows its collection. */
async function heap() {
  for (let round = 0; round < 3; round++) {
    await setTimeout(20)
    globalThis.gc()
  }
  return process.memoryUsage().heapUsed
}

export const meter = actor('meter', { module: import.meta.url, on: { heap } })

export const session = actor('session', {
  module: import.meta.url,
  idleTimeout: 50,
  state: () => ({ hits: 0 }),
  on: { hit: (state) => ++state.hits },
  stop() {},
})

async function main(keys) {
  await using system = await System.start({ workers: 2 })
  const meters = await Promise.all(
    [1, 2].map((worker) => system.spawn(meter, `${worker}`, { worker })),
  )
  let hits = 0
  async function heapAfter(prefix, count) {
    for (let from = 0; from < count; from += BATCH) {
      const asks = Array.from({ length: BATCH }, (_, at) =>
        system.actor(session, `${prefix} ${from + at}`).ask.hit(),
      )
      for (const each of await Promise.all(asks)) hits += each
    }
    while ((await system.inspect({ name: 'session' })).actors.length > 0) await setTimeout(50)
    const sizes = await Promise.all([heap(), ...meters.map((ref) => ref.ask.heap())])
    return sizes.reduce((sum, size) => sum + size)
  }
  const before = await heapAfter('warm', 10 * BATCH)
  const growth = (await heapAfter('user', keys)) - before
  const isRight = growth < GROWTH_BYTES_MAX && hits === keys + 10 * BATCH
  console.log(isRight ? 'ok' : 'FAILED', `${keys} keys, used once each: ${growth} more bytes`)
}

if (!isActorThread()) await main(Number(process.argv[2]))

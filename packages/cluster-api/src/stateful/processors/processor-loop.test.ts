// A processor takes its records in runs, but one at a time while a key is blocked. Both give the same results.

import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { Processing, until } from '../fixtures/processing.ts'

t.setTimeout(120_000)

const shop = await Processing.start()
const { cluster, producer } = shop
t.teardown(() => cluster.close())

const BASE = Math.floor(Date.now() / 1000) * 1000 - 10 * 3_600_000

/** Out of order, with values that cannot be decoded, and with times far ahead of their neighbours. */
function recordsOf(seed: number) {
  let random = seed + 1
  const draw = (below: number) => {
    random = (random * 48_271) % 2_147_483_647
    return random % below
  }
  const records = Array.from({ length: 600 }, (_, at) => ({
    key: `k${draw(7)}`,
    value: draw(50) === 0 ? 'no JSON' : `${at}`,
    timestamp: BASE + 10 * at - draw(400) + (draw(100) === 0 || at > 400 ? 2 * 3_600_000 : 0),
  }))
  const end = { key: 'end', value: '0', timestamp: BASE + 2 * 3_600_000 + 60_000 }
  return [{ key: 'first', value: '1', timestamp: BASE }, ...records, end]
}

const windows = [{ size: 500, grace: 100 }, { size: 600, advance: 200 }, { gap: 90 }]

for (const [seed, window] of windows.entries())
  t.test(JSON.stringify(window), async (t) => {
    const input = await shop.topic(`in-${seed}`)
    const records = recordsOf(seed)
    await producer.sendBatch(input.name, records)
    await using system = await shop.system()
    const resultsOf = async (isBlocked: boolean) => {
      const name = `sums-${seed}-${isBlocked}`
      const output = await shop.topic(`${name}-out`)
      const definition = processor(name, {
        input,
        window,
        maxClockSkew: '1h',
        state: () => ({ sum: 0 }),
        ...('gap' in window && {
          merge(first: { sum: number }, second: { sum: number }) {
            first.sum += second.sum
          },
        }),
        process(state, { key, value }) {
          if (key === 'first' && isBlocked) throw new Error('blocked')
          const add = () => {
            state.sum += value
            if (key !== 'first') this.send(output, { key, value: state.sum })
          }
          return value % 13 === 0 ? Promise.resolve().then(add) : add()
        },
        closed({ sum }, { key, start }) {
          if (key !== 'first') this.send(output, { key: `closed ${key} ${start}`, value: sum })
        },
        late({ key, value }) {
          this.send(output, { key: `late ${key}`, value })
        },
        invalid({ offset }) {
          this.send(output, { key: 'invalid', value: Number(offset) })
        },
      })
      await system.run(definition)
      const results: string[] = []
      const from = { topics: output, from: 'earliest', isolation: 'read_committed' } as const
      await using consumer = cluster.consumer(from)
      for await (const { key, value, timestamp } of consumer) {
        if (key === 'end') break
        results.push(`${key}=${value} at ${timestamp.getTime() - BASE}`)
      }
      if (isBlocked) await until(() => shop.errorsOf(name).length > 0)
      return results
    }
    const inLoop = await resultsOf(false)
    t.same(inLoop, await resultsOf(true))
    for (const kind of ['closed', 'late', 'invalid', 'k'])
      t.ok(
        inLoop.some((it) => it.startsWith(kind)),
        kind,
      )
  })

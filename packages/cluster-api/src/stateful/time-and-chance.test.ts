// The clocks and the sources of chance of whole programs, across restarts. In virtual time.
// biome-ignore-all lint/suspicious/noExplicitAny: these programs are wrong on purpose.
import { rejects } from 'node:assert/strict'
import { randomBytes, randomInt, randomUUIDv7 } from 'node:crypto'
import { actor, workflow } from '@actorlog/stateful-system'
import { monotonicClocks, wallClocks } from '@actorlog/workflows/testing'
import t, { containing } from 'tap'
import { withSystem } from '../test/with-system.ts'
import { ONE } from './fixtures/workflows.ts'

t.setTimeout(300_000)

const HOUR_MS = 3_600_000

function ledger(valueFor: (event: string) => unknown, snapshotEvery = 100): any {
  return actor('ledger', {
    journal: 'ledger',
    snapshotEvery,
    state: () => ({ rows: [] as unknown[] }),
    apply: (state, event: string) => void state.rows.push(valueFor(event)),
    on: {
      add(_, event: string) {
        this.persist(event)
      },
      get: (state) => state.rows,
    },
  })
}

t.test('under withSystem, every clock follows virtual time', async (t) => {
  await withSystem({}, async ({ advance }) => {
    const [before, origin] = [monotonicClocks(), performance.timeOrigin]
    await advance('1h')
    const hours = monotonicClocks().map((it, at) => Math.round((it - Number(before[at])) / HOUR_MS))
    const uuidTime = Number.parseInt(randomUUIDv7().replace('-', '').slice(0, 12), 16)
    t.same(new Set(hours), new Set([1]))
    t.same(new Set([...wallClocks(), uuidTime]), new Set([Date.now()]))
    t.equal(performance.timeOrigin, origin)
  })()
})

t.test('a run that draws is held with the cure, and a mended release lets it go on', async (t) => {
  const seen: string[] = []
  const newId = (): string => randomBytes(8).toString('hex')
  const release = (isMended: boolean) =>
    workflow('order', {
      ...ONE,
      async run() {
        const id = isMended ? await this.step('id', newId) : newId()
        await this.step('charge', () => void seen.push(id))
        await this.sleep('regret', '3d')
        await this.step('ship', () => void seen.push(id))
      },
    })
  const [wrong, mended] = [release(false), release(true)]
  await withSystem({ run: [wrong] }, async ({ system, advance, restart }) => {
    await system.workflow(wrong, 'a').start()
    await advance('1h')
    const held = await system.workflow(wrong, 'a').status()
    t.equal(held.status, 'held')
    t.match(JSON.stringify(held), /crypto.randomBytes\(\).*Let a step return the value/)
    t.same(seen, [])
    await restart({ run: [mended] })
    await advance('1h')
    await restart()
    await advance('3d')
    t.same([seen.length, new Set(seen).size], [2, 1])
  })()
})

for (const snapshotEvery of [2, 100])
  t.test(`the clocks of apply are the same after a restart; ${snapshotEvery}`, async (t) => {
    const definition = ledger(
      () => [...new Set([...wallClocks(), ...monotonicClocks(), Date.parse(new Date().toJSON())])],
      snapshotEvery,
    )
    await withSystem({}, async ({ system, advance, records }) => {
      let ref: any = await system.spawn(definition, 'a')
      const times: number[][] = []
      for (const event of ['one', 'two', 'three']) {
        times.push([Date.now()])
        await ref.ask.add(event)
        await advance('1h')
      }
      const rows = await ref.ask.get()
      t.same(
        rows.map((row: number[], at: number) =>
          row.map((it) => Math.abs(it - Number(times[at])) < 1000),
        ),
        [[true], [true], [true]],
      )
      await system.stop(ref)
      ref = await system.spawn(definition, 'a')
      t.same(await ref.ask.get(), rows)
      const stored = await records('ledger')
      t.same(
        stored.map(({ headers }) => [Number(headers.get('time'))]),
        rows,
      )
    })()
  })

t.test("an event without a time is replayed at its record's time, and may draw", async (t) => {
  await withSystem({}, async ({ system, advance, records }) => {
    const first: any = await system.spawn(ledger(String), 'a')
    await first.ask.add('one')
    await system.stop(first)
    await advance('1h')
    const later = ledger(() => [Date.now(), Math.random() < 1, randomBytes(2).length])
    const ref: any = await system.spawn(later, 'a')
    const [record] = await records('ledger')
    t.equal(record?.headers.get('time'), undefined)
    t.same(await ref.ask.get(), [[Number(record?.timestamp), true, 2]])
  })()
})

t.test('each draw in apply fails the call that persists, also after many events', async (t) => {
  const draws: Record<string, () => unknown> = {
    'Math.random()': () => Math.random() < 2,
    'crypto.randomUUID()': () => crypto.randomUUID(),
    'crypto.randomUUIDv7()': () => randomUUIDv7(),
    'crypto.randomInt()': () => randomInt(9),
    'crypto.getRandomValues()': () => crypto.getRandomValues(new Uint8Array(1)),
  }
  const definition = ledger((event) => draws[event]?.())
  await withSystem({}, async ({ system }) => {
    for (const call of Object.keys(draws)) {
      const ref: any = await system.spawn(definition, call.replace(/\W/g, ''))
      await Promise.all(Array.from({ length: 600 }, () => ref.ask.add('row')))
      await rejects(ref.ask.add(call), ({ cause }: any) => {
        t.match(cause, { code: 'ACTOR_INVALID_STATE', message: containing(`called ${call}, `) })
        return true
      })
      t.equal((await ref.ask.get()).length, 600)
    }
  })()
})

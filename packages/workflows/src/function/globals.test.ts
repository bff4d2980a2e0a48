// `Date`, `Math.random` and `randomUUID` in a workflow's function. Without a cluster.
import nodeCrypto, { randomUUID } from 'node:crypto'
import { inspect } from 'node:util'
import { nodeClock } from '@actorlog/io-node'
import { inEmptyContext } from '@actorlog/runtime/actors'
import { holdFingerprintOf } from '@actorlog/stateful-engine/handlers'
import t from 'tap'
import { storedRun } from '../fixtures/stored-run.ts'
import { unwrap } from '../store/records.ts'

const began = Date.now()
const nativeUuid = nodeCrypto.randomUUID
const uuids = (): string[] => [crypto.randomUUID(), nodeCrypto.randomUUID(), randomUUID()]
const all = (): unknown[] => [Date.now(), new Date(), Date(), Math.random(), ...uuids()]

t.test('each replay has the same values, after awaits and in handlers too', async (t) => {
  const seen: unknown[][][] = []
  const run = storedRun(async function () {
    const values = [all()]
    seen.push(values)
    this.on('look', () => void values.push(all()))
    await this.receive('first')
    await Promise.resolve()
    values.push(all())
    await this.receive('last')
  })
  await run.start()
  for (const name of ['first', 'look', 'other', 'last']) await run.signal(name)
  const last = seen.at(-1) ?? []
  t.equal(seen.length, 5)
  for (const values of seen) t.strictSame(values, last.slice(0, values.length))
  t.strictSame(
    last.map((values) => values.slice(0, 3)),
    [1, 2, 3].map((ms) => [ms, new Date(ms), new Date(ms).toString()]),
  )
  t.equal(new Set(last.flatMap((values) => values.slice(3))).size, 12)
})

t.test('the values of stored runs never change', async (t) => {
  const run = storedRun(function () {
    return [Math.random(), this.uuid(), randomUUID()]
  })
  t.strictSame(unwrap((await run.start()).result ?? {}), [
    0.05727956840350923,
    '91fd621c-501a-455a-8c93-db70c01533ea',
    '47d722bc-f847-45ee-8934-39bacc4acb08',
  ])
})

t.test('a logger that draws moves no UUID, and no number after the next outcome', async (t) => {
  let logs = 0
  const seen = new Set<string>()
  const run = storedRun(async function () {
    for (let left = logs++; left > 0; left--) Math.random()
    const id = randomUUID()
    await this.receive('first')
    seen.add(`${id} ${Math.random()} ${this.random()}`)
    await this.receive('last')
  })
  await run.start()
  for (const name of ['first', 'other', 'last']) await run.signal(name)
  t.same([seen.size, run.state.status, run.mistakes], [1, 'completed', []])
})

for (const counts of [
  [0, 1],
  [1, 0],
])
  t.test(`a logger with ${counts} UUIDs holds a run whose own UUID it would move`, async (t) => {
    const logs = [...counts]
    const run = storedRun(async function () {
      if (logs.shift()) randomUUID()
      const id = randomUUID()
      await this.step('reserve', () => id)
      return id
    })
    await run.start()
    await t.rejects(run.finish(1), /This code calls randomUUID\(\) (more|less) often/)
  })

t.test("a logger's UUID in one replay moves no this.uuid(), and holds no run", async (t) => {
  for (const logsIn of [0, 1]) {
    let replays = 0
    const seen = new Set<string>()
    const run = storedRun(async function () {
      if (replays++ === logsIn) randomUUID()
      seen.add(this.uuid())
      for (const name of ['a', 'b', 'c', 'd']) await this.receive(name)
    })
    await run.start()
    for (const name of ['a', 'b', 'c', 'd']) await run.signal(name)
    t.same([seen.size, run.state.status, run.mistakes], [1, 'completed', []])
  }
})

t.test('a UUID stays when a person accepts that the step before it is removed', async (t) => {
  let isRemoved = false
  const seen = new Set<string>()
  const run = storedRun(async function () {
    if (!isRemoved) await this.step('check', () => {})
    seen.add(randomUUID())
    await this.step('pay', () => {})
  })
  await run.start()
  await run.finish(1)
  isRemoved = true
  run.accept(holdFingerprintOf(await run.finish(2).catch((error) => error)))
  await run.finish(2)
  t.same([seen.size, run.state.status], [1, 'completed'])
})

t.test('a UUID that a replay no longer draws is not given again', async (t) => {
  const seen: string[] = []
  const run = storedRun(async function () {
    if (seen.length === 0) seen.push(randomUUID())
    await this.receive('go')
    seen.push(randomUUID())
  })
  await run.start()
  await run.signal('go')
  t.equal(new Set(seen).size, 2)
})

t.test('randomUUID repeats after a test has restored its mock', async (t) => {
  Reflect.set(nodeCrypto, 'randomUUID', nativeUuid)
  const [one, other] = [1, 2].map(() => storedRun(() => nodeCrypto.randomUUID()))
  t.same((await one?.start())?.result, (await other?.start())?.result)
})

t.test('code that runs beside a function, and a run of 0.9.0, have the real Date', async (t) => {
  const RealDate = Date
  const isReal = (): boolean => Date === RealDate && new Date().constructor === RealDate
  const seen: unknown[] = []
  const run = storedRun(async function () {
    await inEmptyContext(async () => seen.push(isReal(), inspect(new Date(0))))
    seen.push(isReal(), inspect(new Date(0)))
    await this.receive('go')
  })
  await run.start()
  delete run.state.rules
  await run.signal('go')
  t.strictSame(
    seen,
    [true, false, true, true].flatMap((it) => [it, '1970-01-01T00:00:00.000Z']),
  )
  t.equal(Object.getOwnPropertyDescriptor(globalThis, 'Date')?.value, RealDate)
  t.notOk(inspect.custom in Date.prototype)
})

t.test('another start, and a run that continues, have other values', async (t) => {
  const seen: unknown[] = []
  for (const token of ['one', 'another']) {
    const run = storedRun(function (input) {
      seen.push(Math.random(), randomUUID())
      return input ?? this.continueAsNew('again')
    })
    await run.send('start', token, {}, null)
    await run.send('resume')
  }
  t.equal(new Set(seen).size, 8)
})

t.test("a condition has the function's time, and its draws move no value", async (t) => {
  const run = storedRun(async function () {
    const until = Date.now() + 100
    this.on('tick', () => {})
    await this.condition('late', () => all().length > 0 && Date.now() > until)
    await this.receive('end')
  })
  await run.start()
  await run.signal('tick')
  t.match(run.state.open, [{ name: 'late' }, { name: 'tick' }])
  run.advance(100)
  await run.signal('tick')
  await run.signal('end')
  t.equal(run.state.status, 'completed')
})

t.test('dates keep their class, and other code keeps the real values', async (t) => {
  class Day extends Date {}
  const reals = [Date, Date.now, Math.random, Date.prototype.constructor]
  const before = new Date()
  const run = storedRun(async () => {
    class Own extends Date {}
    const dates = [before, new Date(), new Day(5), new Own()]
    const isReal = (ms: number): boolean => ms >= began
    return [
      dates.every((it) => it instanceof Date) && before.constructor === Date,
      [dates[2] instanceof Day, dates[3] instanceof Own, Number(dates[2]), Number(dates[3])],
      [Date.UTC(1970, 0, 2), Date.parse('1970-01-02'), new Date(7).getTime()],
      isReal(nodeClock.timestamp()),
      isReal(await inEmptyContext(async () => Date.now())),
    ]
  })
  t.strictSame(unwrap((await run.start()).result ?? {}), [
    true,
    [true, true, 5, 1],
    [86_400_000, 86_400_000, 7],
    true,
    true,
  ])
  t.ok([Date, Date.now, Math.random, before.constructor].every((it, at) => it === reals[at]))
  t.equal(new Set([...uuids(), ...uuids()]).size, 6)
})

t.test('a run of 0.9.0 keeps the real values, until it continues as new', async (t) => {
  const times: number[] = []
  const run = storedRun(async function (input) {
    await this.receive('go')
    times.push(Date.now())
    return input ?? this.continueAsNew('again')
  })
  await run.start()
  delete run.state.rules
  await run.signal('go')
  await run.signal('go')
  t.same([Number(times[0]) >= began, times[1]], [true, 3])
})

t.test('a run has the strict rules from its start, or once it continues as new', async (t) => {
  const run = storedRun(async function () {
    await this.receive('first')
    await this.receive('second')
    return this.continueAsNew('again')
  })
  await run.start()
  t.equal(run.state.hasStrictRules, true)
  delete run.state.hasStrictRules
  await run.signal('first')
  t.equal(run.state.hasStrictRules, undefined)
  await run.signal('second')
  t.equal(run.state.hasStrictRules, true)
})

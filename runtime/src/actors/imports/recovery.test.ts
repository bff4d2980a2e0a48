// Actors come back after their module could not be imported, and the others on their thread go on meanwhile.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import t, { type Test } from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { type ActorEvent, codeOf, messageOf, PlainSystem } from '../index.ts'

t.setTimeout(300_000)

const API = new URL('../index.ts', import.meta.url).href
const counter = (name: string): string => `
import { actor } from '${API}'
export const counter = actor('${name}', { module: import.meta.url, state: () => ({ n: 0 }), on: { add: (state) => ++state.n } })`

const DATABASE = `
import { readFileSync } from 'node:fs'
const fault = readFileSync(new URL('./fault', import.meta.url), 'utf8')
if (fault === 'throws') throw new Error('no database')
if (fault === 'exits') process.exit(7)
if (fault === 'exits later') setImmediate(() => process.exit(7))
if (fault === 'hangs') await new Promise(() => {})`

/** Except in `direct.mjs`, the failure is in an imported module, which Node does not run again on its thread. */
const FILES = {
  'database.mjs': DATABASE,
  'direct.mjs': `${DATABASE}${counter('direct')}\nexport const double = (n) => 2 * n`,
  'account.mjs': `import './database.mjs'${counter('account')}`,
  'healthy.mjs': counter('healthy'),
  'jobs.mjs': `import './database.mjs'\nexport const double = (n) => 2 * n`,
  fault: '',
}

async function setUp(t: Test, workers = 1) {
  const folder = t.testdir(FILES)
  const urlOf = (name: string) => pathToFileURL(join(folder, name))
  const system = await PlainSystem.start({ workers, askTimeout: '2m' })
  t.teardown(() => system.close())
  const events: ActorEvent[] = []
  system.watch((event) => isAboutSpeed(event) || events.push(event))
  const attempts = () =>
    events.flatMap((it) =>
      it.type === 'actorFailed' && it.handler === 'import' ? messageOf(it.error) : [],
    )
  const until = (isMet: () => boolean) =>
    new Promise<void>((resolve) => {
      if (isMet()) resolve()
      system.watch(() => isMet() && resolve())
    })
  return {
    system,
    events,
    attempts,
    until,
    urlOf,
    account: (await import(urlOf('account.mjs').href)).counter,
    healthy: (await import(urlOf('healthy.mjs').href)).counter,
    setFault: (fault: string) => writeFileSync(join(folder, 'fault'), fault),
  }
}

type Counter = { ask: { add(): Promise<number> }; tell: { add(): Promise<void> } }

/** The first answer. Until the import has succeeded, an ask is refused, or ends with the replaced thread. */
async function answerOf({ ask }: Counter): Promise<number> {
  return await eventually(() =>
    ask.add().catch((error) => {
      if (['ACTOR_NOT_LOADABLE', 'ACTOR_DEAD'].includes(`${codeOf(error)}`)) return undefined
      throw error
    }),
  )
}

for (const [fault, cause] of [
  ['throws', /no database/],
  ['exits', /exited with code 7/],
  ['exits later', /exited with code 7/],
] as const)
  t.test(`an import that ${fault} is tried again, beside a healthy actor`, async (t) => {
    const { system, events, attempts, until, setFault, ...definitions } = await setUp(t)
    const account = (await system.spawn(definitions.account, 'a')) as unknown as Counter
    const healthy = (await system.spawn(definitions.healthy, 'h')) as unknown as Counter
    setFault(fault)
    await system.killWorker(1)
    await until(() => attempts().length === 1)
    t.equal(await healthy.ask.add(), 1)
    await t.rejects(account.ask.add(), {
      code: 'ACTOR_NOT_LOADABLE',
      outcome: 'not-written',
      message: cause,
    })
    await account.tell.add()
    await until(() => attempts().length === 3)
    t.equal(await healthy.ask.add(), 2, 'the attempts cost no state')
    t.match(attempts(), [/^Attempt 1 .* 250 ms/, /^Attempt 2 .* 500 ms/, /^Attempt 3 .* 1000 ms/])
    t.match(
      events.filter(({ type }) => type === 'deadLetter'),
      [{ name: 'account', reason: 'not-loadable', outcome: undefined }],
    )
    setFault('')
    t.equal(await answerOf(account), 1, 'no refused message was handled')
    t.equal(
      await healthy.ask.add(),
      fault === 'throws' ? 1 : 3,
      'only a thread that knows the failure is replaced',
    )
  })

t.test('an import that hangs is tried again, and its waiting ask has not run', async (t) => {
  const { system, attempts, until, setFault, ...definitions } = await setUp(t)
  const account = (await system.spawn(definitions.account, 'a')) as unknown as Counter
  setFault('hangs')
  await system.killWorker(1)
  const refused = t.rejects(account.ask.add(), {
    code: 'ACTOR_NOT_LOADABLE',
    outcome: 'not-written',
  })
  await until(() => attempts().length === 1)
  t.match(attempts(), [/has not ended within 10000 ms/])
  setFault('')
  await refused
  t.equal(await answerOf(account), 1)
})

t.test("a pool's jobs wait for the import", async (t) => {
  const { system, attempts, until, setFault, urlOf } = await setUp(t)
  const pool = await system.pool<{ double(n: number): number }>(urlOf('jobs.mjs'), { size: 2 })
  setFault('throws')
  await system.killWorker(1)
  const jobs = [1, 2, 3].map((n) => pool.ask.double(n))
  await until(() => attempts().length === 2)
  setFault('')
  t.same(await Promise.all(jobs), [2, 4, 6])
})

for (const fault of ['throws', 'exits', 'hangs'])
  t.test(`stop and close do not wait for an import that ${fault}`, async (t) => {
    const { system, events, attempts, until, setFault, account } = await setUp(t)
    const first = await system.spawn(account, 'a')
    await system.spawn(account, 'b')
    setFault(fault)
    await system.killWorker(1)
    if (fault !== 'hangs') await until(() => attempts().length === 2)
    await system.stop(first, { timeout: Number.POSITIVE_INFINITY })
    await system.close({ timeout: Number.POSITIVE_INFINITY })
    t.same(
      events.filter(({ type }) => type === 'closeTimedOut' || type === 'deadLetter'),
      [],
    )
  })

t.test('a first import that fails rejects, and a later call tries a new thread', async (t) => {
  const { system, attempts, setFault, urlOf, account } = await setUp(t)
  setFault('throws')
  for (const _ of [1, 2]) {
    await t.rejects(system.spawn(account, 'a'), {
      code: 'ACTOR_NOT_LOADABLE',
      message: /no database/,
    })
    await t.rejects(system.pool(urlOf('jobs.mjs')), { code: 'ACTOR_NOT_LOADABLE' })
  }
  setFault('')
  t.equal(await ((await system.spawn(account, 'a')) as unknown as Counter).ask.add(), 1)
  t.equal(
    await (await system.pool<{ double(n: number): number }>(urlOf('jobs.mjs'))).ask.double(2),
    4,
  )
  t.same(attempts(), [])
})

t.test('a later spawn does not cost other actors their states', async (t) => {
  const { system, setFault, ...definitions } = await setUp(t)
  const healthy = (await system.spawn(definitions.healthy, 'h')) as unknown as Counter
  await healthy.ask.add()
  setFault('throws')
  await t.rejects(system.spawn(definitions.account, 'a'), { code: 'ACTOR_NOT_LOADABLE' })
  setFault('')
  for (const _ of [1, 2])
    await t.rejects(system.spawn(definitions.account, 'a'), {
      code: 'ACTOR_NOT_LOADABLE',
      message: /no database\nWorker thread 1 remembers .* system\.killWorker\(1\)/,
    })
  t.equal(await healthy.ask.add(), 2)
  const restarted = new Promise((resolve) =>
    system.watch((it) => it.type === 'workerRestarted' && resolve(it)),
  )
  await system.killWorker(1)
  await restarted
  const account = (await system.spawn(definitions.account, 'a')) as unknown as Counter
  t.equal(await account.ask.add(), 1, 'the advice works')
})

t.test('a module that has thrown itself runs again beside other actors', async (t) => {
  const { system, setFault, urlOf, ...definitions } = await setUp(t)
  const direct = (await import(urlOf('direct.mjs').href)).counter
  const healthy = (await system.spawn(definitions.healthy, 'h')) as unknown as Counter
  await healthy.ask.add()
  setFault('throws')
  for (const _ of [1, 2]) {
    await t.rejects(system.spawn(direct, 'd'), { message: /no database$/ })
    await t.rejects(system.pool(urlOf('direct.mjs')), { message: /no database$/ })
  }
  setFault('')
  t.equal(await ((await system.spawn(direct, 'd')) as unknown as Counter).ask.add(), 1)
  const pool = await system.pool<{ double(n: number): number }>(urlOf('direct.mjs'))
  t.equal(await pool.ask.double(2), 4)
  t.equal(await healthy.ask.add(), 2)
})

t.test('later spawns avoid a thread that remembers a failure', async (t) => {
  const { system, setFault, account, ...definitions } = await setUp(t, 2)
  const healthy = (await system.spawn(definitions.healthy, 'h', {
    worker: 1,
  })) as unknown as Counter
  for (const id of ['i', 'j']) await system.spawn(definitions.healthy, id, { worker: 2 })
  await healthy.ask.add()
  setFault('throws')
  await t.rejects(system.spawn(account, 'a'), { code: 'ACTOR_NOT_LOADABLE' })
  setFault('')
  for (const ref of [
    await system.spawn(account, 'a'),
    await system.spawn(account, 'b'),
    await system.pool(account, 'p'),
  ])
    t.equal(await (ref as unknown as Counter).ask.add(), 1)
  t.equal(await healthy.ask.add(), 2)
})

t.test('later spawns use all the threads that remember no failure', async (t) => {
  const { system, setFault, account, healthy } = await setUp(t, 3)
  for (const worker of [1, 2, 3]) await system.spawn(healthy, `h${worker}`, { worker })
  setFault('throws')
  await t.rejects(system.spawn(account, 'a', { worker: 1 }), { code: 'ACTOR_NOT_LOADABLE' })
  setFault('')
  const accounts: Counter[] = []
  for (const id of 'abcd') accounts.push((await system.spawn(account, id)) as unknown as Counter)
  for (const each of accounts) await each.ask.add()
  await system.killWorker(3)
  const counts = await Promise.all(accounts.map((each) => each.ask.add()))
  t.same(counts.sort(), [1, 1, 2, 2], 'half of them were on the thread that has restarted')
})

t.test('close makes dead letters of the jobs of a pool that cannot load', async (t) => {
  const { system, events, attempts, until, setFault, urlOf } = await setUp(t)
  const pool = await system.pool<{ double(n: number): number }>(urlOf('jobs.mjs'), { size: 2 })
  setFault('throws')
  await system.killWorker(1)
  await until(() => attempts().length === 1)
  await pool.tell.double(1)
  const refused = t.rejects(pool.ask.double(2), { code: 'ACTOR_DEAD', outcome: 'not-written' })
  await system.close({ timeout: Number.POSITIVE_INFINITY })
  await refused
  t.match(
    events.filter(({ type }) => type === 'closeTimedOut' || type === 'deadLetter'),
    [{ type: 'deadLetter', reason: 'stopped' }],
  )
})

// Every kind of definition gets its services, and a thread never runs another definition than the given one.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t, { type Test } from 'tap'
import { Cluster } from '../../index.ts'
import { actor, type Ref, System, service, workflow } from '../actors/index.ts'
import { withSystem } from '../test/index.ts'
import { until } from './fixtures/processing.ts'
import { warningsOf } from './fixtures/warnings.ts'

t.setTimeout(300_000)

const IMPORT = `import { actor, entity, processor, service, workflow } from '${new URL('../actors/index.js', import.meta.url)}'`
const FILES = {
  log: '',
  fault: '',
  'bank.mjs': `${IMPORT}
import { appendFileSync, readFileSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'
const log = (line) => appendFileSync(new URL('./log', import.meta.url), line + ' ')
export const place = isMainThread ? 'main' : 'worker'
export const Bank = service('bank', {
  async open({ name }) {
    if (readFileSync(new URL('./fault', import.meta.url), 'utf8')) throw new Error('no database')
    log('open')
    return { name }
  },
  close: async () => log('close'),
})
export function pay() { return this.service(Bank).name + ' ' + place }`,
  'factory.mjs': `${IMPORT}; import { place } from './bank.mjs'
export function make(module, bankOf, services = []) {
  const paid = (context) => bankOf(context).name + ' ' + place
  const parts = { module, services, state: () => ({}), on: { pay() { return paid(this) } } }
  return {
    plain: actor('plain', parts),
    member: actor('member', parts),
    durable: actor('durable', { ...parts, journal: 'journal' }),
    account: entity('account', { ...parts, partitions: 2 }),
    order: workflow('order', { module, services, partitions: 2, run() { return this.step('pay', paid) } }),
    stage: processor('stage', { module, services, input: 'in', process() { this.send('out', { value: paid(this) }) } }),
  }
}`,
  'declared.mjs': `import { Bank } from './bank.mjs'; import { make } from './factory.mjs'
export default make(import.meta.url, (context) => context.service(Bank), [Bank])`,
  'made.mjs': `import { make } from './factory.mjs'
export const withBank = (name) => make(import.meta.url, () => ({ name }))
export default withBank('real')`,
  'awaited.mjs': `import { make } from './factory.mjs'
export async function withBank(name) { await null; return make(import.meta.url, () => ({ name })) }
export default await withBank('real')`,
  'looped.mjs': `import { make } from './factory.mjs'
const [fake, real] = ['fake', 'real'].map((name) => make(import.meta.url, () => ({ name })))
export const withBank = () => fake
export default real`,
  'paused.mjs': `import { make } from './factory.mjs'
const all = []
for (const name of ['fake', 'real']) all.push(make(import.meta.url, await (() => ({ name }))))
export const withBank = () => all[0]
export default all[1]`,
  prod: {
    'factory.mjs': `import { make } from '../factory.mjs'
export default make(import.meta.url, () => ({ name: 'real' }))`,
  },
  'barrel.mjs': `export { default } from './inner.mjs'`,
  'inner.mjs': `import { make } from './factory.mjs'
export default make(new URL('./barrel.mjs', import.meta.url), () => ({ name: 'real' }))`,
  'reloaded.mjs': `import { make } from './factory.mjs'
export default make(import.meta.url.split('?')[0], () => ({ name: 'real' }))`,
  'relay.mjs': `${IMPORT}
export const relay = actor('relay', { module: import.meta.url, on: { pay: (_, to) => to.ask.pay() } })`,
}

function project(t: Test) {
  const folder = t.testdir(FILES)
  const url = (name: string) => pathToFileURL(join(folder, `${name}.mjs`)).href
  return {
    url,
    load: (name: string) => import(url(name)),
    log: () => readFileSync(join(folder, 'log'), 'utf8').trim(),
    setFault: (text: string) => writeFileSync(join(folder, 'fault'), text),
  }
}

type Kinds = Awaited<ReturnType<ReturnType<typeof project>['load']>>
type Pays = { pay(to?: Ref<Pays>): string }
const spawned = (system: System, definition: Kinds, id = 'a') =>
  system.spawn<Pays, undefined>(definition, id)
const paidBy = async (system: System, definition: Kinds, id = 'a') =>
  await (await spawned(system, definition, id)).ask.pay()

async function paidByAll(system: System, cluster: Cluster, kinds: Kinds) {
  await cluster.admin.createTopics([{ name: 'in' }, { name: 'out' }])
  await Promise.all([kinds.account, kinds.order, kinds.stage].map((it) => system.run(it)))
  await cluster.producer().send('in', { value: 'a' })
  const run = system.workflow<void, string, unknown>(kinds.order, 'o')
  await run.start()
  await using consumer = cluster.consumer({ topics: 'out', group: 'test' })
  const { value: record } = await consumer[Symbol.asyncIterator]().next()
  return [
    await paidBy(system, kinds.plain),
    await (await system.pool<Pays, undefined>(kinds.member, 'p', { size: 2 })).ask.pay(),
    await paidBy(system, kinds.durable),
    await system.entity<Pays>(kinds.account, 'a').ask.pay(),
    await run.result(),
    String(record?.value),
  ]
}

for (const [workers, way, paid, calls] of [
  [2, 'withSettings', 'given worker', 'open open close close'],
  [0, 'withSettings', 'given main', 'open close'],
  [1, 'withValue', 'given main', ''],
] as const)
  t.test(`all kinds get a service ${way}, with ${workers} workers`, async (t) => {
    const { load, url, log } = project(t)
    const [{ Bank }, declared] = [await load('bank'), await load('declared')]
    await using cluster = await Cluster.start()
    const warnings = await warningsOf(/./, async () => {
      const services = [Bank[way]({ name: 'given' })]
      await using system = await System.start({ workers, cluster, services })
      t.same(await paidByAll(system, cluster, declared.default), Array(6).fill(paid))
      const pool = await system.pool<Pays>(url('bank'))
      const relay = await spawned(system, (await load('relay')).relay)
      t.same([await pool.ask.pay(), await relay.ask.pay(pool)], [paid, paid])
    })
    t.same([log(), warnings], [calls, []])
  })

t.test('a service that fails to open recovers as a failed import does', async (t) => {
  const { load, setFault } = project(t)
  const [{ Bank }, { plain }] = [await load('bank'), (await load('declared')).default]
  for (const workers of [0, 1]) {
    await using system = await System.start({
      workers,
      services: [Bank.withSettings({ name: 'b' })],
    })
    const failures: string[] = []
    system.watch((it) => it.type === 'actorFailed' && failures.push(it.handler))
    setFault('down')
    await t.rejects(spawned(system, plain), {
      code: 'ACTOR_NOT_LOADABLE',
      message: /The service 'bank' could not be opened: no database/,
    })
    setFault('')
    const ref = await spawned(system, plain)
    if (workers === 0) continue
    setFault('down')
    await system.killWorker(1)
    await until(() => failures.includes('import'))
    setFault('')
    await until(async () => (await ref.ask.pay().catch(String)) === 'b worker')
  }
})

t.test('mistakes with services are named', async (t) => {
  const Bank = service('bank', { open: () => 1, close: () => Promise.reject(new Error('stuck')) })
  const Empty = service('empty', { open() {} })
  const child = actor('child', { services: [Bank], on: {} })
  const undeclared = actor('undeclared', {
    on: {
      use() {
        this.service(Bank)
      },
      adopt() {
        this.spawn(child, 'c')
      },
    },
  })
  const system = await System.start({
    workers: 0,
    services: [Bank.withSettings(), Empty.withSettings()],
  })
  const failures: string[] = []
  system.watch(
    (it) => it.type === 'actorFailed' && !it.isAsk && failures.push(`${it.name} ${it.error}`),
  )
  await system.spawn(child, 'opens')
  const ref = await system.spawn(undeclared, 'a')
  await t.rejects(ref.ask.use(), /'bank' is not declared/)
  await t.rejects(ref.ask.adopt(), /Add it to 'services' of its parent/)
  for (const [used, error] of [
    [service('mail'), /needs the service 'mail'/],
    [service('bank'), /another service named 'bank'/],
    [Empty, /has returned nothing/],
  ] as const)
    await t.rejects(system.spawn(actor('user', { services: [used], on: {} }), 'a'), error)
  const stub = { ...child, on: {} }
  t.equal((await warningsOf(/'on' was added/, () => system.spawn(stub, 'stub'))).length, 1)
  t.throws(() => system.watch(undefined as never), /takes a function/)
  await system.close()
  t.same(failures, ['bank Error: stuck'])
  t.throws(() => Bank.withSettings({ token() {} } as never), /settings\.token/)
  t.throws(() => actor('a', { services: [Bank.withValue(1) as never], on: {} }), /belong in System/)
  await t.rejects(System.start({ services: [Bank as never] }), /Bank\.withSettings/)
  await t.rejects(
    System.start({ services: [Bank.withValue(1), Bank.withValue(2)] }),
    /two services/,
  )
})

t.test('withSystem takes fakes, which a workflow gets only in a step', async (t) => {
  const Bank = service<{ charge(): string }>('bank')
  const order = workflow('order', {
    services: [Bank],
    async run(isOutside: boolean) {
      if (isOutside) Object(this).service(Bank)
      return await this.step('pay', ({ service }) => service(Bank).charge())
    },
  })
  const services = [Bank.withValue({ charge: () => 'fake' })]
  await withSystem({ run: [order], services }, async ({ system, restart }) => {
    await restart()
    await system.workflow(order, 'a').start(false)
    t.equal(await system.workflow(order, 'a').result(), 'fake')
    await system.workflow(order, 'b').start(true)
    await t.rejects(system.workflow(order, 'b').result(), /only in a step/)
  })()
  await t.rejects(withSystem({ run: [order] }, () => {})(), /needs the service 'bank'/)
})

t.test("all kinds that a factory has made run on the caller's thread", async (t) => {
  const { withBank } = await project(t).load('made')
  await using cluster = await Cluster.start()
  const warnings = await warningsOf(/./, async () => {
    await using system = await System.start({ workers: 1, cluster })
    t.same(await paidByAll(system, cluster, withBank('fake')), Array(6).fill('fake main'))
  })
  t.same(
    warnings.map((it) => it.includes('Bank.withValue(fake)')),
    Array(6).fill(true),
  )
})

t.test('a definition that its module passes on runs on a worker', async (t) => {
  await using system = await System.start({ workers: 1 })
  t.equal(await paidBy(system, (await project(t).load('barrel')).default.plain), 'real worker')
})

t.test('only the exported definition runs on a worker', async (t) => {
  const { load, url } = project(t)
  await using system = await System.start({ workers: 1 })
  const early = (await load('factory')).make(url('made'), () => ({ name: 'fake' }))
  t.equal(await paidBy(system, early.plain), 'fake main', 'before its module was imported')
  for (const name of ['made', 'awaited', 'looped', 'paused']) {
    const { default: real, withBank } = await load(name)
    t.equal(await paidBy(system, (await withBank('fake')).plain, `${name} 1`), 'fake main', name)
    t.equal(await paidBy(system, real.plain, `${name} 2`), 'real worker', name)
  }
  const beside = (await load('factory')).make(url('barrel'), () => ({ name: 'fake' }))
  t.equal(await paidBy(system, beside.plain, 'b'), 'fake main', 'its module passes an export on')
  const namesake = (await load('factory')).make(url('prod/factory'), () => ({ name: 'fake' }))
  t.equal(await paidBy(system, namesake.plain, 'c'), 'fake main', 'two files have one name')
  const limited = () => system.pool(namesake.member, 'p', { jobTimeout: '1m' })
  t.equal((await warningsOf(/cannot end a job/, limited)).length, 1)
  for (const query of ['?1', '?2']) {
    const { plain } = (await import(url('reloaded') + query)).default
    t.equal(await paidBy(system, plain, query), 'real worker', 'a module that has run again')
  }
})

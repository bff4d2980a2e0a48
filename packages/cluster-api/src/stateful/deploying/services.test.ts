// Every kind of definition gets its services, and a thread never runs another definition than the given one.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { topic } from '@actorlog/client'
import { type Ref, service } from '@actorlog/runtime/actors'
import { actor, entity, processor, workflow } from '@actorlog/stateful-system'
import t, { type Test } from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'
import { until } from '../fixtures/processing.ts'
import { warningsOf } from '../fixtures/warnings.ts'

t.setTimeout(300_000)

const IMPORT = `import { actor, entity, processor, service, workflow } from '${new URL('../../../../actorlog/src/actors.ts', import.meta.url)}'`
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
  'worker-bundle.mjs': bundle(),
  'main-bundle.mjs': bundle(),
  'handlers.mjs': `import { place } from './bank.mjs'
export const handlers = (name) => ({ pay: () => name + ' ' + place })`,
  'real-handlers.mjs': withHandlers('real'),
  'fake-handlers.mjs': withHandlers('fake'),
  'relay.mjs': `${IMPORT}
export const relay = actor('relay', { module: import.meta.url, on: { pay: (_, to) => to.ask.pay() } })`,
}

function bundle() {
  const paid = 'bank + place'
  const parts = `module, state: () => ({}), on: { pay: () => ${paid} }`
  return `${IMPORT}; import { place } from './bank.mjs'
const bank = 'real '
const module = new URL('./worker-bundle.mjs', import.meta.url)
export const plain = actor('plain', { ${parts} })
export const member = actor('member', { ${parts} })
export const durable = actor('durable', { ${parts}, journal: 'journal' })
export const account = entity('account', { ${parts}, partitions: 1 })
export const order = workflow('order', { module, partitions: 1, run() { return this.step('pay', () => ${paid}) } })
export const stage = processor('stage', { module, input: 'in', process() { this.send('out', { value: ${paid} }) } })`
}

function withHandlers(name: string) {
  return `${IMPORT}; import { handlers } from './handlers.mjs'
export const plain = actor('plain', { module: new URL('./real-handlers.mjs', import.meta.url), on: handlers('${name}') })`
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
  await t.rejects(system.spawn(stub, 'stub'), /'on' was added to the finished definition/)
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

t.test('in a simulation, entities and steps wait for a service that is opened again', async (t) => {
  let opens = 0
  let lose = (): void => {}
  const Line = service('line', {
    open: () => new Promise<number>((resolve) => setTimeout(resolve, 2000, ++opens)),
    watch(_, broken) {
      lose = broken
    },
  })
  const parts = { services: [Line], retry: { attempts: 1 } }
  const account = entity('account', {
    ...parts,
    state: () => ({}),
    on: {
      line() {
        return this.service(Line)
      },
    },
  })
  const order = workflow('order', {
    ...parts,
    run() {
      return this.step('pay', ({ service }) => service(Line))
    },
  })
  await withSystem(
    { run: [account, order], services: [Line.withSettings()] },
    async ({ system }) => {
      const first = await system.entity(account, 'a').ask.line()
      lose()
      t.equal(await system.entity(account, 'a').ask.line(), first + 1)
      lose()
      await system.workflow(order, 'a').start()
      t.equal(await system.workflow(order, 'a').result(), first + 2)
    },
  )()
})

t.test("the outage of a service makes no processor's record a dead letter", async (t) => {
  const breaks: (() => void)[] = []
  const Line = service('line', {
    open: () => new Promise<string>((resolve) => setTimeout(resolve, 8000, 'open')),
    watch: (_, broken) => void breaks.push(broken),
  })
  const text = { key: codec.string, value: codec.string }
  const [input, output] = [topic('in', text), topic('out', text)]
  const relay = processor('relay', {
    input,
    services: [Line],
    retry: { attempts: 1 },
    process() {
      this.send(output, { key: 'a', value: this.service(Line) })
    },
  })
  const options = { run: [relay], topics: [input, output], services: [Line.withSettings()] }
  await withSystem(options, async ({ cluster, records }) => {
    for (const broken of breaks) broken()
    await cluster.producer().send(input, { key: 'a', value: 'paid' })
    t.match([breaks[0], await records(output)], [Function, [{ value: 'open' }]])
  })()
})

t.test('in a simulation, slow hooks reach a durable actor from before their own', async (t) => {
  const totals: number[] = []
  await withSystem({}, async ({ system }) => {
    const state = () => ({ rows: 0 })
    const store = actor('store', {
      journal: 'rows',
      state,
      on: { save: (s) => ++s.rows },
      stop: (s) => void totals.push(s.rows),
    })
    const ref = await system.spawn(store, 's')
    const stop = () =>
      new Promise((resolve) => setTimeout(resolve, 4000)).then(() => ref.tell.save())
    const batcher = actor('batcher', { on: {}, stop })
    for (let id = 0; id < 1000; id++) await system.spawn(batcher, `${id}`)
    await system.close()
  })()
  t.same(new Set(totals), new Set([1000]))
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

for (const [isListed, paid] of [
  [false, 'real main'],
  [true, 'real worker'],
] as const)
  t.test(`the copies in a second bundle run as "${paid}", listed: ${isListed}`, async (t) => {
    const kinds = await project(t).load('main-bundle')
    const sameAsExport: Kinds = isListed ? Object.values(kinds) : []
    await using cluster = await Cluster.start()
    await using system = await System.start({ workers: 1, cluster, sameAsExport })
    t.same(await paidByAll(system, cluster, kinds), Array(6).fill(paid))
  })

t.test('handlers from a factory are not taken for a copy of the export', async (t) => {
  await using system = await System.start({ workers: 1 })
  const { plain } = await project(t).load('fake-handlers')
  const pay = async () => t.equal(await paidBy(system, plain), 'fake main')
  t.equal((await warningsOf(/sameAsExport/, pay)).length, 1)
})

t.test('sameAsExport keeps the threads for the listed definitions only', async (t) => {
  const { withBank } = await project(t).load('made')
  const kinds = withBank('real')
  await using cluster = await Cluster.start()
  await using system = await System.start({
    workers: 1,
    cluster,
    sameAsExport: Object.values(kinds),
  })
  t.same(await paidByAll(system, cluster, kinds), Array(6).fill('real worker'))
  t.equal(await paidBy(system, withBank('fake').plain, 'b'), 'fake main')
  await t.rejects(System.start({ sameAsExport: true as never }), /takes an array of definitions/)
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
})

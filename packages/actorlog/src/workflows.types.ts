// The types that workflows infer; this file is only compiled.
import { expectTypeOf } from 'expect-type'
import { entity, type System, type WorkflowContext, workflow } from './actors.ts'

declare const system: System

const counter = entity('counter', {
  state: () => ({ n: 0 }),
  on: { add: (s, n: number) => (s.n += n) },
})

const untyped = workflow('untyped', {
  async run() {
    expectTypeOf(await this.receive<string>('name')).toEqualTypeOf<string>()
    expectTypeOf(await this.receive('name')).toEqualTypeOf<unknown>()
    return await this.step('add', ({ entity }) => entity(counter, this.id).ask.add(1))
  },
})
await system.workflow(untyped, 'a').start()
await system.workflow(untyped, 'a').signal('anything')
expectTypeOf(await system.workflow(untyped, 'a').result()).toEqualTypeOf<number>()

const typed = workflow('typed', {
  async run(this: WorkflowContext<{ review: boolean }>, cart: { id: string }) {
    expectTypeOf(await this.receive('review')).toEqualTypeOf<boolean>()
    const late = await this.receive('review', { timeout: '1d' })
    expectTypeOf(late).toEqualTypeOf<boolean | undefined>()
    // @ts-expect-error: no such signal
    await this.receive('other')
    expectTypeOf(await this.child('count', untyped, undefined)).toEqualTypeOf<number>()
    return cart.id
  },
})
await system.run(typed)
const run = system.workflow(typed, 'a').with({ timeout: '1s' })
await run.start({ id: 'cart' })
await run.signal('review', true)
expectTypeOf(await run.result()).toEqualTypeOf<string>()
// @ts-expect-error: the input is missing
await run.start()
// @ts-expect-error: the value has another type
await run.signal('review', 'yes')
// @ts-expect-error: no such signal
await run.signal('other', true)

const cart = workflow('cart', {
  async run(this: WorkflowContext<{ add: (item: string) => number; done: undefined }>) {
    this.on('add', async (item) => item.length)
    // @ts-expect-error: the answer has another type
    this.on('add', (item) => item)
    // @ts-expect-error: a response would be stored as {}
    await this.step('fetch', () => fetch('http://localhost/'))
    // @ts-expect-error: and so would a URL
    await this.step('link', () => ({ links: [new URL('http://localhost/')] }))
    const wrapped = <Value>(work: () => Promise<Value>): Promise<Value> => this.step('own', work)
    expectTypeOf(await wrapped(async () => 1)).toEqualTypeOf<number>()
    expectTypeOf(await this.step('parse', () => JSON.parse(''))).toBeAny()
    expectTypeOf(await this.step('copy', () => [new Date()])).toEqualTypeOf<Date[]>()
    await this.step('bytes', () => ({ body: Buffer.from(''), names: new Set(['a']) }))
    await this.step('throw', () => Promise.reject(new Error('no')))
    // @ts-expect-error: the input is missing
    await this.workflow(typed, 'a').start()
    return this.continueAsNew()
  },
})
expectTypeOf(await system.workflow(cart, 'a').ask('add', 'tea')).toEqualTypeOf<number>()
await system.workflow(cart, 'a').signal('done')
// @ts-expect-error: the value has another type
await system.workflow(cart, 'a').ask('add', 1)

const cron = '0 3 * * *'
workflow('months', {
  async run(input: { month: number }) {
    // @ts-expect-error: the input has another type
    if (input.month > 1) await this.continueAsNew(input.month + 1)
    // @ts-expect-error: the input is missing
    if (input.month > 2) await this.continueAsNew()
    return this.continueAsNew({ month: input.month + 1 })
  },
})
workflow('optional', {
  async run(month?: number) {
    return month === undefined ? this.continueAsNew(1) : this.continueAsNew()
  },
})
const waitForQuit = (run: WorkflowContext): Promise<unknown> => run.receive('quit')
workflow('helped', {
  async run(month: number) {
    await waitForQuit(this)
    return this.continueAsNew(month + 1)
  },
})
workflow('named', {
  async run(this: WorkflowContext<{ quit: boolean }, number>, month: number) {
    // @ts-expect-error: the input has another type
    if (month > 1) await this.continueAsNew('1')
    return this.continueAsNew(month + 1)
  },
})
const region = async (input: { region: string; day?: number }): Promise<string> => input.region
workflow('given', { schedule: { cron, input: { region: 'eu' } }, run: region })
// @ts-expect-error: the input is missing
workflow('missing', { schedule: { cron }, run: region })
// @ts-expect-error: the input has another type
workflow('other', { schedule: { cron, input: 5 }, run: region })
// @ts-expect-error: the input lacks a field
workflow('partly', { schedule: { cron, input: {} }, run: region })
workflow('partly', {
  // @ts-expect-error: the input lacks a field
  schedule: { cron, input: { day: 1 } },
  async run(input: { region: string; day: number }) {
    return this.id + input.region
  },
})
workflow('wide', {
  schedule: { cron, input: { region: 'eu' } },
  async run(input: { region: string; day?: number }) {
    return this.continueAsNew({ ...input, day: 2 })
  },
})
workflow('union', {
  schedule: { cron, input: 'eu' },
  async run(input: 'eu' | 'us') {
    return this.continueAsNew(input === 'eu' ? 'us' : 'eu')
  },
})
workflow('inferred', {
  schedule: { cron, input: 5 },
  async run(input) {
    expectTypeOf(input).toEqualTypeOf<number>()
  },
})
// @ts-expect-error: a signal gives no input
workflow('digest', { startOn: ['event'], run: region })
workflow('digest', {
  startOn: ['event'],
  async run(this: WorkflowContext<{ event: string }>) {
    return await this.receive('event')
  },
})

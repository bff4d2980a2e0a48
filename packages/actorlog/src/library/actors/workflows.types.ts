// The types that workflows infer; this file is only compiled.
import { expectTypeOf } from 'expect-type'
import { entity, type System, type WorkflowContext, workflow } from './index.ts'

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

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

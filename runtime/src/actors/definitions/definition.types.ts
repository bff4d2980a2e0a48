// The types that `actor` infers; this file is only compiled.
import { expectTypeOf } from 'expect-type'
import {
  type ActorDefinition,
  actor,
  isPool,
  PlainSystem,
  type PoolRef,
  type Ref,
  type RefOf,
} from '../index.ts'

const counter = actor('counter', {
  module: import.meta.url,
  state: () => ({ n: 0n }),
  on: {
    add: (s, by: bigint) => {
      s.n += by
    },
    get: async (s) => s.n,
    later(s, by: bigint) {
      expectTypeOf(s).toEqualTypeOf<{ n: bigint }>()
      this.after('1s', 'add', by)
      void this.self.tell.add(by)
      // @ts-expect-error an actor without a journal has no events
      this.persist({ by })
    },
  },
  start(s) {
    expectTypeOf(s.n).toEqualTypeOf<bigint>()
    this.every('1s', 'add', 1n)
  },
})

const cart = actor('cart', {
  state: async (input: { owner: string }, context) => ({ ...input, id: context.id }),
  on: {
    owner: (s) => s.owner,
    read: (_, from: RefOf<typeof counter>) => from.ask.get(),
    child(_, id: string) {
      return this.spawn(counter, id)
    },
  },
})

const stateless = actor('stateless', { on: { double: (_, n: number) => n * 2 } })

export async function checkPlainModule(system: PlainSystem, url: URL): Promise<void> {
  const pool = await system.pool<typeof import('../fixtures/functions.ts')>(url, { size: 2 })
  expectTypeOf(pool.ask.add).toEqualTypeOf<(a: number, b: number) => Promise<number>>()
  expectTypeOf(pool.ask.worker).toEqualTypeOf<() => Promise<number>>()
  expectTypeOf<keyof typeof pool.ask>().toEqualTypeOf<'add' | 'default' | 'refuse' | 'worker'>()
  const single = await system.pool<(size: number) => string>(url)
  expectTypeOf(single.ask.default).toEqualTypeOf<(size: number) => Promise<string>>()
  expectTypeOf((await system.pool(url)).ask).toBeAny()
}

export async function check(): Promise<void> {
  await using system = await PlainSystem.start({ workers: 2 })
  const ref = await system.spawn(counter, 'cart-42')
  expectTypeOf(ref).toEqualTypeOf<RefOf<typeof counter>>()
  expectTypeOf(ref.ask.get()).toEqualTypeOf<Promise<bigint>>()
  expectTypeOf(ref.with({ timeout: '1s' }).ask.add(1n)).toEqualTypeOf<Promise<void>>()
  expectTypeOf(ref.tell.get()).toEqualTypeOf<Promise<void>>()
  expectTypeOf(system.lookup(counter, 'x')).toEqualTypeOf<typeof ref | undefined>()
  // @ts-expect-error a string is no bigint
  ref.tell.add('2')
  // @ts-expect-error an argument is missing
  ref.tell.add()
  // @ts-expect-error no such message
  ref.ask.total()
  // @ts-expect-error the state needs an input
  await system.spawn(cart, 'a')
  // @ts-expect-error of another type
  await system.spawn(cart, 'a', { input: { owner: 1 } })
  const owned = await system.spawn(cart, 'a', { input: { owner: 'ada' } })
  expectTypeOf(owned.ask.read(ref)).toEqualTypeOf<Promise<bigint>>()
  expectTypeOf(await owned.ask.child('c')).toEqualTypeOf<typeof ref>()
  // @ts-expect-error a ref of another actor
  owned.ask.read(owned)
  const pool = await system.pool(stateless, 'p')
  expectTypeOf(pool.ask.double(2)).toEqualTypeOf<Promise<number>>()
  const any: Ref = ref
  await system.stop(any)
  await system.stop(ref)
}

const strict = actor('strict', {
  strict: true,
  state: () => ({ n: 0 }),
  on: {
    add: (s, by: number) => s.n + by,
    timer() {
      return this.after('1s', 'add', 1)
    },
    wait(s) {
      return s.n === 0 ? this.stash() : this.defer<string>((reply) => reply.resolve('done'))
    },
    async *items(_, count: number) {
      yield count
    },
    mistakes() {
      expectTypeOf(this.self.ask.add(1)).toEqualTypeOf<Promise<number>>()
      // @ts-expect-error no such message
      void this.self.tell.sum(1)
      // @ts-expect-error a string is no number
      this.after('1s', 'add', '1')
    },
  },
  start() {
    this.every('1s', 'add', 1)
    // @ts-expect-error no such message
    this.every('1s', 'sum')
  },
})

const returning = actor('returning', {
  strict: true,
  on: {
    ring: (_, times: number) => times,
    async again(_, times: number): Promise<void> {
      return await this.self.tell.ring(times)
    },
  },
  start() {
    return this.self.tell.ring(1)
  },
})
expectTypeOf<RefOf<typeof returning>['ask']['ring']>().returns.resolves.toBeNumber()

// A hook that comes first must not cost the handlers their types.
const hookFirst = actor('first', {
  start() {
    this.after('1s', 'ring')
  },
  on: {
    ring(_, message: string) {
      void this.self.tell[message]()
      return this.id
    },
  },
})
const strictHookFirst = actor('first', {
  strict: true,
  start() {
    // @ts-expect-error no such message
    this.after('1s', 'rang')
  },
  on: { ring: (_, times: number) => times },
})

export async function checkLater<Value>(system: PlainSystem, value: Value): Promise<Value> {
  const { ask } = await system.spawn(strict, 'a')
  expectTypeOf(ask.wait()).toEqualTypeOf<Promise<string>>()
  for await (const item of ask.items(1)) expectTypeOf(item).toEqualTypeOf<number>()
  expectTypeOf(await (await system.spawn(hookFirst, 'a')).ask.ring('a')).toEqualTypeOf<string>()
  expectTypeOf(await (await system.spawn(strictHookFirst, 'a')).ask.ring(1)).toEqualTypeOf<number>()
  const generic = await system.spawn(actor('generic', { on: { get: () => value } }), 'a')
  return await generic.ask.get()
}

/** In generic code, an ask is a plain promise. */
export async function genericReply<Value>(ref: Ref<{ get(): Value }>): Promise<Value> {
  const fake: typeof ref.ask = { get: async () => await ref.ask.get() }
  return fake.get()
}

export async function checkLookup(system: PlainSystem): Promise<Pick<PlainSystem, 'lookup'>> {
  let found = system.lookup(stateless, 'p')
  // @ts-expect-error it may be a single actor
  found?.route(1)
  if (isPool(found)) {
    expectTypeOf(found).toExtend<PoolRef<{ double(n: number): number }>>()
    expectTypeOf(found.route(1).ask.double(2)).toEqualTypeOf<Promise<number>>()
    expectTypeOf(found.broadcast.ask.double(2)).toEqualTypeOf<Promise<number[]>>()
  } else expectTypeOf(found).toEqualTypeOf<RefOf<typeof stateless> | undefined>()
  found = await system.spawn(stateless, 'a')
  // An overload of `lookup` for pools would refuse this wrapper.
  return { lookup: (definition, id) => system.lookup(definition, id) }
}

// Two actors that name each other's refs. One declares its messages, and those of the other are inferred.
interface Guest {
  enter(place: RefOf<typeof hall>): number
  hear(line: string): void
}

const hall = actor('hall', {
  strict: true,
  state: () => ({ guests: new Set<RefOf<typeof guest>>() }),
  on: {
    join: ({ guests }, who: RefOf<typeof guest>) => guests.add(who).size,
    invite(_, who: RefOf<typeof guest>) {
      void who.tell.enter(this.self)
      // @ts-expect-error a number is no line
      void who.tell.hear(1)
      // @ts-expect-error a guest is no hall
      void who.tell.enter(who)
    },
  },
})

const guest: ActorDefinition<Guest, { home: RefOf<typeof hall> }> = actor('guest', {
  strict: true,
  state: (input: { home: RefOf<typeof hall> }) => ({ ...input }),
  on: {
    async enter(_, place: RefOf<typeof hall>) {
      // @ts-expect-error no such message
      void place.tell.leave(this.self)
      // @ts-expect-error a hall is no guest
      void place.tell.join(place)
      return await place.ask.join(this.self)
    },
    hear: (_, _line: string) => {},
  },
})
expectTypeOf<RefOf<typeof hall>['ask']['join']>().returns.resolves.toBeNumber()

// @ts-expect-error a declared message has no handler
export const incomplete: ActorDefinition<{ hear(): void }> = actor('guest', { on: {} })
// @ts-expect-error the handler takes another type than is declared
export const mistaken: ActorDefinition<{ hear(line: string): void }> = actor('guest', {
  on: { hear: (_, _line: number) => {} },
})

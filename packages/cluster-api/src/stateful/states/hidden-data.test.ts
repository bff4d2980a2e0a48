// No durable kind stores an argument without some of its data, or gives a dictionary a prototype.
// biome-ignore-all lint/suspicious/noExplicitAny: one loop calls every kind.

import { actor, entity, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'

class Money {
  readonly #cents = 5
  get cents() {
    return this.#cents
  }
}

class Deposit {
  cents = 5
  readonly #madeAt = new Date()
  toString() {
    return `made at ${this.#madeAt}`
  }
}

class Computed {
  cents = 5
  get euros() {
    return this.cents / 100
  }
}

class Cache extends Map {
  limit = 5
}

class Lot {
  cents = 5
  add() {}
}

const inheriting = () => Object.assign(Object.create({ cents: 5 }), { id: 1 })
const withLosses = (): [value: object, loss: string][] => [
  [new Cache(), "its field 'limit'"],
  [new Computed(), "its getter 'euros'"],
  [new (class extends Computed {})(), "its getter 'euros'"],
  [inheriting(), "the field 'cents' of its prototype"],
]

const state = () => ({ cents: 100 })
const apply = (it: any, [money]: any) => {
  it.cents += money.cents
}
const on = {
  credit(it: any, amounts: unknown) {
    apply(it, amounts)
    return it.cents
  },
  later(this: any) {
    this.after('1h', 'credit', [new Money()])
  },
  withLoss: (_: unknown, at: number) => withLosses()[at],
  quote: () => new Deposit(),
  optional: (_: unknown, price: unknown = null) => price,
  persist(this: any) {
    this.persist([new Money()])
  },
}

t.test('an argument that would lose data is refused', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  await using system = await System.start({ workers: 0, cluster })
  system.watch(() => {})
  const account = entity('account', { partitions: 1, state, on })
  const credit = workflow('credit', { partitions: 1, run: async (_: unknown) => {} })
  for (const each of [account, credit]) await system.run(each)
  const durable: any = actor('durable', { journal: 'j', state, on })
  const refs: any[] = [system.entity(account, 'a'), await system.spawn(durable, 'a')]
  const refused = { code: 'ACTOR_NOT_ENCODABLE', outcome: 'not-written' }
  t.capture(process, 'emitWarning')
  // No actor can be sent this, and that refusal has no outcome.
  const search = { cents: 5, query: new URLSearchParams('a=1') }
  for (const ref of refs)
    await t.rejects(async () => ref.ask.credit([search]), { code: refused.code })
  const partly = [new Deposit(), ...withLosses().map(([value]) => value)]
  for (const money of [new Money(), { price: new Money() }, new Set([new Money()]), ...partly]) {
    for (const ref of refs) await t.rejects(async () => ref.ask.credit([money]), refused)
    for (const ref of refs) await t.rejects(async () => ref.tell.credit([money]), refused)
    await t.rejects(async () => system.workflow(credit, 'a').start(money), refused)
    await t.rejects(system.spawn(durable, 'b', { input: money }), refused)
  }
  const events = await system.spawn(actor('events', { journal: 'j', state, apply, on }), 'a')
  await t.rejects(events.ask.persist(), /The event holds an instance of Money/)
  for (const ref of refs) {
    await t.rejects(ref.ask.later(), /The timer 'credit' holds an instance of Money/)
    t.equal(await ref.ask.credit([new Lot()]), 105)
    t.equal(await ref.ask.credit([Object.freeze(new (class extends Lot {})())]), 110)
    await t.rejects(async () => ref.ask.optional(new Deposit()), refused)
    t.match(await ref.ask.optional(new RangeError('late')), { message: 'late' })
  }
  for (const [at, [, loss]] of withLosses().entries())
    await t.rejects(refs[0].ask.withLoss(at), new RegExp(`without ${loss}`))
  await t.rejects(refs[0].ask.quote(), /Deposit, which would come back without its private data/)
})

t.test('a dictionary without a prototype stays one', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  const state = () => ({ counts: Object.create(null), given: null })
  const on = {
    add: ({ counts }: any, word: string) => (counts[word] = (counts[word] ?? 0) + 1),
    keep: (it: any, given: unknown) => void Object.assign(it, { given }),
    prototypes: (it: any) => [it.counts, it.given].map(Object.getPrototypeOf),
  }
  const words = entity('words', { partitions: 1, state, on })
  const durable: any = actor('durable', { journal: 'j', state, on })
  for (const round of [1, 2]) {
    await using system = await System.start({ workers: 0, cluster })
    await system.run(words)
    for (const { ask } of [system.entity(words, 'a'), await system.spawn(durable, 'a')] as any[]) {
      if (round === 1) await ask.keep(Object.create(null))
      for (const word of ['constructor', '__proto__']) t.equal(await ask.add(word), round)
      t.strictSame(await ask.prototypes(), [null, null])
    }
  }
})

// What leaves a durable actor with its commit, and what its callers are told when there is none.

import { rejects } from 'node:assert/strict'
import {
  type ActorDefinition,
  type ActorEvent,
  isAboutSpeed,
  type Ref,
} from '@actorlog/runtime/actors'
import { actor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'

const cluster = await Cluster.start()
const system = await System.start({ workers: 0, cluster })
const events: ActorEvent[] = []
system.watch((event) => isAboutSpeed(event) || events.push(event))
t.teardown(async () => {
  await system.close()
  await cluster.close()
})

const starts = new Map<string, number>()
let later: (() => void) | undefined

const account: ActorDefinition = actor('account', {
  journal: 'accounts',
  state: () => ({ n: 100 }),
  apply: (s, by: number) => {
    s.n += by
  },
  start() {
    starts.set(this.id, (starts.get(this.id) ?? 0) + 1)
  },
  on: {
    get: (s) => s.n,
    credit(_, n: number) {
      this.persist(n)
    },
    transfer(s, to: Ref, n: number) {
      to.tell.credit(n)
      if (n > s.n) throw new Error('no funds')
      this.persist(-n)
    },
    async transferSlowly(_, to: Ref, n: number) {
      this.persist(-n)
      await to.ask.get()
      await to.tell.credit(n)
    },
    scribble(s) {
      s.n = 0
      throw new Error('scribbled')
    },
    creditLater(_, n: number) {
      later = () => this.persist(n)
    },
  },
})

function spawn(...ids: string[]): Promise<Ref[]> {
  events.length = 0
  return Promise.all(ids.map((id) => system.spawn(account, id)))
}

const deadLetters = () => events.flatMap((each) => (each.type === 'deadLetter' ? each.reason : []))

for (const message of ['transfer', 'transferSlowly']) {
  t.test(`the tell of '${message}' leaves with its commit, or not at all`, async (t) => {
    const [ada, bob] = (await spawn(`ada-${message}`, `bob-${message}`)) as [Ref, Ref]
    await cluster.chaos.respond('Produce', { error: 'INVALID_RECORD', times: 1 })
    await rejects(ada.ask[message](bob, 30), { code: 'ACTOR_FAILED', outcome: 'not-written' })
    t.same([await ada.ask.get(), await bob.ask.get()], [100, 100])
    t.same(deadLetters(), ['not-committed'])
    await ada.ask[message](bob, 30)
    t.same([await ada.ask.get(), await bob.ask.get()], [70, 130])
  })
}

t.test('a commit in doubt is found or written again, and its tells leave once', async (t) => {
  const [ada, bob] = (await spawn('cy', 'dee')) as [Ref, Ref]
  // The producer repeats the commit as it closes, so only the second error keeps it from being committed.
  for (const times of [1, 2]) {
    await cluster.chaos.respond('EndTxn', { error: 'UNKNOWN_SERVER_ERROR', times })
    await ada.ask.transfer(bob, 30)
  }
  await system.stop(ada)
  const again = await system.spawn(account, 'cy')
  t.same([await again.ask.get(), await bob.ask.get(), deadLetters()], [40, 160, []])
})

t.test(
  'a commit that stays in doubt is called unknown, and its tells follow recovery',
  async (t) => {
    const [ada, bob] = (await spawn('cyd', 'del')) as [Ref, Ref]
    await cluster.chaos.respond('EndTxn', { error: 'UNKNOWN_SERVER_ERROR', times: 2 })
    const error = 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
    await cluster.chaos.respond('InitProducerId', { error, times: 1 })
    await rejects(ada.ask.transfer(bob, 30), { outcome: 'unknown', message: /unknown whether/ })
    t.same([await ada.ask.get(), await bob.ask.get(), deadLetters()], [100, 100, ['not-committed']])
  },
)

t.test('a refusal before any change costs no restart', async (t) => {
  const [ada, bob] = (await spawn('eve', 'fay')) as [Ref, Ref]
  ada.tell.credit(1)
  for (let i = 0; i < 3; i++) await rejects(ada.ask.transfer(bob, 500), { message: /no funds/ })
  t.same([await ada.ask.get(), await bob.ask.get(), starts.get('eve')], [101, 100, 1])
  await rejects(ada.ask.scribble(), { message: /scribbled/ })
  t.same([await ada.ask.get(), starts.get('eve')], [101, 2], 'a change without an event does')

  let count = 0
  const whole = actor('whole', {
    journal: 'accounts',
    state: () => ({ n: 0 }),
    start: () => count++,
    on: {
      get: (s) => s.n,
      refuse(s, n: number) {
        s.n += n
        throw new Error('no')
      },
    },
  })
  const ref = await system.spawn(whole, 'w')
  await rejects(ref.ask.refuse(0))
  t.same([await ref.ask.get(), count], [0, 1], 'without apply too')
  await rejects(ref.ask.refuse(1))
  t.same([await ref.ask.get(), count], [0, 2])
})

t.test('a refusal is not given for a change that then fails to commit', async () => {
  const [ada, bob] = (await spawn('gus', 'hal')) as [Ref, Ref]
  await cluster.chaos.respond('Produce', { error: 'INVALID_RECORD', times: 1 })
  const asks = [ada.ask.transfer(bob, 100), ada.ask.transfer(bob, 100)]
  await Promise.all(asks.map((ask) => rejects(ask, { outcome: 'not-written' })))
})

t.test('events of the stop hook and of a callback are written', async (t) => {
  const meter = actor('meter', {
    journal: 'accounts',
    state: () => ({ n: 0 }),
    apply: (s, n: number) => {
      s.n += n
    },
    stop() {
      this.persist(5)
    },
    on: { get: (s) => s.n },
  })
  await system.stop(await system.spawn(meter, 'm'))
  t.equal(await (await system.spawn(meter, 'm')).ask.get(), 5)

  const [ref] = (await spawn('ida')) as [Ref]
  await ref.ask.creditLater(7)
  later?.()
  await system.stop(ref)
  t.equal(await (await system.spawn(account, 'ida')).ask.get(), 107)
})

t.test('close delivers the tells that wait for a commit', async (t) => {
  const closing = await System.start({ workers: 0, cluster })
  const [ada, bob] = await Promise.all(['jo', 'kim'].map((id) => closing.spawn(account, id)))
  ada?.tell.transfer(bob, 30)
  await closing.close({ timeout: '30s' })
  t.same(await Promise.all((await spawn('jo', 'kim')).map((ref) => ref.ask.get())), [70, 130])
})

for (const end of ['stop', 'kill'] as const)
  t.test(`'terminated' follows the tells that leave with the last commit: ${end}`, async (t) => {
    const payer = actor(`payer-${end}`, {
      journal: `payers-${end}`,
      state: () => ({ paid: 0 }),
      on: {
        pay(s, to: Ref) {
          for (; s.paid < 3000; s.paid++) void to.tell.credit()
          if (end === 'stop') this.stop()
          else void system.stop(this.self, { timeout: 0 })
        },
      },
    })
    const ref = await system.spawn(payer, 'p')
    const creditsAtEnd = new Promise((resolve) => {
      const payee = actor(`payee-${end}`, {
        state: () => ({ credits: 0 }),
        start() {
          this.watch(ref)
          void ref.tell.pay(this.self)
        },
        on: { credit: (s) => s.credits++ },
        terminated: ({ credits }) => resolve(credits),
      })
      void system.spawn(payee, 'p')
    })
    t.equal(await creditsAtEnd, 3000)
  })

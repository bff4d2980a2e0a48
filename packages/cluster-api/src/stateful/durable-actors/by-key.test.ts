// Durable actors that are reached by key, that publish, or that are children on other threads.
import { eventually } from '@actorlog/assert/eventually'
import { actor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { auditor, ledger, office, payments } from '../fixtures/ledgers.ts'

const cluster = await Cluster.start()
const system = await System.start({ workers: 2, cluster })
const events: string[] = []
system.watch((event) => events.push(event.type === 'deadLetter' ? event.reason : event.type))
t.teardown(async () => {
  await system.close()
  await cluster.close()
})
const allStopped = (of: System) =>
  eventually(async () => (await of.inspect({ name: 'ledger' })).actors.length === 0)

t.test('a state outlasts idle stops, and only what is committed is published', async (t) => {
  const heard: number[] = []
  const listener = actor('listener', {
    start() {
      this.subscribe(payments)
    },
    on: { paid: (_, balance: number) => heard.push(balance) },
  })
  await using _ = await system.spawn(listener, 'a', { worker: 0 })
  const ada = system.actor(ledger, 'ada')
  t.equal(await ada.ask.pay(5), 5)
  await t.rejects(ada.ask.pay(-1), /no refunds/)
  await t.rejects(ada.ask.refuseToSubscribe(), /no/)
  await allStopped(system)
  t.equal(await ada.ask.pay(2), 7)
  await eventually(() => heard.length === 2)
  t.same([heard, events.splice(0)], [[5, 7], ['not-committed']])
})

t.test('a key that another system has claimed does not start again', async (t) => {
  const old = system.actor(ledger, 'bob')
  await old.ask.pay(1)
  await allStopped(system)
  await using other = await System.start({ workers: 0, cluster })
  t.equal(await other.actor(ledger, 'bob').ask.pay(1), 2)
  await t.rejects(old.ask.pay(100), { code: 'ACTOR_FENCED' })
  for (const worker of [1, 2]) await system.killWorker(worker)
  await eventually(() => events.filter((type) => type === 'workerRestarted').length === 2)
  await t.rejects(old.ask.pay(100), { code: 'ACTOR_FENCED', message: /does not start it again/ })
  t.equal(await other.actor(ledger, 'bob').ask.pay(1), 3)
})

t.test('a child has the same journal on each thread', async (t) => {
  const ref = await system.spawn(office, 'a', { worker: 1 })
  const balances = []
  for (const worker of [1, 2, 0, 2, 1]) balances.push(await ref.ask.pay(worker))
  t.same(balances, [1, 2, 3, 4, 5])
})

t.test('a durable definition is either spawned or reached by key', async (t) => {
  const taken = { code: 'ACTOR_NAME_TAKEN' }
  await t.rejects(system.spawn(ledger, 'ada'), taken)
  await using other = await System.start({ workers: 1, cluster })
  const spawned = await other.spawn(ledger, 'cy')
  t.throws(() => other.actor(ledger, 'dee'), taken)
  await t.rejects(other.actor(office, 'a').ask.payByKey('cy'), { cause: taken })
  t.equal(await spawned.ask.pay(1), 1)
})

t.test("another actor's ACTOR_FENCED fences no key", async (t) => {
  const ref = system.actor(auditor, 'a')
  await t.rejects(ref.ask.audit('bob'), { cause: { code: 'ACTOR_FENCED' } })
  t.equal(await ref.ask.audit('ada'), 7)
})

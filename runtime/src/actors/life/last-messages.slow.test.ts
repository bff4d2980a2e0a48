// The news of a stop or a restart comes behind all that the actor had sent.
import t from 'tap'
import { counter, type Errand, sender } from '../fixtures/senders.ts'
import { actor, PlainSystem } from '../index.ts'

t.setTimeout(300_000)

const ENDS: Record<string, Omit<Errand, 'to'>> = {
  'a stop': { count: 3000, end: 'stop' },
  'a failure': { count: 3000, end: 'throw' },
  'large messages': { count: 20, end: 'stop', sizeBytes: 300_000 },
  'the hook of a stop': { count: 3000, end: 'stop', isInHook: true },
  'the hook of a failure': { count: 3, end: 'throw', isInHook: true },
}

for (const [workers, from, at] of [
  [0, 0, 0],
  [1, 1, 1],
  [1, 1, 0],
  [1, 0, 1],
  [2, 1, 2],
] as const)
  t.test(`from thread ${from} to thread ${at}, with ${workers} workers`, async (t) => {
    await using system = await PlainSystem.start({ workers })
    system.watch(() => {})
    let id = 0
    const spawnCounter = () =>
      system.spawn(counter, `${id++}`, { worker: at, mailbox: { capacity: 8 } })

    for (const [name, errand] of Object.entries(ENDS)) {
      for (const restarts of errand.end === 'throw' ? [false, true] : [false]) {
        const to = await spawnCounter()
        const supervise = restarts ? 'restart' : 'stop'
        const ref = await system.spawn(sender, `${id++}`, { worker: from, supervise })
        await to.ask.follow(ref, restarts)
        void ref.tell.run({ ...errand, to })
        t.same(await to.ask.heard(1), [errand.count], `${name}, restarts: ${restarts}`)
      }
      const to = await spawnCounter()
      const ref = await system.spawn(sender, `${id++}`, { worker: from, supervise: 'stop' })
      void ref.tell.run({ ...errand, to })
      await system.terminated(ref)
      t.equal(await to.ask.results(), errand.count, `${name}, system.terminated`)
    }

    const parent = await spawnCounter()
    await parent.ask.runChildren(3000)
    const heard = (await parent.ask.heard(3000)) as number[]
    t.ok(
      heard.every((results, earlier) => results > earlier),
      'many children',
    )

    const to = await spawnCounter()
    const pool = await system.pool(sender, 'pool', { size: 3 })
    await to.ask.follow(pool)
    void pool.broadcast.tell.run({ to, count: 1000, end: 'stop' })
    t.same(await to.ask.heard(1), [3000], 'the members of a pool')
  })

t.test('a full mailbox holds up no news, and still holds back its senders', async (t) => {
  await using system = await PlainSystem.start({ workers: 0 })
  const ref = await system.spawn(sender, 's')
  let accepted = 0
  const waiter = actor('waiter', {
    mailbox: { capacity: 1 },
    on: { wait: () => system.terminated(ref).then(() => accepted), result() {} },
  })
  const to = await system.spawn(waiter, 'w')
  const acceptedAtNews = to.ask.wait()
  const told = [1, 2, 3].map(() => to.tell.result().then(() => accepted++))
  void ref.tell.run({ to, count: 5, end: 'stop' })
  t.equal(await acceptedAtNews, 0)
  t.same(await Promise.all(told), [0, 1, 2])
})

// What a program learns when a thread dies while its actors have messages for each other.
import { PlainSystem } from '@actorlog/runtime/actors'
import t from 'tap'
import { collectEvents, outcomeOf } from './fixtures/placements-suite.ts'
import { subject } from './fixtures/subject.ts'
import { observer } from './fixtures/thread-log.ts'

t.test('workerDied counts the local messages that were unfinished', async (t) => {
  const system = await PlainSystem.start({ workers: 1 })
  t.teardown(() => system.close())
  const events = collectEvents(system)
  const { take } = (await system.spawn(observer, 'observer')).ask
  const a = await system.spawn(subject, 'a')
  const b = await system.spawn(subject, 'b', { mailbox: { capacity: 3 } })
  const adds = Array(5).fill(['add', 1])
  const death = (unfinished: number): object[] => [
    { type: 'workerDied', worker: 1, actors: 3, unfinished },
    { type: 'workerRestarted', worker: 1 },
  ]

  await a.ask.tellAll(b, [...adds, ['logWhenReady'], ['hold', 'never'], ...adds])
  const asked = outcomeOf(a.ask.askOther(b, 'sum'))
  await take(1)
  // A finished message may count until the next turn of its thread.
  await take(0)
  await take(0)
  await system.killWorker(1)
  t.match(
    await events(2),
    death(8),
    'a stashed tell, a running tell, five waiting tells and an ask',
  )
  t.equal(await asked, 'ACTOR_DEAD unknown')
  t.strictSame(await b.ask.sum(), { value: 0 })

  t.equal(await a.ask.tellAll(b, [['exit'], ...adds]), 0, 'the answer has left before the death')
  t.match(await events(2), death(6), 'a death in the same time slice as the sends')
  t.strictSame(await b.ask.sum(), { value: 0 })

  await a.ask.tellAll(b, adds)
  t.strictSame(await a.ask.askOther(b, 'sum'), { value: 5 })
  await system.killWorker(1)
  t.match(await events(2), death(0), 'finished messages do not count')
})

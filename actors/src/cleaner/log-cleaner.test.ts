// The retention round: when it starts, its order, and that no replica can block it.
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import type { ActorRef } from '@actorlog/runtime'
import { ActorKit } from '@actorlog/runtime/testing'
import t from 'tap'
import { LogCleanerActor } from './log-cleaner.ts'

const FIRST = 30_000
const INTERVAL = 300_000

function cleaner() {
  const partitions = new Map<string, ActorRef<never>>()
  const actor = new LogCleanerActor({
    view: { partitions, settings: new BrokerSettings(NO_LAYERS) } as never,
    log: () => {},
  })
  return { partitions, kit: new ActorKit(actor as never) }
}

t.test('replicas are cleaned one at a time, followed by a pause', async (t) => {
  const { partitions, kit } = cleaner()
  const [one, two] = [kit.probe(), kit.probe()]
  partitions.set('a', one as never).set('b', two as never)
  kit.advance(FIRST - 1)
  t.equal(kit.asked.length, 0)
  kit.advance(1)
  t.match(kit.asked, [{ to: one, message: { type: 'retain', expiresProducers: false } }])
  const [first] = kit.asked
  kit.takeEffects()
  kit.advance(INTERVAL)
  t.equal(kit.asked.length, 0, 'while one is busy')
  kit.answer(first as never, { logStartOffset: 0 })
  t.match(kit.asked, [{ to: two }])
  const [second] = kit.asked
  kit.takeEffects()
  kit.failAsk(second as never, 'deadline')
  t.equal(kit.asked.length, 0)
  kit.advance(INTERVAL)
  const again = { type: 'retain', expiresProducers: true }
  t.match(kit.asked, [{ to: one, message: again }], 'a silent replica is skipped')
})

t.test('a round without replicas is followed by the next one', async (t) => {
  const { partitions, kit } = cleaner()
  kit.advance(FIRST)
  partitions.set('a', kit.probe() as never)
  kit.advance(INTERVAL)
  t.equal(kit.asked.length, 1)
})

// Node fires timers in the order of their ends, so a busy machine does not change these results.
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { StopOrder } from './stop-order.ts'

async function eventsOf({ isUsed = false, isDeclared = true, declaredMs = 1000 }) {
  const events: string[] = []
  const roots = ['1', '2'].map((key) => ({ worker: 0, key, name: key, pool: undefined }))
  const order = new StopOrder(roots, {
    clock: { now: () => 0 } as never,
    async stop([target]) {
      events.push(`${target?.key} begins`)
      if (target?.key === '2') await delay(600)
      events.push(`${target?.key} ends`)
    },
    drain: async () => {},
    isOrderUsed: () => isUsed,
    cutOff: new Promise(() => {}),
  })
  await order.run(1000, isDeclared ? declaredMs : undefined)
  return events
}

t.test(
  'within a declared timeout, a slow hook keeps its turn only if the order is used',
  async (t) => {
    t.same(await eventsOf({ isUsed: false }), ['2 begins', '1 begins', '1 ends', '2 ends'])
    t.same(await eventsOf({ isUsed: true }), ['2 begins', '2 ends', '1 begins', '1 ends'])
  },
)

t.test('without a declared timeout, a slow hook keeps its turn', async (t) => {
  t.same(await eventsOf({ isDeclared: false }), ['2 begins', '2 ends', '1 begins', '1 ends'])
})

t.test('the time that messages have used does not shorten the turns', async (t) => {
  t.same(await eventsOf({ declaredMs: 4000 }), ['2 begins', '2 ends', '1 begins', '1 ends'])
})

// The end of `slow-service`.
import t from 'tap'
import { ServiceDelays } from './service-delays.ts'

t.test('healing passes the delayed responses in order, and cancels their timers', async (t) => {
  const timers = new Set<() => void>()
  const delays = new ServiceDelays({
    later(_, due) {
      timers.add(due)
      return () => void timers.delete(due)
    },
  })
  const rule = delays.of(() => ({ type: 'delay', ms: 3_600_000 }))
  const passed: string[] = []
  for (const response of ['first', 'second']) {
    const fate = rule({ service: 'DB', type: 'response', origin: () => ({}) })
    if (fate?.type === 'delay') fate.later?.(fate.ms, () => passed.push(response))
  }
  t.same([passed, timers.size], [[], 2])
  delays.release()
  t.same([passed, timers.size], [['first', 'second'], 0])
})

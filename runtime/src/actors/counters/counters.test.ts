// The slow calls that a view of a system shows.
import t from 'tap'
import { Counters } from './counters.ts'

t.test('each actor has its own slow calls, until a minute after the last', async (t) => {
  const counters = new Counters(() => {})
  const slow = (id: string, tookMs: number, at: number): void =>
    counters.countSlow('car', id, 'drive', tookMs, { now: () => at, timestamp: () => 1e6 + at })
  const shown = (now: number) =>
    counters
      .slowHandlers(now)
      .map((it) => [it.id, it.calls, it.longestMs, it.lastMs, it.lastAt - 1e6])
  slow('once', 900, 0)
  slow('always', 200, 1_000)
  slow('always', 150, 50_000)
  t.same(shown(59_000), [
    ['once', 1, 900, 900, 0],
    ['always', 2, 200, 150, 50_000],
  ])
  t.same(shown(60_000), [['always', 2, 200, 150, 50_000]])
  slow('once', 120, 110_000)
  t.same(shown(110_000), [['once', 1, 120, 120, 110_000]])
  for (let id = 0; id < 500; id++) slow(`${id}`, 101, 110_000)
  t.equal(shown(110_000).length, 100)
})

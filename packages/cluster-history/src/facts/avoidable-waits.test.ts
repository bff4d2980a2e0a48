// The sum of the waits that the timing 'fast' would have removed.
import t from 'tap'
import { avoidableWaitMs as ofCluster } from './avoidable-waits.ts'

const wait =
  (of: 'fetch' | 'group') =>
  (from: number, to: number, client = 'a') => ({ of, client, from, to })
const fetch = wait('fetch')
const group = wait('group')
const avoidableWaitMs = (brokers: ReturnType<typeof fetch>[][]) =>
  ofCluster(
    brokers.flatMap((waits, broker) => waits.map((it) => ({ ...it, broker }))),
    brokers.length,
  )

t.test('waits at the same time count once', async (t) => {
  t.equal(avoidableWaitMs([]), 0)
  t.equal(
    avoidableWaitMs([
      [group(0, 30), group(10, 40)],
      [group(35, 50), group(60, 70)],
    ]),
    60,
  )
  t.equal(avoidableWaitMs([[fetch(0, 5), fetch(2, 7), fetch(7, 9), group(8, 12)]]), 12)
})

t.test('a fetch counts only while its client waits at every broker', async (t) => {
  t.equal(avoidableWaitMs([[fetch(0, 5)], [fetch(1, 6)]]), 4)
  t.equal(avoidableWaitMs([[fetch(0, 5), fetch(0, 5)], []]), 0)
  t.equal(avoidableWaitMs([[fetch(0, 5)], [fetch(0, 5, 'b')]]), 0)
})

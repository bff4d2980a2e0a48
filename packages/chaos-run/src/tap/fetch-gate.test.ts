// A held fetch response counts only while its connection is open.
import t from 'tap'
import { FetchGate } from './fetch-gate.ts'

t.test('the response on a connection that has closed is neither held nor recorded', async (t) => {
  const gate = new FetchGate()
  const closed = new Set<number>()
  const recorded: number[] = []
  for (const partition of [0, 1])
    gate.keep(
      { topic: 'orders', partition, from: 0, to: 2, instance: undefined },
      () => !closed.has(partition),
      (isOpen) => isOpen && recorded.push(partition),
    )
  closed.add(0)
  t.match(gate.held, [{ partition: 1 }])
  t.equal(gate.held.length, 1)
  gate.release()
  t.same([recorded, gate.held], [[1], []])
})

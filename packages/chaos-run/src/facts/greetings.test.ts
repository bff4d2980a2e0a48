// Which topics only a start writes.
import t from 'tap'
import { ApplicationHistory } from '../tap/application-history.ts'
import { startOnlyTopics } from './greetings.ts'

/** The first process greets before its input. The other sends come during the faults. */
function topicsAfter(...sends: (readonly [instance: number, value: string])[]): string[] {
  let nowMs = 0
  const history = new ApplicationHistory({ now: () => ++nowMs })
  const send = (instance: number, value: string): void => {
    const records = [{ key: null, value: Buffer.from(value), headers: [], timestamp: 0, offset: 0 }]
    const batch = { topic: 'status', partition: 0, producerId: -1, isTransactional: false, records }
    const request = { request: nowMs, broker: 1, connection: 1, acks: -1 }
    history.observe({ type: 'produce', ...request, batches: [batch] }, { instance })
  }
  send(1, 'started at 1')
  history.note({ type: 'baseline' })
  history.observe({ type: 'fetched', request: 0, topic: 'orders', partition: 0, from: 0, to: 5 })
  history.note({ type: 'step' })
  for (const [instance, value] of sends) send(instance, value)
  return [...startOnlyTopics(history)]
}

t.test('each process may greet, and retry that send', async (t) => {
  t.same(topicsAfter([2, 'started at 2'], [2, 'started at 2'], [3, 'started at 3']), ['status'])
})

t.test('a topic that also gets later records is an output', async (t) => {
  t.same(topicsAfter([1, 'sum 17']), [])
  t.same(topicsAfter([2, 'started at 2'], [2, 'sum 17']), [])
})

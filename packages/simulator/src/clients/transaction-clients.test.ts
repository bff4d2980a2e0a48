// Clients of transactions that are closed while they wait leave no operation open, which V08 would take for unanswered.

import { History } from '@actorlog/simulator-checkers/history'
import t from 'tap'
import { CommittedReader } from './committed-reader.ts'
import { manualClient } from './manual-client.test.kit.ts'
import { TransactionalProducer } from './transactional-producer.ts'

const outcomes = ({ operations }: History) => operations.map(({ f, outcome }) => `${f} ${outcome}`)

function producing() {
  const [client, history] = [manualClient(), new History(() => 0)]
  const producer = new TransactionalProducer(client.parts, history, {
    ...{ workload: 'W1', topic: 'orders', transactionalId: 'id', isOldProtocol: false },
    nowUs: () => 0,
  })
  const values = [{ partition: 0, value: 'a' }]
  producer.run({
    ...{ ordinal: 0, values, mark: undefined, lateValue: undefined },
    ...{ ending: 'commit', thinkMs: 0 },
  })
  return { client, history, producer }
}

t.test('a producer that is closed during its init', async (t) => {
  const { history, producer } = producing()
  producer.close()
  t.same(outcomes(history), ['init info'])
})

t.test('a producer that is closed during a transaction, twice', async (t) => {
  const { client, history, producer } = producing()
  client.respond({ coordinators: [{ errorCode: 0, nodeId: 1 }] })
  client.respond({ errorCode: 0, producerId: 7, producerEpoch: 0 })
  t.same(outcomes(history), ['init ok', 'transaction open'])
  producer.close()
  producer.close()
  t.same(outcomes(history), ['init ok', 'transaction info'])
})

t.test('a reader that is closed during a read', async (t) => {
  const history = new History(() => 0)
  const options = { workload: 'W1', topic: 'orders', partitions: 1, transactionalIds: ['id'] }
  const reader = new CommittedReader(manualClient().parts, history, options)
  reader.look(0)
  reader.close()
  t.same(outcomes(history), ['committedRead info'])
})

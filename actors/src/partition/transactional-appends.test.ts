// The first batches of a producer that the log does not know yet are written in order, or not at all.
import { EMPTY_IMAGE } from '@actorlog/metadata'
import { encodeParts, errorOf } from '@actorlog/protocol'
import { addPartitionsToTxnApi } from '@actorlog/protocol/client'
import { BatchBuilder } from '@actorlog/records'
import t from 'tap'
import { TransactionalAppends } from './transactional-appends.ts'

const topic = { id: 'id', partitions: [{ leader: 1 }] }
const image = {
  ...EMPTY_IMAGE,
  topics: new Map([['id', topic]]),
  topicIds: new Map([['__transaction_state', 'id']]),
}

function leader(verifyOnly: boolean) {
  const events: string[] = []
  let held = 0
  const props = {
    view: { image, brokerId: 1, rooms: { brokerApi: 7 } },
    topicName: 'orders',
    index: 0,
    log: { producer: () => undefined },
  }
  const appends = new TransactionalAppends(
    props as never,
    ({ replyTo }) => void events.push(`${replyTo} written`),
  )
  const context = {
    arena: { blockOf: () => ({ retain: () => held++, release: () => held-- }) },
    ask: () => {},
    reply: (to: number, { errorCode }: { errorCode: number }) =>
      events.push(`${to} ${errorOf(errorCode).name}`),
  } as never
  return {
    events,
    held: () => held,
    resign: () => appends.resign(6, context),
    send(baseSequence: number): void {
      const builder = new BatchBuilder()
      builder.append(1, null, null)
      const records = builder.build({
        producerId: 4,
        producerEpoch: 0,
        baseSequence,
        transactional: true,
      })
      const transaction = { type: 'verify', transactionalId: 'a', verifyOnly }
      appends.append({ records, transaction, replyTo: baseSequence } as never, records, context)
    },
    answer(partitionErrorCode: number): void {
      const topicResults = [
        { name: 'orders', resultsByPartition: [{ partitionIndex: 0, partitionErrorCode }] },
      ]
      const response = {
        throttleTimeMs: 0,
        resultsByTransaction: [{ transactionalId: 'a', topicResults }],
      }
      const parts = encodeParts(
        addPartitionsToTxnApi.response,
        response,
        addPartitionsToTxnApi.latestStable,
      )
      appends.answered({ errorCode: 0, parts }, { asker: appends, producerId: 4 }, context)
    },
  }
}

for (const verifyOnly of [true, false]) {
  t.test(`a batch does not overtake one that could not be verified (${verifyOnly})`, async (t) => {
    const { events, send, answer, held } = leader(verifyOnly)
    for (const [sequence, errorCode] of [
      [0, 16],
      [1, 0],
      [0, 0],
    ] as const) {
      send(sequence)
      answer(errorCode)
    }
    t.same(events, ['0 NOT_COORDINATOR', '1 OUT_OF_ORDER_SEQUENCE_NUMBER', '0 written'])
    t.equal(held(), 0)
  })
}

t.test('held batches fail with the leadership, and free their memory', async (t) => {
  const { events, send, answer, resign, held } = leader(true)
  send(0)
  t.equal(held(), 1)
  resign()
  answer(0)
  t.same([events, held()], [['0 NOT_LEADER_OR_FOLLOWER'], 0])
})

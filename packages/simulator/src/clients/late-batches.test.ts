// Batches that reach the leader late.

import type { ClientParts } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import type { ProduceRequestInput } from '@actorlog/protocol/client'
import { RecordBatch } from '@actorlog/records'
import { sent } from '@actorlog/simulator-checkers/testing'
import t from 'tap'
import { LateBatches } from './late-batches.ts'

/** Late batches with a random source that returns `face`; `numbers` has id, epoch and first sequence of each batch. */
function made(face: number, end: unknown = { failure: 'unsent' }) {
  const due: (() => void)[] = []
  const numbers: number[][] = []
  const caller = {
    leaderOf: () => 1,
    call: (
      _leader: number,
      _api: unknown,
      body: (version: number) => ProduceRequestInput,
      _options: unknown,
      ended: (end: unknown) => void,
    ) => {
      const records = body(9).topicData?.[0]?.partitionData?.[0]?.records as Uint8Array
      const { producerId, producerEpoch, baseSequence } = RecordBatch
      numbers.push([producerId(records, 0), producerEpoch(records, 0), baseSequence(records, 0)])
      ended(end)
    },
  }
  const doors = {
    random: { next: () => 0, below: (count: number) => Math.min(face, count - 1) },
    timer: (_ms: number, run: () => void) => {
      due.push(run)
      return () => due.splice(due.indexOf(run), 1)
    },
  }
  const parts = { client: 1, doors, caller } as unknown as ClientParts
  const late = new LateBatches(parts, { codec: 'none', valueBytes: 10, requestMs: 1_000 })
  const pass = () => {
    for (const run of due.splice(0)) run()
  }
  return { late, pass, numbers }
}

t.test('an acknowledged batch is sent again, unchanged or with a wrong sequence', async (t) => {
  const identity = { producerId: 7, producerEpoch: 2, baseSequence: 5 }
  const numbersOf = (face: number) => {
    const { late, pass, numbers } = made(face)
    late.acknowledged(sent(0, 0, ['W1/0/0']), identity)
    t.same(numbers, [], 'not immediately')
    pass()
    return numbers
  }
  t.same(numbersOf(0), [[7, 2, 5]])
  t.same(numbersOf(1), [[7, 2, 1_000_005]])
  t.same(numbersOf(2), [[7, 3, 1_000_000]])
  t.same(numbersOf(3), [[7, 1, 0]])
})

t.test('a send is repeated unless the leader has rejected its late batch', async (t) => {
  const isRepeated = (end: unknown) => {
    const { late, pass } = made(1, end)
    const send = sent(0, 3, ['W1/0/0'])
    late.acknowledged(send, { producerId: 7, producerEpoch: 2, baseSequence: 5 })
    pass()
    return send.isRepeated
  }
  const answer = (errorCode: number, baseOffset: number) => {
    return { response: { responses: [{ partitionResponses: [{ errorCode, baseOffset }] }] } }
  }
  t.equal(isRepeated(answer(errorCodes.NONE, 9)), true)
  t.equal(isRepeated(answer(errorCodes.NONE, 3)), false, 'a duplicate')
  t.equal(isRepeated(answer(errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER, -1)), false)
  t.equal(isRepeated(answer(errorCodes.REQUEST_TIMED_OUT, -1)), true, 'perhaps')
  t.equal(isRepeated({ failure: 'disconnected' }), true, 'perhaps')
  t.equal(isRepeated({ failure: 'unsent' }), false)
})

t.test('a closed producer sends no late batches', async (t) => {
  const { late, pass, numbers } = made(0)
  late.acknowledged(sent(0, 0, ['W1/0/0']), { producerId: 7, producerEpoch: 0, baseSequence: 0 })
  late.close()
  pass()
  t.same(numbers, [])
})

// Appends that wait in a replica's mailbox together are written together.
import { errorCodes } from '@actorlog/protocol'
import { BatchBuilder } from '@actorlog/records'
import t from 'tap'
import { OTHER } from '../api/fixtures/small-cluster.ts'
import { ALONE, batch, FOLLOWED, LED, read, replica } from './partition.test.kit.ts'

/** A replica whose mailbox is never empty. */
function busy(...options: Parameters<typeof replica>) {
  const made = replica(...options)
  made.kit.mailboxSize = 1
  return made
}

function sequenced(baseSequence: number): Uint8Array {
  const builder = new BatchBuilder()
  builder.append(0, null, new Uint8Array(10))
  return builder.build({ producerId: 7, producerEpoch: 0, baseSequence })
}

t.test('one write, with the last append; each has its own outcome', async (t) => {
  const { kit, append, log, writes } = busy(ALONE)
  const damaged = batch().fill(9, 70, 80)
  const batches = [sequenced(0), damaged, sequenced(0), sequenced(5), sequenced(1)]
  const answers = batches.map((records) => append(-1, records))
  t.same([answers.flat().length, log.endOffset], [1, 0], 'only the damaged one is answered')
  kit.mailboxSize = 0
  answers.push(append(1))
  t.same(
    answers.flat().map(({ errorCode, baseOffset }) => [errorCode, baseOffset]),
    [
      [0, 0],
      [errorCodes.CORRUPT_MESSAGE, -1],
      [0, 0],
      [errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER, -1],
      [0, 1],
      [0, 2],
    ],
  )
  t.same([writes(), log.endOffset], [1, 3])
})

t.test('any other message finds them written; acks=all still waits for followers', async (t) => {
  const { kit, append } = busy(LED)
  const answers = [append(-1), append(-1)]
  t.match(kit.ask({ type: 'fetch', ...read(OTHER, 0) }).replies, [
    { sizeBytes: 2 * batch().length },
  ])
  t.same(answers, [[], []])
  kit.ask({ type: 'fetch', ...read(OTHER, 1) })
  t.match(answers[0], [{ errorCode: 0, baseOffset: 0 }])
  t.same(answers[1], [])
})

t.test('the end of the turn writes them, and so does a full group', async (t) => {
  const { kit, append, log } = busy(ALONE)
  for (let count = 0; count < 17; count++) append(1)
  t.equal(log.endOffset, 16)
  kit.endTurn()
  t.equal(log.endOffset, 17)
})

t.test('flush.messages: all are durable before any is answered', async (t) => {
  const { kit, append, log } = busy(ALONE, { 'flush.messages': '1' })
  const answers = [append(1), append(1)]
  kit.endTurn()
  t.same([answers.flat().length, log.recoveryPoint], [2, 2])
})

t.test('none is left without an answer', async (t) => {
  const codesOf = (made: ReturnType<typeof replica>, end: () => void): number[] => {
    const answers = [made.append(1), made.append(-1)]
    end()
    return answers.flat().map(({ errorCode }) => errorCode)
  }
  const { KAFKA_STORAGE_ERROR: STORAGE, NOT_LEADER_OR_FOLLOWER: NOT_LEADER } = errorCodes
  const [broken, follower, stopped] = [busy(ALONE), busy(FOLLOWED), busy(ALONE)]
  broken.breakDisk()
  t.same(
    codesOf(broken, () => broken.kit.endTurn()),
    [STORAGE, STORAGE],
  )
  t.equal(broken.failed.length, 1)
  t.same(
    codesOf(follower, () => follower.kit.endTurn()),
    [NOT_LEADER, NOT_LEADER],
  )
  t.same(
    codesOf(stopped, () => stopped.kit.signal({ type: 'stopping' })),
    [NOT_LEADER, NOT_LEADER],
  )
})

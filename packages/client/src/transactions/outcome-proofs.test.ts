// What a coordinator's state and a changelog prove of the transaction of producer 7 in epoch 5.
import t from 'tap'
import { outcomeAtCoordinator, outcomeInBatches } from './outcome-proofs.ts'

const TRANSACTION = { producerId: 7, producerEpoch: 5 }

/**
 * A word is a batch with its epoch: `t` in a transaction, `a` outside one, `C` and `A` markers. `E` is an emptied
 * marker, and `-` is compacted.
 */
function proved(log: string) {
  const batches = log.split(' ').flatMap((word, from) => {
    const marker = ({ C: 'commit', A: 'abort', E: 'emptied' } as const)[word.charAt(0)]
    const producer = { producerId: word.endsWith('x') ? 8 : 7, producerEpoch: Number(word[1]) }
    const isTransactional = word[0] !== 'a'
    return word === '-' ? [] : { ...producer, from, to: from + 1, isTransactional, marker }
  })
  return outcomeInBatches(TRANSACTION, batches)
}

t.test('the next marker after its batch decides', async (t) => {
  t.equal(proved('t4 C5 t5 C6 t6 A7'), 'commit')
  t.equal(proved('t4 C5 t5 A6 C8'), 'abort')
  t.equal(proved('- t5 t6 C7'), 'commit', 'that of the next transaction')
  t.equal(
    proved('- t5 C1x A5'),
    'abort',
    'one that was written later, and none of another producer',
  )
  t.equal(proved('t4 C5 t5'), undefined)
})

t.test('a missing batch proves an abort only where nothing is compacted', async (t) => {
  t.equal(proved('- t4 C5 C7'), 'abort')
  t.equal(proved('- t4 C5 a5 A6'), 'abort')
  t.equal(proved('t4 C5'), undefined, 'it may yet come')
  t.equal(proved('t4 C5 - C6'), 'commit')
  t.equal(proved('t4 C5 - - t6 C7'), undefined)
  t.equal(proved('t4 C5 - C5 C7'), undefined)
  t.equal(proved('- C5 C7'), undefined)
})

t.test('an epoch of several transactions proves nothing', async (t) => {
  t.equal(proved('t5 C5 t5 A6'), undefined)
  t.equal(proved('t5 C5 t5'), undefined)
})

t.test('a log that began after the transaction proves no abort', async (t) => {
  t.equal(proved('C9'), undefined)
  t.equal(proved('C1x C9'), undefined)
  t.equal(proved('C5 C7'), 'abort', 'the marker of the take-over came before it')
})

t.test('a marker that compaction has emptied proves nothing', async (t) => {
  for (const log of ['t5 E6 t6 C7', '- E6', 't4 C5 E6']) t.equal(proved(log), undefined, log)
  t.equal(proved('- E5 t5 C6'), 'commit')
})

t.test('a coordinator proves only its last transaction', async (t) => {
  const at = (state: string, producerEpoch: number, isNew = true, producerId = 7) =>
    outcomeAtCoordinator(TRANSACTION, { state, producerId, producerEpoch }, isNew)
  t.strictSame([at('CompleteCommit', 6), at('PrepareAbort', 6)], ['commit', 'abort'])
  for (const unknown of [at('CompleteCommit', 5), at('CompleteAbort', 7), at('Ongoing', 6)])
    t.equal(unknown, undefined)
  t.equal(at('CompleteCommit', 6, true, 8), undefined)
  t.equal(at('CompleteCommit', 5, false), 'commit')
  t.equal(at('CompleteAbort', 5, false), undefined)
  t.equal(at('CompleteCommit', 6, false), undefined)
})

// The cases of a processor's position that a cluster does not produce on request.
import t from 'tap'
import { type InputFacts, inputPosition, isProcessed } from './input-position.ts'

const input = { name: 'in', id: 'i1', partitions: 2 }
const stored = { ...input, changelogId: 'c1', leaderEpoch: 3 }
const facts: InputFacts = {
  group: 'p',
  owner: "the processor 'p'",
  hasState: true,
  input,
  changelog: { name: 'p-changelog', id: 'c1', partitions: 2 },
  offset: 7n,
  stored,
  groupOffsets: new Map(),
}

t.test('stale metadata does not reset a position a second time', async (t) => {
  const recreated = inputPosition({ ...facts, input: { ...input, id: 'i2' } })
  t.match(recreated, { from: 'earliest', resetFrom: 7n })
  t.equal(recreated.stored.leaderEpoch, undefined, 'the epochs of a new topic start again')
  t.throws(() => inputPosition({ ...facts, stored: recreated.stored }), /still describes/)
})

t.test('copies of both topics give a warning, and a lost changelog is refused', async (t) => {
  const copies = { input: { ...input, id: 'i2' }, changelog: { ...facts.changelog, id: 'c2' } }
  t.match(inputPosition({ ...facts, ...copies }), { from: 7n, warning: /copies/ })
  const groupOffsets = new Map([['in', 4n]])
  t.match(inputPosition({ ...facts, ...copies, groupOffsets }), { from: 4n, warning: /its group/ })
  t.equal(inputPosition({ ...facts, groupOffsets }).from, 7n, 'otherwise the changelog counts')
  const lost = { offset: undefined, stored: undefined, groupOffsets }
  t.throws(() => inputPosition({ ...facts, ...lost }), /would lack its states/)
  const unread = { ...lost, groupOffsets: new Map([['in', 0n]]) }
  t.equal(inputPosition({ ...facts, ...unread }).from, 'earliest')
})

t.test('records of a later leader at old offsets are new', async (t) => {
  const position = { offset: 7n, input: stored }
  t.ok(isProcessed({ offset: 6n, leaderEpoch: 3 }, position))
  t.notOk(isProcessed({ offset: 6n, leaderEpoch: 4 }, position))
  t.notOk(isProcessed({ offset: 7n, leaderEpoch: 3 }, position))
})

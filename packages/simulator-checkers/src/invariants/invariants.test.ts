// Each invariant has a state that violates it, and a similar one that does not.
import t from 'tap'
import { clusterCases } from './fixtures/cluster-cases.ts'
import { log, replica, watched } from './fixtures/made-scene.ts'
import { replicaCases } from './fixtures/replica-cases.ts'
import { invariants } from './index.ts'
import type { Invariant } from './invariant.ts'

const cases = { ...replicaCases, ...clusterCases }

for (const invariant of invariants) {
  const { id, name } = invariant
  if (id === 'W11') continue
  t.test(`${id} ${name}`, async (t) => {
    t.ok(cases[id], 'there is a state that violates it')
    for (const { scene = {}, bad, good, sentence } of cases[id] ?? []) {
      const found = watched(invariant, scene, bad)
      t.equal(found.length, 1, `${sentence}`)
      t.match(found[0]?.sentence, sentence)
      t.same(watched(invariant, scene, good), [], `a state similar to ${sentence}`)
    }
  })
}

t.test('W11 consistent-read', async (t) => {
  const invariant = invariants.find(({ id }) => id === 'W11') as Invariant
  const found = (after: string, logStartOffset = 0) => {
    const [replicas, logs] = [[replica()], { 1: log('abcdefghij') }]
    return watched(invariant, { replicas, logs }, (watch) => {
      watch.sampled?.('now and then')
      replicas[0] = replica({ endOffset: 12, logStartOffset })
      logs[1] = log(after)
      watch.sampled?.('now and then')
    })
  }
  t.match(found('abXdefghijkl'), [{ sentence: /with different records below offset 10 than/ }])
  t.same(found('abcdefghijkl'), [])
  t.same(found('abXdefghijkl', 3), [], 'deleted records may differ')
})

t.test('excused losses are not reported', async (t) => {
  const lost = { trueHighWatermark: 12, isExcused: true }
  for (const invariant of invariants.filter(({ id }) => ['W06', 'W07'].includes(id)))
    t.same(
      watched(invariant, lost, (watch) => watch.replica?.(replica(), undefined)),
      [],
    )
})

t.test('W05 compares what both replicas of a compacted topic still have', async (t) => {
  const invariant = invariants.find(({ id }) => id === 'W05') as Invariant
  // 0 is a batch that was removed, 1 one that was rewritten.
  const offsets = (letters: string, isCompacted: boolean) => {
    const scene = { replicas: [replica(), replica({ broker: 2 })], logs: { 2: log(letters) } }
    const found = watched(invariant, { ...scene, isCompacted }, (watch) => watch.sampled?.('end'))
    return found.map(({ offset }) => offset)
  }
  t.same(offsets('a01defghij', true), [])
  t.same(offsets('a01dXfghij', true), [4])
  t.same(offsets('a0cdefghij', false), [1])
})

t.test('W05 asks for an excuse from where a log became unreadable', async (t) => {
  const invariant = invariants.find(({ id }) => id === 'W05') as Invariant
  const replicas = [1, 2].map((broker) => replica({ broker, logStartOffset: 8 }))
  const found = (letters: string) =>
    watched(invariant, { replicas, logs: { 2: log(letters) }, damagedTo: 4 }, (watch) =>
      watch.sampled?.('end'),
    )
  t.same(found('abc0000000'), [])
  t.match(found('abcdef0000'), [{ offset: 8 }])
})

t.test('W15 accepts a producer of which only the marker is left', async (t) => {
  const facts = { endOffset: 45, latestEpoch: 3 }
  const invariant = invariants.find(({ id }) => id === 'W15') as Invariant
  const found = (startOffset: number, fromRecords: string) => {
    const alive = { ...facts, startOffset, producers: '[2/2 to 7 in 42-43 at 900]' }
    const scene = {
      replicas: [replica()],
      reopened: { alive, once: alive, twice: alive, fromRecords },
    }
    return watched(invariant, scene, (watch) => watch.sampled?.('end')).length
  }
  t.equal(found(44, '[2/2 to -1 in -1--1 at 900]'), 0)
  t.equal(found(43, '[2/2 to -1 in -1--1 at 900]'), 1, 'its batch is still there')
  t.equal(found(44, '[2/1 to -1 in -1--1 at 900]'), 1, 'another epoch')
})

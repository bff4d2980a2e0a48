// The assignors: every partition has one owner that subscribes to it; uniform is balanced and moves little.
import * as fc from 'fast-check'
import t from 'tap'
import type { Subscriber } from './assignor.ts'
import type { Partitions } from './partitions.ts'
import { rangeAssignor } from './range-assignor.ts'
import { uniformAssignor } from './uniform-assignor.ts'

const TOPICS = ['a', 'b', 'c', 'd']
const places = (set: Partitions = []) =>
  set.flatMap(({ topicId, partitions }) => partitions.map((partition) => `${topicId}${partition}`))
const member = (id: string, topics: readonly string[], previous: Partitions = []): Subscriber => {
  return { id, instanceId: null, topicIds: new Set(topics), previous }
}
const counts = fc
  .array(fc.integer({ min: 1, max: 12 }), { minLength: 4, maxLength: 4 })
  .map((sizes) => new Map(sizes.map((size, at) => [TOPICS[at] as string, size])))
const previous = fc.array(
  fc.record({
    topicId: fc.constantFrom(...TOPICS, 'gone'),
    partitions: fc.uniqueArray(fc.nat(14)),
  }),
  { maxLength: 3 },
)
const members = fc
  .array(fc.tuple(fc.subarray(TOPICS), previous), { minLength: 1, maxLength: 8 })
  .map((all) => all.map(([topics, held], at) => member(`m${at}`, topics, held)))
const runs = { numRuns: 300 }

for (const assign of [uniformAssignor, rangeAssignor]) {
  t.test(`${assign.name} gives every partition to one of its subscribers`, async (t) => {
    const isComplete = fc.property(members, counts, (all, sizes) => {
      const targets = assign(all, sizes)
      const expected = [...sizes]
        .filter(([topic]) => all.some(({ topicIds }) => topicIds.has(topic)))
        .flatMap(([topic, length]) => Array.from({ length }, (_, at) => `${topic}${at}`))
      const given = all.flatMap(({ id }) => places(targets.get(id)))
      const areSubscribed = all.every(({ id, topicIds }) =>
        targets.get(id)?.every(({ topicId }) => topicIds.has(topicId)),
      )
      return areSubscribed && given.sort().join() === expected.sort().join()
    })
    await t.resolves(fc.assert(isComplete, runs))
  })
}

t.test('uniform leaves no move that would improve the balance', async (t) => {
  const isBalanced = fc.property(members, counts, (all, sizes) => {
    const targets = uniformAssignor(all, sizes)
    const load = (id: string) => places(targets.get(id)).length
    return all.every((heavy) =>
      all.every(
        (light) =>
          load(heavy.id) <= load(light.id) + 1 ||
          targets.get(heavy.id)?.every(({ topicId }) => !light.topicIds.has(topicId)),
      ),
    )
  })
  await t.resolves(fc.assert(isBalanced, runs))
})

t.test('uniform moves only what a new member gets, and what a member leaves', async (t) => {
  const isSticky = fc.property(fc.integer({ min: 2, max: 9 }), counts, (length, sizes) => {
    const ids = Array.from({ length }, (_, at) => `m${at}`)
    const before = uniformAssignor(
      ids.map((id) => member(id, TOPICS)),
      sizes,
    )
    const after = (now: string[]) =>
      uniformAssignor(
        now.map((id) => member(id, TOPICS, before.get(id))),
        sizes,
      )
    const [grown, shrunk] = [after([...ids, 'new']), after(ids.slice(1))]
    const isWithin = (part?: Partitions, whole?: Partitions) =>
      places(part).every((it) => places(whole).includes(it))
    return (
      ids.every((id) => isWithin(grown.get(id), before.get(id))) &&
      ids.slice(1).every((id) => isWithin(before.get(id), shrunk.get(id)))
    )
  })
  await t.resolves(fc.assert(isSticky, runs))
})

t.test(
  'range gives a member the same partitions of equal topics; instance ids decide the order',
  async (t) => {
    const sizes = new Map([
      ['a', 5],
      ['b', 5],
    ])
    const all = [member('x', TOPICS), { ...member('y', TOPICS), instanceId: 'one' }]
    const targets = rangeAssignor(all, sizes)
    t.same(places(targets.get('y')), ['a0', 'a1', 'a2', 'b0', 'b1', 'b2'])
    t.same(places(targets.get('x')), ['a3', 'a4', 'b3', 'b4'])
  },
)

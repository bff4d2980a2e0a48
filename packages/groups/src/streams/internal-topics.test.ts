// How many partitions the internal topics of a topology get, and what keeps a group from being ready.
import { ZERO_UUID } from '@actorlog/bytes'
import t from 'tap'
import { configureTopology } from './internal-topics.ts'
import type { Subtopology } from './topology.ts'

const COUNTS: Record<string, number> = { two: 2, four: 4, also: 4, most: 50_000 }

function internal(name: string, partitions = 0) {
  return { name, partitions, replicationFactor: 0, topicConfigs: [] }
}

/** The topics to create, or why there are none. */
function plan(...parts: Partial<Subtopology>[]): string {
  const subtopologies = parts.map((part, at) => ({
    ...{ subtopologyId: String(at), sourceTopics: [], sourceTopicRegex: [], copartitionGroups: [] },
    ...{ repartitionSinkTopics: [], repartitionSourceTopics: [], stateChangelogTopics: [] },
    ...part,
  }))
  const topics = {
    ...{ version: 1, nameOf: () => undefined, names: () => Object.keys(COUNTS) },
    idOf: (name: string) => (name in COUNTS ? ZERO_UUID : undefined),
    partitionCount: (name: string) => COUNTS[name] ?? 0,
  }
  const it = configureTopology({ epoch: 0, subtopologies }, topics)
  if ('errorCode' in it) return `invalid: ${it.errorMessage}`
  const created = it.topicsToCreate.map(({ name, numPartitions }) => `${name}=${numPartitions}`)
  return created.join(' ') || (it.notReady?.statusDetail ?? 'ready')
}

function joining(sourceTopics: string[], ...read: ReturnType<typeof internal>[]) {
  const indexes = { sourceTopics: [...sourceTopics.keys()], sourceTopicRegex: [] }
  const copartitionGroups = [{ ...indexes, repartitionSourceTopics: [...read.keys()] }]
  return { sourceTopics, repartitionSourceTopics: read, copartitionGroups }
}

const writes = (source: string, sink: string) => ({
  sourceTopics: [source],
  repartitionSinkTopics: [sink],
})

t.test("a repartition topic gets the partitions of its writer's widest input", async (t) => {
  const last = { repartitionSourceTopics: [internal('b')], stateChangelogTopics: [internal('log')] }
  const middle = { repartitionSourceTopics: [internal('a')], repartitionSinkTopics: ['b'] }
  const first = { sourceTopics: ['two', 'four'], repartitionSinkTopics: ['a'] }
  t.equal(plan(last, middle, first), 'b=4 log=4 a=4')
  t.equal(plan(first, { repartitionSourceTopics: [internal('a', 3)] }), 'a=3')
  t.match(plan(last), /^invalid: .* never used as a sink topic\.$/)
  t.match(plan(middle, { ...last, repartitionSinkTopics: ['a'] }), /^invalid: .* loops/)
})

t.test('topics that are joined get the same number of partitions, or must have it', async (t) => {
  const writers = [writes('two', 'a'), writes('four', 'b')]
  t.equal(plan(joining(['four', 'also'])), 'ready')
  t.equal(plan(...writers, joining(['two'], internal('a'), internal('b'))), 'a=2 b=2')
  t.equal(plan(...writers, joining([], internal('a'), internal('b'))), 'a=4 b=4')
  t.equal(plan(...writers, joining([], internal('a', 3), internal('b'))), 'a=3 b=3')
  const differ = 'Following topics do not have the same number of partitions:'
  t.equal(plan(joining(['two', 'four'])), `${differ} [{four=4, two=2}]`)
  t.equal(plan(joining([], internal('a', 3), internal('b', 5))), `${differ} [{a=3, b=5}]`)
  t.equal(
    plan(joining(['two'], internal('a', 3))),
    "Number of partitions [3] of repartition topic [a] doesn't match number of partitions [2] of the source topic.",
  )
})

t.test('a group waits for missing sources, and for internal topics that do not fit', async (t) => {
  t.equal(plan({ sourceTopics: ['c', 'b', 'a'] }), 'Source topics a, b, c are missing.')
  t.equal(
    plan({ sourceTopics: ['d', 'c', 'b', 'a'] }),
    'Source topics a, b, c and 1 additional topics are missing.',
  )
  t.equal(
    plan({ sourceTopics: ['two'], stateChangelogTopics: [internal('four')] }),
    'Existing topic four has different number of partitions: expected 2, found 4',
  )
  t.equal(plan({ sourceTopics: ['most'] }), 'ready')
  t.match(plan({ sourceTopics: ['most'] }, { sourceTopics: ['two'] }), /^invalid: .* 50002 tasks/)
})

// node beside-streams.mjs FOLDER SEEDS JAVA...: Kafka Streams and our processors read the same topics of one cluster, and
// their final results are compared. processors.md lists the differences that are expected here.
import { deepStrictEqual, notDeepStrictEqual, ok } from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { ALL_KEYS, casesOf, processorOf, textTopic } from './streams-cases.mjs'

const [folder, seeds, java, ...javaOptions] = process.argv.slice(2)
const WAIT_MS = 300_000
const base = Math.floor(Date.now() / 60_000) * 60_000 - 600_000

const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
const producer = cluster.producer()
const cases = Array.from({ length: Number(seeds) }, (_, at) => casesOf(at + 1, base)).flat()

async function write({ name, partitions, inputs, table, ends }) {
  const topics = new Map(
    [...inputs].map(([topic, records]) => [topic, [...records, ...structuredClone(ends)]]),
  )
  if (table !== undefined) topics.set(`${name}-table`, table)
  // Some of the records are from 1970.
  const config = { 'retention.ms': -1 }
  await cluster.admin.createTopics([
    ...[...topics.keys()].map((topic) => ({ name: topic, partitions, config })),
    ...['ours', 'streams'].map((side) => ({ name: `${name}-${side}`, partitions: 1, config })),
  ])
  for (const [topic, records] of topics) {
    const written = await producer.sendBatch(topic, records)
    for (const [at, record] of records.entries())
      record.source = `${topic}-${written.at(at).partition}`
  }
}

/** Whether the group has committed all records of these topics, and of the repartition topics. */
async function isDone(group, topics) {
  const [{ offsets }] = await cluster.admin.describeGroups([group])
  const listed = await cluster.admin.listTopics()
  const own = listed.map(({ name }) => name).filter((it) => it.startsWith(`${group}-`))
  const read = [...topics, ...own.filter((name) => name.endsWith('-repartition'))]
  for (const { name, partitions } of await cluster.admin.describeTopics(read)) {
    const places = partitions.map(({ partition }) => ({ topic: name, partition }))
    const ends = await cluster.admin.listOffsets(places, 'latest')
    for (const { partition, offset } of await cluster.admin.listOffsets(places, { last: 1 })) {
      const isEmpty = ends.some((end) => end.partition === partition && end.offset === offset)
      const known = offsets.find((it) => it.topic === name && it.partition === partition)
      if (!isEmpty && (known?.committed ?? 0n) <= offset) return false
    }
  }
  return true
}

/** The last value of each key. */
async function resultsOf(name) {
  const place = { topic: name, partition: 0 }
  const [{ offset: end }] = await cluster.admin.listOffsets([place], 'latest')
  const options = { topics: textTopic(name), from: 'earliest', isolation: 'read_committed' }
  const consumer = cluster.consumer(options)
  const results = new Map()
  const reading = consumer.run(({ key, value }) => {
    if (value === null) results.delete(key)
    else if (!key.startsWith('end@')) results.set(key, value)
  })
  await eventually(() => (consumer.position(place) ?? 0n) >= end, {
    what: `${name} is read`,
    timeoutMs: WAIT_MS,
  })
  await consumer.close()
  await reading
  return results
}

const idsOf = (results) => [...results.values()].flatMap((ids) => ids.split(' '))

/** What Kafka Streams has where a documented difference applies, and what holds all the same. */
const EXPLAINED = {
  'before 1970'(_, ours, theirs) {
    deepStrictEqual(new Map([...ours].filter(([key]) => !key.includes('@-'))), theirs)
  },
  // Kafka Streams goes by the fastest source, so it drops more. We drop only what is late in its own partition.
  'slowest source'({ inputs, size, grace }, ours, theirs, late) {
    const times = new Map()
    for (const { source, value, timestamp } of [...inputs.values()].flat()) {
      times.set(source, Math.max(times.get(source) ?? 0, timestamp))
      const isLate = timestamp - (timestamp % size) + size + grace <= times.get(source)
      ok(isLate || !late.includes(value.split(' ')[0]), `${value} is not late in ${source}`)
    }
    for (const [key, ids] of theirs)
      for (const id of ids.split(' '))
        ok(ours.get(key)?.split(' ').includes(id) || late.includes(id), `${id} is in ${key}`)
    const all = [...inputs.values()].flat().map(({ value }) => value.split(' ')[0])
    deepStrictEqual([...idsOf(ours), ...late].sort(), all.sort())
    ok(idsOf(ours).length > idsOf(theirs).length)
  },
  // Kafka Streams joins a late record with what its stores still have. We join a record with all or none.
  'late in a join'({ inputs, size }, ours, theirs, late) {
    const id = ({ value }) => value.split(' ')[0]
    const [lefts, rights] = [...inputs.values()]
    const all = lefts.flatMap((left) =>
      rights
        .filter((it) => it.key === left.key && Math.abs(it.timestamp - left.timestamp) <= size)
        .map((right) => ({
          key: `${left.key}@${id(left)}+${id(right)}`,
          ids: [left, right].map(id),
        })),
    )
    const timely = all.filter(({ ids }) => !ids.some((it) => late.includes(it)))
    deepStrictEqual([...ours.keys()].sort(), timely.map(({ key }) => key).sort())
    for (const key of theirs.keys())
      ok(
        all.some((it) => it.key === key),
        `${key} is a pair`,
      )
  },
  // For a record that is more than `within` out of order, Kafka Streams does not wait for a partner.
  'unmatched within grace'(_, ours, theirs) {
    const ids = (key) => key.split('@')[1].split('+')
    const pairs = [...theirs.keys()].map(ids).filter((it) => !it.includes('none'))
    const matched = new Set(pairs.flat())
    const isSpurious = (key) => key.includes('none') && ids(key).some((it) => matched.has(it))
    deepStrictEqual(ours, new Map([...theirs].filter(([key]) => !isSpurious(key))))
  },
  // Kafka Streams stops reading a table at the first record that is later than the stream time.
  'unordered table'({ inputs, table }, ours, theirs) {
    const join = (isRead) => {
      let time = 0
      const [records] = inputs.values()
      const pairs = records.map(({ key, value, timestamp }) => {
        time = Math.max(time, timestamp)
        const row = table.findLast((it, at) => it.key === key && isRead(at, time))
        return [value.split(' ')[0], row?.value?.split(' ')[0] ?? 'none']
      })
      return new Map(pairs)
    }
    const isDue = (row, time) => row.timestamp <= time
    deepStrictEqual(
      ours,
      join((at, time) => isDue(table[at], time)),
    )
    deepStrictEqual(
      theirs,
      join((at, time) => table.slice(0, at + 1).every((it) => isDue(it, time))),
    )
  },
}

async function compare(each) {
  const { name, kind, differs } = each
  const all = [...(await resultsOf(`${name}-ours`))]
  const ours = new Map(all.filter(([key]) => !key.startsWith('late ')))
  const late = all.filter(([key]) => !ours.has(key)).map(([key]) => key.slice('late '.length))
  const theirs = await resultsOf(`${name}-streams`)
  ok(theirs.size > 20, `Kafka Streams has ${theirs.size} results`)
  if (differs === undefined) {
    deepStrictEqual(ours, theirs)
    const hasLone = [...ours.keys()].some((key) => key.includes('none'))
    if (kind.startsWith('within')) ok(hasLone !== kind.endsWith('inner'), 'some have no partner')
    else
      ok(
        kind === 'join' ? idsOf(ours).includes('none') : late.length > 0,
        'the input is hard enough',
      )
    return `${ours.size} equal results, ${late.length} late records`
  }
  EXPLAINED[differs](each, ours, theirs, late)
  if (!/^unordered|^unmatched/.test(differs) || name.startsWith('s1-'))
    notDeepStrictEqual(ours, theirs)
  return `as documented (${differs}): ${idsOf(ours).length} values here, ${idsOf(theirs).length} there`
}

for (const each of cases) await write(each)
const program = fileURLToPath(new URL('Streams.java', import.meta.url))
const words = [program, cluster.bootstrapServers, folder, ...cases.map((each) => each.words)]
const judge = spawn(java, [...javaOptions, ...words], { stdio: ['pipe', 'inherit', 'inherit'] })
judge.on('exit', (code) => code === 0 || process.exit(1))

const system = await System.start({ workers: 0, cluster })
const jobs = await Promise.all(cases.map((each) => system.run(processorOf(each))))
const until = (group, topics) =>
  eventually(
    // The group is unknown before its first member.
    () =>
      isDone(group, topics).catch((error) =>
        error.code === 'GROUP_ID_NOT_FOUND' ? false : Promise.reject(error),
      ),
    { what: `${group} has read all`, timeoutMs: WAIT_MS },
  )
for (const { name, inputs } of cases) await until(name, [...inputs.keys()])
for (const job of jobs.filter((_, at) => !/join|within/.test(cases[at].kind)))
  for (const key of ALL_KEYS)
    await eventually(async () => (await job.get(key)).length === 0, {
      what: 'the windows are closed',
      timeoutMs: WAIT_MS,
    })
await until(
  'judge',
  cases.flatMap(({ inputs }) => [...inputs.keys()]),
)

for (const each of cases) {
  try {
    console.log(`ok ${each.words} beside Kafka Streams: ${await compare(each)}`)
  } catch (error) {
    console.log(`FAILED ${each.words} beside Kafka Streams: ${error.message.slice(0, 2000)}`)
  }
}
judge.stdin.end()
await system.close()
await cluster.close()

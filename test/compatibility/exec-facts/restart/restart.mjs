// Runs the same program with each client on three brokers, and compares the whole history and all facts with what the
// program has done. The program has two rounds. In each, "checkout" writes three records. Then a new consumer "reader"
// joins "billing", prints `got OFFSET` for each record, commits the end less a shortfall, and leaves.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const here = (path) => fileURLToPath(new URL(path, import.meta.url))
const cli = process.env.ACTORLOG_CLI ?? here('../../../../packages/actorlog/bin/actorlog.js')
const { CLIENT_FOLDER, PYTHON, JARS } = process.env
const [tier, word = ''] = process.argv.slice(2)
const node = (name) => [process.execPath, here('with-node.mjs'), name]
const python = (name) => [PYTHON, here('with_python.py'), name]
const go = (name) => [`${CLIENT_FOLDER}/restart`, name]
const java = (protocol) => [
  'java',
  '-XX:TieredStopAtLevel=1',
  '-cp',
  `${JARS}:${CLIENT_FOLDER}`,
  'Restart',
  protocol,
]

const CLIENTS = {
  kafkajs: node('kafkajs'),
  'confluent-kafka': python('confluent'),
  ...(tier === 'full' && {
    actorlog: node('actorlog'),
    platformatic: node('platformatic'),
    'confluent-kafka, new protocol': python('confluent_new_protocol'),
    'kafka-python': python('kafka_python'),
    aiokafka: python('aiokafka'),
    kcat: ['bash', here('with-kcat.bash')],
    Java: java('classic'),
    'Java, new protocol': java('consumer'),
    'franz-go': go('franz-go'),
    sarama: go('sarama'),
    'kafka-go': go('kafka-go'),
  }),
}

const range = (first, last) => Array.from({ length: last - first + 1 }, (_, at) => first + at)

/** One line for each record, since the machine's speed decides which records are one event. */
function linesOf(event) {
  const { kind, client, member, group, topic, partition, firstOffset, lastOffset, offset } = event
  const who = group ? `${client} ${member} of ${group}` : client
  const start = `${who}: ${kind} ${topic}-${partition}`
  const marks = [
    'isAgain',
    'isDuplicate',
    'hasAborted',
    'error',
    'times',
    'previousOffset',
    'byClient',
    'isAutoCreated',
  ]
  const end = marks.flatMap((name) => (event[name] ? ` ${name}` : [])).join('')
  switch (kind) {
    case 'written':
    case 'sent':
      return range(firstOffset, lastOffset).map((it) => `${start} ${it}${end}`)
    case 'committed':
      return `${start} ${offset}${end}`
    case 'positioned':
      return `${start} ${offset} by ${event.origin}`
    case 'joined':
      return `${who}: joined ${event.assignment.map((it) => `${it.topic}-${it.partitions}`)}`
    case 'left':
    case 'topic-created':
      return `${who}: ${kind}${end}`
    // Only a slow machine makes a first join last long enough for this event.
    case 'joining':
      return event.isAgain ? JSON.stringify(event) : []
    // So it is with a spare connection that waits a second for its first request.
    case 'connection-stalled':
      return event.stage === 'request' ? [] : JSON.stringify(event)
    default:
      return JSON.stringify(event)
  }
}

function linesOfRound(member, start, end, shortfall) {
  const who = `reader ${member} of billing`
  return [
    ...range(end - 3, end - 1).map((it) => `checkout: written orders-0 ${it}`),
    `${who}: joined orders-0`,
    ...(start > 0 ? [`${who}: positioned orders-0 ${start} by commit`] : []),
    ...range(start, end - 1).map(
      (it) => `${who}: sent orders-0 ${it}${it < end - 3 ? ' isAgain' : ''}`,
    ),
    `${who}: committed orders-0 ${end - shortfall}`,
    `${who}: left`,
  ]
}

function judge(name, command, shortfall) {
  // Only a command that fails gets facts.
  const failing = ['bash', '-c', '"$@" && exit 42', 'bash', ...command, String(shortfall)]
  const flags = '--brokers 3 --topic orders:1 --history --all-facts --json'.split(' ')
  // Otherwise a member of the new protocol that comes soon after another gets an empty assignment first.
  flags.push('--set', 'group.consumer.assignment.interval.ms=0')
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [cli, 'exec', ...flags, '--', ...failing],
    { encoding: 'utf8', timeout: 120_000 },
  )
  assert.equal(status, 42, stderr)
  const unprinted = name === 'kcat' ? shortfall : 0
  const got = [...range(0, 2 - unprinted), ...range(3 - shortfall, 5 - unprinted)]
  assert.deepEqual(
    stdout.match(/^got .*/gm),
    got.map((it) => `got ${it}`),
  )
  const { history, facts, clients, topics, records, groups, incomplete } = JSON.parse(
    stderr.trim().split('\n').at(-1),
  )
  assert.deepEqual(history.events.flatMap(linesOf), [
    'actorlog-exec: topic-created',
    ...linesOfRound(1, 0, 3, shortfall),
    ...linesOfRound(2, 3 - shortfall, 6, shortfall),
  ])
  assert.deepEqual(
    { clients, topics, records, groups, incomplete },
    { clients: 2, topics: 1, records: 6, groups: 1, incomplete: null },
  )
  const repeat = {
    kind: 'repeated-records',
    client: 'reader',
    group: 'billing',
    topic: 'orders',
    partition: 0,
    partitions: [0],
    firstOffset: 2,
    lastOffset: 2,
    times: 1,
  }
  assert.deepEqual(
    facts.map(({ message: _, timestamp: __, ...fact }) => fact),
    shortfall > 0 ? [repeat] : [],
  )
}

for (const [name, command] of Object.entries(CLIENTS)) {
  for (const [shortfall, what] of ['a sound restart', 'a commit that is one too low'].entries()) {
    const title = `the history of ${what} with ${name}`
    if (!title.includes(word)) continue
    try {
      judge(name, command, shortfall)
      console.log(`ok ${title}`)
    } catch (error) {
      console.log(`FAILED ${title}: ${error.message}`)
    }
  }
}

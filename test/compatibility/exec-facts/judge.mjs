// Runs each failing test under `exec`, and compares the lines that a person would read with the mistake in the test.
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const here = (path) => fileURLToPath(new URL(path, import.meta.url))
const cli = process.env.ACTORLOG_CLI ?? here('../../../packages/actorlog/bin/actorlog.js')
const kafkajs = (name) => ({ name, command: [process.execPath, here('with-kafkajs.mjs'), name] })
const python = (name) => ({ name, command: [process.env.PYTHON, here('with_python.py'), name] })
const own = (name) => ({ name, command: [process.execPath, here('with-actorlog.mjs'), name] })
const ONE = '--brokers 1 --topic orders:1'
const REGISTRY = `${ONE} --schema-registry`

// `lines` has a pattern for each line that must be there; any other line fails the check, unless it is `allowed`. A
// mistake without a pattern happens inside the client, where no broker sees it. `history` has patterns for lines
// of the history, in their order.
const USUAL = [
  {
    ...kafkajs('begins at the end'),
    flags: '--topic orders:3',
    lines: [/billing.*began at the end.*orders.*3 records/],
  },
  {
    ...kafkajs('three replicas on one broker'),
    lines: [/CreateTopics.*set-up.*invoices.*INVALID_REPLICATION_FACTOR/],
  },
  {
    ...kafkajs('consumer of an earlier test still runs'),
    lines: [/billing.*second-test.*no partition.*first-test.*orders/],
  },
  { ...python('no_flush'), lines: [/billing.*orders.*nobody wrote/] },
  { ...python('no_commit'), lines: [/checkout.*payments.*open.*orders/] },
  { ...python('another_address'), lines: [/no client has connected/] },
  {
    ...python('misspelt_topic'),
    lines: [/billing.*"order".*nobody wrote/, /2 records.*checkout.*"orders".*no consumer/],
  },
  { ...python('large_record'), lines: [/Produce.*checkout.*orders.*MESSAGE_TOO_LARGE/] },
  {
    ...python('group_of_an_earlier_test'),
    lines: [/billing.*orders.*committed offset.*no record/],
  },
  { ...python('wrong_deserializer'), lines: [] },
]
const FURTHER = [
  {
    ...kafkajs('one group for two topics'),
    flags: `${ONE} --topic invoices:1`,
    lines: [
      /billing.*"check" no partition.*only of topic "orders".*"reader"/,
      /orders.*nobody wrote/,
    ],
  },
  {
    ...kafkajs('consumer is never run'),
    lines: [/2 records.*checkout.*orders.*no consumer came.*"kafkajs" only asked for its metadata/],
  },
  {
    ...kafkajs('named topic, and records in a later one'),
    lines: [
      /"ordres" reached no consumer: no consumer came/,
      /"orders", to which nobody wrote/,
      /"checkout" auto-created topic "ordres"/,
    ],
  },
  {
    ...python('closed_before_the_write'),
    lines: [/no consumer.*billing.*reader.*did not ask again/],
  },
  { ...python('seek_past_the_records'), lines: [/1 record .*no consumer.*reader.*later offset/] },
  { ...python('old_protocol_version'), lines: [/closed.*"old".*DescribeConfigs version 0/] },
  {
    ...kafkajs('wrong password'),
    flags: `${ONE} --sasl admin:secret`,
    lines: [/closed.*checkout.*authentication/i],
  },
  { ...kafkajs('order across partitions'), flags: '--brokers 1 --topic orders:3', lines: [] },
  { ...kafkajs('names with control characters'), lines: [/g\\u001b.*began at the end/] },
  {
    ...python('earlier_consumer_not_closed'),
    lines: [/second-test.*join.*billing.*first-test.*without leaving/, /1 record.*no consumer/],
  },
  {
    ...python('wrong_partition'),
    flags: '--topic orders:3',
    lines: [/1 record.*partition 2.*orders.*no consumer/],
  },
  {
    ...python('missing_partition'),
    lines: [
      /billing.*partition 5 of topic "orders", which has only 1 partition/,
      /1 record.*no consumer.*billing.*partition that does not exist/,
    ],
  },
  { ...python('missing_topic'), lines: [/invoices.*does not exist/] },
  { ...python('aborted'), lines: [/checkout.*aborted.*payments.*orders/] },
  { ...python('new_protocol_at_the_end'), lines: [/billing.*began at the end.*orders.*2 records/] },
  {
    ...python('no_coordinator'),
    flags: `${ONE} --set offsets.topic.replication.factor=3`,
    lines: [/FindCoordinator.*COORDINATOR_NOT_AVAILABLE/],
  },
]
// Mistakes that users of Kafka's clients have reported in public.
const REPORTED = [
  {
    ...kafkajs('pattern and a later topic'),
    lines: [
      /"orders-eu" reached no consumer.*billing.*audit.*pattern/,
      /"checkout" auto-created topic "orders-eu"/,
    ],
    allowed: [/"orders", to which nobody wrote/],
  },
  {
    ...python('pattern_of_librdkafka'),
    lines: [
      /"orders-eu" reached no consumer.*billing.*audit.*pattern/,
      /"checkout" auto-created topic "orders-eu"/,
    ],
    allowed: [/"orders", to which nobody wrote/],
  },
  {
    ...python('subscribed_before_the_topic'),
    lines: [
      /"invoices" reached no consumer.*reader.*before it existed/,
      /"checkout" auto-created topic "invoices"/,
    ],
  },
  {
    ...python('old_timestamps'),
    flags: `${ONE} --set log.retention.check.interval.ms=200 --set log.initial.task.delay.ms=0`,
    lines: [/"orders" reached no consumer.*retention/],
  },
  {
    ...python('one_short_poll'),
    flags: `${ONE} --set group.initial.rebalance.delay.ms=3000`,
    lines: [/"orders" reached no consumer.*billing.*reader.*still joining/],
    allowed: [/reader.*still waiting to join/],
  },
  {
    ...kafkajs('run before subscribe has resolved'),
    lines: [/"orders" reached no consumer.*billing.*reader.*subscribed to no topic/],
  },
  {
    ...kafkajs('handler never returns'),
    lines: [/1 record .*reached no consumer.*billing.*reader.*did not ask again/],
  },
  {
    ...kafkajs('new owner of a partition is paused'),
    flags: '--brokers 1 --topic orders:2',
    lines: [/1 record .*reached no consumer.*billing.*"second".*did not fetch it/],
  },
  { ...kafkajs('SASL on a plain port'), lines: [/checkout.*log in with SASL.*has no SASL/] },
  {
    ...kafkajs('consumer is not ready when the test writes'),
    lines: [/check.*began at the end.*orders.*1 record/],
  },
  {
    ...kafkajs('incompatible schema'),
    flags: REGISTRY,
    lines: [/schema registry.*subject "orders-value".*INCOMPATIBLE_SCHEMA.*string/i],
  },
  {
    ...kafkajs('schema that nobody registered'),
    flags: REGISTRY,
    lines: [/schema registry.*subject "orders-value".*not found/],
  },
]
// The ways to read beside a consumer group.
const QUICK_SHARE = `${ONE} --set group.share.min.heartbeat.interval.ms=100 --set group.share.heartbeat.interval.ms=100`
const READERS = [
  {
    ...own('share group begins at the end'),
    flags: QUICK_SHARE,
    lines: [/"workers".*"worker".*began at the end.*orders.*3 records/],
    history: [/worker +began to read orders-0 at offset 3.*: the end/],
  },
  {
    ...own('share group reads another topic'),
    flags: `${QUICK_SHARE} --topic invoices:1`,
    lines: [/"workers".*"invoices".*nobody wrote/, /1 record.*"orders".*no consumer came/],
    history: [/worker +began to read invoices-0 at offset 0/],
  },
  {
    ...own('share consumer rejects a record'),
    flags: QUICK_SHARE,
    lines: [/"workers".*"worker".*rejected 1 record of topic "orders".*offset 1 /],
    history: [/was sent orders-0 offsets 0 to 2/, /worker +rejected orders-0 offset 1\b.*archive/],
  },
  {
    ...own('share consumer releases a record too often'),
    flags: QUICK_SHARE,
    lines: [/"workers".*1 record of topic "orders".*delivery limit/],
    allowed: [/"workers".*was sent records of topic "orders" again/],
    history: [/worker +released orders-0 offset 0/, /orders-0 offset 0 archived.*2 deliveries/],
  },
  {
    ...kafkajs('only looks offsets up'),
    lines: [/2 records.*"orders" reached no consumer: client "check" only looked up offsets/],
    history: [/check +looked up the end of orders-0: offset 2/],
  },
  {
    ...python('only_asks_for_its_commit'),
    lines: [/1 record.*"orders" reached no consumer: group "billing".*"reader".*only looked up/],
    history: [/reader +looked up the stored offset of orders-0 for "billing": none/],
  },
  {
    ...kafkajs('asks for a later time'),
    lines: [/1 record.*"orders" reached no consumer: client "reader" only looked up offsets/],
    history: [/reader +looked up a time in orders-0: none/],
  },
  {
    ...python('assigned_at_the_end'),
    lines: [/"reader".*began at the end.*orders.*1 record/],
    history: [/reader +began to read orders-0 at offset 1.*: the end/],
  },
  {
    ...kafkajs('join is refused'),
    lines: [/JoinGroup.*INVALID_SESSION_TIMEOUT/, /reached no consumer.*"reader".*never joined/],
  },
  { ...python('connects_in_vain'), history: [/had a connection to broker 1 .* request/] },
]
// These use Kafka correctly, and fail for another reason.
const SOUND = [
  {
    ...kafkajs('sound: a topic is created twice, and read with an idle one'),
    flags: '--topic orders:1',
  },
  { ...kafkajs('sound: each test begins at the end of a shared topic'), flags: '--topic orders:3' },
  { ...kafkajs('sound: a reset between tests'), flags: `${ONE} --schema-registry` },
  { ...kafkajs('sound: two members share a topic'), flags: '--topic orders:2' },
  { ...python('sound_transactions'), flags: '--topic orders:1' },
  { ...kafkajs('sound: a schema is looked up, and then registered'), flags: REGISTRY },
  {
    ...kafkajs('sound: topics are deleted under a consumer and after it'),
    flags: '--brokers 3',
    // The consumer of kafkajs brings its topic back if it asks for metadata before it has closed.
    // If it then fetches once more, its position lies beyond the end of the new topic, or in a partition that this lacks.
    allowed: [
      /"reader" auto-created topic "second" again/,
      /"reader" asked for partition [12] of topic "second", which has only 1 partition/,
      /Fetch of client "reader" for topic "second" was refused (.* )?with OFFSET_OUT_OF_RANGE/,
    ],
  },
  { ...python('sound_clean_up'), flags: '--brokers 3' },
  python('sound_restart'),
  {
    ...own('sound: a share group begins before the records'),
    flags: QUICK_SHARE,
    history: [/began to read orders-0 at offset 0/, /worker +accepted orders-0 offset 0/],
  },
  { ...python('sound_new_topic'), flags: '--brokers 3' },
]

/** Whether the lines name the cause. */
function judge(test, isSound = false) {
  const { name, command, flags = ONE, lines = [], allowed = [], history = [] } = test
  const words = [cli, 'exec', ...flags.split(' '), '--', ...command]
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    encoding: 'utf8',
    timeout: 120_000,
  })
  // The first lines have the address and the name, and the last the trace and the counts.
  // The brokers' log lines begin with a time.
  const said = stderr
    .split('\n')
    .filter((line) => /^(actorlog {2}|warning: no client)/.test(line))
    .slice(2, -2)
  const historyAt = said.findIndex((line) => /^actorlog {2}the history/.test(line))
  const facts = historyAt < 0 ? said : said.slice(0, historyAt)
  // The advice about waits is no fact, and depends on the machine's speed.
  const told = facts.filter((line) => !line.endsWith(':') && !line.includes('--timing fast'))
  const missing = lines.filter((pattern) => !told.some((line) => pattern.test(line)))
  const inOrder = new RegExp(history.map((it) => it.source).join('[^]*'))
  const faults = [
    ...(inOrder.test(said.slice(facts.length).join('\n')) ? [] : [`the history lacks ${inOrder}`]),
    ...(status === 1 && stdout.includes('test failed:') ? [] : [`the test ended with ${status}`]),
    ...(historyAt < 0 && !stderr.includes('no client has connected') ? ['no history follows'] : []),
    ...(/trace at .*\.html\n/.test(stderr) ? [] : ['no trace is named']),
    ...missing.map((pattern) => `no line has ${pattern}`),
    ...told
      .filter((line) => ![...lines, ...allowed].some((it) => it.test(line)))
      .map((line) => `unwanted: ${line}`),
    ...(isSound && / WARN /.test(stderr) ? ['a sound test got a warning'] : []),
    ...(/[^\P{Cc}\n]|\p{Cf}/u.test(stderr) ? ['a control character reached the terminal'] : []),
  ]
  console.log(
    faults.length === 0 ? `ok ${name}` : `FAILED ${name}: ${faults.join('; ')}\n${stdout}${stderr}`,
  )
  if (faults.length === 0) for (const line of told) console.log(`     ${line}`)
  return lines.length > 0 && missing.length === 0
}

const chosen = (tests) => tests.filter(({ name }) => name.includes(process.argv[2] ?? ''))
for (const [kind, tests] of Object.entries({
  usual: chosen(USUAL),
  further: chosen(FURTHER),
  reported: chosen(REPORTED),
  "other readers'": chosen(READERS),
}))
  console.log(
    `the lines name the cause of ${tests.filter((it) => judge(it)).length} of ${tests.length} ${kind} mistakes`,
  )
for (const test of chosen(SOUND)) judge(test, true)

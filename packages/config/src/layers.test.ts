// Sources and precedence of config values, the output of DescribeConfigs, and the typed config objects.
import * as fc from 'fast-check'
import t, { containing } from 'tap'
import {
  type BrokerLayers,
  BrokerSettings,
  ConfigSource,
  describeBrokerConfigs,
  describeBrokerDefaults,
  describeClientMetricsConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
  faultOfBrokerLayers,
  faultOfDynamicBrokerConfig,
  faultOfGroupConfig,
  faultOfTopicConfig,
  formatProperties,
  groupConfig,
  NO_LAYERS,
  parseProperties,
  topicConfig,
} from './index.ts'

type Texts = Readonly<Record<string, string>>
const texts = (values: Texts): Map<string, string> => new Map(Object.entries(values))

function layers(fixed: Texts, dynamicDefault: Texts = {}, dynamicBroker: Texts = {}): BrokerLayers {
  return {
    fixed: texts(fixed),
    dynamicDefault: texts(dynamicDefault),
    dynamicBroker: texts(dynamicBroker),
  }
}

t.test('the synonyms of a topic config are in Kafka’s order', async (t) => {
  const broker = layers(
    { 'log.retention.hours': '2', 'log.retention.ms': '5000' },
    { 'log.retention.ms': '7777' },
    { 'log.retention.ms': '8888' },
  )
  const [retention] = describeTopicConfigs(texts({ 'retention.ms': ' 01000 ' }), broker, [
    'retention.ms',
  ])
  t.match(retention, {
    name: 'retention.ms',
    value: '1000',
    source: ConfigSource.TOPIC,
    type: 5,
    isReadOnly: false,
  })
  t.same(retention?.synonyms, [
    { name: 'retention.ms', value: '1000', source: 1 },
    { name: 'log.retention.ms', value: '8888', source: 2 },
    { name: 'log.retention.ms', value: '7777', source: 3 },
    { name: 'log.retention.ms', value: '5000', source: 4 },
    { name: 'log.retention.hours', value: '2', source: 4 },
    { name: 'log.retention.hours', value: '168', source: 5 },
  ])
})

t.test('fractions are described as Java prints them', async (t) => {
  const name = 'min.cleanable.dirty.ratio'
  for (const [typed, shown] of [
    ['1.0', '1.0'],
    ['.25', '0.25'],
    ['0.0002', '2.0E-4'],
  ] as const) {
    const [ratio] = describeTopicConfigs(texts({ [name]: typed }), NO_LAYERS, [name])
    t.same([ratio?.value, ratio?.synonyms[0]?.value], [shown, shown])
  }
  const rate = 'log.cleaner.io.max.bytes.per.second'
  t.match(describeBrokerConfigs(NO_LAYERS, [rate]), [{ value: '1.7976931348623157E308' }])
})

t.test('resources share the settings that they inherit, and only those', async (t) => {
  const broker = layers({ 'log.retention.ms': '7777' })
  const inherited = new Map()
  const own = texts({ 'retention.ms': '1000' })
  const topics = [own, texts({}), own, texts({})]
  const described = topics.map((it) => describeTopicConfigs(it, broker, null, inherited))
  t.same(
    described,
    topics.map((it) => describeTopicConfigs(it, broker)),
  )
  const [first, second, third, fourth] = described
  const differing = (a: typeof first, b: typeof first) =>
    a?.filter((config, at) => config !== b?.[at]).map(({ name }) => name)
  t.same(differing(second, fourth), [], 'each is worked out once')
  t.same([differing(first, second), differing(second, third)], [['retention.ms'], ['retention.ms']])
  t.same(describeBrokerConfigs(broker, null, inherited), describeBrokerConfigs(broker))
  const group = texts({ 'consumer.session.timeout.ms': '50000' })
  for (const it of [texts({}), group]) {
    t.same(describeGroupConfigs(it, broker, null, inherited), describeGroupConfigs(it, broker))
  }
})

t.test('longs are described exactly', async (t) => {
  const name = 'retention.ms'
  for (const [typed, shown] of [
    ['+9007199254740993', '9007199254740993'],
    ['9223372036854775806', '9223372036854775806'],
  ] as const) {
    const [config] = describeTopicConfigs(texts({ [name]: typed }), NO_LAYERS, [name])
    t.match(config, { value: shown, synonyms: [{ name, value: shown }] })
  }
  const layers = { ...NO_LAYERS, fixed: texts({ 'log.retention.ms': '9007199254740993' }) }
  t.match(describeTopicConfigs(texts({}), layers, [name]), [{ value: '9007199254740993' }])
})

t.test('configs that are valid individually, but not in combination, are rejected', async (t) => {
  const fault = (fixed: Texts) => faultOfBrokerLayers(layers(fixed))
  const cases: readonly (readonly [wrong: Texts, repaired: Texts])[] = [
    [{ 'log.retention.minutes': '0' }, { 'log.retention.ms': '1' }],
    [{ 'log.cleaner.threads': '128' }, { 'log.cleaner.dedupe.buffer.size': '200000000' }],
    [{ 'replica.lag.time.max.ms': '499' }, { 'replica.fetch.wait.max.ms': '499' }],
    [{ 'replica.socket.timeout.ms': '499' }, { 'replica.fetch.wait.max.ms': '499' }],
    [{ 'queued.max.request.bytes': '9999' }, { 'socket.request.max.bytes': '9999' }],
    [{ 'connections.max.idle.ms': '100' }, { 'connection.failed.authentication.delay.ms': '99' }],
    [{ 'max.connections.per.ip': '0' }, { 'max.connections.per.ip.overrides': 'localhost:1' }],
  ]
  t.equal(fault({}), undefined)
  t.equal(fault({ 'connections.max.idle.ms': '-1', 'log.retention.hours': '-1' }), undefined)
  for (const [wrong, repaired] of cases) {
    t.match(fault(wrong), containing(String(Object.keys(wrong)[0]).replace('minutes', 'ms')))
    t.equal(fault({ ...wrong, ...repaired }), undefined)
  }
})

t.test('a topic without overrides has the broker’s values', async (t) => {
  const [retention] = describeTopicConfigs(texts({}), layers({}, { 'log.retention.ms': '7777' }), [
    'retention.ms',
  ])
  t.match(retention, { value: '7777', source: ConfigSource.DYNAMIC_DEFAULT })
  const all = describeTopicConfigs(texts({}), NO_LAYERS)
  t.equal(all.length, 33)
  const flushMs = all.find(({ name }) => name === 'flush.ms')
  t.match(flushMs, { value: '9223372036854775807', source: ConfigSource.DEFAULT })
  t.match(
    all.find(({ name }) => name === 'leader.replication.throttled.replicas'),
    { value: '', synonyms: [] },
  )
  t.same(describeTopicConfigs(texts({}), NO_LAYERS, ['no.such']), [])
})

t.test('a broker shows static values over defaults, and cluster-wide defaults alone', async (t) => {
  const broker = layers({ 'node.id': '1', 'broker.rack': 'r1' }, { 'log.retention.ms': '7777' })
  const all = describeBrokerConfigs(broker)
  const shown = (name: string) => all.find((entry) => entry.name === name)
  t.match(shown('broker.rack'), {
    value: 'r1',
    source: ConfigSource.STATIC_BROKER,
    isReadOnly: true,
  })
  t.match(shown('num.partitions'), { value: '1', source: ConfigSource.DEFAULT })
  t.match(shown('log.retention.ms'), {
    value: '7777',
    source: ConfigSource.DYNAMIC_DEFAULT,
    isReadOnly: false,
  })
  t.match(shown('sasl.jaas.config'), { value: null, isSensitive: true, type: 9 })
  t.equal(shown('unstable.api.versions.enable'), undefined, 'internal configs are hidden')
  t.same(
    describeBrokerDefaults(texts({ 'log.retention.ms': '7777' })).map(({ name, synonyms }) => [
      name,
      synonyms.length,
    ]),
    [['log.retention.ms', 1]],
  )
})

t.test('synonyms are shown only where Kafka shows them', async (t) => {
  const fixed = { 'node.id': '1', 'broker.id': '1', 'log.retention.hours': '24', 'log.dir': '/d' }
  const broker = layers({ ...fixed, 'log.retention.minutes': '90' })
  const shown = (name: string) => describeBrokerConfigs(broker, [name])[0]
  const synonymsOf = (name: string) =>
    shown(name)?.synonyms.map((synonym) => `${synonym.name}=${synonym.value} ${synonym.source}`)
  t.match(shown('log.retention.ms'), {
    value: '5400000',
    source: ConfigSource.DEFAULT,
    synonyms: [],
  })
  t.same(synonymsOf('log.retention.minutes'), [
    'log.retention.minutes=90 4',
    'log.retention.hours=24 4',
    'log.retention.hours=168 5',
  ])
  t.same(synonymsOf('log.retention.hours'), [
    'log.retention.hours=24 4',
    'log.retention.hours=168 5',
  ])
  t.same(synonymsOf('node.id'), ['node.id=1 4'])
  t.match(shown('log.dirs'), { value: '/d', synonyms: [] })
  t.same(synonymsOf('log.flush.scheduler.interval.ms'), [
    'log.flush.scheduler.interval.ms=9223372036854775807 5',
  ])
  for (const name of ['retention.ms', 'flush.ms', 'segment.ms', 'segment.jitter.ms']) {
    t.match(describeTopicConfigs(texts({}), broker, [name]), [{ source: 5, synonyms: [] }], name)
  }
})

t.test('sensitive values are never shown', async (t) => {
  const [jaas] = describeBrokerConfigs(layers({ 'sasl.jaas.config': 'secret' }), [
    'sasl.jaas.config',
  ])
  t.notMatch(JSON.stringify(jaas), 'secret')
})

t.test('group and client metrics configs show their sources', async (t) => {
  const broker = layers({ 'group.consumer.session.timeout.ms': '50000' })
  const name = 'consumer.session.timeout.ms'
  const group = describeGroupConfigs(texts({ [name]: '46000' }), broker, [name])
  t.match(group, [{ value: '46000', source: ConfigSource.GROUP }])
  t.same(group[0]?.synonyms, [
    { name, value: '46000', source: 8 },
    { name: 'group.consumer.session.timeout.ms', value: '50000', source: 4 },
    { name: 'group.consumer.session.timeout.ms', value: '45000', source: 5 },
  ])
  t.match(describeGroupConfigs(texts({}), broker, ['share.auto.offset.reset']), [
    { synonyms: [{ name: 'share.auto.offset.reset', value: 'latest', source: 5 }] },
  ])
  t.equal(groupConfig(texts({}), broker).consumerSessionTimeoutMs, 50_000)
  t.match(groupConfig(texts({}), NO_LAYERS), {
    shareAutoOffsetReset: 'latest',
    streamsNumStandbyReplicas: 0,
  })
  const interval = { name: 'interval.ms', value: '1000', source: ConfigSource.CLIENT_METRICS }
  t.match(describeClientMetricsConfigs(texts({ 'interval.ms': '1000' })), [
    { ...interval, synonyms: [interval] },
  ])
})

t.test('Kafka 4.4 accepts the internal settings of warm-up tasks and assignors', async (t) => {
  const fault = (values: Texts, broker: Texts = {}): string | undefined =>
    faultOfGroupConfig(texts(values), { ...layers(broker), kafkaVersion: '4.4' })
  const warmUps = 'streams.num.warmup.replicas'
  t.equal(fault({ [warmUps]: '20' }), undefined)
  t.equal(fault({ [warmUps]: '21' }), `${warmUps} must be less than or equal to 20`)
  t.equal(fault({ [warmUps]: '21' }, { 'group.streams.max.warmup.replicas': '21' }), undefined)
  t.match(fault({ [warmUps]: '-1' }), containing('at least 0'))
  t.match(faultOfGroupConfig(texts({ [warmUps]: '5' }), NO_LAYERS), /needs --kafka-version 4\.4/)
  for (const protocol of ['consumer', 'share', 'streams']) {
    t.equal(fault({ [`${protocol}.assignor.offload.enable`]: 'false' }), undefined)
  }
})

t.test('group configs must stay within the broker’s limits', async (t) => {
  const fault = (values: Texts): string | undefined => faultOfGroupConfig(texts(values), NO_LAYERS)
  t.equal(fault({ 'consumer.session.timeout.ms': '50000' }), undefined)
  t.match(
    fault({ 'consumer.session.timeout.ms': '100' }),
    containing('group.consumer.min.session.timeout.ms'),
  )
  t.match(
    fault({ 'share.heartbeat.interval.ms': '999999' }),
    containing('group.share.max.heartbeat.interval.ms'),
  )
  t.equal(fault({ 'streams.num.standby.replicas': '2' }), undefined)
  t.match(
    fault({ 'streams.num.standby.replicas': '3' }),
    containing('group.streams.max.standby.replicas'),
  )
  for (const protocol of ['share', 'streams']) {
    const overrides = texts({ [`${protocol}.heartbeat.interval.ms`]: '45000' })
    const broker = layers({ [`group.${protocol}.max.heartbeat.interval.ms`]: '60000' })
    t.match(
      faultOfGroupConfig(overrides, broker),
      containing(`must be greater than ${protocol}.heartbeat`),
    )
  }
  t.match(fault({ 'consumer.nothing': '1' }), /Unknown group config name/)
  t.match(
    faultOfGroupConfig(
      texts({ 'consumer.heartbeat.interval.ms': '45000' }),
      layers({ 'group.consumer.max.heartbeat.interval.ms': '60000' }),
    ),
    containing('must be greater than consumer.heartbeat'),
  )
})

t.test('a typed topic config combines overrides, broker values and units', async (t) => {
  const plain = topicConfig(texts({}), NO_LAYERS)
  t.match(plain, {
    maxMessageBytes: 1_048_588,
    minInsyncReplicas: 1,
    retentionMs: 604_800_000,
    segmentMs: 604_800_000,
    segmentJitterMs: 0,
    flushMs: 2 ** 63,
    isCompacted: false,
    isDeleted: true,
    isLogAppendTime: false,
    compressionType: 'producer',
  })
  t.ok(Object.isFrozen(plain))
  const hours = layers({
    'log.retention.hours': '2',
    'log.roll.hours': '3',
    'min.insync.replicas': '2',
  })
  t.match(topicConfig(texts({}), hours), {
    retentionMs: 7_200_000,
    segmentMs: 10_800_000,
    minInsyncReplicas: 2,
  })
  t.equal(topicConfig(texts({}), layers({ 'log.retention.minutes': '-1' })).retentionMs, -1)
  const compacted = topicConfig(
    texts({ 'cleanup.policy': 'compact', 'internal.segment.bytes': '1000' }),
    hours,
  )
  t.match(compacted, { isCompacted: true, isDeleted: false, segmentBytes: 1000 })
  t.equal(
    topicConfig(texts({ 'retention.ms': 'rubbish' }), hours).retentionMs,
    7_200_000,
    'an invalid value is ignored',
  )
})

t.test('invalid topic overrides are rejected', async (t) => {
  t.equal(faultOfTopicConfig(texts({})), undefined)
  t.equal(faultOfTopicConfig(texts({ 'retention.ms': '1', 'cleanup.policy': '' })), undefined)
  t.match(
    faultOfTopicConfig(texts({ 'retentoin.ms': '1' })),
    containing('did you mean retention.ms?'),
  )
  t.match(
    faultOfTopicConfig(texts({ 'min.compaction.lag.ms': '5', 'max.compaction.lag.ms': '4' })),
    containing('(5) > max'),
  )
  t.match(faultOfTopicConfig(texts({ 'remote.storage.enable': 'true' })), /Tiered Storage/)
  const dynamicDefault = texts({ 'log.cleaner.max.compaction.lag.ms': '4' })
  t.match(
    faultOfTopicConfig(texts({ 'min.compaction.lag.ms': '5' }), { ...NO_LAYERS, dynamicDefault }),
    containing('min.compaction.lag.ms (5) > max.compaction.lag.ms (4)'),
  )
})

t.test('only dynamic broker configs can change at runtime, some only per broker', async (t) => {
  const all = { forAllBrokers: true }
  const one = { forAllBrokers: false }
  t.equal(faultOfDynamicBrokerConfig('log.retention.ms', '1', all), undefined)
  t.match(faultOfDynamicBrokerConfig('log.retention.ms', 'x', all), /Not a number/)
  t.match(faultOfDynamicBrokerConfig('num.partitions', '1', one), /Cannot update/)
  t.match(faultOfDynamicBrokerConfig('listeners', 'PLAINTEXT://:1', all), /default cluster level/)
  t.equal(faultOfDynamicBrokerConfig('listeners', 'PLAINTEXT://:1', one), undefined)
  t.equal(
    faultOfDynamicBrokerConfig('listener.name.a.sasl.enabled.mechanisms', 'PLAIN', one),
    undefined,
  )
  t.match(faultOfDynamicBrokerConfig('no.such', '1', one), /Unknown broker config/)
})

t.test('broker configs are read by name and type', async (t) => {
  const settings = new BrokerSettings(layers({ 'log.dirs': '/a,/b', 'broker.id': '4' }))
  t.same(settings.list('log.dirs'), ['/a', '/b'])
  t.equal(settings.number('node.id'), 4)
  t.equal(settings.flag('auto.create.topics.enable'), true)
  t.equal(settings.text('broker.rack'), null)
  t.notOk(settings.isSet('broker.rack'))
  t.same(settings.list('advertised.listeners'), ['PLAINTEXT://:9092'])
  t.throws(() => settings.number('no.such'), /in the catalogue/)
  t.throws(() => settings.number('log.dirs'), /has a number/)
})

t.test('properties files are parsed as in Java', async (t) => {
  const source = [
    '# a comment',
    '! another',
    '',
    'plain=value',
    'spaced : with colon and spaces  ',
    'bare',
    'blank=',
    '  indented = x',
    'long=one,\\',
    '   two,\\',
    '   three',
    'path=C:\\\\kafka\\\\logs',
    'uni=\\u00e9\\t!',
    'a\\=b\\ c=d',
    'url=http://x:1/?a=b#c',
    'plain=again',
  ].join('\r\n')
  t.same(Object.fromEntries(parseProperties(source)), {
    plain: 'again',
    spaced: 'with colon and spaces  ',
    bare: '',
    blank: '',
    indented: 'x',
    long: 'one,two,three',
    path: 'C:\\kafka\\logs',
    uni: 'é\t!',
    'a=b c': 'd',
    url: 'http://x:1/?a=b#c',
  })
})

t.test('a malformed \\u is refused as in Java, and the error shows no value', async (t) => {
  t.throws(() => parseProperties('password=a\\ubcd!'), {
    name: 'SyntaxError',
    message: /^(?!.*bcd)/,
  })
})

t.test('properties survive a round trip', async () => {
  const name = fc.string({ unit: 'binary', minLength: 1, maxLength: 10 })
  await fc.assert(
    fc.property(fc.array(fc.tuple(name, fc.string({ unit: 'binary' }))), (pairs) => {
      const wanted = new Map(pairs)
      const read = parseProperties(formatProperties(wanted))
      return JSON.stringify([...read]) === JSON.stringify([...wanted])
    }),
    { numRuns: 200 },
  )
})

// The configuration file and the variables, as `start` takes them.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ExplainedError } from '@actorlog/user-io'
import * as fc from 'fast-check'
import t from 'tap'
import { readClientProperties } from '../connection/properties-file.ts'
import type { Io } from '../io.ts'
import { expectDefaultKafkaVersion, readConfigFile } from './config-file.ts'
import { readServerProperties } from './server-properties.ts'
import { startOptions } from './start-flags.ts'

const YAML = `brokers: 2
storage: memory
topics:
  - { name: orders, partitions: 6, config: { cleanup.policy: [compact, delete] } }
properties: { num.partitions: 2, log.retention.hours: 5, auto.create.topics.enable: false, log.roll.ms: 9223372036854775807 }
users:
  - { name: app, mechanism: SCRAM-SHA-256, password: { env: APP_PASSWORD } }
  - { name: other, password: hunter2 }
acls:
  - { principal: "User:app", operation: [READ, DESCRIBE_CONFIGS], topic: "orders*", pattern: prefixed }
`
const folder = t.testdir({
  'a.yaml': YAML,
  'a.json': '{\n\t"brokers": 5\n}',
  'a.mjs': 'export default { brokers: 4 }',
})
const ioWith = (env: Io['env']) => ({ env, stderr: { write: () => true } }) as unknown as Io

t.test('a flag comes before a variable, and that before the file', async (t) => {
  const env = {
    APP_PASSWORD: 'secret',
    KAFKA_NUM_PARTITIONS: '3',
    KAFKA_LOG_RETENTION_HOURS: '6',
    KAFKA_BROKERS: 'a:1',
    KAFKA_SASL_MECHANISM: 'PLAIN',
  }
  const config = join(folder, 'a.yaml')
  const said: string[] = []
  const options = await startOptions(
    ioWith(env),
    { config, brokers: '1', set: ['log.retention.hours=7'] },
    (message) => said.push(message),
  )
  t.same(said, [
    'KAFKA_LOG_RETENTION_HOURS has no effect here: another value of log.retention.hours counts',
  ])
  t.match(options, {
    brokers: 1,
    folder: undefined,
    properties: { 'num.partitions': '3', 'log.retention.hours': '7' },
  })
  t.equal(options.properties['log.roll.ms'], '9223372036854775807')
  t.same(options.variables, ['KAFKA_NUM_PARTITIONS'])
  t.match(options.origins, {
    'num.partitions': 'KAFKA_NUM_PARTITIONS',
    'log.retention.hours': '--set',
    'auto.create.topics.enable': config,
  })
  t.match(options.provision, {
    topics: [{ config: { 'cleanup.policy': 'compact,delete' } }],
    users: [
      { password: 'secret', mechanisms: ['SCRAM-SHA-256'] },
      { name: 'other', password: 'hunter2' },
    ],
    acls: [
      { operation: 'read', resourceName: /^orders$/, pattern: 'prefixed' },
      { operation: 'describe-configs' },
    ],
  })
  t.equal(options.listeners?.[0]?.protocol, 'SASL_PLAINTEXT')
  await t.rejects(startOptions(ioWith({}), { config }), { message: /APP_PASSWORD is not set/ })
  t.match(await startOptions(ioWith({}), { memory: true, config: join(folder, 'a.json') }), {
    brokers: 5,
  })
  t.match(await startOptions(ioWith({}), { memory: true, config: join(folder, 'a.mjs') }), {
    brokers: 4,
  })
})

t.test('a module may give a long as a bigint, and is warned of a number beyond 2^53', async (t) => {
  const path = join(folder, 'longs.mjs')
  const config = `{ 'retention.ms': 9007199254740993, 'flush.ms': 9007199254740993n, 'segment.ms': 5 }`
  writeFileSync(path, `export default { topics: [{ name: 'a', config: ${config} }] }`)
  const said: string[] = []
  const { provision } = await readConfigFile(path, {}, (it) => said.push(it))
  t.match(provision, { topics: [{ config: { 'flush.ms': '9007199254740993' } }] })
  t.match(said.join('\n'), /^.*: retention.ms is a number beyond 2\^53.*a string or a bigint$/)
})

t.test('a damaged file is read or refused, and its password is not quoted', async (t) => {
  const path = join(folder, 'damaged.yaml')
  const piece = fc.oneof(
    fc.string(),
    fc.constantFrom('\n', '[', '{', '&a ', '*a', ': ', '- ', '"', '!!x ', '---\n', 'null'),
  )
  const property = fc.property(fc.nat(YAML.length), fc.nat(6), piece, async (at, cut, put) => {
    writeFileSync(path, YAML.slice(0, at) + put + YAML.slice(at + cut))
    return await readConfigFile(path, { APP_PASSWORD: 'a' }, () => {}).then(
      () => true,
      (error: unknown) => error instanceof ExplainedError && !error.message.includes('hunter2'),
    )
  })
  await t.resolves(fc.assert(property, { numRuns: 500 }))
})

t.test('text keeps its spelling, and a list gets the separator of its setting', async (t) => {
  const path = join(folder, 'spelling.yaml')
  const lines = [
    'brokers: 0x2',
    'racks: [01, 1.0]',
    'topics: [{ name: 1e3, partitions: 2, config: { retention.ms: 1e3 } }]',
    'users: [{ name: 007, password: 0123.50 }, { name: True, password: &a 1e5 }]',
    'acls: [{ principal: "User:007", operation: READ, group: 010, cluster: true }]',
    'properties:',
    '  super.users: [User:ann, "User:CN=bob,O=x"]',
    '  ssl.key.password: 0x1F',
    '  broker.rack: 1.10',
    '  log.retention.ms: *a',
    '  log.cleanup.policy: [compact, delete]',
  ]
  writeFileSync(path, lines.join('\n'))
  const { flags, properties, provision } = await readConfigFile(path, {}, t.fail)
  t.strictSame(flags, { brokers: '2', racks: '01,1.0' })
  t.strictSame(properties, {
    'super.users': 'User:ann;User:CN=bob,O=x',
    'ssl.key.password': '0x1F',
    'broker.rack': '1.10',
    'log.retention.ms': '100000',
    'log.cleanup.policy': 'compact,delete',
  })
  t.strictSame(provision.topics, [
    { name: '1e3', partitions: 2, config: { 'retention.ms': '1000' } },
  ])
  t.strictSame(
    provision.users.map((it) => `${it.name} ${it.password}`),
    ['007 0123.50', 'True 1e5'],
  )
  t.strictSame(
    provision.acls.map((it) => it.resourceName),
    ['010', 'kafka-cluster'],
  )
})

t.test('comments in a JSON file are skipped, and slashes in its strings are kept', async (t) => {
  const path = join(folder, 'commented.json')
  const lines = [
    "// It's for the tests",
    '{',
    '  // "brokers": 5,',
    '  "brokers":// two',
    '  2, /* one',
    '  more */ "properties": { "broker.rack": "a // b /* c */" }, // last',
    '}',
  ]
  writeFileSync(path, lines.join('\r\n'))
  const { flags, properties } = await readConfigFile(path, {}, t.fail)
  t.strictSame([flags, properties], [{ brokers: '2' }, { 'broker.rack': 'a // b /* c */' }])
})

t.test('a comment may touch a value, and two slashes in YAML are none', async (t) => {
  const path = join(folder, 'touching.json')
  for (const [text, rack] of [
    ['{"properties":{"broker.rack":/* c */"x"}}', 'x'],
    ['{properties:{"broker.rack": 1/* c */}}', '1'],
    ['{\n properties: {\n broker.rack: ./x//y\n }\n}', './x//y'],
  ] as const) {
    writeFileSync(path, text)
    t.strictSame((await readConfigFile(path, {}, t.fail)).properties, { 'broker.rack': rack })
  }
})

t.test('a name that is too long is refused with the limit', async (t) => {
  const long = 'a'.repeat(250)
  const start = (flags: object, env = {}) =>
    startOptions(ioWith(env), { memory: true, config: false, ...flags })
  await t.rejects(start({ name: 'a'.repeat(65) }), /has 65 characters, and may have 64/)
  await t.rejects(start({ topic: [`${long}:3`] }), /has 250 characters, and may have 249/)
  await t.rejects(start({}, { KAFKA_CREATE_TOPICS: `${long}:1:1` }), /may have 249/)
})

t.test('quotes and a comment in the value of a property are kept, with a warning', async (t) => {
  const path = join(folder, 'literal.properties')
  writeFileSync(path, 'a.quoted="secret"\na.commented=x # east\na.plain=x#y "z"\n')
  for (const read of [readServerProperties, readClientProperties]) {
    const said: string[] = []
    read(path, (it) => said.push(it.replace(`${path}: the value of `, '')))
    t.strictSame(said, [
      'a.quoted includes its quotes; write it without them',
      'a.commented includes the # and what follows; a comment needs its own line',
    ])
  }
})

t.test('a denial without effect is refused, as by acl create', async (t) => {
  const path = join(folder, 'denials.yaml')
  const read = async (fields: string): Promise<void> => {
    writeFileSync(path, `acls: [{ permission: deny, ${fields} }]`)
    expectDefaultKafkaVersion(await readConfigFile(path, {}, () => {}))
  }
  const ann = 'principal: "User:ann", operation'
  await t.resolves(read(`${ann}: [read, write], topic: "a*", group: g`))
  const idle = [
    'principal: "user:ann", operation: read, topic: a',
    `${ann}: write, group: g`,
    `${ann}: read, topic: a, host: localhost`,
    `${ann}: read, topic: a, host: 10.0.0.0/8`,
  ]
  for (const fields of idle) await t.rejects(read(fields), /acls.*protects nothing/, fields)
})

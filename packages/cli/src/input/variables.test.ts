// Placeholders and lists, in each file that users write.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseJaasFile } from '@actorlog/config'
import t from 'tap'
import { readClientProperties } from '../connection/properties-file.ts'
import { readSubject } from '../sim/scenario-file.ts'
import { readConfigFile } from '../start/config-file.ts'
import { readServerProperties } from '../start/server-properties.ts'
import { readPasswordFile } from './password-file.ts'
import { Environment } from './variables.ts'

const env = { PW: 'a: #b,"$NO }', EMPTY: '', N: '3', ZEROS: '007', ON: 'true', TOPIC: 'orders' }
const folder = t.testdir()
const warnings: string[] = []
const warn = (message: string) => void warnings.push(message.replace(/^.*?\.\w+: /, ''))
/** A tagged template, in which `#{` stands for a placeholder's beginning. */
const text = ({ raw }: TemplateStringsArray) => raw.join('').replaceAll('#{', '${')
function written(content: string, name = 'file.yaml'): string {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}
const config = (content: string, name?: string) => readConfigFile(written(content, name), env, warn)

Object.assign(process.env, env)
t.teardown(() => {
  for (const name in env) delete process.env[name]
})
t.beforeEach(() => void warnings.splice(0))

t.test("Compose's forms are filled in, and other dollar signs are text", async (t) => {
  const filled = (given: string, name = 'name') =>
    new Environment(env, warn).fill(name, given, 'here')
  for (const [given, value] of [
    [text`#{PW}`, env.PW],
    [text`a#{N}b $TOPIC-$EMPTY`, 'a3b orders-'],
    [text`#{NO:-x}|#{EMPTY:-x}|#{EMPTY-x}|#{NO-#{N}}|#{N:-#{NO}}`, 'x|x||3|3'],
    [text`#{N:+x}|#{EMPTY:+x}|#{EMPTY+x}|#{NO+x}|#{EMPTY?x}`, 'x||x||'],
    [text`$#{NO} $#{a b}`, text`#{NO} #{a b}`],
  ] as const)
    t.equal(filled(given), value)
  for (const same of [
    'pa$$word',
    '$ecret',
    '$2a$10$ABC',
    'Outer$INNER',
    '5$',
    text`a#{b`,
    text`#{env:PW}`,
  ])
    t.equal(filled(same), same)
  const rule = text`RULE:^CN=(?<cn>.*)$/#{cn}/`
  t.equal(filled(rule, 'ssl.principal.mapping.rules'), rule)
  t.same(warnings, [])
  for (const [given, message] of [
    [text`#{NO}`, /^here: the variable NO is not set; set it, or double the \$/],
    ['$NO', /NO is not set/],
    [text`#{EMPTY:?ask Ann}`, /EMPTY is empty; ask Ann$/],
    [text`#{constructor}`, /constructor is not set/],
    [text`#{{ secrets.PW }}`, /a placeholder has the form/],
  ] as const)
    t.throws(() => filled(given), { code: 'USAGE', message })
  for (const other of ['%PW%', '$(cat pw)', '{{ .Env.PW }}', text`#{APP_PW:secret}`]) filled(other)
  t.equal(warnings.splice(0).length, 4)
  for (const same of ['$N', 'pre$PW', '$PW!', text`#{PW`, text`x-#{PW:=dev}`])
    t.equal(filled(same), same)
  t.equal(filled('$$NO $$$NO'), '$NO $$NO')
  t.equal(warnings.splice(0).length, 7)
  t.equal(filled('$TOPIC_x'), '$TOPIC_x', 'a name is not cut')
  t.throws(() => filled('Tr0ub-$ECRET99', 'password'), {
    message: /the variable behind the \$ is not/,
  })
})

t.test(
  'the configuration file takes them in every style, with the type of the field',
  async (t) => {
    const { flags, provision } = await config(text`# #{IN_A_COMMENT}
brokers: #{N}
tls: #{ON}
schemaRegistry: #{ON}
topics:
  - { name: #{TOPIC}, partitions: #{NO:-2}, config: { cleanup.policy: #{NO:-compact,delete} } }
users:
  - { name: a, password: #{PW} }
  - name: b
    password: "#{ZEROS}"
  - { name: c, password: #{N} }
  - { name: d, password: $#{PW} }`)
    t.same(flags, { brokers: '3', tls: true, schemaRegistry: true })
    t.same(provision.topics, [
      { name: 'orders', partitions: 2, config: { 'cleanup.policy': 'compact,delete' } },
    ])
    t.strictSame(
      provision.users.map((it) => it.password),
      [env.PW, '007', '3', text`#{PW}`],
    )
    t.same((await config(text`{ "controllers": "#{N}" }`, 'file.json')).flags, { controllers: '3' })
    await t.rejects(
      config(text`brokers: 1
dir: #{NO}/data`),
      { message: /file.yaml: line 2: the variable NO is not set/ },
    )
    await t.rejects(config('users: [{ name: a, password: !env PW }]'), {
      message: /a tag is unknown/,
    })
    await t.rejects(
      config(text`export default { users: [{ name: 'a', password: '#{PW}' }] }`, 'file.mjs'),
      { message: /users.0.password looks like a variable.*process.env/ },
    )
  },
)

t.test('a list in braces is one value, and another comma there is refused', async (t) => {
  const { provision } = await config(`
topics: [{ name: users, config: { cleanup.policy: compact,delete, retention.ms: 5 } }]
acls: [{ principal: User:a, operation: READ, WRITE, topic: users }]`)
  t.same(provision.topics[0]?.config, { 'cleanup.policy': 'compact,delete', 'retention.ms': '5' })
  t.same(
    provision.acls.map((it) => it.operation),
    ['read', 'write'],
  )
  await t.rejects(config('users: [{ name: a, password: hun,ter }]'), {
    message: /line 1: a word in braces has no value; put a value that has a comma in quotes/,
  })
})

t.test('properties files are filled in, and a password file is not', async (t) => {
  const server = written(
    text`num.partitions=#{N}
export KAFKA_LOG_RETENTION_HOURS="#{NO:-5}"`,
    'file.properties',
  )
  t.same(Object.fromEntries(readServerProperties(server, warn, env).settings), {
    'num.partitions': '3',
    'log.retention.hours': '5',
  })
  const quoted = written("KAFKA_SSL_KEY_PASSWORD='$PW'", 'file.properties')
  t.same([...readServerProperties(quoted, warn, env).settings.values()], ['$PW'])
  const client = (content: string) =>
    readClientProperties(written(content, 'file.properties'), warn)
  t.same(client(text`sasl.password=#{PW}`), [['sasl.password', env.PW]])
  t.throws(() => client(text`sasl.jaas.config=M required password="$NO_PW";`), {
    message: /sasl.jaas.config: the variable NO_PW is not set/,
  })
  const odd = new Environment({ P: String.raw`a\tb"c'` }, warn)
  const jaas = odd.fill('sasl.jaas.config', text`M required username="u" password="#{P}";`, 'here')
  t.match(
    parseJaasFile(`A { ${jaas} };`),
    new Map([
      [
        'A',
        [
          {
            options: new Map([
              ['username', 'u'],
              ['password', String.raw`a\tb"c'`],
            ]),
          },
        ],
      ],
    ]),
  )
  t.equal(odd.fill('sasl.jaas.config', text`#{P}`, 'here'), String.raw`a\tb"c'`)
  t.equal(readPasswordFile(written(text`#{PW}`), warn), text`#{PW}`)
  t.same(warnings, ['the password looks like a placeholder, but a password file is taken as it is'])
})

t.test('a scenario is filled in, except for its commands and its records', async (t) => {
  const scenario = await readSubject(
    written(text`
topics: [{ name: #{TOPIC}, partitions: #{N}, config: { cleanup.policy: compact,delete } }]
workloads: [{ kind: feed, params: { topic: $TOPIC, key: "#{N}", value: "#{{n}} #{name}" } }]
applications:
  - name: a
    command: node a.js #{NO} $KAFKA_BROKERS $$ $#{X}
    env: { ID: #{ZEROS}, SERVERS: "#{KAFKA_BROKERS}" }
expect: [{ command: [sh, -c, "test #{NO:-1}"], reset: "rm #{NO}" }]`),
    warn,
  )
  t.strictSame(scenario, {
    topics: [{ name: 'orders', partitions: 3, config: { 'cleanup.policy': 'compact,delete' } }],
    workloads: [
      { kind: 'feed', params: { topic: 'orders', key: text`#{N}`, value: text`#{{n}} #{name}` } },
    ],
    applications: [
      {
        name: 'a',
        command: text`node a.js #{NO} $KAFKA_BROKERS $$ $#{X}`,
        env: { ID: '007', SERVERS: text`#{KAFKA_BROKERS}` },
      },
    ],
    expect: [{ command: ['sh', '-c', text`test #{NO:-1}`], reset: text`rm #{NO}` }],
  })
  t.same(warnings, [
    'line 3: variables are not filled in here, so the placeholder stays text',
    'line 7: a variable that the run sets is not filled in here; use it in the command',
  ])
  const stored = text`psql "#{NO}" $NO`
  t.strictSame(await readSubject(written(`expect: [{ to: { stored: '${stored}' } }]`), warn), {
    expect: [{ to: { stored } }],
  })
  await readSubject(written(text`expect: [{ command: [node, --to=#{TOPIC}] }]`), warn)
  t.match(warnings.at(-1), /^line 1: no shell fills in the words of a list/)
  await t.rejects(readSubject(written(text`time: #{NO}`), warn), {
    message: /line 1: the variable NO is not set/,
  })
})

t.test('what comes with pasted text is named', async (t) => {
  await t.rejects(config('```yaml\nbrokers: 1\n```'), /line 1 has the ``` of a Markdown block/)
  await t.rejects(
    readSubject(written('name: a\ntime:\u00a05s\nseed: 1'), warn),
    /line 2 has a no-break space/,
  )
})

t.test("a Windows path that Java refuses is refused, with the file's name", async (t) => {
  const path = written('ssl.truststore.location=C:\\users\\ca.jks', 'a.properties')
  const error = { code: 'USAGE', message: /a\.properties: .*write a backslash twice/ }
  t.throws(() => readClientProperties(path, warn), error)
  t.throws(() => readServerProperties(path, warn), error)
})

// Passwords from files and from config providers, on the way to a broker or a client.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster } from '@actorlog/cluster-api'
import { ConfigProviders } from '@actorlog/user-io/input'
import t, { containing } from 'tap'
import { readClientProperties } from '../connection/properties-file.ts'
import type { Io } from '../io.ts'
import { startOptions } from '../start/start-flags.ts'
import { runCommand } from '../testing/command-in-process.ts'
import { readPasswordFile } from './password-file.ts'

const PACKAGE = 'org.apache.kafka.common.config.provider'
const folder = t.testdir({
  'a.properties': 'pw = from\\u0020file\n',
  mounted: { pw: 'from dir\n' },
  authorities: {},
})
const declared = {
  'config.providers': 'env, file,secrets,vault',
  'config.providers.env.class': `${PACKAGE}.EnvVarConfigProvider`,
  'config.providers.env.param.allowlist.pattern': 'APP_.*',
  'config.providers.file.class': `${PACKAGE}.FileConfigProvider`,
  'config.providers.secrets.class': `${PACKAGE}.DirectoryConfigProvider`,
  'config.providers.secrets.param.allowed.paths': join(folder, 'mounted'),
  'config.providers.vault.class': 'a.Vault',
}
const placeholder = (...parts: string[]) => `$\{${parts.join(':')}}`

function written(text: string, name = 'written') {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

t.test('a placeholder is filled in or refused, and never becomes a password', async (t) => {
  const env = { APP_PW: '$&', OTHER: 'x' }
  const providers = new ConfigProviders(Object.entries(declared), env)
  const fill = (...parts: string[]) => providers.resolve('ssl.key.password', placeholder(...parts))
  t.equal(fill('env', 'APP_PW'), '$&')
  t.equal(fill('file', join(folder, 'a.properties'), 'pw'), 'from file')
  t.equal(fill('secrets', join(folder, 'mounted'), 'pw'), 'from dir')
  for (const [why = '', ...parts] of [
    ['APP_NONE is not set', 'env', 'APP_NONE'],
    ['does not match OTHER', 'env', 'OTHER'],
    ['has no other', 'file', join(folder, 'a.properties'), 'other'],
    ['allowed.paths', 'secrets', `${folder}/mounted/..`, 'a.properties'],
    ['not the name of a file', 'secrets', join(folder, 'mounted'), '../a.properties'],
    ['Java class a.Vault', 'vault', 'a', 'b'],
    ['set config.providers=dir', 'dir', folder, 'pw'],
    ['does not declare', 'other', 'a'],
  ])
    t.throws(() => fill(...parts), { code: 'USAGE', message: containing(why) })
  t.equal(providers.resolve('broker.rack', placeholder('a', 'b')), placeholder('a', 'b'))
})

t.test('a placeholder in a password that is no setting', async (t) => {
  const text = placeholder('env', 'APP_PW')
  const set = Object.entries(declared).map((it) => it.join('='))
  const passwords = async (flags: object) => {
    const env = { APP_PW: 'real', ACTORLOG_SASL_PASSWORD: text, ACTORLOG_HOME: folder }
    const all = { memory: true, config: false, ...flags }
    const { listeners } = await startOptions({ env } as unknown as Io, all)
    return listeners?.[0]?.sasl?.users.map((it) => it.password)
  }
  const file = written(text)
  const users = [{ name: 'a', password: { file } }]
  for (const flags of [
    { sasl: `a:${text}` },
    { sasl: 'a' },
    { sasl: 'a', saslPasswordFile: file },
    { config: written(JSON.stringify({ users }), 'users.json') },
  ]) {
    t.same(await passwords({ ...flags, set }), ['real'])
    await t.rejects(passwords(flags), { message: /set config.providers=env/ })
  }
  const generated = placeholder('x7', 'q')
  t.same(await passwords({ sasl: `a:${generated}` }), [generated])
  await t.rejects(Cluster.start({ sasl: { username: 'a', password: text } }), {
    code: 'INVALID_CONFIG',
  })
  const password = placeholder('secrets', join(folder, 'mounted'), 'pw')
  const cluster = await Cluster.start({ config: declared, sasl: { username: 'a', password } })
  t.teardown(() => cluster.close())
  const login = ['-b', cluster.bootstrapServers, '--user', 'a', '--password', 'from dir']
  const create = (...flags: string[]) => runCommand('user', 'create', 'b', ...login, ...flags)
  t.match(await create('--new-password', text), { code: 2, stderr: /placeholder/ })
  t.match(await create('--new-password-file', file), { code: 2, stderr: /placeholder/ })
  t.match(await create('--new-password', generated), { code: 0 })
})

t.test('a password file has the password in its first line', async (t) => {
  for (const text of ['secret', 'secret\n\n', '\ufeffsecret\r\n', '\nsecret\n \n'])
    t.equal(readPasswordFile(written(text), t.fail), 'secret')
  const said: string[] = []
  t.equal(
    readPasswordFile(written('secret \nnote\n'), (it) => said.push(it)),
    'secret ',
  )
  t.match(said, [/several lines/, /white space/])
  t.throws(() => readPasswordFile(written(' \n'), t.fail), { message: /is empty/ })
})

t.test('a backslash is a character to librdkafka, and an escape to Java', async (t) => {
  const read = (text: string) => Object.fromEntries(readClientProperties(written(text), t.fail))
  t.same(read('sasl.password=a\\b\\\nssl.key.password=c\\td \n'), {
    'sasl.password': 'a\\b\\',
    'ssl.key.password': 'c\\td',
  })
  t.same(read('ssl.key.password=c\\\\d\\\n  e\n'), { 'ssl.key.password': 'c\\de' })
})

t.test('brokers and clients get the same passwords', async (t) => {
  const secret = placeholder('secrets', join(folder, 'mounted'), 'pw')
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
  const config = {
    ...declared,
    'listener.name.sasl_ssl.plain.sasl.jaas.config': `${module} user_app="${secret}";`,
  }
  const cluster = await Cluster.start({
    tls: true,
    sasl: { username: 'admin', password: 'pa\\ss' },
    config,
  })
  t.teardown(() => cluster.close())
  const authorities = join(folder, 'authorities')
  const list = async (lines: string[], ...flags: string[]) => {
    const file = written(
      ['security.protocol=SASL_SSL', `ssl.ca.location=${authorities}`, ...lines].join('\n'),
    )
    return await runCommand('topic', 'list', '-b', cluster.bootstrapServers, '-F', file, ...flags)
  }
  const admin = ['sasl.username=admin', 'sasl.password=pa\\ss']
  t.match(await list(admin), { code: 2, stderr: /openssl rehash/ })
  written(cluster.ca ?? '', 'authorities/0123abcd.0')
  t.match(await list(admin), { code: 0, stderr: /^$/ })
  const java = [
    ...Object.entries(declared).map((it) => it.join('=')),
    `sasl.jaas.config=${module} username=app password="${secret}";`,
  ]
  // In Java's properties, the backslashes of a Windows path are doubled.
  t.match(await list(java.map((it) => it.replaceAll('\\', '\\\\'))), { code: 0, stderr: /^$/ })
  for (const wrong of [secret, 'from dir '])
    t.match(await list([], '--user', 'app', '--password', wrong), { stderr: /authentication/i })
})

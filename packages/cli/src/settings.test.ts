// A setting is applied, or says that it is not, on every route; and a broker tells the truth about itself.

import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { unenforcedWarnings } from '@actorlog/broker'
import { Cluster } from '@actorlog/cluster-api'
import { portablePath } from '@actorlog/io-interfaces'
import t from 'tap'
import type { Io } from './io.ts'
import { gatherSettings } from './start/gathered-settings.ts'
import { runCommand } from './testing/command-in-process.ts'
import { CommandHome } from './testing/command-line.ts'

const folder = t.testdir()
const warnings: string[] = []
process.removeAllListeners('warning').on('warning', ({ name, message }) => {
  if (name === 'ActorlogWarning') warnings.push(message)
})
const warned = async () => {
  await new Promise(setImmediate)
  return warnings.splice(0)
}

function read(text: string | Buffer) {
  const path = join(folder, 'server.properties')
  const said: string[] = []
  writeFileSync(path, text)
  const warn = (message: string) => said.push(message.replace(`${path}: `, ''))
  const found = gatherSettings({ env: {} } as Io, { properties: path }, undefined, warn)
  return { properties: found.properties, securityWarnings: found.warnings, said }
}

t.test('properties in the forms that editors and containers give them', (t) => {
  const forms = [
    '\ufeffnum.partitions=4\r\n',
    Buffer.from('\ufeffnum.partitions=4\r\n', 'utf16le'),
    '\u00a0num.partitions : 4',
    'KAFKA_NUM_PARTITIONS=4',
    'export KAFKA_CFG_NUM_PARTITIONS="4"',
    '  - KAFKA_NUM_PARTITIONS=4',
  ]
  for (const form of forms) {
    t.same(read(form), { properties: { 'num.partitions': '4' }, securityWarnings: [], said: [] })
  }
  t.end()
})

t.test('every line that is not applied is named, and no value is', (t) => {
  const lines = [
    ...[
      'num.partition=4',
      'node.id=7',
      'log.dirs=/x',
      'log.preallocate=true',
      'metric.reporters=a.B',
    ],
    ...['ssl.key.password=hunter2', 'log.retention.hours=1', 'KAFKA_LOG_RETENTION_HOURS=2'],
  ]
  t.same(read(lines.join('\n')).said, [
    'log.retention.hours is set more than once; the last value counts',
    'log.dirs has no effect here: use --brokers, --port and --dir instead',
    'log.preallocate has no effect here: segments are not preallocated',
    'metric.reporters has no effect here: Java classes cannot be loaded',
    "unknown setting 'num.partition' is ignored; did you mean num.partitions?",
  ])
  t.end()
})

t.test('protection that is asked for and not given', (t) => {
  t.match(read('allow.everyone.if.no.acl.found=false').securityWarnings, [
    /ACCESS IS NOT CONTROLLED/,
  ])
  const statuses = [{ keptRecords: { accessControlEntry: 2, userScramCredential: 1 } }]
  t.match(unenforcedWarnings(statuses), [
    /CONTROLLED: .* 2 ACLs,/,
    /AUTHENTICATED: .* 1 SCRAM credential,/,
  ])
  const tokens = [{ keptRecords: { delegationToken: 1 } }]
  const mutual = { name: 'A', protocol: 'SSL', requiresCertificate: true } as const
  t.same(unenforcedWarnings(tokens, [mutual]), [])
  t.match(unenforcedWarnings(tokens, [mutual, { name: 'B', protocol: 'SSL' }]), [/AUTHENTICATED/])
  t.end()
})

t.test('the library, admin calls and commands', async (t) => {
  const dir = join(folder, 'data')
  const config = {
    'node.id': 9,
    'log.dirs': '/elsewhere',
    'metric.reporters': 'a.B',
    'allow.everyone.if.no.acl.found': false,
  }
  const cluster = await Cluster.start({ brokers: 2, port: 'auto', storage: 'durable', dir, config })
  t.teardown(() => cluster.close())
  t.match(await warned(), [/^log.dirs has no effect/, /^metric.reporters/, /^ACCESS IS NOT/])
  const { admin } = cluster
  await admin.createTopics({ name: 'a', config: { preallocate: true, 'retention.ms': 1000 } })
  const change = { name: 'streams.num.standby.replicas', operation: 'set', value: '1' } as const
  await admin.alterConfigs({ type: 'group', name: 'g' }, [change])
  t.same(await warned(), ['preallocate has no effect here: segments are not preallocated'])

  const own = await admin.describeConfigs({ type: 'broker', name: '10' })
  const listener = `PLAINTEXT://${cluster.bootstrapServers.split(',')[1]}`
  const truth = {
    'node.id': '10',
    'broker.id': '10',
    'log.dirs': portablePath(join(dir, 'broker-10')),
    listeners: listener,
    'advertised.listeners': listener,
  }
  for (const [name, value] of Object.entries(truth)) {
    const expected = { name, value, source: 'STATIC_BROKER_CONFIG', sensitive: false }
    const found = own.find((each) => each.name === name)
    t.same(found, { ...expected, readOnly: found?.readOnly })
  }

  const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)
  const stderr = /^warning: (log\.)?preallocate has no effect here: segments are not preallocated$/m
  t.match(await run('topic', 'create', 'b', '-c', 'preallocate=true'), { code: 0, stderr })
  t.match(await run('topic', 'alter', 'a', '-c', 'preallocate=false'), { code: 0, stderr })
  t.match(await run('config', 'set', 'log.preallocate=true'), { code: 0, stderr })
  t.match(
    await run(
      'config',
      'set',
      '-t',
      'a',
      'cleanup.policy=[compact,delete]',
      '--delete',
      'retention.m',
    ),
    {
      code: 2,
      stderr: /^error: unknown setting 'retention.m'; did you mean retention.ms\?\n/,
    },
  )
  t.match(await run('config', 'get', '-q'), {
    stdout: /^metric.reporters +a.B +STATIC_BROKER_CONFIG +no effect: /m,
    stderr: /^WARNING: ACCESS IS NOT CONTROLLED/,
  })
  t.same(await warned(), [])
})

t.test('in the background a cluster has the same settings, and shows none to `ps`', async (t) => {
  const dir = join(folder, 'kafkas')
  const home = new CommandHome()
  t.teardown(async () => {
    await home.run('stop', '--now')
    home.end()
  })
  const before = await Cluster.start({ storage: 'durable', dir })
  await before.close()
  // Apache Kafka begins this file with a comment.
  const meta = join(dir, 'broker-1', 'meta.properties')
  writeFileSync(meta, `#\n${readFileSync(meta)}`)
  const path = join(folder, 'secret.properties')
  writeFileSync(path, 'delegation.token.secret.key=hunter2\nallow.everyone.if.no.acl.found=false\n')
  const started = await home.run(
    'start',
    '-d',
    '-q',
    '-p',
    'auto',
    '--dir',
    dir,
    '--properties',
    path,
  )
  t.match(started, { code: 0, stderr: /^WARNING: ACCESS IS NOT CONTROLLED.*\n$/ })
  await home.run('topic', 'create', 'a')
  t.match(
    (await home.run('topic', 'config', 'a', 'retention.ms')).stdout,
    /retention.ms +604800000/,
  )
  t.match((await home.run('status')).stderr, /ACCESS IS NOT CONTROLLED/)
  // Windows has no ps.
  if (process.platform === 'win32') return
  t.notMatch(execFileSync('ps', ['axww', '-o', 'args']).toString(), /start.*key=hunter2/)
})

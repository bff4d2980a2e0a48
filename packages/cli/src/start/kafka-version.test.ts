// Where the Kafka version of a cluster comes from.
import { join } from 'node:path'
import { brokerOptions } from '@actorlog/cluster-api'
import t from 'tap'
import type { Io } from '../io.ts'
import { startOptions } from './start-flags.ts'

t.test('the flag wins over the variable, and the variable over the file', async (t) => {
  const dir = t.testdir({
    'number.yaml': 'kafkaVersion: 3.9\n',
    'text.yaml': 'kafkaVersion: "3.9"\n',
    'newest.yaml': 'kafkaVersion: 4.4\n',
    'wrong.yaml': 'kafkaVersion: 2.8\n',
  })
  const versionOf = async (kafkaVersion?: string, variable?: string, file?: string) => {
    const io = { env: { ACTORLOG_HOME: dir, ACTORLOG_KAFKA_VERSION: variable } } as unknown as Io
    const config = file === undefined ? false : join(dir, file)
    return (await startOptions(io, { memory: true, kafkaVersion, config })).kafkaVersion
  }
  t.equal(await versionOf(), undefined)
  t.equal(await versionOf(undefined, undefined, 'number.yaml'), '3.9')
  t.equal(await versionOf(undefined, '', 'text.yaml'), '3.9')
  t.equal(await versionOf(undefined, '4.3', 'text.yaml'), '4.3')
  t.equal(await versionOf('3.9', '4.3'), '3.9')
  t.equal(await versionOf(undefined, undefined, 'newest.yaml'), '4.4')
  await t.rejects(versionOf('3'), {
    code: 'USAGE',
    message: "--kafka-version must be 3.9, 4.3 or 4.4, not '3'",
  })
  await t.rejects(versionOf(undefined, undefined, 'wrong.yaml'), {
    message: /wrong\.yaml: kafkaVersion must be 3\.9, 4\.3 or 4\.4/,
  })
})

t.test('Cluster.start takes the option, or else the variable', async (t) => {
  const before = process.env['ACTORLOG_KAFKA_VERSION']
  t.teardown(() => {
    if (before === undefined) delete process.env['ACTORLOG_KAFKA_VERSION']
    else process.env['ACTORLOG_KAFKA_VERSION'] = before
  })
  process.env['ACTORLOG_KAFKA_VERSION'] = '3.9'
  t.equal(brokerOptions({}).kafkaVersion, '3.9')
  t.equal(brokerOptions({ kafkaVersion: '4.3' }).kafkaVersion, '4.3')
  t.throws(() => brokerOptions({ kafkaVersion: 3.9 as never }), {
    code: 'INVALID_ARGUMENT',
    message: "kafkaVersion must be a string, such as '3.9'",
  })
})

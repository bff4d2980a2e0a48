// What `start` makes of its flags where a folder or a file has a say.
import t from 'tap'
import type { Io } from '../io.ts'
import { startOptions } from './start-flags.ts'

const io = { env: { ACTORLOG_HOME: '/nowhere' } } as unknown as Io

t.test('a folder says how many brokers start', async (t) => {
  const meta = (id: number) => ({ 'meta.properties': `version=1\nnode.id=${id}\n` })
  const dir = t.testdir({
    one: { ...meta(1), 'orders-0': {} },
    two: { a: meta(1), b: meta(2), 'more-of-b': meta(2), c: {} },
  })
  const brokers = async (flags: Readonly<Record<string, unknown>>) => {
    const { ports } = await startOptions(io, flags)
    return ports.length
  }
  t.equal(await brokers({ dir: `${dir}/one` }), 1, 'it is the directory of one')
  t.equal(await brokers({ dir: `${dir}/two` }), 2, 'it holds those of two')
  t.equal(await brokers({ dir: `${dir}/new` }), 3)
  t.equal(await brokers({ dir: `${dir}/two`, brokers: '5' }), 5, 'who says a number means it')
  t.equal(await brokers({ memory: true }), 3)
})

t.test('an empty text is no folder, least of all the present one', async (t) => {
  for (const dir of ['', '/data,', ',/data'])
    await t.rejects(startOptions(io, { dir }), {
      code: 'USAGE',
      message: /--dir contains an empty path/,
    })
})

t.test('controllers apart: as many as are said, or as live in the folder', async (t) => {
  const meta = (id: number) => ({ 'meta.properties': `version=1\nnode.id=${id}\n` })
  const dir = t.testdir({ 'broker-1': meta(1), 'controller-2': meta(2), 'controller-3': meta(3) })
  t.match(await startOptions(io, { dir }), { brokers: 1, controllers: 2 })
  t.match(await startOptions(io, { memory: true }), { brokers: 3, controllers: 0 })
  t.match(await startOptions(io, { memory: true, controllers: '3' }), { controllers: 3 })
})

t.test("Kafka's server.properties: what it does with data, not where it is", async (t) => {
  const dir = t.testdir({
    'server.properties': [
      'process.roles=broker,controller',
      'node.id=7',
      'listeners=PLAINTEXT://:9092,CONTROLLER://:9093',
      'log.dirs=/var/lib/kafka',
      'log.retention.hours=-1',
      'num.partitions=6',
      'confluent.license.topic=x',
    ].join('\n'),
    'wrong.properties': 'num.partitions=many',
  })
  const flags = { memory: true, properties: `${dir}/server.properties`, set: ['num.partitions=2'] }
  const { properties } = await startOptions(io, flags)
  t.same(
    properties,
    { 'node.id': '7', 'log.retention.hours': '-1', 'num.partitions': '2' },
    '--set has the last word',
  )
  const wrong = { memory: true, properties: `${dir}/wrong.properties` }
  await t.rejects(startOptions(io, wrong), { message: /wrong.properties: .*num.partitions/ })
  const missing = { memory: true, properties: `${dir}/no.properties` }
  await t.rejects(startOptions(io, missing), { message: /cannot read .*no.properties: ENOENT/ })
})

t.test('settings that do not go together', async (t) => {
  const start = (...set: string[]) => startOptions(io, { memory: true, set })
  await t.rejects(start('log.retention.hours=0'), { exitCode: 2, message: /log.retention.ms/ })
  await start('log.retention.hours=0', 'log.retention.ms=1000')
})

t.test('a setting of --set that has no effect is named', async (t) => {
  const said: string[] = []
  const listening = { ...io, stderr: { write: (text: string) => said.push(text) } } as unknown as Io
  await startOptions(listening, { memory: true, set: ['quota.window.num=5', 'num.partitions=2'] })
  t.equal(
    said.at(-1),
    'quota.window.num has no effect here: a client may exceed its quota for one window\n',
  )
})

t.test("--topic takes the counts that it leaves out from the brokers' settings", async (t) => {
  const counts = async (set: string[], brokers = '3') => {
    const flags = { memory: true, brokers, set, topic: ['a', 'b:2', 'c:2:1'] }
    return (await startOptions(io, flags)).topics.map((it) => `${it.partitions}:${it.replicas}`)
  }
  const settings = ['num.partitions=10', 'default.replication.factor=2']
  t.same(await counts([]), ['1:3', '2:3', '2:1'])
  t.same(await counts(settings), ['10:2', '2:2', '2:1'])
  t.same(await counts(settings, '1'), ['10:1', '2:1', '2:1'])
  await t.rejects(counts(['num.partitions=20000']), /num.partitions, which --topic a uses, must/)
})

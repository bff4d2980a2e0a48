// Our own client, commands and simulator on a cluster with the Kafka version 3.9. Apache Kafka judges its responses in
// test/compatibility/differences.
import { join } from 'node:path'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runCommand } from '../testing/commands.ts'

t.setTimeout(180_000)

t.test('a directory opens whole when the option is added and removed', async (t) => {
  const dir = t.testdir()
  const values: string[] = []
  for (const kafkaVersion of ['3.9', '4.3', '3.9', '4.3'] as const) {
    await using cluster = await Cluster.start({
      brokers: 3,
      port: 'auto',
      storage: 'durable',
      dir: join(dir, 'data'),
      kafkaVersion,
    })
    const run = async (...words: string[]) => {
      const { code, stdout, stderr } = await runCommand(...words, '-b', cluster.bootstrapServers)
      t.equal(code, 0, `${kafkaVersion}: ${words.join(' ')}: ${stderr}`)
      return stdout
    }
    const isOld = kafkaVersion === '3.9'
    t.match(await run('api-versions'), isOld ? /CreateTopics +0\b/ : /CreateTopics +2\b/)
    t.equal(/transaction.version +2/.test(await run('feature')), !isOld)
    t.equal((await cluster.summary()).kafkaVersion, isOld ? '3.9' : undefined)
    if (values.length === 0) await cluster.admin.createTopics([{ name: 'orders', partitions: 1 }])
    const value = `record ${values.length}`
    values.push(value)
    await using producer = cluster.producer({ transactionalId: 'pay' })
    await producer.transaction(
      async (transaction) => void (await transaction.send('orders', { value })),
    )
    t.same((await run('consume', 'orders', '-n', `${values.length}`)).match(/record \d/g), values)
    if (values.length > 1) t.match(await run('group', 'list'), /billing/)
    if (values.length > 1) await run('group', 'describe', 'billing')
    if (values.length === 2)
      await cluster.admin.alterShareGroupOffsets('jobs', [
        { topic: 'orders', partition: 0, offset: 1n },
      ])
    if (values.length === 3)
      t.match(
        await runCommand(
          'snapshot',
          'save',
          join(dir, 'all.snapshot'),
          '-b',
          cluster.bootstrapServers,
        ),
        { code: 1, stderr: /the share group jobs cannot be read/ },
      )
    if (values.length === 4) t.match(await run('group', 'describe', 'jobs'), /orders +0 +1 /)
    await using consumer = cluster.consumer({
      topics: ['orders'],
      group: 'billing',
      from: 'earliest',
      groupProtocol: isOld ? 'classic' : 'consumer',
    })
    for await (const record of consumer) {
      t.equal(String(record.value), value, 'the group resumes at its offset')
      await producer.transaction((transaction) => transaction.sendOffsets(consumer))
      break
    }
  }
})

t.test('a simulation takes the version, and refuses what needs Kafka 4', async (t) => {
  const dir = t.testdir({
    'share.yaml': 'cluster: { kafkaVersion: 3.9 }\nworkloads: [{ kind: share-group }]\n',
  })
  const sim = (workloads: string) =>
    runCommand(
      'sim',
      '--kafka-version',
      '3.9',
      '--workloads',
      workloads,
      '--seed',
      '1',
      '--time',
      '3s',
    )
  const { code, stdout, stderr } = await sim('transactions')
  t.equal(code, 0)
  t.match(stdout + stderr, /Kafka 3\.9/)
  t.match(await sim('share-group'), { code: 2, stderr: /share-group needs the Kafka version 4\.3/ })
  t.match(await runCommand('sim', join(dir, 'share.yaml')), {
    code: 2,
    stderr: /kafkaVersion.*4\.3 for the workload share-group/,
  })
})

t.test('a topic with settings of Kafka 3 opens and changes without the option', async (t) => {
  const options = { port: 'auto', storage: 'durable', dir: t.testdir() } as const
  {
    await using old = await Cluster.start({ ...options, kafkaVersion: '3.9' })
    const config = { 'segment.bytes': 200, 'message.format.version': '2.8' }
    await old.admin.createTopics([{ name: 'orders', partitions: 1, config }])
    const producer = old.producer()
    for (const value of 'abcde') await producer.send('orders', { value })
  }
  await using cluster = await Cluster.start(options)
  const sent = await cluster.producer().send('orders', { value: 'f'.repeat(1000) })
  t.equal(Number(sent.offset), 5)
  const { stdout } = await runCommand(
    'consume',
    'orders',
    '-n',
    '6',
    '-b',
    cluster.bootstrapServers,
  )
  t.match(stdout, /\ba\b.*\bb\b.*\bc\b.*\bd\b.*\be\b.*fff/s)
  const alter = (...words: string[]) =>
    runCommand(
      'kafka-configs',
      '--bootstrap-server',
      cluster.bootstrapServers,
      '--alter',
      '--topic',
      'orders',
      ...words,
    )
  t.match(await alter('--add-config', 'retention.ms=100000'), { stdout: /Completed/ })
  t.match(await alter('--add-config', 'segment.bytes=300'), { stderr: /at least 1048576/ })
  t.match(await alter('--delete-config', 'segment.bytes'), { stdout: /Completed/ })
})

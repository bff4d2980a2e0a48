// `consume` does not look complete behind an open transaction, and `produce` writes nothing that expires at once.

import { PassThrough } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runAttended, type Said } from './testing/command-in-process.ts'

t.setTimeout(120_000)

const cluster = await Cluster.start({ port: 'auto' })
t.teardown(() => cluster.close())
const run = (line: string, input = '', on: Cluster = cluster): Promise<Said> =>
  runAttended({ stdin: new PassThrough().end(input), interrupted: new AbortController().signal }, [
    ...line.split(' '),
    '-b',
    on.bootstrapServers,
  ])

async function withOpenTransaction(topic: string, transactionTimeout = 600_000) {
  await cluster.admin.createTopics({ name: topic, partitions: 1 })
  const producer = cluster.producer()
  await producer.send(topic, { value: 'before' })
  const transactional = cluster.producer({ transactionalId: topic, transactionTimeout })
  const transaction = await transactional.transaction()
  await transaction.send(topic, { value: 'open' })
  await producer.send(topic, { value: 'after' })
  return transaction
}

t.test('a transaction that stays open is named', async (t) => {
  await withOpenTransaction('held')
  await run('consume held -g readers -n 1')
  const stderr = /held-0: a transaction is open at offset 1.*--isolation-level read_uncommitted/s
  const rows = {
    'consume held -f %v, -e': { code: 6, stdout: /^before,$/, stderr },
    'consume held -f %v, -e --timeout 4s': { code: 6, stdout: /^before,$/, stderr },
    'consume held -f %v, -e --tail 1': { code: 6, stderr },
    'consume held -f %v, -e --tail 1 -n 1': { code: 6, stderr },
    'consume held -f %v, --tail 1 -n 1': { code: 6, stderr },
    'consume held -f %v, -e -g others': { code: 6, stderr },
    'consume held -f %v, -n 3 --timeout 5s -q': { code: 3, stderr },
    'consume held -f %v, --tail 1 --timeout 6s': { code: 0, stderr },
    'consume held -f %v, -o :1': { code: 0, stdout: /^before,$/, stderr: /^$/ },
    'consume held -f %v, -e -n 1': { code: 0, stdout: /^before,$/ },
    'consume held -f %v, -e --isolation-level read_uncommitted': { code: 0, stdout: /open,after/ },
    'wait lag readers --timeout 2s': { code: 4, stderr: /held-0: a transaction is open/ },
  }
  await Promise.all(
    Object.entries(rows).map(async ([line, wanted]) => t.match(await run(line), wanted, line)),
  )
})

t.test('with --timeout, consume -e waits for a long transaction', async (t) => {
  await withOpenTransaction('long', 7_000)
  const said = await run('consume long -f %v, -e --timeout 100s')
  t.match(said, { code: 0, stdout: /^before,after,$/ }, 'the broker has aborted it')
})

t.test('consume -e succeeds beside a writer that always has a transaction open', async (t) => {
  let transaction = await withOpenTransaction('busy')
  const writers = ['a', 'b'].map((transactionalId) => cluster.producer({ transactionalId }))
  let said: Said | undefined
  void run('consume busy -f %v, -e').then((it) => {
    said = it
  })
  while (said === undefined)
    for (const writer of writers) {
      const next = await writer.transaction()
      await next.send('busy', { value: 'more' })
      await transaction.commit()
      transaction = next
    }
  await transaction.commit()
  t.match(said, { code: 0, stdout: /^before,open,after,/, stderr: /^$/ })
})

t.test('produce refuses a record that is older than the retention', async (t) => {
  const line = (days: number): string =>
    `{"key":"k","value":"v","timestamp":${Date.now() - days * 86_400_000}}\n`
  const stderr = /line 2.*retention\.ms.*1 record written.*retention\.ms=-1/s
  await cluster.admin.createTopics({ name: 'weekly' })
  for (const topic of ['weekly', 'new'])
    t.match(await run(`produce ${topic} --ndjson`, line(0) + line(30)), { code: 2, stderr }, topic)
  t.match(await run('produce missing --ndjson', line(30)), { code: 2, stderr: /topic create/ })
  t.match(await run('produce weekly --ndjson', line(6)), { code: 0 })
  for (const [name, value] of Object.entries({
    'retention.ms': '-1',
    'cleanup.policy': 'compact',
    'message.timestamp.type': 'LogAppendTime',
  })) {
    await cluster.admin.createTopics({ name, config: { [name]: value } })
    t.match(await run(`produce ${name} --ndjson`, line(30)), { code: 0 }, name)
  }
  const importer = cluster.producer({ allowExpiredTimestamps: true })
  await importer.send('resent', { value: 'old', timestamp: 5 })
  t.match(await run('produce --resend resent:0:0'), { code: 0 })
})

t.test('produce needs no right to read the settings', async (t) => {
  await using guarded = await Cluster.start({ port: 'auto', brokers: 1, acl: true })
  await guarded.admin.createTopics({ name: 'orders' })
  await guarded.admin.createAcls([
    { principal: 'User:*', operation: 'write', resourceType: 'topic', resourceName: 'orders' },
  ])
  t.match(await run('topic config orders', '', guarded), { stderr: /authoriz/i })
  const input = `{"value":"v","timestamp":${Date.now() - 3_600_000}}\n`
  t.match(await run('produce orders --ndjson', input, guarded), { code: 0 })
})

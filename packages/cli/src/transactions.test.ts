// Transactions on the command line: produce, consume and txn.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster } from '@actorlog/cluster-api'
import t, { containing } from 'tap'
import { runCommand, type Said } from './testing/command-in-process.ts'

const cluster = await Cluster.start({ port: 'auto' })
t.teardown(() => cluster.close())
const run = (...words: readonly string[]): Promise<Said> =>
  runCommand(...words, '-b', cluster.bootstrapServers)
const read = async (topic: string, ...flags: string[]): Promise<string> =>
  (await run('consume', topic, '-e', '-f', '%v,', ...flags)).stdout

t.test('produce commits all of its input, or none', async (t) => {
  const folder = t.testdir()
  const produce = (...values: string[]): Promise<Said> => {
    writeFileSync(join(folder, 'input'), values.map((value) => `${value}\n`).join(''))
    return run(
      'produce',
      'whole',
      '--ndjson',
      '--file',
      join(folder, 'input'),
      '--transactional-id',
      'import',
    )
  }
  await cluster.admin.createTopics({ name: 'whole' })
  t.equal((await produce('{"value":"a"}', '{"value":"b"}')).code, 0)
  const failed = await produce('{"value":"c"}', 'no JSON')
  t.equal(failed.code, 2)
  t.match(failed.stderr, /1 record written; the transaction is aborted/)
  // Waits for the markers of the last transaction.
  t.equal((await produce()).code, 0)
  t.equal(await read('whole', '--read-committed'), 'a,b,')
  t.equal(await read('whole'), 'a,b,')
  t.equal(await read('whole', '--isolation-level', 'read_uncommitted'), 'a,b,c,')
  t.equal((await run('produce', 'whole', '--transactional-id', 'x', '--acks', '1')).code, 2)
  t.equal((await run('produce', 'whole', '--transaction-timeout', '1s')).code, 2)
})

t.test('txn lists, describes and aborts', async (t) => {
  await cluster.admin.createTopics({ name: 'open' })
  const tx = await cluster.producer({ transactionalId: 'stuck' }).transaction()
  await tx.send('open', { value: 'never' })
  await cluster.producer().send('open', { value: 'behind' })
  t.equal(await read('open'), '')
  t.equal(await read('open', '-X', 'isolation.level=read_uncommitted'), 'never,behind,')
  t.match(
    (await run('txn', 'list', '--state', 'Ongoing')).stdout,
    /^TRANSACTIONAL-ID.*\nstuck +Ongoing.*\n$/,
  )
  t.match((await run('txn', 'describe', 'stuck')).stdout, /partitions +open.0\n/)
  t.match((await run('txn', 'describe', 'stuck', '--json')).json(), [{ state: 'Ongoing' }])
  t.equal((await run('txn', 'describe', 'nobody')).code, 9)
  t.equal((await run('txn', 'list', '--state', 'Open')).code, 2)
  t.equal((await run('txn', 'abort', '-t', 'open')).code, 2)
  t.equal((await run('txn', 'abort', '-t', 'open', '-p', '0', '--start-offset', '1')).code, 2)
  const alive = await run('txn', 'commit', '-t', 'open', '-p', '0', '--start-offset', '0')
  t.match(alive, { code: 2, stderr: /does not hang: its coordinator will end it/ })
  const place = ['-t', 'open', '-p', '0', '--start-offset', '0']
  t.match(await run('txn', 'abort', ...place), { code: 2, stderr: /does not hang/ })
  t.match(await run('txn', 'abort', ...place, '--force'), { code: 0, stdout: /aborted the/ })
  t.equal((await run('txn', 'commit', '-t', 'open')).code, 2)
  t.match((await run('txn', 'abort', 'stuck')).stdout, /its producer is fenced/)
  t.equal(await read('open', '--read-committed'), 'behind,')
  await t.rejects(tx.commit(), { code: 'PRODUCER_FENCED' })
  t.match((await run('txn', 'abort', 'stuck')).stdout, containing('no open transaction (Empty)'))
})

t.test('-b with SSL:// does not connect in clear text', async (t) => {
  await using secure = await Cluster.start({ tls: true })
  const listed = await runCommand(
    'topic',
    'list',
    '--json',
    '-b',
    `SSL://${secure.bootstrapServers}`,
  )
  t.match(listed.stderr, /TLS_FAILED/)
})

// What an operator holds in hand: topics, settings, brokers, partitions and the quorum of a cluster that runs.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import t, { containing } from 'tap'
import { runAttended, runCommand, type Said } from './testing/command-in-process.ts'
import { CommandHome } from './testing/command-line.ts'

const cluster = await Cluster.start({ brokers: 3, port: 'auto' })
t.teardown(() => cluster.close())
const run = (...words: readonly string[]): Promise<Said> =>
  runCommand(...words, '-b', cluster.bootstrapServers)

await run('topic', 'create', 'orders', '-p', '3', '-r', '3')

t.test('a topic is altered, and its settings are shown and changed', async (t) => {
  const altered = await run('topic', 'alter', 'orders', '-p', '4', '-c', 'retention.ms=5000')
  t.equal(altered.stdout, 'TOPIC   STATUS\norders  OK\n')
  const shown = await run('topic', 'config', 'orders')
  t.match(shown.stdout, /^KEY +VALUE +SOURCE\n/)
  t.match(shown.stdout, /^retention.ms +5000 +DYNAMIC_TOPIC_CONFIG$/m)
  t.notMatch(shown.stdout, 'DEFAULT_CONFIG')

  const changed = await run(
    'topic',
    'config',
    'orders',
    'cleanup.policy=compact',
    'cleanup.policy',
    '--json',
  )
  t.match(changed.json(), [{ name: 'cleanup.policy', value: 'compact' }])
  const back = await run('topic', 'config', 'orders', '--delete', 'retention.ms', 'retention.ms')
  t.match(back.stdout, /^retention.ms +604800000 +DEFAULT_CONFIG$/m)

  const fewer = await run('topic', 'alter', 'orders', '-p', '2')
  t.equal(fewer.code, 1)
  t.match(fewer.stderr, /INVALID_PARTITIONS, 37/)
  const some = await run('topic', 'alter', 'orders', 'nowhere', '-c', 'retention.ms=1')
  t.equal(some.code, 6)
  t.match(some.stdout, /^nowhere +UNKNOWN_TOPIC_OR_PARTITION/m)
  t.equal((await run('topic', 'alter', 'orders')).code, 2)
  t.match(
    (await run('topic', 'config', 'nowhere')).stderr,
    /nowhere: the topic or partition does not exist/,
  )
  t.match(
    (await run('topic', 'config', 'orders', 'retension.ms')).stderr,
    containing('mean retention.ms?'),
  )
  const typo = await run('topic', 'config', 'orders', 'retension.ms=1')
  t.equal(typo.code, 2)
  t.match(typo.stderr, containing('retention.ms'))
})

t.test('settings of brokers, of one or of all', async (t) => {
  const set = await run('config', 'set', 'log.retention.ms=60000')
  t.equal(set.code, 0, set.stderr)
  t.match(set.stdout, /^log.retention.ms +60000 +DYNAMIC_DEFAULT_BROKER_CONFIG$/m)
  const one = await run('config', 'set', 'log.retention.ms=70000', '--broker', '2')
  t.match(one.stdout, /^log.retention.ms +70000 +DYNAMIC_BROKER_CONFIG$/m)
  const get = async (...words: readonly string[]) =>
    (await run('config', 'get', 'log.retention.ms', '--json', ...words)).json()
  t.match(await get(), [{ value: '60000', source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' }])
  t.match(await get('--broker', '2'), [{ value: '70000', source: 'DYNAMIC_BROKER_CONFIG' }])
  await run('config', 'set', '--delete', 'log.retention.ms', '--broker', '2')
  t.match(await get('--broker', '2'), [{ value: '60000' }])
  t.equal((await run('config', 'set', '--delete', 'log.retention.ms')).code, 0)

  const readOnly = await run('config', 'set', 'log.dirs=/tmp', '--broker', '1')
  t.equal(readOnly.code, 1)
  t.match(readOnly.stderr, /INVALID_REQUEST/)
  t.equal((await run('config', 'get', 'no.such.thing')).code, 2)
  t.equal((await run('config', 'get', '-t', 'orders', '--broker', '1')).code, 2)
  t.equal((await run('config', 'get', '-t', 'nowhere')).code, 9)
  t.equal((await run('config', 'get', '--broker', '9')).code, 9)
  t.equal((await run('config')).code, 2)
})

t.test('brokers with what they lead and keep', async (t) => {
  const { stdout } = await run('broker', 'list')
  t.match(stdout, /^ID +ADDRESS +RACK +LEADS +REPLICAS +BEHIND +CONTROLLER\n/)
  const brokers = (await run('broker', '--json')).json() as { id: number; replicas: number }[]
  t.same(
    brokers.map(({ id }) => id),
    [1, 2, 3],
  )
  t.ok(brokers.every(({ replicas }) => replicas === 4))
  const described = await run('broker', 'describe', '2')
  t.match(described.stdout, /^broker 2 .* leads \d of 4 replicas\n/)
  t.match(described.stdout, /^orders +0 +(leader|follower) +yes$/m)
  const none = await run('broker', 'describe', '9')
  t.equal(none.code, 9)
  t.match(none.stderr, /broker 9 is not running\n {2}running brokers: 1, 2, 3/)
})

t.test('the quorum: its leader, and how far the others are', async (t) => {
  const { stdout } = await run('quorum', 'status')
  t.match(stdout, /^leader [123] {2}epoch \d+ {2}high watermark \d+\n\nNODE +ROLE +LOG-END-OFFSET/)
  t.equal(stdout.match(/ (leader|follower) /g)?.length, 3)
  t.match((await run('quorum', '--json')).json(), [{ leaderId: /[123]/, voters: { length: 3 } }])
})

t.test('partitions: where they are, and elections', async (t) => {
  const listed = await run('partition', 'list', 'orders')
  t.match(listed.stdout, /^orders +3 +[123] +\d+ +\[[123] [123] [123]\] +\[[123] [123] [123]\]$/m)
  t.equal((await run('partition', 'list', '--unavailable')).stdout.trim().split('\n').length, 1)

  const [first] = (await run('partition', 'list', 'orders', '--json')).json() as [
    { leader: number },
  ]
  await run('topic', 'create', 'single', '-p', '3', '-r', '1')
  const killed = await cluster.chaos.kill(first.leader)
  await cluster.until.leader('orders', 0, { not: first.leader })
  const behind = await run('partition', 'list', '--under-replicated', '--json')
  t.ok(behind.json().length > 0)
  const trimmed = await run('topic', 'trim', 'single', '-y')
  t.match(trimmed, { code: 1, stderr: /single-\d has no leader: nothing was deleted/ })
  const early = await run('partition', 'elect', 'orders:0')
  t.equal(early.code, 1)
  t.match(early.stderr, /PREFERRED_LEADER_NOT_AVAILABLE/)
  await killed.heal()
  await cluster.until.isr('orders', 0, 3)
  t.equal(
    (await run('partition', 'elect', 'orders:0')).stdout,
    'PARTITION  STATUS\norders:0   ELECTED\n',
  )
  t.match((await run('partition', 'elect', 'orders:0')).stdout, /LEADS ALREADY/)
  t.match((await run('partition', 'elect', 'orders')).stdout, /^orders:3 +/m)
  t.equal((await run('partition', 'elect', '--all')).code, 0)
  t.equal((await run('partition', 'elect')).code, 2)
  t.equal((await run('partition', 'elect', 'orders', '--unclean')).code, 2)
  const unknown = await run('partition', 'elect', 'nowhere:0')
  t.equal(unknown.code, 9)
})

t.test('partitions go to other brokers, and back', async (t) => {
  const reassign = (...words: readonly string[]) => run('partition', 'reassign', ...words)
  const replicas = async () => {
    const listed = (await run('partition', 'list', 'moving', '--json')).json()
    return (listed as { replicas: number[] }[]).map((each) => each.replicas)
  }
  await run('topic', 'create', 'moving', '-p', '2', '-r', '1')
  const before = await replicas()
  const plan = await reassign('moving', '--to', '1,2', '-r', '2', '--dry-run')
  t.match(plan.stdout, /^TOPIC +PARTITION +FROM +TO\nmoving +0 +\[\d\] +\[[12] [12]\]\n/)
  t.same(await replicas(), before, 'the dry run moved nothing')

  const moved = await reassign('moving', '--to=1,2', '-r2', '--throttle=1000000', '--wait')
  t.match(moved.stdout, /no moves in progress/)
  t.same(
    (await replicas()).map((each) => each.sort()),
    [
      [1, 2],
      [1, 2],
    ],
  )
  t.notMatch((await run('config', 'get', '--broker', '1')).stdout, 'throttled', 'nor any throttle')
  t.notMatch((await run('topic', 'config', 'moving')).stdout, 'throttled')

  t.match((await reassign('moving:1=3', '--json')).json(), [
    { topic: 'moving', partition: 1, to: [3] },
  ])
  t.match((await reassign('--wait')).stdout, 'no moves in progress\n')
  t.same((await replicas())[1], [3])
  t.match((await reassign('moving:1=3')).stdout, 'nothing to move\n')
  t.match((await reassign('--cancel')).stdout, 'no moves in progress\n')

  const both = await reassign('moving', 'moving:1=2', '--to=1', '-r1', '--dry-run', '--json')
  t.match(
    both.json(),
    [
      { partition: 0, to: [1] },
      { partition: 1, to: [2] },
    ],
    'each goes once',
  )

  const faults = [['moving', '--to=9'], ['moving:0='], ['moving:7=1'], ['moving', '-r4']]
  for (const words of [...faults, ['moving:0=1', 'moving:0=2']]) {
    t.equal((await reassign(...words)).code, 2, words.join(' '))
  }
  t.equal((await reassign('nowhere')).code, 9)
  const plans = t.testdir({ kafkas: '{"version":1,"partitions":[]}', not: 'moving:0' })
  for (const name of ['kafkas', 'not']) {
    t.match(
      await reassign('--plan', `${plans}/${name}`),
      { code: 2, stderr: /is not a plan/ },
      name,
    )
  }
})

t.test(
  'members of a group are shown before they commit, and when they have nothing to read',
  async (t) => {
    await run('topic', 'create', 'fresh', '-p', '1')
    const options = { group: 'newcomers', topics: 'fresh', commit: 'manual' } as const
    const members = [cluster.consumer(options), cluster.consumer(options)]
    const loops = members.map(async (member) => {
      for await (const _ of member);
    })
    let described = ''
    while (!/^fresh .*\n- /m.test(described)) {
      described = (await run('group', 'describe', 'newcomers')).stdout
    }
    t.match(described, /^fresh +0 +- +0 +0 +\S+-\S+ +\/\S+$/m)
    t.match(described, /^- +- +- +- +- +\S+-\S+ +\/\S+$/m)
    await Promise.all(members.map((member) => member.close()))
    await Promise.all(loops)
  },
)

t.test('group seek moves the offsets of a group without members', async (t) => {
  await run('topic', 'create', 'moved', '-p', '2')
  await using producer = cluster.producer()
  const begun = Date.now() - 60_000
  const records = Array.from({ length: 10 }, (_, at) => ({
    value: `${at}`,
    partition: at % 2,
    timestamp: new Date(begun + at * 1000),
  }))
  await producer.sendAll('moved', records)
  const seek = (...words: readonly string[]) => run('group', 'seek', 'movers', ...words)
  const to = async (...words: readonly string[]) =>
    (await seek(...words, '--json')).json().map((each) => (each as { to: number }).to)
  t.match(await seek('--to', 'end'), { code: 9, stderr: /the group does not exist/ })
  t.match(await seek('--to', 'end', '--topics', 'moved'), {
    stdout:
      /^TOPIC +PARTITION +CURRENT-OFFSET +NEW-OFFSET +SKIPPED +READ-AGAIN\nmoved +0 +- +5 +<=5 +0\nmoved +1 +- +5 +<=5 +0\n$/,
    stderr: 'nothing changed yet: add --execute\n',
  })
  t.equal((await seek('--to', 'end')).code, 9, 'the preview committed nothing')
  t.same(await to('--to', 'end', '--topics', 'moved', '--partitions', '1', '--execute'), [5])

  t.match(
    (await seek('--to', 'start')).stdout,
    /\nmoved +1 +5 +0 +0 +5\n$/,
    'only committed partitions',
  )
  t.same(await to('--to-offset', '3'), [3])
  t.same(await to('--to-offset', '99'), [5], 'clamped to the log end')
  t.same(await to('--shift-by', '-2'), [3])
  t.same(await to('--to', new Date(begun + 4500).toISOString()), [2])
  t.same(await to('--to', '-1s'), [5], 'no record is that recent')
  t.same(await to('--to', '-1h', '--execute', '--dry-run'), [0])
  t.same(await to('--shift-by=-1', '--execute'), [4])
  t.match((await run('group', 'describe', 'movers')).stdout, /^moved +1 +4 +5 +1 /m)

  for (const words of [[], ['--to', 'start', '--shift-by', '1'], ['--to', 'middle']]) {
    t.equal((await seek(...words)).code, 2, words.join(' '))
  }
  t.equal((await seek('--shift-by', '1', '--topics', 'moved')).code, 2, 'no offset to shift')
  t.equal((await seek('--to', 'start', '--partitions', '0')).code, 2, 'nothing is committed there')
  t.equal((await seek('--to', 'start', '--topics', 'moved', '--partitions', '2')).code, 9)

  const consumer = cluster.consumer({ group: 'movers', topics: 'moved' })
  for await (const _ of consumer) break
  t.match(await seek('--to', 'start', '--execute'), {
    code: 1,
    stderr: /group movers has members.*\n.*\n {2}try: {2}actorlog group describe movers/,
  })
  const offsets = [{ topic: 'moved', partition: 0, offset: 0n }]
  await t.rejects(cluster.admin.alterGroupOffsets('movers', offsets), { code: 'NON_EMPTY_GROUP' })
  await consumer.close()
})

t.test('records are read from their beginning to the end that was asked for', async (t) => {
  await run('topic', 'create', 'lines', '-p', '2')
  await using producer = cluster.producer()
  const records = ['a', 'b'].map((value) => ({ value, partition: 1 }))
  await producer.sendAll('lines', records)
  const read = (...words: readonly string[]) => run('consume', 'lines', '-f', '%v\\n', ...words)
  t.match(await read('-n', '1'), { code: 0, stdout: 'a\n' })
  t.match(await read('-e'), { code: 0, stdout: 'a\nb\n' })
  t.match(await read('-n', '3', '--timeout', '3000ms'), {
    code: 3,
    stdout: 'a\nb\n',
    stderr: /timed out after 3000 ms: 2 of 3 records/,
  })
  t.match(await read('--timeout', '3000ms', '-o', 'end'), { code: 0, stdout: '' })
  const missing = { code: 9, stderr: /lines has no partition 9, only 0 to 1/ }
  t.match(await read('-p', '9'), missing)
  t.match(await run('topic', 'trim', 'lines', '-p', '9', '-y'), missing)
})

t.test('what was sent before the input went wrong is told', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const path = join(home.folder, 'pairs')
  writeFileSync(path, 'a:1\nb:2\nc3\nd:4\n')
  await run('topic', 'create', 'pairs', '-p', '1')
  t.match(await run('produce', 'pairs', '-K', ':', '--file', path), {
    code: 2,
    stdout: /^Produced .* offset 0 .*\nProduced .* offset 1 .*\n$/,
    stderr: /line 3: no ':' between key and value/,
  })
})

t.test('what is produced arrives, whoever reads the answers', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const path = join(home.folder, 'lines')
  writeFileSync(path, 'x\n'.repeat(5_000))
  await run('topic', 'create', 'many', '-p', '1')
  const { child, finished } = home.start(
    ...['produce', 'many', '--file', path, '-b', cluster.bootstrapServers],
  )
  child.stdout?.destroy()
  t.match(await finished, { code: 0 })
  const { stdout } = await run('consume', 'many', '-e', '-f', '%v')
  t.equal(stdout.length, 5_000)
})

t.test(
  'produce ends after its last record, or when it is interrupted, before the next line',
  async (t) => {
    await run('topic', 'create', 'typed', '-p', '1')
    const { signal: interrupted } = new AbortController()
    const words = ['produce', 'typed', '-b', cluster.bootstrapServers]
    const stdin = new PassThrough()
    stdin.write('a\n')
    t.match(await runAttended({ stdin, interrupted }, [...words, '-n', '1']), {
      code: 0,
      stdout: /at offset 0/,
    })
    const impatience = new AbortController()
    const typing = new PassThrough()
    typing.write('b\n')
    const by = { stdin: typing, interrupted: impatience.signal }
    const produced = runAttended(by, words)
    await run('consume', 'typed', '-o', '1', '-n', '1')
    impatience.abort()
    t.match(await produced, { code: 0, stderr: '', stdout: /at offset 1/ })
  },
)

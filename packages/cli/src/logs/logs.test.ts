// `logs` on a terminal, in a pipe, and with the history.
import { readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { Client } from '@actorlog/client'
import { logFile } from '@actorlog/user-io/state-folder'
import t, { containing } from 'tap'
import { CommandHome } from '../testing/command-line.ts'
import { main } from '../testing/without-containers.ts'

t.setTimeout(240_000)

const HOSTILE = 'bill\u001b[2J\ning\u202e'
const ESCAPED = String.raw`"bill\u001b[2J\ning\u202e"`
const home = new CommandHome()
const env = { ACTORLOG_HOME: home.folder, NO_COLOR: '1' }
t.teardown(async () => {
  await home.run('stop', '--if-running', '--now')
  home.end()
})

async function logs(isTTY: boolean, ...words: string[]): Promise<string> {
  let text = ''
  const write = (chunk: unknown) => {
    text += chunk
    return true
  }
  const out = { isTTY, write, once() {} }
  const interrupted = new AbortController().signal
  await main(['logs', ...words], {
    env,
    stdin: Readable.from([]),
    stdout: out,
    stderr: out,
    interrupted,
  })
  return text
}

const parsed = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))

t.test(
  'a terminal gets text with topics and groups, and a script gets the log alone',
  async (t) => {
    const started = await home.run('start', '-d', '--memory', '-n', '1', '-p', 'auto', '--json')
    const client = await Client.connect(JSON.parse(started.stdout).bootstrapServers, {
      clientId: 'shop',
    })
    t.teardown(() => client.close())
    await client.admin.createTopics({
      name: 'orders',
      partitions: 1,
      config: { 'max.message.bytes': '200' },
    })
    await client.producer().send('orders', { value: 'paid' })
    await home.run('consume', 'orders', '-g', HOSTILE, '-n', '1')
    t.match(await logs(false, '--history'), /shop {2}wrote orders-0 offset 0\n.*was sent/s)
    t.match(parsed(await logs(false, '--client', 'shop', '--json', '-n', '2')), [
      { event: 'history', kind: 'topic-created', topic: 'orders' },
      { event: 'history', kind: 'written', lastOffset: 0 },
    ])
    t.equal((await logs(true, '--group', HOSTILE, '-n', '1')).split(ESCAPED).length, 2)
    await t.rejects(client.producer().send('orders', { value: 'x'.repeat(300) }))
    await client.close()

    const followed = logs(true, '-f')
    await home.run('topic', 'delete', 'orders', '--yes')
    await home.run('stop')
    const text = await logs(true)
    for (const each of [text, await followed]) {
      t.match(
        each,
        /ready.*created topic "orders".*joined.*left.*WARN.*deleted topic "orders".*stopped/s,
      )
      t.match(each, /WARN .*Produce to orders-0/)
      t.match(each, containing(`joined group ${ESCAPED}`))
      t.notMatch(each, /^\{|wrote|[^\P{Cc}\n]|\u202e/mu)
    }
    t.equal(await logs(true, '-n', '3'), text.split('\n').slice(-4).join('\n'))
    t.equal(await logs(true, '-n', '0'), '')
    const file = readFileSync(logFile(env, 'default'), 'utf8')
    t.notMatch(file, /joined/)
    t.equal(await logs(false), file)
    t.equal(await logs(true, '--json'), file)
    t.match(
      await logs(false, '--client', 'shop'),
      /^warning: .*not running.*\n.*created topic.*\n$/,
    )

    await home.run('start', '-d', '--memory', '-n', '1', '-p', 'auto')
    t.notMatch(await logs(true), /orders/, 'a start begins a new log')
    await home.run('stop')
  },
)

t.test('the history of exec is followed until its end', async (t) => {
  const wait = [process.execPath, '-e', "console.log('up'); setInterval(() => {}, 1000)"]
  const name = ['--name', 'tests']
  const exec = home.start(
    'exec',
    '-n',
    '1',
    ...name,
    '--topic',
    'orders',
    '--topic',
    'other',
    '--',
    ...wait,
  )
  await exec.shows('up')
  const followed = home.start('logs', '-f', '--json', '--topic', 'orders', ...name)
  await followed.shows('topic-created')
  await home.run('topic', 'delete', 'other', 'orders', '--yes', ...name)
  await followed.shows('topic-deleted')
  await home.run('stop', ...name)
  const { code, stdout } = await followed.finished
  t.equal(code, 0)
  t.match(
    parsed(stdout).filter((it) => it.kind !== 'fault'),
    [
      { kind: 'topic-created', topic: 'orders' },
      { kind: 'topic-deleted', topic: 'orders' },
    ],
  )
  await exec.finished
})

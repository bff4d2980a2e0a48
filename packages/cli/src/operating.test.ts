// `actor …` and `broker add|drain|remove` against a cluster of `actorlog start`, and its next start.
import { PassThrough } from 'node:stream'
import t from 'tap'
import { runAttended } from './testing/command-in-process.ts'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(240_000)

const home = new CommandHome()
t.teardown(() => home.end())

function run(line: string, interrupted = new AbortController().signal) {
  const env = { ACTORLOG_HOME: home.folder }
  return runAttended({ stdin: new PassThrough(), interrupted, env }, line.split(' '))
}

async function json(line: string): Promise<Record<string, unknown>[]> {
  const said = await run(`${line} --json`)
  if (said.code !== 0) throw new Error(`${line}: ${said.stderr}`)
  return said.json() as Record<string, unknown>[]
}

async function start() {
  const flags = '--brokers 2 --threads-per-broker 2 --port auto --topic orders:4:2 --json'
  const running = home.start('start', ...flags.split(' '))
  await running.shows('bootstrapServers')
  return running
}

const first = await start()

t.test('actors are listed, inspected, traced, stalled and crashed', async (t) => {
  const partitions = await json('actor list partition --broker 1')
  t.same([...new Set(partitions.map(({ thread }) => thread))], ['broker-1', 'broker-1.1'])
  t.match((await run('actor')).stdout, /^PATH +KIND +THREAD +MAILBOX +RESTARTS/)
  t.match(await json('actor list --threads'), { length: 4, 3: { name: 'broker-2.1' } })
  t.match(await json('actor inspect broker-2/partition-orders-1'), [{ state: { partition: 1 } }])
  t.match(await run('actor inspect controller'), { code: 2, stderr: /broker-2\/controller/ })
  t.match(await run('actor trace nothing'), { code: 9 })
  t.match(await json('actor trace gate --type request -n 2'), { length: 2, 1: { type: 'request' } })
  t.match(await run('actor trace log-mover --for 100ms'), { code: 0, stdout: /^$/ })
  t.match(await json('actor stall broker-1/log-cleaner 1m'), [{ status: 'stalled' }])
  t.match(await json('actor stall broker-1/log-cleaner --for 0'), [{ status: 'running' }])
  t.match(await json('actor crash broker-1/producer-ids'), [{ outcome: 'restarted' }])
})

t.test('a broker is added, another removed, and the same command starts the new set', async (t) => {
  t.match(await run('broker remove 1'), { code: 1, stderr: /INVALID_REPLICATION_FACTOR/ })
  t.match(await run('broker remove 7'), { code: 9 })
  t.match(await run('broker add -b localhost:1'), { code: 2 })
  const [added] = await json('broker add --rebalance')
  t.match(added, { id: 3 })
  t.match(await json('status'), [{ bootstrapServers: new RegExp(`:${added?.['port']}$`) }])
  t.ok((await json('broker drain 1 --dry-run')).length > 0)

  // No replica can be copied while the brokers serve no fetches.
  const stall = (time: string) =>
    Promise.all([1, 2, 3].map((id) => json(`actor stall broker-${id}/fetch ${time}`)))
  await stall('1m')
  t.match(await run('broker remove 1 --throttle 1000000 --timeout 3s'), {
    code: 3,
    stderr: /try: +actorlog broker remove 1 --throttle 1000000/,
  })
  await stall('0')
  t.match(await json('broker remove 1 --throttle 2000000'), [{ id: 1 }])
  t.notMatch((await run('config get --broker 2')).stdout, 'throttled')

  await json('stop')
  await first.finished
  const second = await start()
  const [status] = await json('status')
  t.match(status, { offline: 0, brokers: { length: 2, 0: { id: 2 }, 1: { id: 3, replicas: 4 } } })
  await json('stop')
  await second.finished
})

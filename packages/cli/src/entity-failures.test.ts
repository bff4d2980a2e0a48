// Dead letters and blocked messages, as the command line and the console's routes list, retry and skip them.
import { join } from 'node:path'
import { Cluster } from '@actorlog/cluster-api'
import { entity, StatefulSystem } from '@actorlog/stateful-system'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(120_000)

const ODD = 'a\u001b[2J\nb'
let isDown = true
const order = entity('order', {
  partitions: 2,
  retry: { attempts: 1 },
  handlers: { payPatiently: { retry: { attempts: 2, backoff: '1h' } }, peek: { readOnly: true } },
  state: () => ({ paid: [] as bigint[] }),
  on: {
    pay(s, amount: bigint) {
      if (isDown) throw new Error(`no bank for ${this.id}`)
      s.paid.push(amount)
    },
    payPatiently(s, amount: bigint) {
      if (isDown) throw new Error('no bank')
      s.paid.push(amount)
    },
    paid: (s) => s.paid,
    peek: (s) => s.paid,
  },
})

const folder = t.testdir()
const cluster = await Cluster.start({ port: 'auto', console: true })
let system = await StatefulSystem.start({ workers: 0, cluster })
t.teardown(async () => {
  await system.close()
  await cluster.close()
})
system.watch(() => {})
await system.run(order)

const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)
const listed = async (...words: string[]) =>
  (await run('entity', 'dead-letters', ...words, '--json')).json()
const paid = (id: string) => system.entity(order, id).ask.paid()
const http = (path: string, body?: object) =>
  fetch(`${cluster.http.url}/v1/console/entity-failures${path}`, {
    headers: { authorization: `Bearer ${cluster.http.token}` },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  })

async function fail(id: string, ...amounts: bigint[]): Promise<void> {
  isDown = true
  await Promise.all(amounts.map((amount) => system.entity(order, id).tell.pay(amount)))
  await paid(id)
  isDown = false
}

t.test('dead letters are listed with their key and cause, as text', async (t) => {
  t.same(await listed(), [])
  await fail('ada', 1n, 1n, 2n)
  await fail(ODD, 3n)
  const { stdout } = await run('entity', 'dead-letters', 'order')
  t.match(stdout, /^KIND .*\norder +ada +dead +0 +20\S+ +1 +pay\(1n\) +no bank for ada\n/)
  t.notOk(stdout.includes('\u001b'))
  t.match(await listed('order', ODD), [{ kind: 'order', id: ODD, status: 'dead', args: [3] }])
  t.match(await run('entity', 'dead-letters', '--limit', '1'), { stderr: /3 more are not shown/ })
  t.match(await run('entity', 'dead-letters', 'cart'), { code: 9, stderr: /no kind of entity/ })
})

t.test('one of two equal dead letters is retried, and only once', async (t) => {
  t.match(await run('entity', 'retry', 'order', '--offset', '0'), {
    code: 0,
    stdout: 'sent 1 dead letter again\n',
  })
  t.match(await run('entity', 'retry', 'order', '--offset', '0'), { code: 9 })
  t.match(await run('entity', 'list'), { stderr: /includes those that were retried or skipped/ })
  t.equal((await run('entity', 'list', '--json')).stderr, '')
  t.strictSame(await paid('ada'), [1n])
  t.equal((await listed()).length, 3)
})

t.test('what was dealt with stays so in a copy, whose offsets differ', async (t) => {
  const file = join(folder, 'copy.gz')
  await system.close()
  t.match((await run('snapshot', 'save', file, '--json')).json(), [{ consistent: true }])
  await run('snapshot', 'restore', file, '--yes')
  t.match(await listed(), [{ id: 'ada', args: [1] }, { args: [2] }, { id: ODD }])
  system = await StatefulSystem.start({ workers: 0, cluster })
  system.watch(() => {})
  await system.run(order)
})

t.test('calls at the same time retry each once, and a skipped one never', async (t) => {
  t.match((await run('entity', 'skip', 'order', ODD, '--json')).json(), [{ deadLetters: 1 }])
  const calls = await Promise.all([1, 2, 3].map(() => run('entity', 'retry', 'order', '--all')))
  t.same(calls.map(({ code }) => code).sort(), [0, 9, 9], 'the others have nothing to retry')
  t.strictSame([await paid('ada'), await paid(ODD), await listed()], [[1n, 1n, 2n], [], []])
})

t.test('a retry that fails again is a new dead letter, also in the console', async (t) => {
  await fail('bob', 5n)
  isDown = true
  t.same(await (await http('/retry', { kind: 'order', all: true })).json(), {
    deadLetters: 1,
    blocked: 0,
  })
  await paid('bob')
  const view = Object(await (await http('?kind=order&page=3')).json())
  t.match(view, { deadLetters: 1, failures: { items: [{ id: 'bob', call: 'pay(5n)' }] } })
  const one = { kind: 'order', id: 'bob', offset: view.failures.items[0].offset }
  t.same([(await http('/skip', one)).status, (await http('/retry', one)).status], [200, 404])
  t.equal((await http('/skip', { kind: 'order' })).status, 400)
})

t.test('a held entity, and one between attempts, are shown, retried and skipped', async (t) => {
  const until = (type: string) =>
    new Promise((resolve) => system.watch((event) => event.type === type && resolve(event)))
  const newer = entity('order', { partitions: 2, on: { refund() {} } })
  await Promise.all([until('actorFailed'), system.entity(newer, 'dee').tell.refund()])
  t.match(await listed('order'), [
    { id: 'dee', status: 'held', message: 'refund', error: /refund/ },
  ])
  t.match((await run('entity', 'get', 'order', 'dee')).stdout, /^held: .*refund/m)
  const [, skipped] = await Promise.all([
    until('deadLetter'),
    run('entity', 'skip', 'order', 'dee'),
  ])
  t.match(skipped.stdout, /^1 blocked message will be given up/)
  t.match(await listed('order'), [{ id: 'dee', status: 'dead' }])

  isDown = true
  await system.entity(order, 'eve').tell.payPatiently(7n)
  await system.entity(order, 'eve').ask.peek()
  t.match(await listed('order', 'eve'), [{ status: 'retrying', attempts: 1, error: /no bank/ }])
  isDown = false
  t.match((await run('entity', 'retry', 'order', 'eve', '--json')).json(), [{ blocked: 1 }])
  t.strictSame(await paid('eve'), [7n])
})

t.test('a retry or skip that no process has taken is listed as pending', async (t) => {
  const statuses = async () =>
    (await run('entity', 'dead-letters', 'order')).stdout.match(/retrying(, \w+ pending)?/g)
  isDown = true
  for (const id of ['fay', 'gus']) {
    await system.entity(order, id).tell.payPatiently(7n)
    await system.entity(order, id).ask.peek()
  }
  await system.close()
  await run('entity', 'retry', 'order', 'fay')
  t.same((await statuses())?.sort(), ['retrying', 'retrying, retry pending'])
  for (const verb of ['skip', 'retry']) await run('entity', verb, 'order', 'gus')
  t.match(await listed('order', 'gus'), [{ status: 'retrying', pending: 'skip' }])
  isDown = false
  system = await StatefulSystem.start({ workers: 0, cluster })
  system.watch(() => {})
  await system.run(order)
  t.strictSame([await paid('fay'), await paid('gus'), await statuses()], [[7n], [], null])
})

t.test('dead letters in partitions that were added are found too', async (t) => {
  const topic = 'entity.order.dead-letters'
  await cluster.admin.createPartitions(topic, 3)
  await cluster.until.leader(topic, 2)
  const value = JSON.stringify({ message: 'pay', args: [9] })
  const letters = [1, 2].map((partition) => ({ partition, key: `p${partition}`, value }))
  await cluster.producer().sendAll(topic, letters)
  t.match((await run('entity', 'retry', 'order', '--offset', '0')).stderr, /Name its id too/)
  t.match((await run('entity', 'retry', 'order', 'p2', '--offset', '0')).stdout, /^sent 1 /)
  t.same([await paid('p1'), await paid('p2')], [[], [9]])
})

t.test('a command for all refuses if nothing has failed', async (t) => {
  await run('entity', 'skip', 'order', '--all', '--yes')
  for (const verb of ['retry', 'skip']) {
    const words = ['entity', verb, 'order', '--all', ...(verb === 'skip' ? ['--yes'] : [])]
    t.match(await run(...words), { code: 9, stderr: /there is nothing to/ })
    t.equal((await http(`/${verb}`, { kind: 'order', all: true })).status, 404)
  }
})

t.test('nothing is chosen by accident', async (t) => {
  for (const words of [[], ['ada', '--all'], ['--offset', 'x'], ['--offset', '1', '--blocked']])
    t.match(await run('entity', 'retry', 'order', ...words), { code: 2 })
  t.match(await run('entity', 'skip', 'order', '--all'), { code: 2, stderr: /--yes/ })
  const typed = ['entity', 'skip', '-b', cluster.bootstrapServers, 'o']
  t.equal((await runCommand('__complete', '--', ...typed)).stdout, 'order\n')
})

t.test('a snapshot of entities that commit says that it is not consistent', async (t) => {
  const file = join(folder, 'live.gz')
  isDown = false
  let isLoaded = true
  const load = (async () => {
    while (isLoaded) await system.entity(order, 'cy').ask.pay(1n)
  })()
  const [text, json] = [
    await run('snapshot', 'save', file, '-q'),
    await run('snapshot', 'save', file, '--force', '--json'),
  ]
  isLoaded = false
  await load
  await system.close()
  t.match(text, { code: 1, stderr: /not consistent: entity\.order committed/ })
  t.match(json.json(), [{ consistent: false, running: ['entity.order'] }])
  t.match((await run('snapshot', 'restore', file, '--yes')).stderr, /not consistent/)
})

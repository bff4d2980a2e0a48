// One kind of entity, as the command line, the console and /metrics show it.

import { Cluster } from '@actorlog/cluster-api'
import { entity, StatefulSystem } from '@actorlog/stateful-system'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(120_000)

const ODD = 'a\u001b[2J\n\u202eb'
const cart = entity('cart', {
  partitions: 2,
  state: () => ({ items: new Map<string, unknown>() }),
  on: {
    add(s, item: string, value: unknown) {
      s.items.set(item, value)
      this.timer(item).every('30d', 'forget', item)
    },
    forget: (s, item: string) => s.items.delete(item),
  },
})

const cluster = await Cluster.start({ port: 'auto', console: true })
const system = await StatefulSystem.start({ workers: 0, cluster })
t.teardown(async () => {
  await system.close()
  await cluster.close()
})
const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)
const get = (path: string) =>
  fetch(`${cluster.http.url}${path}`, {
    headers: { authorization: `Bearer ${cluster.http.token}` },
  })

t.test('a cluster without entities has no kinds', async (t) => {
  t.match(await run('entity', 'list', '--json'), { code: 0, stdout: /^$/ })
  for (const words of [
    ['list', 'cart'],
    ['get', 'cart', 'ada'],
    ['get', 'no kind', 'ada'],
  ])
    t.match(await run('entity', ...words), { code: 9, stderr: /there is no kind of entity/ })
  t.equal((await get('/v1/console/entity-kind?kind=cart')).status, 404)
})

t.test('kinds, owners, timers and states are shown, and text stays text', async (t) => {
  await system.run(cart)
  await system.entity(cart, 'ada').ask.add('tea', { n: 2n ** 60n, bytes: Buffer.from('hi') })
  await system.entity(cart, ODD).ask.add(ODD, new Set([ODD]))

  t.match((await run('entity')).stdout, /^KIND .*\ncart +2 +1 +2 +0 +0 +2 +20\d\d-\S+ +0\n$/)
  t.match((await run('entity', 'list', 'cart')).stdout, /^PARTITION .* OWNER\n0 .*\n1 .*\n$/)
  t.match((await run('entity', 'list', '--json')).json(), [
    {
      name: 'cart',
      entities: 2,
      timers: 2,
      partitions: Array(2).fill({ owner: { memberId: String } }),
    },
  ])
  t.match((await run('entity', 'get', 'cart', 'ada', '--json')).json(), [
    {
      state: { items: [['tea', { n: '1152921504606846976', bytes: { base64: 'aGk=' } }]] },
      timers: [{ name: 'tea', message: 'forget', args: ['tea'], intervalMs: 2_592_000_000 }],
    },
  ])
  const { stdout } = await run('entity', 'get', 'cart', ODD)
  t.match(stdout, /Set\(1\).*\nTIMER /s)
  t.notOk(stdout.includes('\u001b') || stdout.includes('\u202e'))
  t.match(await run('entity', 'get', 'cart', 'bob'), { code: 9, stderr: /cart\/bob has no state/ })
  const typed = ['entity', 'get', '-b', cluster.bootstrapServers, 'c']
  t.equal((await runCommand('__complete', '--', ...typed)).stdout, 'cart\n')

  t.match(await (await get('/v1/console/entity-kinds')).json(), {
    items: [{ name: 'cart', owners: 1, unowned: 0, entities: 2 }],
  })
  t.match(await (await get('/v1/console/entity?kind=cart&id=ada')).json(), {
    state: /'tea' => /,
    timers: [{ args: "'tea'" }],
  })
})

t.test('ids are listed in pages, and an entity is deleted', async (t) => {
  for (const id of ['eu-1', 'eu-2', 'eu-3']) await system.entity(cart, id).ask.add('tea', 1)
  const all = await run('entity', 'ids', 'cart')
  t.match(all, { code: 0, stdout: /^a\S*\[2J.*b\nada\neu-1\neu-2\neu-3\n$/, stderr: /^$/ })
  t.notOk(all.stdout.includes('\u001b'))
  const page = ['entity', 'ids', 'cart', '--prefix', 'eu-', '--limit', '2']
  t.match(await run(...page), { stdout: /^eu-1\neu-2\n$/, stderr: /there are more/ })
  t.same((await run(...page, '--after', 'eu-2', '--json')).json(), [{ kind: 'cart', id: 'eu-3' }])
  t.match(await run('entity', 'ids', 'carts'), { code: 9, stderr: /no kind of entity/ })
  t.match(await run('entity', 'delete', 'cart', 'eu-1'), { code: 2, stderr: /needs --yes/ })
  t.match(await run('entity', 'delete', 'cart', 'eu-9', '-y'), { code: 9 })
  for (const id of ['eu-1', 'eu-2', 'eu-3'])
    t.match(await run('entity', 'delete', 'cart', id, '-y'), { stdout: `deleted cart/${id}\n` })
  t.same(await (await get('/v1/console/entity-ids?kind=cart')).json(), { ids: [ODD, 'ada'] })
  t.equal((await get('/v1/console/entity?kind=cart&id=')).status, 400)
})

t.test('without a process the state stays readable, and the backlog grows', async (t) => {
  await system.close()
  await using caller = await StatefulSystem.start({ workers: 0, cluster })
  for (const item of ['a', 'b', 'c']) await caller.entity(cart, 'ada').tell.forget(item)
  t.match((await run('entity', 'get', 'cart', 'ada')).stdout, /'tea' => /)
  const lines = (await (await get('/metrics')).text()).split('\n')
  const sumOf = (name: string) =>
    lines
      .filter((line) => line.startsWith(`actorlog_entity_${name}{kind="cart",partition="`))
      .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
  t.same(
    ['partition_owned', 'states', 'backlog', 'timers', 'handled_total'].map(sumOf),
    [0, 2, 3, 2, 8],
  )
  t.ok(lines.includes('actorlog_scrape_complete 1'))
  t.same((await run('entity', 'delete', 'cart', 'ada', '-y', '--json')).json(), [
    { kind: 'cart', id: 'ada', action: 'delete', done: false },
  ])
})

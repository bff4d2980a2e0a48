// A release is checked before it goes out, and a person lets a held run go on.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import {
  acceptDifferences,
  checkWorkflow,
  readEntity,
  StatefulSystem,
  type WorkflowDefinition,
} from '@actorlog/stateful-system'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(120_000)

const folder = mkdtempSync(join(tmpdir(), 'actorlog-check-'))
const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
const system = await StatefulSystem.start({ workers: 0, cluster })
system.watch(() => {})
t.teardown(async () => {
  await system.close()
  await cluster.close()
  rmSync(folder, { recursive: true })
})
const run = (...words: string[]) => runCommand('workflow', ...words, '-b', cluster.bootstrapServers)
const IDS = Array.from({ length: 30 }, (_, at) => `c-${at}`)

function fileOf(name: string, source: string): string {
  writeFileSync(join(folder, name), source)
  return join(folder, name)
}

const release = (name: string, answer: string, first = '') =>
  fileOf(
    `${name}.mjs`,
    `import { workflow } from '${new URL('../../actorlog/src/actors.ts', import.meta.url)}'
    export const cart = workflow('cart', { partitions: 2, async run() {
      ${first}
      this.on('add', (count) => ${answer})
      return await this.receive('checkout') } })`,
  )
const [old, doubled] = [
  release('old', 'count'),
  release('doubled', 'count > 19 ? 2 * count : count'),
]
const tripled = release('tripled', 'count > 19 ? 3 * count : count')
const broken = release('broken', 'count', "void Promise.reject(new Error('stray')); this.id.a.b")
const definitionOf = async (file: string): Promise<WorkflowDefinition> =>
  (await import(`${pathToFileURL(file)}`)).cart

t.test('a module that cannot be checked is refused, and a new workflow passes', async (t) => {
  t.match(await run('check', join(folder, 'none.js')), { code: 2, stderr: /there is no file/ })
  t.match(await run('check', fileOf('empty.mjs', '')), { code: 2, stderr: /exports no workflow/ })
  t.match(await run('check', fileOf('bad.mjs', '}')), { code: 2, stderr: /SyntaxError/ })
  t.match(await run('check', old, doubled), { code: 2, stderr: /two workflows have the name/ })
  t.match(await run('check', old), { code: 0, stderr: /'cart' has never run on this cluster/ })
  t.same(await cluster.admin.listTopics(), [], 'no topic is created')
})

t.test('the runs that would be held are listed by cause', async (t) => {
  const cart = await definitionOf(old)
  const running = await system.run(cart)
  const begin = async (id: string, at: number) => {
    await system.workflow(cart, id).start(undefined)
    await system.workflow(cart, id).ask('add', at)
  }
  await Promise.all(IDS.map(begin))
  await running.close()
  t.match(await run('check', old), { code: 0, stdout: /^cart: 30 open runs replayed, none would/ })
  t.match(await run('check', doubled, '--limit', '2'), {
    code: 4,
    stdout:
      /10 would be held\n\n10 runs: .*another answer to the ask 'add'\n {2}c-2\d, c-2\d and 8 more\n {2}difference \w{8}, in 10 runs, with 10 distinct pairs of values\n( {4}c-2\d: \d\d in place of 2\d\n){3}$/,
  })
  const { stdout } = await run('check', broken, '--json')
  t.match(JSON.parse(stdout), { checked: 30, causes: [{ count: 30, cause: /TypeError.*'b'/ }] })
  await using client = await Client.connect(cluster.bootstrapServers)
  const inPasses = await checkWorkflow(client, await definitionOf(doubled), {}, 4000)
  t.match(inPasses, { checked: 30, causes: [{ ids: IDS.slice(20) }] }, 'in little memory too')
})

t.test('a person accepts a difference', async (t) => {
  const cart = await definitionOf(doubled)
  const running = await system.run(cart)
  t.match(await run('accept', 'cart'), { code: 2 })
  t.match(await run('accept', 'cart', 'c-0'), { code: 4, stderr: /is not held/ })
  const refs = IDS.slice(20, 23).map((id) => system.workflow(cart, id))
  for (const ref of refs) await ref.signal('checkout', ref.id)
  await eventually(
    async () => ((await system.workflowRuns(cart)).counts.held ?? 0) >= refs.length,
    { intervalMs: 0 },
  )
  t.match(await run('get', 'cart', 'c-20'), { stdout: /40 in place of 20.*workflow accept/ })
  t.match(await run('accept', 'cart', 'c-20'), { code: 0, stdout: /cart\/c-20 will go on/ })
  t.equal(await refs[0]?.result(), 'c-20')
  const { code, stdout } = await run('accept', 'cart', '--all')
  t.same([code, stdout.match(/c-\d+(?= will go on)/g)], [0, IDS.slice(21)], 'held or not')
  t.match(
    stdout,
    /^Accepted: .*another answer to the ask 'add'\n.*in 9 runs.*\n.* in place of 2\d\n/,
  )
  t.same(await Promise.all(refs.map((ref) => ref.result())), IDS.slice(20, 23))
  t.equal(await system.workflow(cart, 'c-23').ask('add', 1), 1)
  t.match(await run('check', doubled), { code: 0, stdout: /none would be held, 6 with accepted/ })
  await running.close()
})

t.test('a difference is accepted by its id, before its code runs', async (t) => {
  const running = await system.run(await definitionOf(doubled))
  const { held, differences } = JSON.parse((await run('check', tripled, '--json')).stdout)
  t.equal(held, 7, 'the earlier acceptance does not cover other values')
  const accept = (id: string, ...words: string[]) =>
    run('accept', 'cart', '--difference', id, ...words)
  t.match(await accept('none', '--module', tripled), { code: 4, stderr: /none was not found/ })
  t.match(await run('accept', 'cart', '--all', '--module', broken), {
    code: 4,
    stderr: /the differences of cart\/c-\d+ and \d+ more cannot be accepted/,
  })
  t.match(await run('accept', 'shop', '--all', '--module', old), { code: 2, stderr: /no workflow/ })
  const { code, stdout, stderr } = await accept(differences[0].id, '--module', tripled, '--json')
  const ids = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line).id)
  t.same([code, ids], [0, IDS.slice(23)])
  t.match(stderr, /Accepted: .* in place of 2\d/)
  await running.close()
  const cart = await definitionOf(tripled)
  const next = await system.run(cart)
  for (const id of ids) t.equal(await system.workflow(cart, id).ask('add', 30), 90)
  await next.close()
})

t.test('a process that has not answered accepts later, unless it has begun since', async (t) => {
  const cart = await definitionOf(old)
  const warnings: string[] = []
  system.watch((it) => it.type === 'workflowWarning' && warnings.push(Object(it.error).message))
  t.match(await run('accept', 'cart', '--all'), { code: 4, stderr: /no process .* 27 open runs/ })
  const running = await system.run(cart)
  await using client = await Client.connect(cluster.bootstrapServers)
  // Its timers fire before any answer can come.
  const options = { waitMs: 0 }
  const told = await acceptDifferences(client, 'cart', { id: 'c-24' }, options)
  t.match(told, { deferred: 1, accepted: [] })
  t.equal(await system.workflow(cart, 'c-24').ask('add', 30), 30)
  t.match((await system.workflow(cart, 'c-24').status()).warnings, [/accepted this.*in place of/])
  await running.close()
  // Another definition is other code, and begins after the command.
  const command = { command: 'retry', acceptance: { ofCodeAt: Date.now() - 1 } }
  await system.run((await import(`${pathToFileURL(old)}?again`)).cart)
  await using producer = client.producer()
  const { partition } = await readEntity(client, 'workflow.cart', 'c-25')
  const record = { partition, key: 'c-25', value: JSON.stringify(command) }
  await producer.send('entity.workflow.cart.inbox', record)
  await system.workflow(cart, 'c-25').signal('checkout', 1)
  await eventually(async () => ((await system.workflowRuns(cart)).counts.held ?? 0) !== 0, {
    intervalMs: 0,
  })
  t.match(warnings, [/c-24: A person has accepted/, /c-25: An acceptance is ignored/])
})

t.test('many accepted runs share one line, except in JSON', async (t) => {
  const accept = ['accept', 'cart', '--all', '--module', release('wrapped', '({ count })')]
  const { code, stdout } = await run(...accept)
  t.equal(code, 0)
  t.match(stdout, /\n27 runs of cart will go on: (c-\d+, ){19}c-\d+ and 7 more\n$/)
  t.equal((await run(...accept, '--json')).stdout.trim().split('\n').length, 27)
})

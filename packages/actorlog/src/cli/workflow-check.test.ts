// A release is checked before it goes out, and a person lets a held run go on.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Client } from '@actorlog/client'
import { checkWorkflow, System, type WorkflowDefinition } from '@actorlog/streams'
import t from 'tap'
import { Cluster } from '../index.ts'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(120_000)

const folder = mkdtempSync(join(tmpdir(), 'actorlog-check-'))
const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
const system = await System.start({ workers: 0, cluster })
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
    `import { workflow } from '${new URL('../library/actors/index.js', import.meta.url)}'
    export const cart = workflow('cart', { partitions: 2, async run() {
      ${first}
      this.on('add', (count) => ${answer})
      return await this.receive('checkout') } })`,
  )
const [old, doubled] = [
  release('old', 'count'),
  release('doubled', 'count > 19 ? 2 * count : count'),
]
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
      /10 would be held\n\n10 runs: .*another answer to the ask 'add'\n {2}c-2\d, c-2\d and 8 more\n$/,
  })
  const { stdout } = await run('check', broken, '--json')
  t.match(JSON.parse(stdout), { checked: 30, causes: [{ count: 30, cause: /TypeError.*'b'/ }] })
  await using client = await Client.connect(cluster.bootstrapServers)
  const inPasses = await checkWorkflow(client, await definitionOf(doubled), {}, 4000)
  t.match(inPasses, { checked: 30, causes: [{ ids: IDS.slice(20) }] }, 'in little memory too')
})

t.test('a person accepts a difference', async (t) => {
  const cart = await definitionOf(doubled)
  await system.run(cart)
  t.match(await run('accept', 'cart'), { code: 2 })
  t.match(await run('accept', 'cart', 'c-20'), { code: 4, stderr: /is not held/ })
  const refs = IDS.slice(20, 23).map((id) => system.workflow(cart, id))
  for (const ref of refs) await ref.signal('checkout', ref.id)
  while (((await system.workflowRuns(cart)).counts.held ?? 0) < refs.length);
  t.match(await run('get', 'cart', 'c-20'), { stdout: /40 in place of 20.*workflow accept/ })
  t.match(await run('accept', 'cart', 'c-20'), { code: 0, stdout: /cart\/c-20 will go on/ })
  t.equal(await refs[0]?.result(), 'c-20')
  t.match(await run('accept', 'cart', '--all'), { code: 0 })
  t.same(await Promise.all(refs.map((ref) => ref.result())), IDS.slice(20, 23))
})

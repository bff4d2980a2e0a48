// The runs of one workflow, as the command line and the console's routes show and change them.
import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from '@actorlog/cluster-api'
import { StatefulSystem, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(120_000)

const ODD = 'a\u001b[2J\n\u202eb'
let isDown = true
const arrivals = new Map<string, () => void>()
const order = workflow('order', {
  partitions: 2,
  retry: { attempts: 2, backoff: 1 },
  async run(item: string) {
    await this.step('reserve', ({ attempt }) => {
      if (attempt === 1) throw new Error(`no ${item} yet`)
      return new Map([[item, 1n]])
    })
    const review = this.receive('review', { timeout: '3d' })
    await this.step('notify', () => arrivals.get(this.id)?.())
    const verdict = await review
    await this.step('ship', () => {
      if (isDown && verdict === 'fragile') throw new Error('no courier')
    })
    return verdict
  },
})

const cluster = await Cluster.start({ port: 'auto', console: true })
const system = await StatefulSystem.start({ workers: 0, cluster })
system.watch(() => {})
t.teardown(async () => {
  await system.close()
  await cluster.close()
})
const run = (...words: string[]) => runCommand('workflow', ...words, '-b', cluster.bootstrapServers)
const http = (path: string, body?: object) =>
  fetch(`${cluster.http.url}/v1/console/${path}`, {
    headers: { authorization: `Bearer ${cluster.http.token}` },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  })
const runOf = (id: string) => system.workflow(order, id)

t.test('a cluster without workflows has none', async (t) => {
  t.match(await run('list', '--json'), { code: 0, stdout: /^$/ })
  for (const words of [
    ['list', 'order'],
    ['get', 'order', 'o-1'],
    ['cancel', 'no name', 'o-1'],
  ])
    t.match(await run(...words), { code: 9, stderr: /there is no workflow/ })
  t.equal((await http('workflow-runs?workflow=order')).status, 404)
})

t.test('runs are shown with their steps and errors, and text stays text', async (t) => {
  await system.run(order)
  for (const id of ['o-1', 'o-2', 'o-3', ODD]) {
    await new Promise<void>((resolve) => {
      arrivals.set(id, resolve)
      void runOf(id).start(id === ODD ? ODD : 'tea')
    })
    await eventually(async () => (await runOf(id).status()).status === 'waiting', { intervalMs: 0 })
  }
  t.match((await run()).stdout, /^WORKFLOW +RUNNING +WAITING .*\norder +0 +4 +0 +0 +0 +0\n$/)
  t.match(await run('list', 'order', '--limit', '2'), {
    stdout: /\no-3 +waiting .* receive review\n$/,
    stderr: /2 more/,
  })
  const { stdout } = await run('get', 'order', 'o-1')
  t.match(stdout, /^order\/o-1 {2}waiting {2}version 1\nstarted .*\ninput +'tea'\n/)
  t.match(
    stdout,
    /\nreserve +step +completed .* 2 +Map\(1\).*\nreview +receive +waiting .* until 20/,
  )
  t.match(stdout, /\nreserve +1 +\S+ +no tea yet\n$/)
  t.match((await run('get', 'order', 'o-1', '--json')).json(), [
    {
      id: 'o-1',
      input: 'tea',
      steps: [{ result: [['tea', 1]], errors: [{ attempt: 1 }] }, {}, {}],
    },
  ])
  const odd = (await run('get', 'order', ODD)).stdout + (await run('list', 'order')).stdout
  t.notOk(odd.includes('\u001b') || odd.includes('\u202e'))
  t.match(await run('get', 'order', 'o-9'), { code: 9, stderr: /there is no run order\/o-9/ })
  t.match(await run('list', '--status', 'failed'), { code: 2 })
  t.match(await run('list', 'order', '--status', 'done'), { code: 2 })
  const typed = ['workflow', 'get', '-b', cluster.bootstrapServers, 'o']
  t.equal((await runCommand('__complete', '--', ...typed)).stdout, 'order\n')
})

t.test('a run is signalled, cancelled, retried and deleted', async (t) => {
  t.match(await run('signal', 'order', 'o-1', 'review', 'yes'), { code: 2, stderr: /must be JSON/ })
  t.match(await run('signal', 'order', 'o-9', 'review'), { code: 9 })
  t.match(await run('retry', 'order', 'o-1'), { code: 4, stderr: /nothing to retry/ })
  t.match(await run('signal', 'order', 'o-1', 'review', '{"by":9007199254740993}'), { code: 0 })
  t.strictSame(await runOf('o-1').result(), { by: 9007199254740993n })
  t.match(await run('cancel', 'order', 'o-1'), { code: 4, stderr: /has ended/ })
  t.equal((await http('workflow-run/cancel', { workflow: 'order', id: 'o-1' })).status, 409)

  t.same((await run('cancel', 'order', 'o-2', '--json')).json(), [
    { workflow: 'order', id: 'o-2', action: 'cancel' },
  ])
  await t.rejects(runOf('o-2').result(), { code: 'ACTOR_CANCELLED' })

  await run('signal', 'order', 'o-3', 'review', '"fragile"')
  await t.rejects(runOf('o-3').result(), /no courier/)
  t.match(
    (await run('list', 'order', '--status', 'failed')).stdout,
    /^ID .*\no-3 +failed .*no courier\n$/,
  )
  isDown = false
  t.match(await run('retry', 'order', 'o-3'), { code: 0 })
  await eventually(async () => (await runOf('o-3').status()).status !== 'failed', { intervalMs: 0 })
  t.equal(await runOf('o-3').result(), 'fragile')

  await runCommand('entity', 'delete', 'workflow.order', ODD, '-y', '-b', cluster.bootstrapServers)
  t.match(await run('get', 'order', ODD), { code: 9 })
  t.match((await run('list', '--json')).json(), [
    { counts: { waiting: 0, completed: 2, cancelled: 1 } },
  ])
})

t.test('progress, checkpoints and warnings are shown', async (t) => {
  const copy = workflow('copy', {
    partitions: 1,
    retry: { backoff: '1h' },
    async run() {
      this.on('odd', () => Promise.reject(new Error('no')))
      this.setProgress({ pages: 2n })
      await this.step('pages', async ({ saveCheckpoint }) => {
        await saveCheckpoint('page 2')
        throw new Error('reset')
      })
    },
  })
  await system.run(copy)
  const its = system.workflow(copy, 'c')
  await its.signal('odd')
  await its.start()
  await eventually(async () => (await its.status()).waitingFor[0]?.error !== undefined, {
    intervalMs: 0,
  })
  const { stdout } = await run('get', 'copy', 'c')
  t.match(stdout, /\nprogress \{ pages: 2n \}\nwarning +The handler.*'odd'.*checkpoint 'page 2'/s)
  t.match(
    (await run('list', 'copy')).stdout,
    /step pages \(reset\).*; progress \{ pages: 2n \}; warn/,
  )
  t.match((await run('list', 'copy', '--json')).json(), [{ progress: { pages: 2 } }])
  t.match(await (await http('workflow-run?workflow=copy&id=c')).json(), {
    progress: '{ pages: 2n }',
    warnings: [/'odd'/],
    steps: { items: [{ checkpoint: "'page 2'" }, { type: 'handler' }] },
  })
})

t.test('the HTTP API keeps the digits of a 64-bit integer', async (t) => {
  const post = (path: string, body: string) =>
    fetch(`${cluster.http.url}/v1/${path}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${cluster.http.token}` },
      body,
    })
  await runOf('o-4').start('tea')
  const signal = '{"workflow":"order","id":"o-4","name":"review","value":9007199254740993}'
  t.equal((await post('console/workflow-run/signal', signal)).status, 200)
  t.equal(await runOf('o-4').result(), 9007199254740993n)
  await post('topics', '{"name":"kept","config":{"retention.ms":9223372036854775807}}')
  const settings = await cluster.admin.describeConfigs({ type: 'topic', name: 'kept' })
  t.equal(settings.find(({ name }) => name === 'retention.ms')?.value, '9223372036854775807')
  const seek = await post('console/group/seek', '{"group":"g","to":{"timestamp":1798500000000000}}')
  t.equal(seek.status, 400)
  t.match(await seek.text(), /looks like microseconds/)
})

t.test('a second cancellation is refused', async (t) => {
  const undoing = workflow('undoing', {
    partitions: 1,
    run() {
      return this.receive('go').catch(() => this.receive('undone'))
    },
  })
  await system.run(undoing)
  const ref = system.workflow(undoing, 'a')
  await ref.tryStart()
  t.match(await run('cancel', 'undoing', 'a'), { code: 0 })
  t.match(await ref.status(), { isCancelling: true })
  t.match(await run('cancel', 'undoing', 'a'), { code: 4, stderr: /told to cancel already/ })
})

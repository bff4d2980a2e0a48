// Which cluster a command may touch, for each layout of folders. A table states the answers, and the effects are seen
// from outside: by a client, the pid and the data directory. No code of the search for projects is used.

import {
  existsSync,
  mkdirSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { WITH_LINKS } from '@actorlog/assert/wine-limits'
import { Client } from '@actorlog/client'
import t, { containing, type Test } from 'tap'
import { CommandHome } from '../testing/command-line.ts'

t.setTimeout(900_000)

const FILE = 'actorlog.config.yaml'
const NAMED = 'name: shop'
const START = ['start', '-d', '-n', '1', '-p', 'auto', '--topic', 'orders', '--json']

/**
 * `own`: commands work on the cluster. `shared`: they read it, but neither end nor empty it. `package`: they do not
 * empty it. `apart`: they miss it.
 */
type Relation = 'own' | 'shared' | 'package' | 'apart'

interface Layout {
  readonly files: Record<string, string>
  /** The cluster is started in the folder `a`, unless this names another. */
  readonly startIn?: string
  readonly flags?: string[]
  readonly afterStart?: (root: string) => void
  /** The folders in which commands run. One of them must be `own`, and ends the cluster. */
  readonly from: Record<string, Relation>
}

const repository = (folder: string) => ({ [`${folder}/.git/HEAD`]: 'ref: refs/heads/main' })
const linked = (folder: string) => ({ [`${folder}/.git`]: 'gitdir: ../a/.git/worktrees/b' })
const npm = (folder: string) => ({ [`${folder}/package.json`]: '{}' })
const config = (text: string, ...folders: string[]) =>
  Object.fromEntries(folders.map((it) => [`${it}/${FILE}`, text]))

const LAYOUTS: Record<string, Layout> = {
  'a named file in a repository': {
    files: {
      ...repository('a'),
      ...linked('worktree'),
      ...linked('a/.worktrees/inner'),
      ...repository('clone'),
      ...config(NAMED, 'a', 'worktree', 'a/.worktrees/inner', 'clone', 'export'),
      ...npm('worktree/packages/api'),
      ...linked('a/submodule'),
      ...repository('a/vendor/nested'),
      ...config('name: bank', 'a/services/bank'),
      ...npm('a/packages/api'),
      'a/services/go/go.mod': '',
    },
    from: {
      worktree: 'shared',
      'worktree/packages/api': 'shared',
      'a/.worktrees/inner': 'shared',
      clone: 'shared',
      export: 'shared',
      'a/submodule': 'apart',
      'a/vendor/nested': 'apart',
      'a/services/bank': 'apart',
      elsewhere: 'apart',
      'a/services/go': 'package',
      'a/packages/api/src': 'package',
      'a/test': 'own',
    },
  },
  'a named file without Git, started in a package': {
    files: { ...config(NAMED, 'a', 'copy'), ...npm('a'), ...npm('a/packages/api') },
    startIn: 'a/packages/api',
    from: { copy: 'shared', a: 'own' },
  },
  'a named module, started in a package': {
    files: {
      ...repository('a'),
      'a/actorlog.config.mjs': "export default { name: 'shop' }",
      ...npm('a/packages/api'),
    },
    startIn: 'a/packages/api',
    from: { elsewhere: 'apart', a: 'own' },
  },
  'no name, in a repository': {
    files: {
      ...repository('a'),
      ...linked('worktree'),
      ...config('brokers: 1', 'a', 'worktree'),
      ...repository('bank'),
      ...npm('a/packages/api'),
    },
    from: {
      worktree: 'shared',
      bank: 'shared',
      'a/packages/api': 'own',
      elsewhere: 'own',
      a: 'own',
    },
  },
  'no name, started outside any repository': {
    files: { ...npm('a'), ...repository('bank'), ...config('brokers: 1', 'a', 'plain') },
    from: { plain: 'own', bank: 'own', a: 'own' },
  },
  "a name from a flag, and another repository's file": {
    files: {
      ...repository('a'),
      ...repository('infra'),
      ...repository('bank'),
      'infra/k.yaml': '',
    },
    flags: ['--name', 'flagged', '--config', '../infra/k.yaml'],
    from: { bank: 'shared', a: 'own' },
  },
  'a cluster for each checkout': {
    files: {
      ...repository('a'),
      ...linked('worktree'),
      ...config(`${NAMED}\nperCheckout: true`, 'a', 'worktree', 'export'),
      ...npm('a/packages/api'),
    },
    from: { worktree: 'apart', export: 'apart', 'a/packages/api': 'package', a: 'own' },
  },
  'a moved project': {
    files: { ...repository('a'), ...config(NAMED, 'a') },
    // Windows does not rename the current directory of a process.
    startIn: 'elsewhere',
    flags: ['--config', `../a/${FILE}`],
    afterStart: (root) => renameSync(join(root, 'a'), join(root, 'moved')),
    from: { moved: 'own' },
  },
}

async function started(t: Test, layout: Omit<Layout, 'from'>) {
  const variables: NodeJS.ProcessEnv = {}
  const home = new CommandHome(variables)
  const root = join(realpathSync.native(home.folder), 'src')
  for (const [path, text] of Object.entries(layout.files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const run = (folder: string, line: string | string[]) => {
    mkdirSync(join(root, folder), { recursive: true })
    return home.startIn(join(root, folder), ...(Array.isArray(line) ? line : line.split(' ')))
      .finished
  }
  t.teardown(async () => {
    for (const { name } of JSON.parse((await home.run('status', '--all', '--json')).stdout))
      await home.run('stop', '--now', '--name', name)
    home.end()
  })
  const start = await run(layout.startIn ?? 'a', [...START, ...(layout.flags ?? [])])
  if (start.code !== 0) throw new Error(start.stderr)
  const { name, bootstrapServers, dir } = JSON.parse(start.stdout)
  layout.afterStart?.(root)
  await home.run('snapshot', 'save', 'empty', '--name', name)
  const withClient = async <T>(use: (client: Client) => Promise<T>) => {
    const client = await Client.connect(bootstrapServers, { timeout: 2000 })
    return await use(client).finally(() => client.close())
  }
  /** A topic with a record, which neither the start nor the snapshot has. */
  const mark = () =>
    withClient(async (client) => {
      await client.admin.createTopics({ name: 'mark' }, { ifNotExists: true })
      await client.producer().send('mark', { value: 'kept' })
    })
  const state = () =>
    withClient(({ admin }) => admin.listTopics()).then(
      (topics) => (topics.some((it) => it.name === 'mark') ? 'whole' : 'emptied'),
      () => (existsSync(dir) ? 'stopped' : 'purged'),
    )
  await mark()
  return { root, variables, run, mark, state }
}

for (const [title, layout] of Object.entries(LAYOUTS)) {
  t.test(title, async (t) => {
    const { run, mark, state } = await started(t, layout)
    const folders = Object.entries(layout.from)
    for (const [folder, relation] of folders) {
      const { code } = await run(folder, 'status')
      t.equal(code === 0, relation !== 'apart', `status in ${folder}`)
      const lines = ['own', 'package'].includes(relation) ? ['reset -y'] : ['reset -y', 'stop']
      await Promise.all(lines.map((line) => run(folder, line)))
      t.equal(await state(), relation === 'own' ? 'emptied' : 'whole', `${lines} in ${folder}`)
      await mark()
    }
    const [last = ''] = folders.at(-1) ?? []
    await run(last, 'stop')
    t.equal(await state(), 'stopped', `stop in ${last}`)
    const others = folders.filter(([, relation]) => relation !== 'own')
    await Promise.all(others.map(([folder]) => run(folder, 'purge -y')))
    t.equal(await state(), 'stopped', 'purge in the other folders')
    await run(last, layout.flags?.includes('--name') ? 'purge -y --name flagged' : 'purge -y')
    t.equal(await state(), 'purged', `purge in ${last}`)
  })
}

const WORKTREES = {
  files: {
    ...repository('a'),
    ...linked('b'),
    ...npm('a/api'),
    ...config(`${NAMED}\nschemaRegistry: auto`, 'a', 'b'),
  },
}
const DELETING = [
  'reset -y',
  'snapshot restore empty -y',
  'topic delete mark -y',
  'topic trim mark -y',
  'group delete billing -y',
  'schema delete orders-value -y',
  'user delete app -y',
  'topic config mark retention.ms=1',
  'topic alter mark -c retention.ms=1',
  'config set --topic mark retention.ms=1',
  'group seek billing --topic mark --to end --execute',
]

t.test('a second worktree neither ends nor empties the cluster, unless it names it', async (t) => {
  const { run, state } = await started(t, WORKTREES)
  const stderr = /cluster "shop" belongs to the checkout .*src.a\b.*perCheckout: true.*--name shop/s
  for (const line of [
    'stop',
    'stop --now',
    'restart',
    'chaos kill 1',
    'chaos pause 1',
    'broker drain 1',
    'partition reassign mark -r 1',
    'topic alter mark -p 3',
    'quota alter user=app producer_byte_rate=1',
    'chaos drop 1 clients 100%',
    'broker remove 1',
    ...DELETING,
  ])
    t.match(await run('b', line), { code: 2, stderr }, line)
  t.match(await run('b', 'stop --if-running --json'), {
    code: 0,
    stdout: containing('"stopped":false'),
    stderr: containing('belongs to the checkout'),
  })
  const harmless = ['topic delete mark --dry-run', 'topic config mark retention.ms', 'chaos heal']
  for (const line of [...harmless, 'group seek billing --topic mark --to end'])
    t.match(await run('b', line), { code: 0 }, line)
  t.notMatch((await run('b', 'start -d')).stderr, /actorlog stop/)
  t.match((await run('a', 'start -d')).stderr, /actorlog stop --name shop/)
  t.match((await run('a', 'start -d --if-not-running')).stdout, /already running/)
  t.equal(await state(), 'whole')
  await run('b', 'reset -y --name shop')
  t.equal(await state(), 'emptied')
  await run('b', 'stop --name shop')
  t.equal(await state(), 'stopped')
  t.match(await run('b', 'restart'), { code: 2 })
  t.match(await run('a/api', 'restart'), { code: 0 })
})

t.test('a path through a link is the same checkout', { ...WITH_LINKS }, async (t) => {
  const { root, run, state } = await started(t, WORKTREES)
  for (const it of ['a', 'b']) symlinkSync(join(root, it), join(root, `to-${it[0]}`), 'junction')
  await run('to-b', 'reset -y')
  t.equal(await state(), 'whole')
  await run('to-a', 'reset -y')
  t.equal(await state(), 'emptied')
})

t.test("the variables of env do not open another checkout's cluster", async (t) => {
  const { variables, run, mark, state } = await started(t, WORKTREES)
  Object.assign(variables, JSON.parse((await run('a', 'env --json')).stdout))
  t.match(await run('a', 'restart'), { code: 0 }, 'the token in the variables is old from here on')
  const lines = ['stop', 'restart', 'chaos kill 1', ...DELETING]
  const results = await Promise.all(lines.map((line) => run('b', line)))
  for (const [at, result] of results.entries())
    t.match(result, { code: 2, stderr: /belongs to the checkout .*variables/s }, `${lines[at]}`)
  t.equal(await state(), 'whole')
  await run('a', 'reset -y')
  t.equal(await state(), 'emptied')
  await mark()
  await run('b', `topic delete mark -y -b ${variables['KAFKA_BROKERS']}`)
  t.equal(await state(), 'emptied', 'an address in a flag')
  await mark()
  Object.assign(variables, { ACTORLOG_URL: '', ACTORLOG_TOKEN: '' })
  await run('b', 'topic delete mark -y')
  t.equal(await state(), 'whole', "a KAFKA_BROKERS of the user's own")
})

t.test("a worktree that has started on another's data may stop, but not delete", async (t) => {
  const { root, run } = await started(t, WORKTREES)
  await run('a', 'stop')
  t.match(await run('b', START), { code: 0, stderr: containing('perCheckout: true') })
  const stderr = /the data of cluster "shop" belongs to the checkout .*src.a\b/
  t.match(await run('b', 'reset -y'), { code: 2, stderr })
  for (const folder of ['a', 'b'])
    t.match((await run(folder, 'reset -y')).stderr, /src.b has started it on the data of .*src.a\b/)
  t.match(await run('a', 'stop'), { code: 2, stderr: /belongs to the checkout .*src.b\b/ })
  t.match(await run('b', 'topic list'), { stdout: containing('mark') })
  t.match(await run('b', 'stop'), { code: 0 })
  t.match(await run('b', 'purge -y'), { code: 2, stderr: /belongs to the project .*src.a\b/ })
  rmSync(join(root, 'a'), { recursive: true, maxRetries: 10 })
  t.match(await run('b', 'purge -y --json'), { stdout: containing('"purged":true') })
})

t.test(
  'with perCheckout, each checkout has its own snapshots, and finds the shared ones',
  async (t) => {
    const files = { ...WORKTREES.files, ...config(`${NAMED}\nperCheckout: true`, 'a', 'b') }
    const { run, state } = await started(t, { files })
    await run('a', 'snapshot save seeded')
    await run('b', START)
    t.match(await run('b', 'snapshot save seeded'), { code: 0 })
    t.match(await run('b', 'snapshot delete seeded'), { code: 0 })
    t.match(await run('b', 'snapshot delete seeded'), {
      stderr: containing('there is no snapshot'),
    })
    t.match(await run('b', 'snapshot delete empty'), { code: 2, stderr: containing('is shared') })
    t.match((await run('a', 'snapshot list')).stdout, /empty.*seeded/s)
    await run('a', 'snapshot restore empty -y')
    t.equal(await state(), 'emptied')
    await run('a', 'snapshot restore seeded -y')
    t.equal(await state(), 'whole')
    const { name } = JSON.parse((await run('a', 'status --json')).stdout)
    t.match(await run('b', `snapshot restore seeded -y --name ${name}`), { code: 0 }, 'by name')
  },
)

t.test(
  "the old variables of env do not mean another project's cluster on the same ports",
  async (t) => {
    const files = { 'a/package.json': '{}', 'b/package.json': '{}' }
    const { variables, run, mark, state } = await started(t, { files, flags: ['--name', 'shop'] })
    const old = JSON.parse((await run('a', 'env --json --name shop')).stdout)
    await run('a', 'stop --name shop')
    const [port, consolePort] = [old.KAFKA_BROKERS, old.ACTORLOG_URL].map((it) =>
      it.split(':').at(-1),
    )
    t.match(await run('b', `start -d --name bank -n 1 -p ${port} --console-port ${consolePort}`), {
      code: 0,
    })
    await mark()
    Object.assign(variables, old)
    t.match(await run('a', 'reset -y'), { code: 3 })
    t.equal(await state(), 'whole')
    for (const name of Object.keys(old)) delete variables[name]
  },
)

const WORKSPACE = {
  files: { ...repository('a'), ...npm('a/api'), ...npm('a/web'), ...config(NAMED, 'a') },
}

const OF_WORKSPACE = { code: 2, stderr: /belongs to the workspace .*--name shop/s }

t.test(
  "a package uses the cluster of its workspace, but deletes none of the root's data",
  async (t) => {
    const { run, state } = await started(t, WORKSPACE)
    t.match(await run('a/api', START), { code: 8, stderr: containing('is already running') })
    t.match(await run('a/api', [...START, '--if-not-running']), { code: 0 })
    for (const line of ['reset -y', 'topic delete mark -y', 'topic config mark retention.ms=1'])
      t.match(await run('a/api', line), OF_WORKSPACE, line)
    t.equal(await state(), 'whole')
    for (const line of ['stop', START, 'stop']) t.match(await run('a/api', line), { code: 0 })
    t.match(await run('a/api', 'purge -y'), OF_WORKSPACE)
    t.equal(await state(), 'stopped')
    await run('a/api', 'purge -y --name shop')
    t.equal(await state(), 'purged')
  },
)

t.test("a package does not stop the root's cluster in memory", async (t) => {
  const { run, state } = await started(t, { ...WORKSPACE, flags: ['--memory'] })
  for (const line of ['stop', 'stop --if-running']) t.match(await run('a/api', line), OF_WORKSPACE)
  t.equal(await state(), 'whole')
})

t.test("a package deletes the data that it has made, and not another package's", async (t) => {
  const { run, state } = await started(t, { ...WORKSPACE, startIn: 'a/api' })
  t.match(await run('a/web', 'reset -y'), OF_WORKSPACE)
  await run('a/api', 'reset -y')
  t.equal(await state(), 'emptied')
  await run('a/api', 'stop')
  t.match(await run('a/web', 'purge -y'), OF_WORKSPACE)
  await run('a/api', 'purge -y')
  t.equal(await state(), 'purged')
})

t.test("a package's other name does not get the dir of the root's cluster", async (t) => {
  const files = { ...WORKSPACE.files, ...config(`${NAMED}\ndir: data`, 'a') }
  const { run } = await started(t, { files })
  await run('a', 'stop')
  const { stderr } = await run('a/api', [...START, '--name', 'api'])
  t.match(stderr, containing('its dir has the data of cluster'))
  t.notMatch((await run('a/api', 'topic list --name api')).stdout, /mark/)
})

t.test("the root's file reaches no data in a package that was made without it", async (t) => {
  const text = `${NAMED}\nproperties: { log.retention.ms: 7000000 }`
  const files = { ...WORKSPACE.files, ...config(text, 'a') }
  const { root, run } = await started(t, { files, flags: ['--name', 'ci'] })
  await run('a', 'stop --name ci')
  const retention = async (folder: string, ...flags: string[]) => {
    const { name } = JSON.parse((await run(folder, [...START, ...flags])).stdout)
    const { stdout } = await run(folder, `topic config orders retention.ms --name ${name}`)
    await run(folder, `stop --name ${name}`)
    return Number(/retention\.ms +(\S+)/.exec(stdout)?.[1])
  }
  const WEEK = 604_800_000
  await retention('a/api', '--name', 'default', '--no-config')
  t.equal(await retention('a/api', '--name', 'default'), WEEK)
  t.equal(await retention('a/api', '--name', 'default', '--memory'), 7_000_000)
  t.equal(await retention('a/api', '--name', 'new'), 7_000_000)
  t.equal(await retention('a/api', '--name', 'shop'), 7_000_000)
  t.equal(await retention('a/test', '--name', 'ci'), 7_000_000, 'a plain subfolder')
  t.equal(await retention('a/api', '--name', 'ci'), 7_000_000, 'data that was made with the file')
  await retention('a/api', '--dir', 'data', '--no-config')
  t.equal(await retention('a/api', '--dir', 'data'), WEEK)
  t.equal(await retention('a/api', '--dir', 'other'), 7_000_000)
  for (const turn of ['the first time', 'again'])
    t.equal(await retention('a/api', '--dir', 'other', '--name', 'x'), 7_000_000, turn)
  writeFileSync(join(root, 'a', FILE), text.replace('shop', 'default'))
  t.equal(await retention('a/api'), WEEK, "the package's data, under the file's name")
})

t.test("another checkout's cluster `default` is guarded as a named one is", async (t) => {
  const files = { ...repository('a'), ...repository('b') }
  const { run, state } = await started(t, { files })
  const refused = {
    code: 2,
    stderr: /belongs to the (checkout|project) .*src.a\b.*--name default/s,
  }
  t.match(await run('b', 'stop --if-running'), { code: 0, stderr: containing('left running') })
  await run('b', [...START, '--if-not-running'])
  for (const line of ['stop', 'reset -y']) t.match(await run('b', line), refused, line)
  t.equal(await state(), 'whole')
  await run('a', 'stop')
  await run('b', START)
  for (const line of ['config set -t mark retention.ms=1', 'topic delete mark -y', 'reset -y'])
    t.match(await run('b', line), refused, line)
  t.match(await run('b', 'stop'), { code: 0 }, 'it has started this run')
  t.match(await run('b', 'purge -y'), refused)
  t.equal(await state(), 'stopped')
  await run('b', 'purge -y --name default')
  t.equal(await state(), 'purged')
})

t.test("a command says that a variable leads it to another checkout's cluster", async (t) => {
  const { variables, run } = await started(t, WORKTREES)
  const all = { ...JSON.parse((await run('a', 'env --json')).stdout), ACTORLOG_NAME: 'shop' }
  for (const [line = '', ...names] of [
    ['topic list -q', 'KAFKA_BROKERS'],
    ['status -q', 'ACTORLOG_URL', 'ACTORLOG_TOKEN'],
    ['schema list -q', 'SCHEMA_REGISTRY_URL'],
    ['topic list -q', 'ACTORLOG_NAME'],
  ]) {
    for (const name of names) variables[name] = all[name]
    const stderr = new RegExp(`^warning: cluster "shop" .*src.a, and ${names[0]} leads .*\n$`)
    t.match(await run('b', line), { code: 0, stderr })
    t.match(await run('a', line), { code: 0, stderr: '' })
    t.match(await run('b', `${line} --name shop`), { code: 0, stderr: '' })
    for (const name of names) delete variables[name]
  }
})

t.test(
  "a worktree's retention spares the data of another, and perCheckout names that data",
  async (t) => {
    const { root, run } = await started(t, WORKTREES)
    await run('a', 'stop')
    const { stderr } = await run('b', [...START, '--set', 'log.retention.ms=1'])
    t.match(stderr, /another project, so it keeps log.retention.ms=604800000.*--name/)
    for (const line of ['stop', 'restart']) await run('b', line)
    t.match((await run('b', 'topic config mark retention.ms')).stdout, /retention\.ms +604800000 /)
    await run('b', 'stop')
    writeFileSync(join(root, 'a', FILE), `${NAMED}\nperCheckout: true`)
    t.match(await run('a', START), { code: 0, stderr: /earlier cluster, add --name shop/ })
  },
)

t.test('each cluster in a variable guards its data', async (t) => {
  const { variables, run } = await started(t, WORKTREES)
  const { KAFKA_BROKERS } = JSON.parse((await run('a', 'env --json')).stdout)
  await run('b', [...START, '--name', 'bank'])
  Object.assign(variables, JSON.parse((await run('b', 'env --json --name bank')).stdout))
  variables['KAFKA_BOOTSTRAP_SERVERS'] += `,${KAFKA_BROKERS}`
  t.match(await run('b', 'topic delete mark -y'), {
    code: 2,
    stderr: /"shop" belongs to the checkout/,
  })
  await run('b', 'stop --name bank')
})

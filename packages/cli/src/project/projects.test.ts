// Two projects on one machine: their names, their data, and the warnings where they meet.

import { execFileSync, spawn } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import t, { containing, type Test } from 'tap'
import { CommandHome } from '../testing/command-line.ts'

t.setTimeout(300_000)

const START = ['start', '-d', '-n', '1', '-p', 'auto']

function projects(t: Test) {
  const variables: NodeJS.ProcessEnv = {}
  const home = new CommandHome(variables)
  t.teardown(async () => {
    for (const { name } of JSON.parse((await home.run('status', '--all', '--json')).stdout))
      await home.run('stop', '--now', '--name', name)
    home.end()
  })
  const project = (name: string, text: string, file = 'actorlog.config.yaml') => {
    const folder = join(realpathSync.native(home.folder), name)
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, file), text)
    const run = (...words: string[]) => home.startIn(folder, ...words).finished
    const json = async (...words: string[]) => JSON.parse((await run(...words, '--json')).stdout)
    return { folder, run, json }
  }
  return { home, project, variables }
}

t.test("a start on another project's data warns, and prints the line to add", async (t) => {
  const { home, project } = projects(t)
  const shop = project('shop', 'topics: [{ name: orders, partitions: 3 }]')
  const bank = project('bank', 'topics: [{ name: orders, partitions: 1 }]')
  t.match(await shop.run(...START), { code: 0, stderr: '' })
  t.match(await bank.run(...START), { code: 8, stderr: /project .*shop.*name: bank/s })
  await shop.run('stop')
  const { code, stderr } = await bank.run(...START)
  t.equal(code, 0)
  t.match(stderr, /belongs to the project .*shop\. .* actorlog\.config\.yaml: {2}name: bank\n/)
  t.match(stderr, /topic orders .* it has 3 partitions, not 1\n/)
  await bank.run('stop')
  mkdirSync(join(shop.folder, 'src'))
  const below = await home.startIn(join(shop.folder, 'src'), ...START).finished
  const unread = /^warning: \.\..actorlog\.config\.yaml is not used, because it has no name: .*\n$/
  t.match(below, { code: 0, stderr: unread }, 'the data is still that of the shop')
  await shop.run('stop')
  renameSync(shop.folder, `${shop.folder}-old`)
  t.match((await bank.run(...START)).stderr, /which is gone, and now belongs to this one/)
  await bank.run('stop')
  t.match(await bank.json('status', '--all'), [{ state: 'stopped', project: bank.folder }])
})

t.test('the mark of the project replaces no file of the user, and exec reads it', async (t) => {
  const { project } = projects(t)
  const own = '{"name":"kafka-dev"}'
  const shop = project('shop', own, 'project.json')
  t.match(await shop.run(...START, '--dir', '.'), { code: 0, stderr: '' })
  await shop.run('stop')
  t.equal(readFileSync(join(shop.folder, 'project.json'), 'utf8'), own)
  const bank = project('bank', own, '.actorlog-project.json')
  const exec = (dir: string) =>
    bank.run('exec', '-n', '1', '--dir', dir, '--', process.execPath, '-v')
  t.match(await exec(shop.folder), {
    code: 0,
    stderr: /belongs to the project .*shop\. .*another directory/,
  })
  t.match(await exec('.'), { code: 0, stderr: /was not recorded: .*EEXIST/ })
  t.equal(readFileSync(join(bank.folder, '.actorlog-project.json'), 'utf8'), own)
})

t.test('the name in the file chooses the cluster of every command', async (t) => {
  const { project, variables } = projects(t)
  const users = `users: [{ name: app, password: "\${APP_PASSWORD}" }]`
  const shop = project('shop', `name: shop\ntopics: [{ name: orders }]\n${users}`)
  const bank = project(
    'bank',
    "export default { name: 'bank', dir: '../kept' }",
    'actorlog.config.mjs',
  )
  const other = project('other', '{}', 'package.json')
  variables['APP_PASSWORD'] = 'secret'
  t.match(await shop.json(...START), { name: 'shop', dir: /data.shop$/ })
  delete variables['APP_PASSWORD']
  await bank.run(...START)
  await bank.run('stop')
  for (const words of [['topic', 'list'], ['status'], ['stop'], ['reset', '-y']])
    t.match(await bank.run(...words), { code: 9, stderr: /no cluster "bank" is running/ })
  t.match(await other.json('stop', '--if-running'), { name: 'default', stopped: false })
  await bank.run(...START, '--topic', 'payments')
  t.match((await shop.run('topic', 'list')).stdout, /orders/)
  t.match((await bank.run('topic', 'list')).stdout, /payments/)
  t.match(await bank.json('status', '--name', 'shop'), { name: 'shop', project: shop.folder })
  const cli = new URL('../testing/program-main.ts', import.meta.url)
  const inner = [process.execPath, realpathSync(cli), 'topic', 'list']
  const under = await bank.run('exec', '-n', '1', '--topic', 'inner', '--', ...inner)
  t.match(under.stdout, /inner/, 'under exec, a command means the cluster of exec')
  await bank.run('stop')
  t.match(await other.json('status', '--all'), [
    { name: 'bank', state: 'stopped', project: bank.folder, folder: /kept$/, sizeBytes: Number },
    { name: 'shop', state: 'running', project: shop.folder, ports: [Number], pid: Number },
  ])
  writeFileSync(join(shop.folder, 'actorlog.config.yaml'), 'name: [')
  t.match(await shop.json('stop'), { name: 'shop' }, 'a broken file hides no running cluster')
  t.match(await shop.json('purge', '-y'), { name: 'shop', purged: true })
  rmSync(join(shop.folder, '../kept'), { recursive: true })
  t.same(await other.json('status', '--all'), [])
})

t.test('a name that cannot be one is refused, with the file', async (t) => {
  const { project } = projects(t)
  for (const [name, why] of [
    ['../up', 'invalid cluster name'],
    ['[a]', 'name must be text'],
    ['', 'name must be text'],
  ]) {
    const { run } = project('shop', `name: ${name}`)
    const stderr = containing(`actorlog.config.yaml: ${why}`)
    for (const command of ['start', 'purge']) t.match(await run(command), { code: 2, stderr })
  }
  t.match(await project('shop', 'name: 007').json('purge'), { name: '007' })
})

t.test('a file whose name has capitals is read, or named in a warning', async (t) => {
  const shop = projects(t).project('shop', 'name: shop', 'actorlog.config.YAML')
  const { stdout, stderr } = await shop.run(...START, '--json')
  const isRead = existsSync(join(shop.folder, 'actorlog.config.yaml'))
  t.match(isRead ? stdout : stderr, isRead ? /"name":"shop"/ : /config\.YAML is not read: rename/)
})

t.test('a start says how an existing topic differs from what it asks for', async (t) => {
  const { project } = projects(t)
  const file = (settings: string) =>
    project('shop', `topics: [{ name: orders, config: { ${settings} } }]`)
  const same = 'cleanup.policy: "compact, delete", min.cleanable.dirty.ratio: 0.50'
  const shop = file(`${same}, retention.ms: 1000`)
  await shop.run(...START, '--topic', 'wide:4', '--topic', 'plain:2')
  await shop.run('stop')
  file(`${same}, retention.ms: 2000`)
  const stderr = `warning: topic orders exists, and is left as it is, not as actorlog.config.yaml asks: retention.ms is 1000, not 2000
warning: topic wide exists, and is left as it is, not as --topic asks: it has 4 partitions, not 2
`
  const again = [...START, '--topic', 'wide:2', '--topic', 'plain']
  const restarted = await shop.run(...again)
  // A slow start also prints its progress.
  t.same([restarted.code, restarted.stderr.replace(/^starting.*\n/gm, '')], [0, stderr])
  t.match(await shop.run(...again, '--if-not-running'), { code: 0, stderr: containing(stderr) })
})

t.test('a file with a name counts in the subfolders of its project', async (t) => {
  const { home, project } = projects(t)
  const shop = project('shop', 'name: shop\ntopics: [{ name: orders }]')
  const below = project('shop/test', '', 'a.test.js')
  const configFile = join(shop.folder, 'actorlog.config.yaml')
  t.match(await below.json(...START, '--if-not-running'), { name: 'shop', configFile })
  const list = [
    process.execPath,
    realpathSync(new URL('../testing/program-main.ts', import.meta.url)),
    'topic',
    'list',
  ]
  const stderr = containing('configured by')
  t.match(await below.run('exec', '-n', '1', '--', ...list), { stdout: /orders/, stderr })
  const nested = project('shop/tools', '', '.git')
  t.match(await nested.run(...START), { code: 0, stderr: '' }, 'a submodule has no file')
  t.match(await below.json('stop'), { name: 'shop' })
  t.match(await below.json('purge', '-y'), { name: 'shop', purged: true, project: shop.folder })
  t.match(await home.run('status', '--name', 'default'), { code: 0 })
})

t.test("purge says whose data it is, and refuses another project's without --name", async (t) => {
  const { project } = projects(t)
  const owner = project('owner', '{}', 'package.json')
  await owner.run(...START)
  await owner.run('stop')
  const whose = 'the data of cluster "default" belongs to the project .*owner'
  t.match(await project('bank', 'name: default').run('purge', '-y'), {
    code: 2,
    stderr: new RegExp(`${whose}; nothing.*--name default`, 's'),
  })
  const other = project('other', '{}', 'package.json')
  t.match(await other.run('purge', '-y'), { code: 2, stderr: new RegExp(whose) })
  t.match(await other.json('purge', '-y', '--name', 'default'), {
    purged: true,
    project: owner.folder,
  })
})

t.test("a cluster that another project's file has named is meant only by its name", async (t) => {
  const { project } = projects(t)
  const shop = project('shop', 'name: shop\ntopics: [{ name: orders }]')
  const other = project('other', '{}', 'package.json')
  await shop.run(...START)
  const stderr = /cluster "shop" belongs to the project .*shop: to use it here, add --name shop/
  for (const line of [
    'reset -y',
    'topic delete orders -y',
    'snapshot save s',
    'chaos kill 1',
    'stop',
  ])
    t.match(await other.run(...line.split(' ')), { code: 9, stderr }, line)
  t.match(await other.run('reset', '-y', '--name', 'shop'), {
    code: 0,
    stderr: /"shop" of the project .*shop in/,
  })
  await shop.run(...START, '--no-config', '--name', 'flagged')
  t.match(await other.json('stop'), { name: 'flagged' }, 'a name from a flag is chosen')
})

t.test('a start that finds its cluster running says what the file has gained', async (t) => {
  const { project } = projects(t)
  const shop = project('shop', 'name: shop')
  const again = async () => (await shop.run(...START, '--if-not-running')).stderr
  await again()
  t.notMatch(await again(), /warning/)
  project('shop', 'name: shop\ntopics: [{ name: refunds }]\nproperties: { num.partitions: 4 }')
  const stderr = await again()
  t.match(stderr, /config\.yaml has changed since cluster "shop" started: stop and start/)
  t.match(
    stderr,
    /topic refunds, which actorlog\.config\.yaml asks for, is missing: stop and start/,
  )
  await shop.run('stop')
  await again()
  t.notMatch(await again(), /warning/)
})

t.test(
  'a start takes all of a file that is a pipe',
  { skip: process.platform === 'win32' },
  async (t) => {
    const { folder, json } = projects(t).project('shop', 'name: piped\nbrokers: 2', 'text')
    execFileSync('mkfifo', ['pipe'], { cwd: folder })
    const writer = spawn('cp', ['text', 'pipe'], { cwd: folder })
    t.teardown(() => void writer.kill())
    const { name, brokers } = await json('start', '-d', '-p', 'auto', '--config', 'pipe')
    t.same([name, brokers.length], ['piped', 2])
  },
)

t.test('only a start runs a module, and other commands use the name that it found', async (t) => {
  const { project, variables } = projects(t)
  const source = (name: string) => `if (!process.env.PW) { console.log('ran'); process.exit(1) }
    export default { name: '${name}', topics: [{ name: 'orders' }] }`
  const shop = project('shop', source('shop'), 'actorlog.config.mjs')
  const below = project('shop/test', '', 'a.test.js')
  const unknown = /^warning: .*config\.mjs is a module that no start has run yet: .*--name\n/
  t.match(await shop.run('status'), { code: 9, stderr: unknown })
  for (const { run } of [shop, below])
    t.match(await run('purge', '-y', '-q'), { code: 0, stderr: unknown })
  t.match(await below.run('exec', '-n', '1', '--', process.execPath, '-v'), {
    code: 0,
    stderr: /is not used, because no start/,
  })
  variables['PW'] = 'secret'
  await shop.run(...START)
  delete variables['PW']
  for (const { run, json } of [shop, below]) {
    t.match(await json('status'), { name: 'shop' })
    t.match(await run('topic', 'list'), { code: 0, stdout: /orders/ })
    const { code, stderr } = await run('wait', 'ready', '-q')
    t.same([code, stderr], [0, ''])
  }
  project('shop', source('bank'), 'actorlog.config.mjs')
  t.match(await shop.run('stop'), {
    code: 0,
    stderr: /has changed since the last start: using "shop"/,
  })
  t.match(await shop.json('purge', '-y'), { name: 'shop', purged: true })
})

t.test('a module above that exits, or has no name, does not disturb a start', async (t) => {
  const { project } = projects(t)
  project('shop', '', '.git')
  const below = project('shop/api', '{}', 'package.json')
  for (const [source = '', why] of [
    ["console.log('ran'); process.exit(1)", 'it has an error'],
    ["console.log('ran'); export default { brokers: 2 }", 'it has no name'],
  ]) {
    project('shop', source, 'actorlog.config.mjs')
    const { code, stdout, stderr } = await below.run(
      'exec',
      '-n',
      '1',
      '--',
      process.execPath,
      '-v',
    )
    t.same([code, stdout.trim()], [0, process.version])
    t.match(stderr, containing(`is not used, because ${why}`))
  }
})

t.test('a cluster from before the name of the file is named in the error', async (t) => {
  const { project } = projects(t)
  await project('shop', '').run(...START)
  t.match(await project('shop', 'name: shop').run('stop'), {
    code: 9,
    stderr: containing('"default" was started in this project: to use it, add --name default'),
  })
})

t.test('a broken file means the name that it gave, and never that of a flag', async (t) => {
  const { project } = projects(t)
  const shop = project('shop', 'name: shop')
  await shop.run(...START, '--name', 'precious', '--topic', 'keep')
  project('shop', 'name: shop\ntopics: [')
  const stderr = /^warning: .*syntax error.*: using "shop".*no cluster "shop" is running/s
  t.match(await shop.run('reset', '-y'), { code: 9, stderr })
  const old = project('old', 'topics: [')
  const listed = await old.run('topic', 'list')
  t.match(listed, { code: 0, stdout: /keep/ }, 'without a record, the only cluster is meant')
  t.match(listed.stderr, /^warning: .*syntax error.*a name in it is not used.*\n$/)
  t.match(await old.run('purge', '-y'), { code: 0, stderr: /syntax error.*"default" has no data/s })
  t.match(await project('unset', `name: \${NOT_SET}`).run('purge', '-y'), { code: 2 })
})

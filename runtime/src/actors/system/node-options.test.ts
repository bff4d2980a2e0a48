// The preloads that workers get on request.
import { once } from 'node:events'
import { join } from 'node:path'
import t from 'tap'
import { inheritedOptions } from './node-options.ts'
import { startParts } from './system.ts'

t.test('preloads come from the command line and from NODE_OPTIONS, without tsx', async (t) => {
  t.intercept(process, 'execArgv', { value: ['--import', 'tsx', '-r', 'a', '--import=./b.mjs'] })
  t.intercept(process, 'env', { value: { NODE_OPTIONS: '--no-warnings --require "/c d/\\"e.js"' } })
  t.equal(inheritedOptions(false).flags[0], '--no-warnings')
  t.same(inheritedOptions(false).preloads, [])
  t.same(inheritedOptions(true).preloads, [
    '--require=/c d/"e.js',
    '--require=a',
    '--import=./b.mjs',
  ])
})

t.test('a flag that needs another is kept, and one of the whole process is not', async (t) => {
  const kept = ['--cpu-prof-dir', 'profiles', '--cpu-prof']
  t.intercept(process, 'execArgv', { value: ['--title', 'shop', ...kept, '--expose-gc'] })
  t.intercept(process, 'env', { value: {} })
  t.intercept(process, 'sourceMapsEnabled', { value: false })
  t.same(inheritedOptions(false).flags, kept)
})

t.test('loaders are inherited without being asked for', async (t) => {
  const folder = t.testdir({
    'alias.mjs': "import { register } from 'node:module'; register('./hooks.mjs')",
    'register-jobs.mjs': `import { createRequire } from 'node:module'
      jobs.register('seed')`,
  })
  const loaders = [
    '--experimental-loader=ts-node/esm',
    '--require=tsconfig-paths/register',
    '--import=tsimp/import',
    `--import=${join(folder, 'alias.mjs')}`,
  ]
  const others = ['--require=dotenv/config', `--import=${join(folder, 'register-jobs.mjs')}`]
  t.intercept(process, 'execArgv', { value: [...others, ...loaders] })
  t.intercept(process, 'env', { value: {} })
  t.same(inheritedOptions(false).preloads, loaders)
})

t.test('workers start without a preload that only the main thread can run', async (t) => {
  const folder = t.testdir({ 'main-only.cjs': 'process.chdir(".")' })
  t.intercept(process, 'execArgv', { value: ['-r', join(folder, 'main-only.cjs')] })
  const warned = once(process, 'warning')
  const { workers } = await startParts({ workers: 1 }, { inheritsPreloads: true })
  t.teardown(() => workers.close())
  t.same(workers.indexes, [1])
  t.match((await warned)[0].message, /run without the modules of --import.*chdir/s)
})

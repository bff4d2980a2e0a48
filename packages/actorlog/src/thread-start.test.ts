// What a pool's caller and its threads load from the bundle before the first job. Each file delays the start.
import { execFileSync } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import type * as modules from './actors.ts'

const bundled: typeof modules = await import(
  new URL('../dist/bundle/actors.mjs', import.meta.url).href
)

const JOB = `exports.loaded = () => [Object.keys(require.cache), process.moduleLoadList]`
const BYTES_MAX = 417_000
const OWN_THREAD_BYTES_MAX = 17_000
const IMPORT_BYTES_MAX = 640_000

t.test('a thread loads only what its first job needs', async (t) => {
  const job = join(t.testdir({ 'job.cjs': JOB }), 'job.cjs')
  await using system = await bundled.System.start({ workers: 1 })
  const pool = await system.pool<{ loaded(): [string[], string[]] }>(job)
  const [all, builtins] = await pool.ask.loaded()
  const files = all.filter((it) => /[\\/]bundle[\\/]code[\\/]/.test(it))
  t.same(files.map((it) => basename(it, '.js')).sort(), [
    'actor-host',
    'actor-values',
    'basics',
    'node-adapter', // and the rest of comlink
    'rings',
    'rolldown-runtime',
    'runtime-actors-system-actors-thread',
    'runtime-threads-worker-main',
    'termination-guard',
    'thread-core',
    'thread-links',
    'thread-options',
  ])
  const bytes = files.reduce((sum, it) => sum + statSync(it).size, 0)
  t.ok(bytes <= BYTES_MAX, `${bytes} bytes`)
  const code = files.map((it) => readFileSync(it, 'latin1')).join('')
  t.match(code, /RunQueue = class|class RunQueue/)
  t.match(code, /MessageTimer = class/, 'a retry needs no file')
  t.notMatch(
    code,
    /(ThreadInspector|FaultyLink|PoolChannel|MailboxChannel) = class|class (ThreadInspector|FaultyLink|PoolChannel|MailboxChannel)/,
  )
  t.notMatch(
    code,
    /(KeyedActors|KeyedRefs|Subscriber|Publishers|RemoteChild|RemoteParents|ThreadGate) = class/,
  )
  t.notMatch(code, /(ChildTurns|FirstTurns|TreeTurns|SecondContext) = class/)
  t.notMatch(code, /function (actor|settingsOf|spawnChild|handlersOn|interceptorAmong)\(/)
  t.same(
    builtins.filter((it) => /^NativeModule (crypto|tls|http|child_process)$/.test(it)),
    [],
  )
})

t.test("a pool's own thread loads only its gate and its end besides", async (t) => {
  const job = join(t.testdir({ 'job.cjs': JOB }), 'job.cjs')
  await using system = await bundled.System.start({ workers: 1 })
  const chunksOf = async (options: modules.PoolOptions): Promise<string[]> => {
    const pool = await system.pool<{ loaded(): [string[], string[]] }>(job, options)
    const [all] = await pool.ask.loaded()
    return all.filter((it) => /[\\/]bundle[\\/]code[\\/]/.test(it))
  }
  const shared = new Set(await chunksOf({}))
  const further = [...new Set(await chunksOf({ threads: 1 })).difference(shared)]
  t.same(further.map((it) => basename(it, '.js')).sort(), [
    'runtime-actors-system-pools-on-demand',
    'thread-gate',
    'thread-requests',
  ])
  const bytes = further.reduce((sum, it) => sum + statSync(it).size, 0)
  t.ok(bytes <= OWN_THREAD_BYTES_MAX, `${bytes} bytes`)
})

t.test('a caller without a cluster does not load the client', async (t) => {
  const entry = fileURLToPath(new URL('../dist/bundle/actors.js', import.meta.url))
  const program = 'require(process.argv[1]); JSON.stringify(Object.keys(require.cache))'
  const files: string[] = JSON.parse(
    execFileSync(process.execPath, ['-p', program, entry], { encoding: 'utf8' }),
  )
  const bytes = files.reduce((sum, it) => sum + statSync(it).size, 0)
  t.ok(bytes <= IMPORT_BYTES_MAX, `${bytes} bytes`)
})

t.test('the bundle exports what the modules do', async (t) => {
  for (const name of ['actors', 'index', 'test', 'sim']) {
    const all = await import(new URL(`../dist/bundle/${name}.mjs`, import.meta.url).href)
    t.same(Object.keys(all), Object.keys(await import(`./${name}.ts`)), name)
  }
})

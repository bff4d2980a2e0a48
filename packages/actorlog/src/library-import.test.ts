// A user's process that imports the bundle: it gets V8's cached code, and stays as it was.
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'

/** Prints what the import has done. Only our loader makes a `Script`. */
const PROGRAM = `const vm = require('node:vm')
const scripts = { cached: 0, compiled: 0 }
vm.Script = class extends vm.Script {
  constructor(...args) {
    super(...args)
    scripts[this.cachedDataRejected === false ? 'cached' : 'compiled']++
  }
}
let timers = 0
require('node:async_hooks').createHook({ init: (_, type) => void (timers += type === 'Timeout') }).enable()
const state = () => [
  timers,
  process.listenerCount('exit'),
  Object.getOwnPropertyNames(globalThis),
  require('node:module').getCompileCacheDir(),
]
const before = state()
// The stand-in for Windows loads modules before the program.
const preloaded = process.moduleLoadList.length
const entry = process.argv[2]
Promise.resolve(entry.endsWith('.mjs') ? import(entry) : require(entry)).then((exported) => {
  const builtins = process.moduleLoadList.slice(preloaded).filter((it) => /^NativeModule (crypto|tls|http|child_process)$/.test(it))
  console.log(JSON.stringify({ ...scripts, before, after: state(), builtins, names: Object.keys(exported) }))
})`

interface Outcome {
  readonly cached: number
  readonly compiled: number
  readonly before: unknown
  readonly after: unknown
  readonly builtins: readonly string[]
  readonly names: readonly string[]
}

const folder = t.testdir({ 'program.cjs': PROGRAM })
const kept = join(folder, 'kept')
cpSync(fileURLToPath(new URL('../dist/bundle', import.meta.url)), folder, {
  recursive: true,
  filter: (path) => basename(path) !== 'kept',
})

function imported(entry: string): Outcome {
  const env = { ...process.env, NODE_COMPILE_CACHE: undefined }
  const words = [join(folder, 'program.cjs'), `./${entry}`]
  return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8', env }))
}

t.beforeEach(() => rmSync(kept, { recursive: true, force: true }))

for (const name of ['index', 'actors', 'test'])
  t.test(`${name}: the first process stores the code, and the next compiles none`, async (t) => {
    const first = imported(`${name}.js`)
    t.ok(first.compiled > 0)
    t.same(first.after, first.before)
    const second = imported(`${name}.mjs`)
    t.match(second, { cached: first.compiled, compiled: 0 })
    t.same(second.after, second.before)
  })

t.test('damaged code is compiled and stored anew', async (t) => {
  const { compiled, names } = imported('index.js')
  const library = join(kept, readdirSync(kept)[0] ?? '', 'library')
  for (const name of readdirSync(library)) {
    const bytes = readFileSync(join(library, name))
    writeFileSync(join(library, name), bytes.fill(0xff, bytes.length >> 1))
  }
  t.match(imported('index.js'), { cached: 0, compiled, names })
  t.match(imported('index.js'), { cached: compiled, compiled: 0, names })
})

t.test('where nothing can be stored, each process compiles', async (t) => {
  // A file in the folder's place keeps even root from writing.
  writeFileSync(kept, '')
  const { cached, names } = imported('index.mjs')
  t.equal(cached, 0)
  t.ok(names.includes('Cluster'))
})

t.test("the import loads none of Node's slow modules", async (t) => {
  t.same(imported('index.js').builtins, [])
})

t.test('a runner with its own `module` gets each `require`, and nothing is stored', async (t) => {
  const required: string[] = []
  const text = readFileSync(join(folder, 'index.js'), 'utf8')
  const run = new Function('module', 'require', '__filename', text)
  run({}, (name: string) => required.push(name), join(folder, 'index.js'))
  t.same(required, ['./code/index.js'])
  t.notOk(existsSync(kept))
})

// A handler has the Node flags that the code of a bare Worker has. Each case is a process with its own flags.
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { WITH_LINKS } from '@actorlog/assert/wine-limits'
import t from 'tap'

const MODULE = new URL('../fixtures/thread-view.ts', import.meta.url)
const PROGRAM = fileURLToPath(MODULE)
const PLAIN = {
  dnsOrder: 'verbatim',
  headerBytes: 16_384,
  hasVmModules: false,
  hasGc: false,
  mayWrite: true,
  nodeOptions: null,
  hasWorkerData: false,
  isPreloaded: false,
}

const cwd = t.testdir({
  'once.cjs': 'globalThis.isPreloaded = true',
  'flags.env': 'NODE_OPTIONS=--max-http-header-size=777',
  'node.config.json': '{ "nodeOptions": { "max-http-header-size": 555 } }',
})

async function views(words: string[], NODE_OPTIONS?: string) {
  const { NODE_OPTIONS: _, NODE_TEST_CONTEXT: __, ...inherited } = process.env
  // The stand-in for macOS would otherwise add itself to NODE_OPTIONS. Wine needs its own addition there to follow the
  // links between the packages, so these tests are skipped under Wine.
  const env = { ...inherited, KEEPS_NODE_OPTIONS: '1', ...(NODE_OPTIONS && { NODE_OPTIONS }) }
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words, { cwd, env })
  return { ...JSON.parse(/views (.*)/.exec(stdout)?.[1] ?? stdout), stderr }
}

t.test(
  'flags of the command line and of NODE_OPTIONS, among those a Worker refuses',
  WITH_LINKS,
  async (t) => {
    const nodeOptions = '--max-http-header-size=1000 --title "a b" --experimental-vm-modules'
    const { bare, handler } = await views(
      [
        ...['--expose-gc', '--max-old-space-size=900', '--v8-pool-size', '2'],
        ...['--dns_result_order', 'ipv4first', '--max-http-header-size', '2000'],
        ...['--max-http-header-size', '3000', PROGRAM],
      ],
      nodeOptions,
    )
    const changed = { dnsOrder: 'ipv4first', headerBytes: 3000, hasVmModules: true, hasGc: true }
    t.same(handler, { ...PLAIN, ...changed, nodeOptions })
    t.same(handler, bare)
  },
)

t.test(
  'a preload stays on the main thread, and in the NODE_OPTIONS of children',
  WITH_LINKS,
  async (t) => {
    const nodeOptions = '-r ./once.cjs --max-http-header-size=1000'
    const { bare, handler } = await views(['--import', './once.cjs', PROGRAM], nodeOptions)
    t.same(handler, { ...PLAIN, headerBytes: 1000, nodeOptions })
    t.same(bare, { ...handler, isPreloaded: true })
  },
)

t.test('a program that is no file', WITH_LINKS, async (t) => {
  const code = `void import('${MODULE}').then((it) => it.printViews(false))`
  for (const words of [['--input-type', 'module', '-e'], ['-p']]) {
    const { handler } = await views([...words, code, '--dns-result-order=ipv4first'])
    t.same(handler, { ...PLAIN, dnsOrder: 'ipv4first' }, words.join(' '))
  }
})

t.test("Node's test runner, and a file of variables with NODE_OPTIONS", WITH_LINKS, async (t) => {
  const tested = await views(['--test', '--experimental-vm-modules', PROGRAM])
  t.same(tested.handler, { ...PLAIN, hasVmModules: true })
  const { handler } = await views(['--env-file', 'flags.env', PROGRAM])
  t.same(handler, { ...PLAIN, headerBytes: 777, nodeOptions: '--max-http-header-size=777' })
})

t.test('the permission model holds in a handler', WITH_LINKS, async (t) => {
  const { bare, handler } = await views([
    '--permission',
    '--allow-worker',
    '--allow-fs-read=*',
    PROGRAM,
  ])
  t.same(handler, { ...PLAIN, mayWrite: false })
  t.same(handler, bare)
})

t.test("Node's configuration file applies, or a warning says why not", WITH_LINKS, async (t) => {
  const flag = '--experimental-config-file=node.config.json'
  t.same((await views([flag, PROGRAM])).handler, { ...PLAIN, headerBytes: 555 })
  const { handler, stderr } = await views([flag, '-r', './once.cjs', PROGRAM])
  t.same(handler, PLAIN)
  t.match(stderr, /ActorWarning: .*configuration file.*--require=\.\/once\.cjs/)
})

// Runs test files one after another in this process, each as a subtest of tap's root. They share the loaded modules and
// V8's optimized code, which otherwise cost more than most files' tests do. After each file it writes a line for
// test.mjs; after a file that fails it ends, as that file may have left anything behind.
//
//   node .ci/test-process.mjs FILE...
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { join, resolve } from 'node:path'
import process, { argv, cpuUsage, env, exit, getActiveResourcesInfo, stdout } from 'node:process'
import { pathToFileURL } from 'node:url'
import root, { boundNames } from 'tap'
import { takeDraws } from './draws.mjs'
import { ROOT } from './workspaces.mjs'

/** The methods of tap's root that act on the current file instead: subtests, hooks, fixtures and assertions. */
const PER_FILE = [...boundNames, 'teardown', 'setTimeout'].filter(
  (name) => typeof root[name] === 'function' && !['end', 'timeout'].includes(name),
)

const EXIT_WITHIN_MS = 60_000

const timeout = Number(env.TAP_TIMEOUT ?? 0) * 1000
const subtest = root.test.bind(root)
root.setTimeout(0)

// The command line reads a configuration file from the current folder, or from one above it up to a `.git`. A user's file
// in the checkout must not reach the tests, so they run in an empty folder below such a mark.
for (const folder of ['.tap/.git', '.tap/current'])
  mkdirSync(join(ROOT, folder), { recursive: true })
process.chdir(join(ROOT, '.tap/current'))

let usedMs = 0
// A file must see no arguments: some take their own.
for (const file of argv.splice(2)) {
  const startedMs = Date.now()
  const tests = new Set()
  let own
  await subtest(file, { timeout }, async (t) => {
    own = t
    collect(t, tests)
    // Tap's name for it has all arguments in it, and can be too long.
    t.testdirName = join(ROOT, '.tap/fixtures', file.replaceAll('/', '-'))
    for (const name of PER_FILE) forward(name, { value: t[name].bind(t) })
    // A file's own limit is for running it alone. Beside other processes it must not be the shorter one.
    const setTimeout = (ms) => t.setTimeout(ms && timeout && Math.max(ms, timeout))
    forward('setTimeout', { value: setTimeout })
    forward('jobs', { get: () => t.jobs, set: (jobs) => Object.assign(t, { jobs }) })
    await import(pathToFileURL(resolve(ROOT, file)).href)
  })
  for (const name of [...PER_FILE, 'jobs']) delete root[name]
  // A test that does not take `t` asserts by throwing, with node:assert or fast-check.
  const isEmpty = (test) => test.count === 0 && (test === own || test.options.cb.length > 0)
  const empty = [...tests].filter((test) => test.passing() && isEmpty(test))
  for (const { name } of empty) stdout.write(`not ok - asserts nothing: ${name}\n`)
  // The root has what was asserted on the file's own `t`, and after the end of a test.
  const isOk = own.passing() && root.passing() && !process.exitCode && empty.length === 0
  const fail = [...tests].filter((test) => !test.passing()).length + empty.length
  // A test whose assertions or subtests were all skipped has not passed.
  const pass = [...tests].filter(
    (test) => test.passing() && !isEmpty(test) && (test.count === 0 || test.counts.pass > 0),
  ).length
  const skipped = [
    ...own.lists.skip.map(({ name, skip }) => ({ name, reason: skip })),
    ...own.lists.todo.map(({ name }) => ({ name, reason: 'to do' })),
  ]
  const result = { pass, fail, skipped, isOk, ms: Date.now() - startedMs, cpuMs: cpuMs() - usedMs }
  usedMs += result.cpuMs
  // The other processes, and the threads and children of the next files, need not strip these modules again.
  flushCompileCache()
  const line = JSON.stringify({ ...result, ...takeDraws() })
  await new Promise((written) => stdout.write(`\n# result ${line}\n`, written))
  if (!isOk) exit(1)
}
setTimeout(() => {
  const open = [...new Set(getActiveResourcesInfo())].join(', ')
  stdout.write(`not ok - a test has left something open; Node waits for: ${open}\n`, () => exit(1))
}, EXIT_WITHIN_MS).unref()

/** Keeps in `tests` those without subtests, which are what is counted: tap's own counts are of assertions. */
function collect(test, tests) {
  tests.add(test)
  test.on('subtestAdd', (subtest) => {
    tests.delete(test)
    collect(subtest, tests)
  })
}

function forward(name, descriptor) {
  Object.defineProperty(root, name, { configurable: true, ...descriptor })
}

/** The CPU time of this process; on Linux, with that of the children it has waited for. */
function cpuMs() {
  const { user, system } = cpuUsage()
  const stat = existsSync('/proc/self/stat') ? readFileSync('/proc/self/stat', 'utf8') : ')'
  const childTicks = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14, 16)
  return childTicks.reduce((sum, ticks) => sum + 10 * ticks, (user + system) / 1000)
}

// npm test: compiles, then runs the test files in a few processes side by side (test-process.mjs). Tap's own runner
// starts a process with a loader hook for each file; it is used where the hook is needed: `npm run coverage`.
//
//   npm test                    all tests, with long searches in their short form
//   npm test -- --full          with long searches in full
//   npm test -- --long 600      only the files with long searches, in full; none is begun after 600 s
//   npm test -- --isolate       each file in a process of its own
//   npm test -- --processes 2   at most that many processes at once
//   npm test -- --except raft   not the files whose path contains the word
//   npm test -- records raft    the files whose path contains one of the words
import { spawn } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { env, execPath, exit, stdout } from 'node:process'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { filesUnder, ready } from './ready.mjs'
import { ALONE, groupsOf } from './test-groups.mjs'
import { ROOT, workspaceFolders } from './workspaces.mjs'

/** A test file that takes longer hangs. Tap would say so after 30 s, which a slow machine may need. */
const TIMEOUT_MS = 600_000
/** Lets tap report a timeout, with the test that hangs, before the process is killed. */
const KILL_AFTER_MS = TIMEOUT_MS + 5_000
const OUTPUT_BYTES_MAX = 4_194_304
/** More than there are cores, as tests of live clusters wait for much of their time. */
const PROCESSES = availableParallelism() + 2
const RESULT = '# result '

const { values: flags, positionals: words } = parseArgs({
  options: {
    full: { type: 'boolean' },
    long: { type: 'string' },
    except: { type: 'string' },
    isolate: { type: 'boolean' },
    processes: { type: 'string' },
  },
  allowPositionals: true,
  strict: false,
})
await ready('test', 'bench')
const files = workspaceFolders()
  .flatMap((folder) => [...filesUnder(`${folder}/src`)])
  .filter((path) => path.endsWith('.test.ts') && !path.includes('/fixtures/'))
  .filter((path) => words.length === 0 || words.some((word) => path.includes(word)))
  .filter((path) => flags.except === undefined || !path.includes(flags.except))
  .filter((path) => flags.long === undefined || hasLongSearch(path))
  .map((path) => path.replace('/src/', '/dist/').replace(/\.ts$/, '.js'))
  .filter((path) => existsSync(join(ROOT, path)))
const isIsolated = flags.isolate || flags.long !== undefined
const sideBySide = files.filter((file) => !ALONE.test(file))
const queue = isIsolated ? sideBySide.map((file) => [file]) : groupsOf(sideBySide)
// These test the simulator, not the product, so they are the first to be left out.
if (flags.long !== undefined) queue.sort((a, b) => isOfPlantedBugs(a) - isOfPlantedBugs(b))
// No test connects to a public host, and reading extra CA certificates takes every process 50 ms.
const { NODE_EXTRA_CA_CERTS: _, ...testEnv } = env
testEnv.TAP_TIMEOUT = `${TIMEOUT_MS / 1000}`
if (flags.full || flags.long !== undefined) testEnv.FULL_TESTS = '1'
const startedMs = Date.now()
const lastStartMs = startedMs + 1000 * Number(flags.long ?? Infinity)
const sum = { pass: 0, fail: 0, skip: 0, todo: 0, long: 0, cpuMs: 0 }

await Promise.all(Array.from({ length: Math.max(1, Number(flags.processes) || PROCESSES) }, work))
queue.push(...files.filter((file) => ALONE.test(file)).map((file) => [file]))
await work()
const aside = [
  sum.skip > sum.long && `${sum.skip - sum.long} skipped`,
  sum.todo && `${sum.todo} to do`,
].filter(Boolean)
const took = `${seconds(Date.now() - startedMs)} (${seconds(sum.cpuMs)} of CPU)`
for (const [file] of queue)
  stdout.write(`not begun for lack of time: ${file.replace('/dist/', '/src/')}\n`)
stdout.write(`${[`${files.length - queue.length} files in ${took}`, ...aside].join(', ')}\n`)
if (testEnv.FULL_TESTS !== '1') {
  stdout.write(`long searches ran in short form, ${sum.long} not at all: npm test -- --full\n`)
}
stdout.write(`${sum.pass} passed, ${sum.fail} failed\n`)
exit(sum.fail === 0 && files.length > 0 ? 0 : 1)

async function work() {
  while (queue.length > 0 && Date.now() <= lastStartMs) {
    for (let group = queue.shift(); group.length > 0; ) group = await runGroup(group)
  }
}

function hasLongSearch(path) {
  return readFileSync(join(ROOT, path), 'utf8').includes('assert/long-tests')
}

function isOfPlantedBugs([file]) {
  return file.includes('/mutants/')
}

/** Runs files in one process, which ends at the first that fails; resolves to those that it did not reach. */
async function runGroup(group) {
  const child = spawn(execPath, ['--enable-source-maps', '.ci/test-process.mjs', ...group], {
    cwd: ROOT,
    env: testEnv,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const timer = setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS)
  let done = 0
  let isOk = true
  let output = ''
  let sinceMs = Date.now()
  const take = (text) => {
    if (output.length < OUTPUT_BYTES_MAX) output += text
  }
  child.stderr.on('data', take)
  createInterface({ input: child.stdout }).on('line', (line) => {
    if (!line.startsWith(RESULT)) return take(`${line}\n`)
    const result = JSON.parse(line.slice(RESULT.length))
    report(group[done++], result, output)
    isOk = result.isOk
    output = ''
    sinceMs = Date.now()
    timer.refresh()
  })
  const [code, signal] = await new Promise((resolve) => child.on('close', (...how) => resolve(how)))
  clearTimeout(timer)
  if (isOk && (code !== 0 || done < group.length)) {
    const culprit =
      group[done++] ?? `the process of ${group[0]} and ${group.length - 1} more, at its end`
    const ended = `ended by ${signal ?? `exit code ${code}`}\n`
    report(culprit, { isOk: false, ms: Date.now() - sinceMs, cpuMs: 0 }, output + ended)
  }
  return group.slice(done)
}

/** Adds up a file's counts and prints its line; a file that has not passed has failed at least once. */
function report(file, { isOk, ms, cpuMs, pass = 0, fail = 0, skip = 0, todo = 0 }, output) {
  const long = output.match(/# SKIP long\b/g)?.length ?? 0
  const counts = { pass, fail: Math.max(fail, isOk ? 0 : 1), skip, todo, long, cpuMs }
  for (const [name, count] of Object.entries(counts)) sum[name] += count
  const times = `${seconds(ms).padStart(7)} ${seconds(cpuMs).padStart(7)} CPU`
  const note = long === 0 ? '' : `  (${long} long, left out)`
  stdout.write(
    `${isOk ? 'ok    ' : 'not ok'} ${times}  ${file.replace('/dist/', '/src/')}${note}\n`,
  )
  if (!isOk) stdout.write(failures(output))
}

/** The output without the cases that passed. */
function failures(output) {
  const lines = output.split('\n').filter((line) => !/^\s*(ok \d|#|1\.\.|TAP version|$)/.test(line))
  return lines.map((line) => `    ${line}\n`).join('')
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`
}

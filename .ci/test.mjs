// npm test: runs test files from their source, in a few processes side by side (test-process.mjs). Tap's own runner starts
// a process with a loader hook for each file; it is used where the hook is needed: `npm run coverage`.
import { execFile, spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import process, { env, execPath, exit, stderr, stdout } from 'node:process'
import { createInterface } from 'node:readline'
import { parseArgs, promisify } from 'node:util'
import { seedOf } from '../test/tap/seed-of.js'
import { changedFiles, reachedFolders } from './changed.mjs'
import { SUITES } from './checks.mjs'
import { readyToTest } from './ready.mjs'
import { COMPILE_CACHE, say, sideBySide } from './running.mjs'
import { groupsOf, testFiles, testRows } from './test-files.mjs'
import { storedTimes, storeTimes } from './times.mjs'
import { dropProductVariables } from './variables.mjs'
import { ROOT } from './workspaces.mjs'

const USAGE = `
npm test                    the quick files of the tier \`test\` in .ci/checks.mjs
npm test -- --changed       only those of the packages that your change can reach
npm test -- --since HEAD~3  the same, for the changes since that commit in place of main
npm test -- --slow          also its files named NAME.slow.test.ts
npm test -- --tier ci       those of the tier \`ci\`
npm test -- records raft    the files of all tiers whose path contains one of the words
npm test -- --except raft   not the files whose path contains the word
npm test -- --full          the files of all tiers, with long searches in full
npm test -- --long          only the files with long searches or properties, in full and with a fresh seed
npm test -- --verbose       a line for each file, with its time
npm test -- --isolate       each file in a process of its own
npm test -- --processes 2   that many processes at once
npm test -- --store-times   writes the files' times to .ci/times.json
TEST_SEED=7 npm test        that seed for all properties, also with --long
`
const OUTPUT_BYTES_MAX = 4_194_304
/** More than there are cores, as tests of live clusters wait for much of their time. */
const PROCESSES = availableParallelism() + 2
const PROGRESS_LINES = 20
const RESULT = '# result '
/** The reasons for which `.ci/run --all` has a test: every other reason is a skip. */
const OF_TIER_ALL = ['long', 'only on Windows']

const { values: flags, positionals: words } = orUsage(() =>
  parseArgs({
    options: Object.fromEntries([
      ...['tier', 'except', 'processes', 'since'].map((name) => [name, { type: 'string' }]),
      ...['full', 'long', 'verbose', 'isolate', 'slow', 'store-times', 'changed'].map((name) => [
        name,
        { type: 'boolean' },
      ]),
    ]),
    allowPositionals: true,
  }),
)
const isFull = flags.full || flags.long
const seed = orUsage(() => seedOf(env, flags.long ? randomInt(2 ** 31) : undefined))
/** A test file that takes longer hangs. A busy machine may need twenty times the usual. */
const TIMEOUT_MS = (isFull ? 60 : 20) * 60_000
/** Lets tap report a timeout, with the test that hangs, before the process is killed. */
const KILL_AFTER_MS = TIMEOUT_MS + 30_000
const tier = flags.tier ?? (isFull || words.length > 0 ? undefined : 'test')
const rows = orUsage(() => testRows({ withSlow: flags.slow }))
const reached = flags.changed || flags.since !== undefined ? orUsage(reachedByChange) : undefined
const chosen = rows
  .filter((row) => tier === undefined || row.tier === tier)
  .map((row) => ({ ...row, files: row.files.filter(isChosen) }))
const files = chosen.flatMap((row) => row.files)
orUsage(() => {
  const unknown = words.find((word) => !files.some((file) => file.includes(word)))
  if (unknown !== undefined)
    throw new Error(`no test file of this run has '${unknown}' in its path`)
  if (files.length === 0) throw new Error('no test file is chosen')
})
readyToTest()

// No test connects to a public host, and reading extra CA certificates takes every process 50 ms.
// With a filter of tap's, the tests that it leaves out would not be reported.
const { NODE_EXTRA_CA_CERTS: _, TAP_GREP: __, ...testEnv } = env
dropProductVariables(testEnv)
testEnv.NODE_COMPILE_CACHE ??= COMPILE_CACHE
testEnv.TAP_TIMEOUT = `${TIMEOUT_MS / 1000}`
testEnv.TEST_SEED = String(seed)
if (isFull) testEnv.FULL_TESTS = '1'
const startedMs = Date.now()
const sum = { files: 0, pass: 0, fail: 0, later: 0, cpuMs: 0, draws: 0, checksum: 0 }
const skips = []
const failed = []
const measured = {}
/** The one build of the bundle, which begins when the first of its tests is due. */
let bundling

say(`running ${files.length} test files with TEST_SEED=${seed} …`)
await runRows(
  chosen.filter(({ isAlone }) => !isAlone),
  Math.max(1, Number(flags.processes) || PROCESSES),
)
await runRows(
  chosen.filter(({ isAlone }) => isAlone),
  1,
)
if (flags['store-times']) storeTimes('files', testFiles(), measured)

say(`\n${files.length} files in ${seconds(Date.now() - startedMs)} (${seconds(sum.cpuMs)} of CPU)`)
if (sum.draws > 0) say(`TEST_SEED=${seed}: ${drawsText(sum)}`)
for (const skip of skips) say(`skipped: ${skip}`)
if (tier === 'test') {
  const more = rows.filter((row) => row.tier === 'ci').flatMap((row) => row.files.filter(isChosen))
  const suites = SUITES.filter((suite) => suite.tier === 'ci' && suite.folder !== undefined).length
  say(
    `left to .ci/run: ${more.length} slower files (add --tier ci), npm run check, and ${suites} suites with other clients and Apache Kafka`,
  )
}
if (!isFull) {
  say(
    `left to .ci/run --all: the longest files (npm test -- --tier all), the searches in full (npm test -- --long), ${sum.later} more tests of these files, other platforms and soaks`,
  )
}
for (const file of failed) say(`failed: ${file}`)
say(`${sum.pass} passed, ${sum.fail} failed${skips.length > 0 ? `, ${skips.length} skipped` : ''}`)
process.exitCode = sum.fail === 0 && sum.pass > 0 ? 0 : 1

function reachedByChange() {
  const { base, files } = changedFiles(flags.since)
  if (files.length === 0)
    throw new Error(`nothing has changed since ${base}: name an earlier commit with --since`)
  const folders = reachedFolders(files)
  say(`changed files since ${base}: ${files.length}, which can reach ${folders.join(', ')}`)
  return folders
}

function isChosen(/** @type {string} */ path) {
  if (reached !== undefined && !reached.some((folder) => path.startsWith(`${folder}/`)))
    return false
  if (words.length > 0 && !words.some((word) => path.includes(word))) return false
  if (flags.except !== undefined && path.includes(flags.except)) return false
  return (
    !flags.long || /assert\/long-tests|'fast-check'/.test(readFileSync(join(ROOT, path), 'utf8'))
  )
}

async function runRows(rows, /** @type {number} */ processes) {
  const groups = groupsOf(rows, storedTimes().files)
  const alone = (group) => group.files.map((file) => ({ ...group, files: [file] }))
  const queue = flags.isolate || flags.long ? groups.flatMap(alone) : groups
  await sideBySide(queue, processes, async ({ files, needsBundle }) => {
    if (needsBundle && !(await hasBundleFor(files))) return
    for (let left = files; left.length > 0;) left = await runGroup(left)
  })
}

/** If the bundle cannot be built, its tests fail, and all others still run. */
async function hasBundleFor(/** @type {string[]} */ files) {
  bundling ??= promisify(execFile)(execPath, ['.ci/ready.mjs'], { cwd: ROOT })
  try {
    await bundling
    return true
  } catch (error) {
    for (const file of files) report(file, { isOk: false, ms: 0, cpuMs: 0 }, error.message)
    return false
  }
}

/** Runs files in one process, which ends at the first that fails; resolves to those that it did not reach. */
async function runGroup(group) {
  const child = spawn(execPath, ['.ci/test-process.mjs', ...group], {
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
    const hint = `${done} earlier files ran in this process, and a late error may be theirs: try --isolate\n`
    report(group[done], result, done++ === 0 ? output : output + hint)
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

/** Adds up a file's counts; a file that has not passed has failed at least once. */
function report(file, result, output) {
  const { isOk, ms, cpuMs, pass = 0, fail = 0, skipped = [], draws = 0, checksum = 0 } = result
  const later = skipped.filter(({ reason }) => OF_TIER_ALL.includes(reason))
  const counts = { files: 1, pass, fail: Math.max(fail, isOk ? 0 : 1), later: later.length, cpuMs }
  for (const [name, count] of Object.entries({ ...counts, draws, checksum })) sum[name] += count
  for (const { name, reason } of skipped.filter((skip) => !later.includes(skip))) {
    skips.push(`${file}: ${name} (${reason})`)
  }
  if (isOk) measured[file] = { seconds: ms / 1000, cpuSeconds: cpuMs / 1000 }
  else failed.push(file)
  if (!isOk || flags.verbose || files.length <= 2 * PROGRESS_LINES) {
    say(
      `${isOk ? 'ok    ' : 'not ok'} ${seconds(ms).padStart(7)} ${seconds(cpuMs).padStart(7)} CPU  ${file}`,
    )
    if (flags.verbose && draws > 0) say(`       ${file}: ${drawsText(result)}`)
    if (!isOk) stdout.write(failures(output))
  } else if (sum.files % Math.ceil(files.length / PROGRESS_LINES) === 0) {
    say(
      `${seconds(Date.now() - startedMs).padStart(8)}  ${sum.files} of ${files.length} files, ${sum.pass} tests passed`,
    )
  }
}

/** The output without the cases that passed. */
function failures(output) {
  const lines = output.split('\n').filter((line) => !/^\s*(ok \d|#|1\.\.|TAP version|$)/.test(line))
  return lines.map((line) => `    ${line}\n`).join('')
}

/** @type {<T>(read: () => T) => T} */
function orUsage(read) {
  try {
    return read()
  } catch (error) {
    stderr.write(`${error.message}\n${USAGE}`)
    exit(2)
  }
}

function drawsText({ draws, checksum }) {
  return `${draws} draws, checksum ${(checksum >>> 0).toString(16)}`
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`
}

// .ci/run: installs what the suites of checks.mjs need, and runs them.
//
//   .ci/run                       the tiers `test` and `ci`
//   .ci/run --all                 the tier `all` too
//   .ci/run --all gallery soak    a part: the suites whose name contains one of the words
//   .ci/run --tier all            only that tier
//   .ci/run --except long         not the suites whose name contains the word; it may be repeated
//   .ci/run --shard 2/4           the second of four parts of about the same time
//   .ci/run --all --list          only their tiers, names, times, last commits and needs
//   .ci/run --store-times         also writes the times and the commit of what has passed to times.json
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process, { chdir, env, exit, stderr } from 'node:process'
import { rootCertificates } from 'node:tls'
import { parseArgs } from 'node:util'
import { NEEDS, SUITES } from './checks.mjs'
import { missing, reasonOf } from './missing.mjs'
import { failedLines, fileTimes, outcomeOf } from './outcome.mjs'
import { COMPILE_CACHE, say, sideBySide } from './running.mjs'
import { AT_ONCE, readShard, shardsOf } from './shards.mjs'
import { testFiles, testRows } from './test-files.mjs'
import { longestFirst, storedTimes, storeTimes } from './times.mjs'
import { dropProductVariables } from './variables.mjs'
import { passedSuites, workOf } from './work.mjs'
import { ROOT } from './workspaces.mjs'

const LOGS = '.tap/logs'

const USAGE =
  'usage: .ci/run [--all] [--tier TIER] [--except WORD] [--shard N/COUNT] [--list] [--store-times] [WORD...]'

const { values: flags, positionals: words } = orUsage(readArguments)
const inTier = SUITES.filter(({ tier }) =>
  flags.tier === undefined ? flags.all || tier !== 'all' : tier === flags.tier,
)
const chosen = orUsage(chosenWork)
if (flags.list) {
  const { suites } = storedTimes()
  for (const { tier, name, suite, seconds, needs } of chosen) {
    const time = suite in suites ? `${Math.round(seconds)} s` : '-'
    const commit = suites[suite]?.passedOn ?? '-'
    say(
      `${tier.padEnd(5)} ${name.padEnd(50)} ${time.padStart(6)}  ${commit.padEnd(9)}  ${needs.join(' ')}`,
    )
  }
  exit(0)
}

chdir(ROOT)
const startedMs = Date.now()
const scratch = mkdtempSync(join(tmpdir(), 'actorlog-ci.'))
/** Made while no suite writes to the checkout. Those that change it get a copy of this. */
const unchanged = join(scratch, 'checkout')
const running = new Set()
const results = []
const passedWork = []
const measuredFiles = {}
const commit = flags['store-times'] ? cleanCommit() : undefined
process.on('exit', () => {
  // An interrupted run keeps what has passed.
  if (flags['store-times']) store()
  for (const child of running) child.kill()
  rmSync(scratch, { recursive: true, force: true, maxRetries: 3 })
})
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => exit(130))
mkdirSync(LOGS, { recursive: true })
const shared = join(scratch, 'shared')
mkdirSync(shared)
dropProductVariables(env)
Object.assign(env, { ACTORLOG_CI_SHARED: shared, npm_config_prefer_offline: 'true' })
env.NODE_COMPILE_CACHE ??= COMPILE_CACHE
moveCertificatesToNpm()

const needs = [...new Set(chosen.flatMap((suite) => suite.needs))]
const lacking = await installPackages(missing(needs))
const prepared = execute('prepare', ['nice', '.ci/prepare', ...needs])
await run({ name: 'build', command: ['npm', 'run', 'build'], isOneCheck: true })
for (const suite of chosen.filter(({ tier }) => tier === 'test')) await run(suite)
await prepared
if (chosen.some(({ folder }) => folder !== undefined)) {
  await run({ name: 'the copy', command: ['cp', '-a', '.', unchanged], isOneCheck: true })
  const command = ['npm', 'pack', '--silent', '-w', 'actorlog', '--pack-destination', shared]
  await run({ name: 'the tarball', command, isOneCheck: true, changesCheckout: true })
}
const work = chosen.filter(({ tier }) => tier !== 'test')
for (const suite of work.filter(({ isAlone }) => isAlone)) await run(suite)
await sideBySide(longestFirst(work.filter(({ isAlone }) => !isAlone)), AT_ONCE, run)

const failures = results.filter(({ failed }) => failed > 0).map(({ name }) => name)
const later = SUITES.filter((suite) => suite.tier === 'all' && !inTier.includes(suite)).map(
  ({ name }) => name,
)
const total = (field) => results.reduce((sum, result) => sum + result[field], 0)
say(
  `\n${flags.shard === undefined ? '' : `shard ${flags.shard}: `}${new Set(chosen.map(({ suite }) => suite)).size} of ${SUITES.length} suites in ${((Date.now() - startedMs) / 60_000).toFixed(1)} minutes; their output is in ${LOGS}`,
)
if (later.length > 0) say(`left to .ci/run --all: ${later.join(', ')}`)
for (const { name, lines } of results) for (const line of lines) say(`${name}: ${line}`)
if (failures.length > 0) say(`failed: ${failures.join(', ')}`)
say(`${total('passed')} passed, ${total('failed')} failed`)
process.exitCode = failures.length > 0 ? 1 : 0

/** The work that the arguments choose. Throws if a word finds no suite, or nothing is left. */
function chosenWork() {
  const { except = [] } = flags
  if (inTier.length === 0) throw new Error(`--tier takes test, ci or all, and not '${flags.tier}'`)
  const unknown = [...words, ...except].find(
    (word) => !inTier.some(({ name }) => name.includes(word)),
  )
  if (unknown !== undefined)
    throw new Error(
      `No suite of these tiers has '${unknown}' in its name: see .ci/run --all --list`,
    )
  const hasOneOf = (name, parts) => parts.some((part) => name.includes(part))
  const suites = inTier.filter(
    ({ name }) => (words.length === 0 || hasOneOf(name, words)) && !hasOneOf(name, except),
  )
  const { number, count } = readShard(flags.shard ?? '1/1')
  const work = shardsOf(workOf(suites, testRows({ withSlow: true }), storedTimes()), count)[
    number - 1
  ]
  if (work.length === 0) throw new Error('These arguments leave nothing to run')
  return work
}

/** HEAD, if the checkout differs from it in nothing but the stored times. */
function cleanCommit() {
  const git = (...words) => spawnSync('git', words, { encoding: 'utf8' })
  const changes = git('status', '--porcelain', '--', '.', ':!.ci/times.json')
  if (changes.status === 0 && changes.stdout === '')
    return git('rev-parse', 'HEAD').stdout.slice(0, 9)
  say('The checkout is not that of a commit, so only the times will be stored.')
  return undefined
}

function store() {
  const suites = passedSuites(passedWork)
  if (commit !== undefined) for (const time of Object.values(suites)) time.passedOn = commit
  storeTimes(
    'suites',
    SUITES.map(({ name }) => name),
    suites,
  )
  storeTimes('files', testFiles(), measuredFiles)
}

/** Runs a suite, and prints its line; its output too if it fails. */
async function run(/** @type {import('./checks.mjs').Suite} */ suite) {
  const begunMs = Date.now()
  const reasons = lacking.filter((need) => suite.needs?.includes(need)).map(reasonOf)
  const copy = mkdtempSync(join(scratch, 'checkout.'))
  const inCopy = ['sh', '-c', 'cp -a "$0/." "$1" && cd "$1" && shift && exec "$@"', unchanged, copy]
  const command = [...(suite.changesCheckout ? inCopy : []), ...suite.command]
  const { status, output, cpuSeconds } =
    reasons.length > 0
      ? { status: 1, output: reasons.join('\n'), cpuSeconds: 0 }
      : await execute(suite.name, command, suite.minutesMax)
  rmSync(copy, { recursive: true, force: true })
  const { passed, failed, why } = outcomeOf(suite, status, output)
  const notes = suite.tier === 'test' ? (output.match(/(?<=^note: ).*/gm) ?? []) : []
  const lines = [...notes, ...(failed > 0 ? failedLines(output) : [])]
  results.push({ name: suite.name, passed, failed, lines })
  const seconds = (Date.now() - begunMs) / 1000
  if (failed === 0 && suite.suite !== undefined) passedWork.push({ ...suite, seconds, cpuSeconds })
  // Other suites run test files too, but with long searches, under Wine or on another Node.
  if (suite.tier === 'test' || suite.testTier !== undefined)
    Object.assign(measuredFiles, fileTimes(output))
  const times = `${Math.round(seconds)} s, ${Math.round(cpuSeconds)} s of CPU`
  say(
    `${failed > 0 ? 'FAILED' : 'ok    '} ${suite.name}: ${passed} passed, ${failed} failed${why ? `, ${why}` : ''} (${times})`,
  )
  if (failed > 0)
    say(
      output
        .replace(/^\s*ok .*\n/gm, '')
        .trimEnd()
        .replace(/^/gm, '    | '),
    )
}

/** The output goes to a file, so that a process that the command leaves behind holds no pipe open. */
async function execute(name, command, minutes = 25) {
  const log = join(ROOT, LOGS, `${name.replace(/\W+/g, '-')}.log`)
  const cpu = join(mkdtempSync(join(scratch, 'cpu.')), 'seconds')
  const script = 'TIMEFORMAT="%U %S"; exec >"$1"; shift; { time "$@" 2>&1; } 2>"$0"'
  const words = ['--kill-after=10', `${minutes}m`, 'bash', '-c', script, cpu, log, ...command]
  const child = spawn('timeout', words, { stdio: ['ignore', 'ignore', 'inherit'] })
  running.add(child)
  const status = await new Promise((resolve) => child.on('close', (code) => resolve(code ?? 137)))
  running.delete(child)
  const [user, system] = readFileSync(cpu, 'utf8').split(' ').map(Number.parseFloat)
  return { status, output: readFileSync(log, 'utf8'), cpuSeconds: user + system || 0 }
}

/** Resolves to the needs that are still missing: each suite that has one fails and names it. */
async function installPackages(absent) {
  const packages = absent.flatMap((need) => NEEDS[need].debian ?? [])
  if (packages.length === 0) return absent
  const install = `apt-get update -qq; DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o DPkg::Lock::Timeout=300 ${packages.join(' ')}`
  const asRoot = process.getuid() === 0 ? [] : ['sudo', '-n']
  await execute('apt-get', [...asRoot, 'sh', '-c', install])
  return missing(absent)
}

/**
 * Only npm connects to a registry, but with NODE_EXTRA_CA_CERTS every start of Node reads all certificates. The file
 * goes into the environment, because `npm --prefix` reads no global configuration.
 */
function moveCertificatesToNpm() {
  if (env.NODE_EXTRA_CA_CERTS === undefined) return
  const npmFile = spawnSync('npm', ['config', 'get', 'cafile'], { encoding: 'utf8' }).stdout.trim()
  const extra = [env.NODE_EXTRA_CA_CERTS, npmFile]
    .filter(existsSync)
    .map((path) => readFileSync(path, 'utf8'))
  env.npm_config_cafile = join(scratch, 'certificates.pem')
  writeFileSync(env.npm_config_cafile, [...rootCertificates, ...extra].join('\n'))
  delete env.NODE_EXTRA_CA_CERTS
}

function readArguments() {
  const options = {
    all: { type: 'boolean' },
    tier: { type: 'string' },
    except: { type: 'string', multiple: true },
    shard: { type: 'string' },
    list: { type: 'boolean' },
    'store-times': { type: 'boolean' },
  }
  return parseArgs({ options, allowPositionals: true })
}

/** @type {<T>(read: () => T) => T} */
function orUsage(read) {
  try {
    return read()
  } catch (error) {
    stderr.write(`${error.message}\n${USAGE}\n`)
    exit(2)
  }
}

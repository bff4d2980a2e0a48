// Runs each command of runs.mjs under `exec`, and compares the failed tests' spans with what the tests have noted.
//
//   judge.mjs ci|full [WORD...]    in the folder of the project
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { CI_RUNS, FULL_RUNS } from './runs.mjs'
import { startWitness } from './witness.mjs'

const [size, ...words] = process.argv.slice(2)
const ACTORLOG = process.env.JUDGED ?? 'node_modules/actorlog/bin/actorlog.js'

async function observe({ title, command, flags = '', isParallel }) {
  rmSync('junit.xml', { force: true })
  const seen = { stdout: '', stderr: '' }
  // Go stamps a line when it reads the line from the test's process. That may be late on a busy machine.
  const stamped = async (name) => {
    const run = new RegExp(`"Action":"run".*[_/]${name}"`)
    while (!run.test(seen.stdout)) await once(child.stdout, 'data')
  }
  const witness = await startWitness({
    meeting: isParallel ? ['a2', 'b2'] : [],
    beforeWrite: title.startsWith('go ') ? stamped : undefined,
  })
  const line = `exec node ${ACTORLOG} exec -n 1 --json --history --no-trace ${flags} -- ${command}`
  const env = { ...process.env, WITNESS: witness.url }
  const child = spawn('bash', ['-c', line], {
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: 600_000,
  })
  for (const name of ['stdout', 'stderr'])
    child[name].setEncoding('utf8').on('data', (text) => {
      seen[name] += text
    })
  await once(child, 'close')
  await witness.close()
  const output = seen.stdout + seen.stderr.replace(/^\{"event":"stopped".*/m, '')
  const stopped = JSON.parse(/^\{"event":"stopped".*/m.exec(seen.stderr)?.[0] ?? '{}')
  const events = stopped.history?.events ?? stopped.history ?? []
  const writes = events.filter(({ kind }) => kind === 'written')
  return { output, failedTests: stopped.failedTests ?? [], writes, truth: witness.truth }
}

/** The history joins the writes of a test and of its retry. */
const writesIn = ({ from, to }, writes) =>
  writes
    .filter((it) => (it.lastTimestamp ?? it.timestamp) >= from && it.timestamp <= to)
    .map(({ topic }) => topic)

function expectHeld(test, step, { truth, writes }) {
  const ran = truth.get(step)
  const spans = `${test.from} to ${test.to}, and ${step} ran from ${ran?.from} to ${ran?.to}`
  // Go's begin is a stamp of another process, so only its write is sure to lie behind it.
  const isBegun = test.from <= ran.from || /Test_/.test(test.name)
  assert.ok(isBegun && test.to >= ran.to, `the span is ${spans}`)
  assert.ok(writesIn(test, writes).includes(step), `the span lacks the write of ${step}`)
}

function judgePlain(run, seen) {
  const { failedTests, writes, output } = seen
  assert.equal(writes.length, 9, 'each test has written')
  assert.deepEqual(
    failedTests.map(({ name }) => /[abc]\d/.exec(name)?.[0]),
    ['b2'],
  )
  const [test] = failedTests
  expectHeld(test, 'b2', seen)
  if (run.output) assert.match(output, run.output)
  const others = writesIn(test, writes).filter((it) => it !== 'b2')
  if (run.isXml) {
    if (others.length > 0) assert.ok(test.caveat, 'a wide span has a caveat')
    if (run.isNarrow) assert.match(test.caveat, /of its file/)
    return
  }
  if (run.beginsWithFile) {
    assert.match(test.caveat, /before its turn/)
    assert.ok(run.isParallel || others.join() === 'b1', `the span has the writes of ${others}`)
    return
  }
  const named = (test.overlapping ?? []).map((name) => /[abc]\d/.exec(name)?.[0])
  assert.equal(test.overlappingCount, named.length)
  if (!run.isParallel) return assert.deepEqual([others, named, test.caveat], [[], [], null])
  for (const name of ['a2', ...others]) assert.ok(named.includes(name), `${name} is not named`)
  assert.ok(!named.some((it) => it?.[0] !== 'a' && it?.[0] !== 'c'), `${named} did not all overlap`)
}

function judgeHard({ failed, beginsWithFile }, seen) {
  const names = seen.failedTests.map(({ name }) => name)
  assert.equal(names.length, failed.length, `these have failed: ${names.join(', ')}`)
  for (const [pattern, step] of failed) {
    const test = seen.failedTests.find(({ name }) => pattern.test(name))
    assert.ok(test, `${pattern} is not among ${names.join(', ')}`)
    if (step !== undefined) expectHeld(test, step, seen)
    if (step === 'second' && !beginsWithFile) assert.deepEqual(writesIn(test, seen.writes), [step])
  }
}

/** A judge that accepts these would accept anything. */
function expectRefusals(run, seen) {
  const [test] = seen.failedTests
  const faults = [{ to: seen.truth.get('b2').to - 1 }, { from: test.to }]
  if (!run.isXml && !run.beginsWithFile)
    faults.push({ from: 0 }, { overlapping: ['b1'], overlappingCount: 1 })
  for (const fault of faults)
    assert.throws(() => judgePlain(run, { ...seen, failedTests: [{ ...test, ...fault }] }))
}

for (const run of size === 'full' ? FULL_RUNS : CI_RUNS) {
  if (words.length > 0 && !words.some((word) => run.title.includes(word))) continue
  const seen = await observe(run)
  try {
    if (run.failed) judgeHard(run, seen)
    else {
      judgePlain(run, seen)
      expectRefusals(run, seen)
    }
    console.log(`ok ${run.title}`)
  } catch ({ message }) {
    const details = `${message}\n${seen.output.slice(-1_500)}`
    console.log(`FAILED ${run.title}: ${details.replaceAll('\n', '\n    ')}`)
  }
}

// `actorlog sim` as people use it: it says what happened, shows what broke, and shows it again.

import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { LONG } from '@actorlog/assert/long-tests'
import t, { containing } from 'tap'
import type { Out } from './io.ts'
import { ProgressLine } from './output/progress-line.ts'
import { FIRST_LOOK } from './sim/first-look.ts'
import { main } from './testing/without-containers.ts'

// Simulations are slow where others want the processor too.
t.setTimeout(180_000)

/** Broker 1 is dead when the trouble ends, and has a millisecond to be back: no cluster can do that. */
const TOO_LITTLE_TIME = `
name: too little time
topics: [{ name: orders }]
workloads: [{ kind: queue }]
faults:
  - { at: 100ms, kind: delay, for: 100ms }
  - { at: 500ms, kind: kill, target: leader of orders-0, for: 10s }
time: 1s
heal: { within: 200ms }
`
const QUIET = `
cluster: { brokers: 1 }
topics: [{ name: orders }]
workloads: [{ kind: queue }]
faults: [{ on: { place: nowhere.at.all }, kind: kill }]
time: 1s
`

class Caught implements Out {
  text = ''
  isTTY = false

  write(text: string | Uint8Array): boolean {
    this.text += Buffer.from(text).toString()
    return true
  }

  once(): void {}
}

async function run(...words: readonly string[]) {
  const [stdout, stderr] = [new Caught(), new Caught()]
  const interrupted = new AbortController().signal
  const io = {
    env: { PATH: process.env['PATH'] },
    stdin: new PassThrough(),
    stdout,
    stderr,
    interrupted,
  }
  const code = await main(['sim', ...words], io)
  return { code, stdout: stdout.text, stderr: stderr.text }
}

t.test('what breaks is shrunk, explained, written down, and happens again', async (t) => {
  const folder = t.testdir({ 'scenario.yaml': TOO_LITTLE_TIME })
  const found = join(folder, 'found')
  const words = ['--workers', '1', '--folder', found]
  const { code, stdout } = await run(join(folder, 'scenario.yaml'), ...words)
  t.equal(code, 4)
  t.match(stdout, /seed 1 {2}"after healing, the cluster recovers .*" {2}broke at 00:00:0/)
  t.match(stdout, /V01: 200 ms after healing, broker \d is /)
  t.match(stdout, /shrunk in \d+ runs from 2 faults and \d+ operations to 1 and \d+:/)
  t.match(stdout, /F2 .* kill at broker-\d/)
  t.match(stdout, /replay: {2}npx actorlog sim --replay .*too-little-time-1.json/)
  t.same(readdirSync(found), ['too-little-time-1.html', 'too-little-time-1.json'])
  const repro = join(found, 'too-little-time-1.json')
  t.ok(statSync(repro).size <= 10_240)

  const again = await run('--replay', repro, ...words)
  t.equal(again.code, 4)
  t.match(again.stdout, /same events as in the recorded run/)

  const recorded = JSON.parse(readFileSync(repro, 'utf8'))
  recorded.plan.healing.withinMs = 60_000
  writeFileSync(repro, JSON.stringify(recorded))
  const fixed = await run('--replay', repro, ...words)
  t.equal(fixed.code, 0)
  t.match(fixed.stderr, /no longer reproduces V01/)
})

t.test('failed seeds that are not explained are listed', async (t) => {
  const folder = t.testdir({ 'scenario.yaml': TOO_LITTLE_TIME })
  const words = ['--seeds', '2', '--no-shrink', '--workers', '1', '--folder', join(folder, 'found')]
  const { stdout } = await run(join(folder, 'scenario.yaml'), ...words)
  t.match(stdout, /seed 1 {2}"after healing/)
  t.match(stdout, /also failed, run one with --seed: 2 \(V01\)\n/)
})

t.test('a run whose fault never fired is inconclusive', async (t) => {
  const folder = t.testdir({ 'quiet.yaml': QUIET })
  const found = join(folder, 'found')
  const junit = join(folder, 'junit.xml')
  const words = ['--seeds', '2', '--json', '--folder', found, '--junit', junit]
  const { code, stdout } = await run(join(folder, 'quiet.yaml'), ...words)
  t.equal(code, 6)
  const told = JSON.parse(stdout)
  t.match(told, { ok: true, runs: 2, failed: 0, findings: [], neverFired: ['kill'] })
  t.match(told, { verdict: 'inconclusive', inconclusive: ['kill (F1) fired in no run'] })
  t.match(
    readFileSync(junit, 'utf8'),
    containing('<error type="inconclusive" message="kill (F1) fired'),
  )
  t.notOk(existsSync(found), 'nothing is written')
})

/** Books each order in a file; with `once`, only if it is not there yet. */
const LEDGER = `import { appendFileSync, readFileSync } from 'node:fs'
import { Kafka } from 'kafkajs'
const [, , file, mode] = process.argv
const consumer = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
  .consumer({ groupId: 'ledger', sessionTimeout: 6000, maxWaitTimeInMs: 1000 })
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({ autoCommit: false, eachMessage: async ({ message: { key } }) => {
  if (mode !== 'once' || !readFileSync(file, 'utf8').includes(key + ';')) appendFileSync(file, key + ';\\n')
} })`

t.test('a command of expect checks a store, which is reset between runs', LONG, async (t) => {
  const folder = t.testdir({ 'ledger.mjs': LEDGER })
  const [store, junit, html, file] = ['store', 'junit.xml', 'page.html', 'ledger.json'].map(
    (name) => join(folder, name),
  ) as [string, string, string, string]
  const ledger = async (reset: string[] | undefined, mode: string, ...more: string[]) => {
    const count = `const count = require("fs").readFileSync(process.argv[1], "utf8").split(";").length - 1;
      console.log(count); process.exitCode = Number(count != process.env.ACTORLOG_FED)`
    const command = ['node', '-e', count.replace(/\s+/g, ' '), store]
    const scenario = {
      name: 'a <ledger>',
      time: '3s',
      cluster: {
        brokers: 1,
        properties: { 'offsets.topic.num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 },
      },
      workloads: [{ kind: 'feed', params: { topic: 'orders', rate: 2 } }],
      faults: [{ at: '1s', kind: 'crash-client' }],
      expect: [{ command, reset, within: '2s' }],
    }
    writeFileSync(file, JSON.stringify(scenario))
    const files = ['--junit', junit, '--html', html, '--folder', folder, '--workers', '1']
    return await run(file, ...files, ...more, '--', 'node', join(folder, 'ledger.mjs'), store, mode)
  }
  const empty = ['node', '-e', 'require("fs").writeFileSync(process.argv[1], "")', store]
  t.match(await ledger(empty, 'once', '--seeds', '2'), { code: 0 })
  t.match(readFileSync(junit, 'utf8'), /failures="0" errors="0"/)
  t.match(readFileSync(html, 'utf8'), /--seed 2 -- node/)

  writeFileSync(store, '')
  const doubled = await ledger(undefined, 'always')
  t.equal(doubled.code, 4)
  t.match(doubled.stdout, /command-failed: the check `node -e .*` exited with code 1/)
  t.match(readFileSync(junit, 'utf8'), /a &#60;ledger&#62;" tests="2" failures="1" errors="0"/)
  t.match(readFileSync(html, 'utf8'), /command-failed/)
  const [, lines] = /\| +(\d+)/.exec(doubled.stdout) ?? []
  t.equal(readFileSync(store, 'utf8').split('\n').length - 1, Number(lines), 'it ran only once')
  t.match(await ledger(undefined, 'once', '--seeds', '2'), { code: 2, stderr: /needs a reset/ })
  t.match(await ledger(['false'], 'once'), { code: 2, stderr: /expect\[0\].reset: `false` failed/ })
})

t.test('hashes can be compared, line by line', async (t) => {
  const folder = t.testdir({ 'quiet.yaml': QUIET })
  const words = [join(folder, 'quiet.yaml'), '--seeds', '3', '--hashes', '--workers']
  const [one, two] = [await run(...words, '1'), await run(...words, '2')]
  t.match(one.stdout, /^1 [\da-f]{16}\n2 [\da-f]{16}\n3 [\da-f]{16}\n$/)
  t.equal(two.stdout, one.stdout)
})

t.test('a search that had no time has not passed', async (t) => {
  const { code, stdout } = await run('--seeds', '1000', '--timeout', '1ms')
  t.equal(code, 3)
  t.match(stdout, /0 seeds .* no run finished/)
})

t.test('what was written wrong is told with its place', async (t) => {
  const folder = t.testdir({
    'bad.yaml': 'faults: [{ at: 1s, kind: kil }]',
    'empty.mjs': '',
    'cut.mjs': 'export default {',
  })
  const wrong: readonly (readonly [words: string[], code: number, told: RegExp])[] = [
    [[join(folder, 'bad.yaml')], 2, /bad.yaml: faults\[0\].kind: must be a kind of fault/],
    [[join(folder, 'empty.mjs')], 2, /exports no scenario/],
    [[join(folder, 'cut.mjs')], 2, /cut.mjs cannot be loaded: SyntaxError/],
    [[join(folder, 'none.yaml')], 9, /none.yaml does not exist/],
    [['--replay', join(folder, 'bad.yaml')], 2, /is not a replay file/],
    [['--faults', 'gremlins'], 2, /'gremlins' is not a kind of fault; the families are process/],
    [
      [join(folder, 'bad.yaml'), '--', 'python', 'a.py'],
      2,
      /only Node scripts run in virtual time/,
    ],
    [[join(folder, 'bad.yaml'), '--', 'node', 'none.mjs'], 9, /none.mjs does not exist/],
    [['--', 'node', 'a.mjs'], 2, /a script needs a scenario/],
    [['--timing', 'quick'], 2, /--timing must be fast, kafka or default/],
    [['--seeds', '0'], 2, /--seeds must be an integer/],
  ]
  for (const [words, code, told] of wrong) {
    const it = await run(...words)
    t.equal(it.code, code, words.join(' '))
    t.match(it.stderr, told)
  }
})

t.test('the example is a scenario that runs', async (t) => {
  const { stdout } = await run('--example')
  t.equal(stdout, FIRST_LOOK)
  const file = join(t.testdir(), 'bad-day.yaml')
  writeFileSync(file, stdout)
  const { code } = await run(file, '--time', '1s', '--faults', 'none')
  t.equal(code, 0)
})

t.test('--timing replaces the timing of a file, and of a seed', LONG, async (t) => {
  const folder = t.testdir({
    'a.yaml':
      'cluster: { brokers: 1, timing: kafka }\ntopics: [{ name: orders }]\nworkloads: [{ kind: watch }]',
  })
  const short = ['--time', '100ms', '--faults', 'none', '--folder', folder, '--timing', 'fast']
  t.match((await run(join(folder, 'a.yaml'), ...short)).stdout, /1 broker, timing fast/)
  t.match((await run('--workloads', 'watch', ...short)).stdout, /timing fast/)
})

t.test('a line of progress is drawn on terminals, and goes', async (t) => {
  const terminal = new Caught()
  terminal.isTTY = true
  const line = new ProgressLine(terminal)
  line.show(() => 'half')
  line.show(() => 'too soon')
  line.end()
  line.end()
  t.equal(terminal.text, '\r\u001b[K  half\r\u001b[K')
  const pipe = new Caught()
  new ProgressLine(pipe).show(() => 'too soon')
  t.equal(pipe.text, '')
})

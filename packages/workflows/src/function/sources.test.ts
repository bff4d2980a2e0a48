// The clocks beside `Date`, and the random functions of `node:crypto`, in a workflow's function. Without a cluster.
import crypto, { getRandomValues, randomBytes, randomUUIDv7 } from 'node:crypto'
import { promisify } from 'node:util'
import { nodeClock } from '@actorlog/io-node'
import { holdReasonOf } from '@actorlog/stateful-engine/handlers'
import t, { containing } from 'tap'
import { monotonicClocks, wallClocks } from '../fixtures/clocks.ts'
import { type Run, type StoredRun, storedRun } from '../fixtures/stored-run.ts'

const began = Date.now()
const nothing = (): void => {}
const { privateKey } = crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' })
const clocks = (): number[] => [...new Set([...wallClocks(), ...monotonicClocks()])]

/** As 0.10.0 has stored it. `code` follows the signal 'go'. */
async function earlierRun(code: Run): Promise<StoredRun> {
  const run = storedRun(async function () {
    await this.receive('go')
    return await code.call(this, undefined)
  })
  await run.start()
  delete run.state.hasStrictRules
  return run
}

t.test('every clock follows this.now, in each replay and in a condition', async (t) => {
  const seen = new Set<string>()
  const run = storedRun(async function () {
    seen.add(`start ${clocks()}`)
    await this.receive('first')
    seen.add(`first ${clocks()}`)
    await this.condition('met', () => seen.add(`condition ${clocks()}`))
    await this.receive('last')
  })
  await run.start()
  run.advance(3_600_000)
  for (const name of ['first', 'other', 'last']) await run.signal(name)
  t.same([...seen], ['start 1', 'first 3600002', 'condition 3600002'])
})

t.test('the library, this.log and other code keep the real clocks and chance', async (t) => {
  const isReal = (): boolean =>
    wallClocks().every((it) => it > began - 1000) && performance.now() < began / 2
  const seen: boolean[] = []
  const run = storedRun(function () {
    this.log(() => seen.push(isReal() && randomBytes(1).length === 1))
    seen.push(nodeClock.now() > 1)
  })
  await run.start()
  t.same([...seen, isReal(), run.state.status], [true, true, true, 'completed'])
})

t.test('performance.now follows this.now after a test has restored its mock', async (t) => {
  Object.assign(performance, { now: performance.now })
  t.same((await storedRun(() => performance.now()).start()).result, { value: 1 })
})

t.test('a UUID of version 7 repeats, and begins with this.now', async (t) => {
  const seen = new Set<string>()
  const run = storedRun(async function () {
    seen.add(randomUUIDv7()).add(crypto.randomUUIDv7())
    await this.receive('go')
  })
  run.advance(0x123456788)
  await run.start()
  await run.signal('go')
  const form = /^00012345-6789-7[\da-f]{3}-8[\da-f]{3}-[\da-f]{12}$/
  t.match([...seen], [form, form])
})

const DRAWS: [call: string, draw: () => unknown][] = [
  ['crypto.randomBytes()', () => randomBytes(8)],
  ['crypto.randomBytes()', () => crypto.randomBytes(8, nothing)],
  ['crypto.randomBytes()', () => promisify(crypto.randomBytes)(8)],
  ['crypto.randomInt()', () => crypto.randomInt(9)],
  ['crypto.randomFillSync()', () => crypto.randomFillSync(Buffer.alloc(1))],
  ['crypto.getRandomValues()', () => getRandomValues(new Uint8Array(1))],
  ['crypto.getRandomValues()', () => globalThis.crypto.getRandomValues(new Uint8Array(1))],
  ['crypto.generateKeySync()', () => crypto.generateKeySync('aes', { length: 128 })],
  ['crypto.generateKeyPair()', () => promisify(crypto.generateKeyPair)('ed25519', {})],
  ['crypto.generatePrimeSync()', () => crypto.generatePrimeSync(16)],
  ['ecdh.generateKeys()', () => crypto.createECDH('prime256v1').generateKeys()],
  ['sign.sign()', () => crypto.createSign('sha256').update('text').sign(privateKey)],
  [
    'crypto.subtle.generateKey()',
    () => crypto.subtle.generateKey({ name: 'AES-GCM', length: 128 }, true, ['encrypt']),
  ],
]

for (const [call, draw] of DRAWS)
  t.test(`${call} holds the run before its step`, async (t) => {
    const run = storedRun(async function () {
      await this.receive('go')
      void draw()
      await this.step('charge', nothing)
    })
    await run.start()
    const error = await run.signal('go').catch((it) => it)
    t.equal(holdReasonOf(error), 'journal')
    t.match(error.message, containing(`has called ${call}, `))
    t.match(error.message, containing('Let a step return the value'))
    t.equal(run.firstStep(), undefined)
  })

t.test('a draw succeeds unseeded, and holds a run that ends or throws at once', async (t) => {
  const drawn = new Set<string>()
  for (const end of [nothing, () => Promise.reject(new Error('no'))]) {
    const run = storedRun(() => drawn.add(randomBytes(16).toString('hex')) && end())
    await t.rejects(run.start(), /has called crypto.randomBytes/)
  }
  t.equal(drawn.size, 2)
})

t.test('a run stays held although its draw has filled a pool', async (t) => {
  let pool: number[] | undefined
  const run = storedRun(async function () {
    pool ??= [...randomBytes(8)]
    const id = pool.pop()
    await this.step('charge', () => id)
  })
  for (const _ of [1, 2]) await t.rejects(run.start(), /has called crypto.randomBytes/)
})

t.test('the hold names a draw that a replay sees first, and not its effect', async (t) => {
  const pool = [1]
  const run = storedRun(async function () {
    await this.step(`charge ${pool.pop() ?? randomBytes(8).toString('hex')}`, nothing)
  })
  await run.start()
  await t.rejects(run.finish(1), /has called crypto.randomBytes/)
})

t.test('what loggers and tracers use holds no run', async (t) => {
  const run = storedRun(async function () {
    // As pino, winston and the SDK of OpenTelemetry do when they are loaded, log a line, or make a span.
    const span = [Math.random(), performance.timeOrigin, performance.now(), process.hrtime.bigint()]
    const line = `${new Date().toISOString()} ${span}`
    crypto.createHmac('sha256', 'key').update(line).digest()
    await this.condition('sampled', () => randomBytes(1).length === 1)
    await this.step('charge', nothing)
  })
  await run.start()
  await run.finish(2)
  t.same([run.state.status, run.mistakes], ['completed', []])
})

t.test('a run of 0.10.0 has its own Date, and else the real clocks and chance', async (t) => {
  const seen: unknown[] = []
  const run = await earlierRun(() => {
    const uuidTime = Number.parseInt(randomUUIDv7().replace('-', '').slice(0, 12), 16)
    const times = [Temporal.Now.instant().epochMilliseconds, uuidTime]
    seen.push(Date.now(), ...times.map((it) => it >= began), performance.now() > 2)
    randomBytes(1)
  })
  await run.signal('go')
  t.same([seen, run.state.status], [[2, true, true, true], 'completed'])
})

// Two runs of the tests draw the same values: see test/tap/seed.js.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import t from 'tap'
import { FILES, ROOT } from './repository.ts'

const TEST_CODE = /\/src\/(.*\.test\.(kit\.)?ts|.*-suite\.ts|(.*\/)?(fixtures|testing)\/.*\.ts)$/
const UNSEEDED = [
  /Math\.random|\b(random(Int|Bytes|Fill|FillSync|UUID)|getRandomValues|nanoid)\b/,
  /[cC]onfigureGlobal|randomType/,
  /seed\w*['(:=, ]+(String\(|`\$\{)?(Date\.now|new Date|performance\.now|process\.(pid|hrtime)|random\b)/i,
]

/** They test what the product does with a program that draws. */
const ABOUT_CHANCE = [
  'packages/actorlog/src/copied-sources.slow.test.ts',
  'packages/cluster-api/src/stateful/time-and-chance.test.ts',
  'packages/cluster-api/src/stateful/workflows/workflow-mistakes.test.ts',
  'packages/io-node/src/sources/sources.slow.test.ts',
  'packages/simulator/src/hosted/fixtures/curious.ts',
  'packages/simulator/src/hosted/fixtures/orders-app.ts',
  'packages/workflows/src/function/globals.test.ts',
  'packages/workflows/src/function/sources.test.ts',
  'packages/workflows/src/replay/fitting.test.ts',
  'runtime/src/simulated/simulated-system.test.ts',
  'test/src/handlers/workflow-log.test.ts',
  'test/src/style/seeds.test.ts',
]

function testCodeWhere(holds: (text: string) => boolean) {
  return FILES.filter((it) => TEST_CODE.test(it) && holds(readFileSync(join(ROOT, it), 'utf8')))
}

/** Draws in a process of its own, as a test file that is run directly. */
function drawn(TEST_SEED: string, setUp: string) {
  const program = `import * as fc from 'fast-check'; ${setUp}
    const values = await fc.sample(fc.integer(), { numRuns: 5 })
    await fc.assert(fc.property(fc.integer(), (it) => void values.push(it)), { numRuns: 5 })
    console.error(values.join())`
  const options = { cwd: ROOT, env: { ...process.env, TEST_SEED }, encoding: 'utf8' } as const
  return spawnSync(process.execPath, ['--input-type=module', '-e', program], options).stderr
}

t.test('the seed is 1, unless TEST_SEED or the importing program has another', async (t) => {
  const tap = "await import('tap')"
  const [one, seven] = [1, 7].map((seed) => drawn('', `fc.configureGlobal({ seed: ${seed} })`))
  t.not(one, seven)
  t.equal(drawn('', tap), one)
  t.equal(drawn('7', tap), seven)
  t.equal(drawn('', `fc.configureGlobal({ seed: 7 }); ${tap}`), seven)
  t.match(drawn('7x', tap), /TEST_SEED must be a 32-bit integer, not '7x'/)
})

t.test('a property or sample with its own seed fails', async (t) => {
  const own = { seed: fc.readConfigureGlobal().seed === 5 ? 6 : 5 }
  const property = fc.property(fc.nat(), () => true)
  await t.rejects(async () => await fc.assert(property, own), /no seed of its own/)
  await t.rejects(fc.sample(fc.nat(), own), /no seed of its own/)
})

t.test('test code draws only from the seed of the run', async (t) => {
  const drawing = testCodeWhere((text) => UNSEEDED.some((it) => it.test(text)))
  t.same(drawing.sort(), ABOUT_CHANCE, 'use fast-check, seededBytes, or a constant seed')
  const withoutTap = testCodeWhere(
    (text) => text.includes("'fast-check'") && !/^import (t\b.* from )?'tap'/m.test(text),
  )
  t.same(withoutTap, [], 'fast-check gets its seed when tap is imported')
})

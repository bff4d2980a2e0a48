// A property that nothing awaits fails the linter or its test: see awaited-properties.grit and
// test/tap/synchronous-calls.js.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { FILES, ROOT } from './repository.ts'

const PLUGIN = 'test/src/style/awaited-properties.grit'

const AWAITED = [
  'await fc.assert(property)',
  'await fc.assert(property, { numRuns: 5 })',
  'const [first] = await fc.sample(numbers)',
  'await t.resolves(fc.assert(property))',
  "await t.resolves(fc.assert(property), 'it holds')",
  'await t.rejects(fc.assert(property), /Property failed/)',
]
const NOT_AWAITED = [
  'fc.assert(property)',
  'void fc.assert(property, { numRuns: 5 })',
  't.doesNotThrow(() => fc.assert(property))',
  't.resolves(fc.assert(property))',
  't.ok(fc.sample(numbers))',
  "await t.test('inner', async () => { fc.assert(property) })",
  'await t.resolves(later(() => { fc.assert(property) }))',
]

t.test('the linter names each call of fast-check that is not awaited at once', async (t) => {
  t.match(readFileSync(join(ROOT, '.biome.jsonc'), 'utf8'), new RegExp(RegExp.escape(PLUGIN)))
  const lines = [...AWAITED, ...NOT_AWAITED]
  const cwd = t.testdir({
    'biome.json': JSON.stringify({
      plugins: ['./rule.grit'],
      linter: { rules: { preset: 'none' } },
    }),
    'rule.grit': readFileSync(join(ROOT, PLUGIN)),
    'a.test.ts': lines.join(';\n'),
  })
  const biome = join(ROOT, 'node_modules/@biomejs/biome/bin/biome')
  const { stdout } = spawnSync(process.execPath, [biome, 'lint', '--reporter=github'], {
    cwd,
    encoding: 'utf8',
  })
  const named = [...stdout.matchAll(/,line=(\d+),.*Nothing awaits/g)].map(([, line]) =>
    Number(line),
  )
  t.same(
    named.sort((a, b) => a - b).map((line) => lines[line - 1]),
    NOT_AWAITED,
  )
})

t.test('fast-check is imported under the name that the linter looks for', async (t) => {
  const imports = FILES.filter((path) => /\.(ts|m?js)$/.test(path)).flatMap(
    (path) => readFileSync(join(ROOT, path), 'utf8').match(/^(import|\}) .*'fast-check'$/gm) ?? [],
  )
  t.same([...new Set(imports)], ["import * as fc from 'fast-check'"])
})

t.test('a test fails if it does not wait for a function that checks a property', async (t) => {
  const run = (holds: boolean, body: string) => {
    const program = `import * as fc from 'fast-check'; import t from 'tap'
      const check = async () => { await fc.assert(fc.property(fc.nat(), async () => ${holds})) }
      t.test('a property', async (t) => { ${body} })`
    const options = { cwd: ROOT, encoding: 'utf8' } as const
    return spawnSync(process.execPath, ['--input-type=module', '-e', program], options)
  }
  t.match(run(true, 'await t.resolves(check())'), { status: 0 })
  t.match(run(true, 't.doesNotThrow(check)'), { status: 1, stdout: /awaits no promise/ })
  t.match(run(false, 'check(); t.pass()'), { status: 1 })
})

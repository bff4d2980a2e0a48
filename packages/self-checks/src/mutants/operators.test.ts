// Which operators are changed, how a sample is drawn, and how a run of tests with a changed operator ends.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { edited } from './mutant.ts'
import { ROOT, runTests } from './operator-tests.ts'
import { drawOperators, operatorChangesIn } from './operators.ts'

const skip = process.platform === 'win32' && 'Windows has no ulimit'
const FOLDER = 'packages/self-checks/src/mutants/fixtures'
const PATH = join(ROOT, FOLDER, 'count.ts')
const changes = operatorChangesIn('self-checks/mutants/fixtures/count', PATH)

// The runs are bounded in CPU time, which takes long on a busy machine.
t.setTimeout(600_000)

t.test('each operator is found, with its line in the source', async (t) => {
  t.same(
    changes.map(({ place, summary }) => `${place.split('/').at(-1)} ${summary}`),
    ['count.ts:9 at [< to <=] end', 'count.ts:9 at [+= to -=] 1', 'count.ts:10 at [> to >=] 0.5'],
  )
  const edits = changes.slice(2).map(({ edit }) => edit)
  t.match(edited(readFileSync(PATH, 'utf8'), edits), /at \/\* > is no operator here \*\/ >= 0\.5/)
})

t.test('a seed decides the sample, and words narrow it', async (t) => {
  const draw = (size: number, seed: string, ...words: string[]) =>
    drawOperators(changes, { size, seed, words })
  const drawn = Array.from({ length: 100 }, (_, seed) => draw(1, String(seed)))
  t.same(draw(1, '0'), drawn[0])
  t.equal(new Set(drawn.flat()).size, changes.length)
  t.same(new Set(draw(9, '0', 'fixtures')), new Set(changes))
  t.same(draw(9, '0', 'count.ts:10'), changes.slice(2))
  t.same(draw(9, '0', 'count.ts:1'), [])
})

t.test(
  'a changed operator fails the tests, hangs them, or survives',
  { timeout: 600_000, skip },
  async (t) => {
    const outcomeOf = async (index: number, cpuSecondsMax: number) => {
      const edits = changes.slice(index, index + 1).map(({ edit }) => edit)
      return (await runTests([`${FOLDER}/count.test.ts`], edits, cpuSecondsMax)).outcome
    }
    t.equal(await outcomeOf(0, 60), 'failed')
    t.equal(await outcomeOf(1, 1), 'hung')
    t.equal(await outcomeOf(2, 60), 'passed')
  },
)

t.test('a mutant that waits without using CPU hangs too', { skip }, async (t) => {
  const put = 'let last = Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)'
  const edit = { in: 'self-checks/mutants/fixtures/count', find: 'let last = 0', put }
  t.equal((await runTests([`${FOLDER}/count.test.ts`], [edit], 60, 3)).outcome, 'hung')
})

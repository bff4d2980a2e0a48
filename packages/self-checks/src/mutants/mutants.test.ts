// Every mutant still applies to the current code, and its edits replace what they should.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileScenario } from '@actorlog/chaos/scenario'
import { SimulationPool } from '@actorlog/simulator/pool'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import t from 'tap'
import { mutants } from './index.ts'
import { type Edit, edited, isIn } from './mutant.ts'
import { ROOT } from './operator-tests.ts'

/** The file of an edit, in the link that npm has made to its package. */
function fileOf({ in: place }: Edit): string {
  const cut = place.indexOf('/')
  const folder = join(ROOT, 'node_modules/@actorlog', place.slice(0, cut))
  return join(folder, 'src', `${place.slice(cut + 1)}.ts`)
}

t.test('the text of each edit occurs exactly once', async (t) => {
  for (const { id, edits } of mutants) {
    const files = new Set(edits.map(fileOf))
    for (const file of files) {
      const own = edits.filter((edit) => fileOf(edit) === file)
      t.ok(own.every((edit) => isIn(edit, pathToFileURL(file).href)))
      const source = readFileSync(file, 'utf8')
      t.not(edited(source, own), source, `${id} changes ${file}`)
    }
  }
  t.equal(new Set(mutants.map(({ id }) => id)).size, mutants.length, 'ids are unique')
})

t.test('every planted bug and harmless change has a test in this folder', async (t) => {
  const folder = new URL('./', import.meta.url)
  const code = readdirSync(folder)
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => readFileSync(new URL(name, folder), 'utf8'))
    .join('\n')
  // As the key of a table or as a whole string, so that a comment or a title does not count.
  const untested = mutants.filter(({ id }) => !new RegExp(`[{,\\n] +${id}: |'${id}'`).test(code))
  t.same(
    untested.map(({ id }) => id),
    [],
  )
})

t.test(
  'an edit ignores whitespace, and rejects a text that is missing or occurs more than once',
  async (t) => {
    const edit = { in: 'storage/log', find: 'a(1); b()', put: '$&' }
    t.equal(edited('x a(1);\n  b() y', [edit]), 'x $& y')
    t.throws(() => edited('a(1) b()', [edit]), /0 times/)
    t.throws(() => edited('a(1); b() a(1); b()', [edit]), /2 times/)
  },
)

t.test('a planted bug is found, and the same run without it has no findings', async (t) => {
  const plan = compileScenario(
    { topics: [{ name: 'orders' }], workloads: [{ kind: 'queue' }] },
    { catalogue: wholeCatalogue, timeMs: 1_000 },
  )
  const program = new URL('./mutant-thread.ts', import.meta.url)
  await using ill = new SimulationPool({ workers: 1, program, programInput: 'A01' })
  await using well = new SimulationPool({ workers: 1 })
  t.match((await ill.run(plan)).verdict.findings, [{ checker: 'W10' }])
  t.same((await well.run(plan)).verdict.findings, [])
})

// The figures of the README and of the performance page are those of the runs in bench/results.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { figurePages, withRegions } from '../reference/figures/pages.ts'
import { summaryOf } from '../reference/figures/readme-figures.ts'
import { StoredRun } from '../reference/figures/stored-run.ts'
import { ROOT } from '../style/repository.ts'

for (const [path, make] of Object.entries(figurePages)) {
  t.test(`${path} has the stored figures`, async (t) => {
    t.equal(readFileSync(join(ROOT, path), 'utf8'), make(), 'npm run generate writes them anew')
  })
}

t.test('an edited figure is replaced, and a lost or unknown region is an error', async (t) => {
  const page = (text: string): string => `a\n<!-- figures: x -->\n\n${text}\n\n<!-- /figures -->\nb`
  t.equal(withRegions(page('9 ms'), { x: () => '7 ms' }), page('7 ms'))
  t.throws(() => withRegions('a', { x: () => '' }), /lacks the region x/)
  t.throws(() => withRegions(page(''), {}), /nothing generates the region x/)
})

t.test('a figure keeps its mark, and a missing figure is an error', async (t) => {
  const loss = { unit: '×', median: 0.4567, min: 0.4, max: 0.5 }
  const run = new StoredRun('load', {
    version: '1.2.3',
    command: 'load',
    against: [],
    seconds: 1,
    machine: { cpu: 'a CPU', cores: 2, node: 'v20.0.0' },
    readings: { cold: { ...loss, unit: 'ms', isLevel: false } },
    ratios: { warm: loss, cold: { ...loss, isLevel: false } },
  })
  t.equal(run.ratioWithRange('warm'), '0.46 × (0.4 to 0.5)')
  t.equal(run.ratioWithRange('cold'), '0.46 × (0.4 to 0.5) `NOT LEVEL`')
  t.equal(run.ratio('cold', 'DBOS'), '0.46 × the rate of DBOS `NOT LEVEL`')
  t.equal(run.figure('cold'), '0.457 ms `NOT LEVEL`')
  t.throws(() => run.figure('other'), /load.json has no figure "other"/)
})

t.test('the README says in one sentence which warm-ups were unfinished', async (t) => {
  const warm = ['reads', '2 s', '']
  const text = summaryOf([warm, ['writes', '1 s', '3 × `NOT LEVEL`']], '')
  t.match(text, /\| 3 × \|\n.*For writes, a warm-up was unfinished/s)
  t.notMatch(summaryOf([warm], ''), /warm-up/)
})

t.test('each README has under 1,000 words', async (t) => {
  for (const path of ['README.md', 'packages/actorlog/README.md']) {
    const words = readFileSync(join(ROOT, path), 'utf8').trim().split(/\s+/).length
    t.ok(words < 1000, `${path} has ${words}`)
  }
})

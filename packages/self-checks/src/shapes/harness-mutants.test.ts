// The judge finds each planted bug of `chaos run`, with a shape whose verdict is true without that bug.
import t from 'tap'
import { HARNESS_MUTANTS } from './harness-mutants.ts'
import { judgeShape } from './judge-shape.ts'
import { shapeOfText } from './shape.ts'
import { shapePool } from './shape-pool.ts'

t.setTimeout(1_800_000)

for (const {
  summary,
  edits,
  shape,
  step,
  mistake = '(?!error|the sound model).',
} of HARNESS_MUTANTS)
  t.test(summary, async (t) => {
    const task = { shape: shapeOfText(`brokers=1 ${shape}`), seed: 0, step }
    const clean = await judgeShape(task)
    t.equal(clean.mistake, undefined, clean.line)
    const pool = shapePool(1, edits)
    t.teardown(() => pool.destroy())
    const planted = await pool.run(task)
    t.match(planted.mistake, new RegExp(`^${mistake}`), planted.line)
  })

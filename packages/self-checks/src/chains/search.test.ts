// More declared chains equal the model, and the judge finds each planted bug of processors.
import { searchSize } from '@actorlog/assert/long-tests'
import t from 'tap'
import type { Edit } from '../mutants/mutant.ts'
import { chainPool } from './chain-pool.ts'
import { drawChain } from './draw-chain.ts'
import { judgeChain } from './judge-chain.ts'

t.setTimeout(1_800_000)

const SEEDS = searchSize(
  [3, 6, 7, 1012],
  [...Array.from({ length: 40 }, (_, at) => at + 1), 1009, 1012, 1016, 1022, 1040],
)
/** Without `filledBy`, a chain must stop, and name the omission. */
const UNDECLARED_SEEDS = searchSize([8], [1, 2, 3, 4, 8, 14, 15, 1012])

/** Their seeds are among `SEEDS`, so each passes without its bug. */
const PLANTED: readonly { summary: string; seed: number; finds: RegExp; edit: Edit }[] = [
  {
    summary: 'an input ignores its filledBy',
    seed: 6,
    finds: /\d+ late, \d+ missing/,
    edit: {
      in: 'processors/time/source',
      find: 'this.declared?.times.time ?? this.streamTime.time',
      put: 'this.streamTime.time',
    },
  },
  {
    summary: 'an input waits only for the last of its writers',
    seed: 7,
    finds: /\d+ late, \d+ missing/,
    edit: {
      in: 'processors/declared/input-option',
      find: 'names: [...new Set(names)], entities, noWaitFor,',
      put: 'names: names.slice(-1), entities, noWaitFor: names.slice(0, -1),',
    },
  },
]

for (const seed of SEEDS)
  t.test(`the declared chain of seed ${seed}`, async (t) => {
    const { faults, line } = await judgeChain({ chain: drawChain(seed), isDeclared: true })
    t.same(faults, [], line)
  })

for (const seed of UNDECLARED_SEEDS)
  t.test(`the undeclared chain of seed ${seed}`, async (t) => {
    const { faults, line } = await judgeChain({ chain: drawChain(seed), isDeclared: false })
    t.same(faults, [], line)
  })

for (const { summary, seed, finds, edit } of PLANTED)
  t.test(summary, async (t) => {
    const pool = chainPool(1, [edit])
    t.teardown(() => pool.destroy())
    const { faults, line } = await pool.run({ chain: drawChain(seed), isDeclared: true })
    t.match(faults.join(', '), finds, line)
  })

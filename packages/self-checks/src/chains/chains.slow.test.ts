// A few declared chains equal the model. `search.test.ts` has more, and `npm run chains` draws fresh ones.
import t from 'tap'
import { drawChain } from './draw-chain.ts'
import { judgeChain } from './judge-chain.ts'

t.setTimeout(300_000)

const SEEDS = { line: 64, table: 44, circle: 141 }

for (const [feature, seed] of Object.entries(SEEDS))
  t.test(`a declared chain: ${feature}`, async (t) => {
    const { faults, line } = await judgeChain({ chain: drawChain(seed), isDeclared: true })
    t.match(line, new RegExp(`; .*${feature}`), 'the seed still draws it')
    t.same(faults, [], line)
  })

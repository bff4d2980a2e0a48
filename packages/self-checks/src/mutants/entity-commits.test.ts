// Effects of entities outside their transaction are found.
import { LONG } from '@actorlog/assert/long-tests'
import t from 'tap'
import { bank, type Cases, findingsWithout } from './library.test.kit.ts'

t.setTimeout(1_200_000)

const cases: Cases = {
  L05: ['C88', bank({ aborts: true })],
  L07: ['C89', bank({ aborts: true })],
  L08: ['C90', bank({ aborts: true })],
  L10: ['C92', bank({ aborts: true, onlyTransactions: true })],
}

for (const [mutant, its] of Object.entries(cases))
  t.test(`${its[0]} finds ${mutant}`, LONG, async (t) =>
    t.same(await findingsWithout(mutant, its), []),
  )

// Faults in how entities handle their messages are found.
import { LONG } from '@actorlog/assert/long-tests'
import t from 'tap'
import { bank, type Cases, findingsWithout } from './library.test.kit.ts'

t.setTimeout(1_200_000)

const cases: Cases = {
  L06: ['C89', bank()],
  L09: ['C91', bank()],
  L11: ['C93', bank()],
  L12: ['C94', bank()],
  L13: ['V01', bank()],
  L16: ['V01', bank({ concurrency: 1 })],
}

for (const [mutant, its] of Object.entries(cases))
  t.test(`${its[0]} finds ${mutant}`, LONG, async (t) =>
    t.same(await findingsWithout(mutant, its), []),
  )

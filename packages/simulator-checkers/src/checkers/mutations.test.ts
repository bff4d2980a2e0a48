// Clean runs have no findings, and a run with a single anomaly is reported only by the checker for it.
import { searchSize } from '@actorlog/assert/long-tests'
import t from 'tap'
import type { Evidence } from './checker.ts'
import { cleanRun } from './fixtures/clean-run.ts'
import { groupMutations } from './fixtures/group-mutations.ts'
import { mutations } from './fixtures/mutations.ts'
import { checkers } from './index.ts'

const RUNS = searchSize(8, 40)
const STEPS = 300

/** Shared by all tests: mutations return a copy. */
const cleanRuns = Array.from({ length: RUNS }, (_, seed) => cleanRun(seed + 1, STEPS))

function reporting(run: Evidence): string[] {
  return checkers.filter((checker) => checker.check(run).length > 0).map(({ id }) => id)
}

t.test('clean runs have no findings', async (t) => {
  for (const [seed, run] of cleanRuns.entries()) {
    const findings = checkers.flatMap((checker) => checker.check(run))
    t.same(findings, [], `seed ${seed + 1}`)
  }
})

for (const { checker, mutate } of [...mutations, ...groupMutations])
  t.test(`${checker} and only ${checker} reports its anomaly`, async (t) => {
    let occasions = 0
    for (const [seed, clean] of cleanRuns.entries()) {
      const run = mutate(clean)
      if (run === undefined) continue
      occasions++
      const ids = reporting(run)
      if (ids.join() !== checker) t.same(ids, [checker], `seed ${seed + 1}`)
    }
    t.ok(occasions > 0, `${occasions} occasions`)
  })

t.test('fabricated responses and duplicated requests are not blamed on the brokers', async (t) => {
  const lies = { fault: 'F1', kind: 'K02', where: 'broker-1', fromUs: 0, untilUs: undefined }
  const where = 'client-1 > broker-1, OffsetCommit'
  const again = { ...lies, fault: 'F2', kind: 'K05', where }
  const excusable = ['C13', 'C15', 'C26', 'C27', 'C33', 'C34', 'C38', 'C40']
  for (const { checker, mutate } of [...mutations, ...groupMutations]) {
    if (!excusable.includes(checker)) continue
    const runs = cleanRuns.slice(0, 5).map(mutate)
    for (const run of runs)
      if (run !== undefined) t.same(reporting({ ...run, faultSpans: [lies, again] }), [], checker)
  }
})

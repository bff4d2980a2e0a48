// The life cycle with real processes, judged by a list of processes and ports that actorlog does not write.

import { fileURLToPath } from 'node:url'
import { searchSize } from '@actorlog/assert/long-tests'
import * as fc from 'fast-check'
import t from 'tap'
import { WITH_SIGNALS } from '../testing/command-line.ts'
import { ACTIONS, judge, type Round } from './fixtures/process-judge.ts'

t.setTimeout(searchSize(600_000, 3_600_000))

const program = fileURLToPath(new URL('../testing/program-main.ts', import.meta.url))

const known: Record<string, Round[]> = {
  'starts at the same moment': [{ actions: ['start', 'start', 'start if not running'] }],
  'a stop during the start': [{ actions: ['stop'], duringStart: true }],
  'paused processes': [
    { actions: ['start'] },
    { actions: ['pause brokers', 'pause supervisor'] },
    { actions: ['stop'] },
  ],
  'a stop while the brokers are started again': [
    { actions: ['start'] },
    { actions: ['kill brokers', 'stop'] },
  ],
  'removed run files': [{ actions: ['start'] }, { actions: ['remove run files'] }],
}
for (const [name, rounds] of Object.entries(known))
  t.test(name, WITH_SIGNALS, async (t) => t.equal(await judge(program, rounds), undefined))

t.test('generated rounds', WITH_SIGNALS, async (t) => {
  const round = fc.record({
    actions: fc.array(fc.constantFrom(...ACTIONS), { minLength: 1, maxLength: 3 }),
    duringStart: fc.boolean(),
  })
  const rounds = await fc.sample(round, { numRuns: searchSize(8, 200) })
  t.equal(await judge(program, [{ actions: ['start'] }, ...rounds]), undefined)
})

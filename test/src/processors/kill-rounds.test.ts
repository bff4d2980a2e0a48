// The short form of test/compatibility/processors.
import { searchSize } from '@actorlog/assert/long-tests'
import t from 'tap'
import { countAcrossKills } from './kill-rounds.ts'

t.test('a windowed count is exact across kills of workers and brokers', async (t) => {
  t.match(await countAcrossKills({ kills: searchSize(2, 4), threads: false }), {
    workerDied: searchSize(1, 2),
  })
})

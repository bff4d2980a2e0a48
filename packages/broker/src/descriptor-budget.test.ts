// Files and connections together stay below the limit of the process.
import t from 'tap'
import { descriptorBudget } from './descriptor-budget.ts'

t.test('files get a third, up to 4096 for each thread, and connections the rest', async (t) => {
  t.same(descriptorBudget(3, 1024), { filesMax: 113, acceptsBelow: 637 })
  t.same(descriptorBudget(3, 1_048_576), { filesMax: 4096, acceptsBelow: 1_036_240 })
  t.equal(descriptorBudget(0, 1024).acceptsBelow, 976, 'a cluster in memory has no files')
  t.same(descriptorBudget(1, Infinity), { filesMax: 4096, acceptsBelow: Infinity })
})

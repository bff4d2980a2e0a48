// Plans as people edit them.
import { join } from 'node:path'
import t from 'tap'
import { readPlan } from './plan-file.ts'

t.test('a plan with one move on each line may have comments', async (t) => {
  const move = (partition: number) => `{"topic":"orders","partition":${partition},"to":[2]}`
  const plan = `// before the upgrade\n${move(0)} // large\n// ${move(1)}\n${move(2)}\n`
  const { targets } = readPlan(join(t.testdir({ plan }), 'plan'), t.fail)
  t.match(targets, [{ partition: 0 }, { partition: 2 }])
})

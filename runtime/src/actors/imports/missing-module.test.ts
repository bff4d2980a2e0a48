// A compiled program that still names the TypeScript file of its pool.
import { join } from 'node:path'
import t from 'tap'
import { PlainSystem } from '../index.ts'

t.test(
  'the error of a missing TypeScript file advises the compiled one, and no loader',
  async (t) => {
    await using system = await PlainSystem.start({ workers: 0 })
    await t.rejects(system.pool(join(t.testdir(), 'digest.ts')), {
      code: 'ACTOR_NOT_LOADABLE',
      message: /name the file that the compiler has written\.$/,
    })
  },
)

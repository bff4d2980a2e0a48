// A thread that fills its heap ends alone, however large the young generation of this Node is.
import t from 'tap'
import { viewer } from '../fixtures/thread-view.ts'
import { PlainSystem, type Ref } from '../index.ts'

t.test('a limit of the old generation alone ends the thread, not the process', async (t) => {
  const resourceLimits = { maxOldGenerationSizeMb: 64 }
  await using system = await PlainSystem.start({ workers: 1, resourceLimits })
  const ref: Ref = await system.spawn(viewer, 'a')
  await t.rejects(ref.ask['grow'](), { code: 'ACTOR_DEAD', message: /memory/ })
})

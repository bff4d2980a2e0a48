// A termination waits for a section, and no section begins after it.
import t from 'tap'
import { adoptGuard, TerminationGuard, withoutTermination } from './termination-guard.ts'

t.test('the supervisor gets the word only outside a section, and keeps it', async (t) => {
  const guardsExit = () => process.listeners('exit').some(({ name }) => name === 'takeAll')
  const guard = new TerminationGuard()
  t.ok(guardsExit())
  adoptGuard(guard.word)
  t.teardown(() => Reflect.deleteProperty(globalThis, Symbol.for('actorlog.terminationGuard')))
  t.equal(
    withoutTermination(() => withoutTermination(() => guard.tryTake()) || guard.tryTake()),
    false,
  )
  await withoutTermination(() => guard.take())
  t.throws(() => withoutTermination(() => 'ran'), /is being terminated/)
  guard.close()
  t.notOk(guardsExit())
})

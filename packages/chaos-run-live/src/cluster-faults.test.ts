// The faults of a live cluster, as a run of an application injects them.
import { ActorlogError } from '@actorlog/client'
import t from 'tap'
import { whenTargetExists } from './cluster-faults.ts'

t.test('a fault waits for somebody to have its role, but not for ever', async (t) => {
  const vacant = new ActorlogError('UNKNOWN_TARGET', 'nothing matches')
  const inject = (errors: Error[]) => async () => {
    const error = errors.shift()
    if (error !== undefined) throw error
    return 'injected'
  }
  const sleep = async () => true
  t.equal(await whenTargetExists(inject([vacant, vacant]), sleep), 'injected')
  await t.rejects(whenTargetExists(inject(Array(100).fill(vacant)), sleep), vacant)
  await t.rejects(whenTargetExists(inject([new Error('other')]), sleep), /other/)
})

// A caller gets its result from a partition that is further behind than an ask waits.
import { ActorError } from '@actorlog/runtime/actors'
import type { Target } from '@actorlog/stateful-engine/messages'
import t from 'tap'
import { workflow } from './definition.ts'
import { workflowRefOf } from './ref.ts'
import { thrownOutcome } from './store/records.ts'

t.test('each ask for a result waits twice as long, up to eight ask timeouts', async (t) => {
  const waits: unknown[] = []
  const ask = async ({ timeoutMs = 1000 }: Target, _: string, [remembered]: unknown[]) => {
    if (waits.push([timeoutMs, remembered]) === 5) return thrownOutcome(new Error('ended'))
    throw new ActorError('ACTOR_ASK_DEADLINE', 'no answer', { outcome: 'unknown' })
  }
  const definition = workflow('slow', { run: async () => {} })
  const run = workflowRefOf({ askTimeoutMs: 1000 } as never, { ask } as never, definition, 'id')
  await t.rejects(run.result(), /ended/)
  t.strictSame(
    waits,
    [1000, 2000, 4000, 8000, 8000].map((ms) => [ms, ms]),
  )
})

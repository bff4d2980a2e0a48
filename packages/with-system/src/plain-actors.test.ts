// Actors by key, broadcasts and placed children in virtual time.
import { broadcast } from '@actorlog/runtime/actors'
import { actor } from '@actorlog/stateful-system'
import t from 'tap'
import { runSystemTest } from './index.ts'

t.test('an idle time passes in virtual time, and nothing needs a module', async (t) => {
  const ended = broadcast('ended', ['ended'])
  const lines: string[] = []
  const listener = actor('listener', {
    start() {
      this.subscribe(ended)
    },
    on: { ended: (_, line: string) => lines.push(line) },
  })
  const parent = actor('parent', {
    start() {
      this.spawn(listener, 'a', { worker: 'spread' })
    },
    on: {},
  })
  const session = actor('session', {
    idleTimeout: '30m',
    state: () => ({ hits: 0 }),
    on: { hit: (state) => ++state.hits },
    stop({ hits }) {
      void this.publish(ended).ended(`${this.id} ${this.stopReason?.type} ${hits}`)
    },
  })
  await runSystemTest({}, async ({ system, advance }) => {
    await system.spawn(parent, 'a')
    for (const time of ['29m', '29m', '31m'] as const) {
      lines.push(`hit ${await system.actor(session, 'ada').ask.hit()}`)
      await advance(time)
    }
    lines.push(`hit ${await system.actor(session, 'ada').ask.hit()}`)
  })
  t.same(lines, ['hit 1', 'hit 2', 'hit 3', 'ada idle 3', 'hit 1'])
})

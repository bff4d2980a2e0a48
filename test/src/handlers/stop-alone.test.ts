// What follows the failure of a child that has used up its restarts.
import { actor, type Ref, type RestartOptions, System } from 'actorlog/actors'
import t from 'tap'

const child = actor('child', {
  on: {
    crash() {
      throw new Error('broken')
    },
    ping: () => 'pong',
  },
})

/** Has a child fail twice, and gives what its parent has noted since its last start. */
async function notesAfterCrashes(supervise: RestartOptions): Promise<string[]> {
  const parent = actor('parent', {
    strategy: 'one-for-all',
    state: () => ({ notes: [] as string[] }),
    on: {
      add(state, id: string): Ref {
        state.notes.push(`added ${id}`)
        const ref = this.spawn(child, id, { supervise })
        this.watch(ref)
        return ref
      },
      notes: (state) => state.notes,
    },
    terminated(state, { id }) {
      state.notes.push(`${id} ${this.stopReason?.type}: ${this.stopReason?.error}`)
    },
  })
  await using system = await System.start({ workers: 0 })
  system.watch(() => {})
  const ref = await system.spawn(parent, 'p')
  const [bad, good] = [await ref.ask.add('bad'), await ref.ask.add('good')]
  await Promise.allSettled([bad.ask['crash']?.(), bad.ask['crash']?.()])
  await system.terminated(bad)
  const sibling = await good.ask['ping']?.().catch((error: { code: string }) => error.code)
  return [...(await ref.ask.notes()), sibling]
}

t.test("with 'stop' the child ends alone, and its parent's watch has the error", async (t) => {
  t.strictSame(
    await notesAfterCrashes({ maxRestarts: 1, resetAfter: '1h', afterMaxRestarts: 'stop' }),
    ['added bad', 'added good', 'bad failed: Error: broken', 'pong'],
  )
})

t.test('by default the parent fails, and loses its state and its other children', async (t) => {
  t.strictSame(await notesAfterCrashes({ maxRestarts: 1, resetAfter: '1h' }), ['ACTOR_DEAD'])
})

t.test('the option is checked', async (t) => {
  const define = (supervise: object) => () => actor('a', { supervise, on: {} })
  t.throws(define({ afterMaxRestarts: 'stop' }), { message: /needs 'maxRestarts'/ })
  t.throws(define({ maxRestarts: 1, afterMaxRestarts: 'resume' }), {
    message: /takes escalate or stop/,
  })
})

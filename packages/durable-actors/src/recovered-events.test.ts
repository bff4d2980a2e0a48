// A second replay finds the constants that the events of a recovery have put into the state.
import t from 'tap'
import { encodeEvent } from './records.ts'
import { RecoveredEvents } from './recovered-events.ts'

interface State {
  status?: unknown
}

const CONSTANT = {}

/** Applies the events as a recovery does. */
function mayHaveLeftConstant(state: State, events: readonly string[]): boolean {
  const apply = (s: State, event: string): void => {
    s.status = event === 'constant' ? CONSTANT : {}
  }
  const recovered = new RecoveredEvents(state)
  for (const event of events) {
    recovered.add(encodeEvent(event, undefined))
    apply(state, event)
  }
  return recovered.mayHaveLeftConstant(state, { apply, topic: { name: 'journal' } })
}

t.test('a second replay finds a constant that is still in the state', async (t) => {
  t.equal(mayHaveLeftConstant({}, ['copy', 'constant']), true)
  t.equal(mayHaveLeftConstant({}, ['constant', 'copy']), false)
})

t.test('without a second replay, the state may hold a constant', async (t) => {
  t.equal(mayHaveLeftConstant({}, ['x'.repeat(2_000_000)]), true, 'too many bytes')
  t.equal(mayHaveLeftConstant({ status: Symbol('new') }, ['copy']), true, 'no first state')
})

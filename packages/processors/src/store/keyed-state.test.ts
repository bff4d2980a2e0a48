// Which states stay objects between two flushes.

import { PartitionStore } from '@actorlog/stateful-engine/engine'
import { currentShape } from '@actorlog/stateful-engine/state'
import t from 'tap'
import { KeyedState } from './keyed-state.ts'

/** Writes each key twice, with a flush after each write, and returns how many states were decoded. */
function decodesOf(keys: number, stateBytes: number, hasBacklog: boolean): number {
  const create = (): object => ({ text: 'x'.repeat(stateBytes) })
  const shape = currentShape(create, { version: 1, migrate: undefined }, 'a', 'processor')
  const states = new KeyedState(new PartitionStore(undefined), undefined, shape, () => {})
  const objects = new Set<unknown>()
  for (let at = 0; at < 2 * keys; at++) {
    const key = `${at % keys}`
    objects.add(states.touch({ id: key, key, window: undefined, part: 0 }))
    states.flush(hasBacklog)
  }
  return objects.size - keys
}

t.test('only a backlog keeps the states of earlier flushes, within a limit', async (t) => {
  t.equal(decodesOf(100, 10_000, true), 0)
  t.equal(decodesOf(100, 10_000, false), 100)
  t.equal(decodesOf(100, 100_000, true), 100)
})

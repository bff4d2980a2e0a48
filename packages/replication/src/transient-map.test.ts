// The map for requests in flight.
import t from 'tap'
import { TransientMap } from './transient-map.ts'

t.test('it behaves as a Map, also when entries go during an iteration', async (t) => {
  const map = new TransientMap<string, number>()
  for (const [value, key] of ['a', 'b', 'c', 'a'].entries()) map.set(key, value)
  t.same([...map.values()], [3, 1, 2])
  for (const [key, value] of map) if (value !== 1) map.delete(key)
  map.delete('unknown')
  t.same(
    [[...map.keys()], map.size, map.has('a'), map.get('a'), map.get('b')],
    [['b'], 1, false, undefined, 1],
  )
})

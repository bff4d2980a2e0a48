// A description of settings includes a change in whatever form the broker has parsed it.
import t from 'tap'
import type { ConfigChange } from './admin.ts'
import { showsConfigChange } from './config-comparison.ts'

t.test('values are compared as parsed, and only if the resource itself has them', async (t) => {
  const rows: [ConfigChange['operation'], string, string | null, boolean, string?][] = [
    ['set', '100', '10', false],
    ['set', ' +010', '10', true],
    ['set', '0.00010', '1.0E-4', true],
    ['set', 'TRUE', 'true', true],
    ['set', 'Name', 'name', false],
    ['set', 'a, b', 'a,b', true],
    ['set', 'a,b', 'b,a', false],
    ['set', '', '0', false],
    ['set', 'secret', null, true],
    ['set', '10', '10', false, 'DEFAULT_CONFIG'],
    ['delete', '', '10', false],
    ['delete', '', '10', true, 'DYNAMIC_DEFAULT_BROKER_CONFIG'],
    ['append', 'b', 'a,b', true],
    ['subtract', 'b', 'a,b', false],
  ]
  for (const [operation, given, value, isShown, source = 'DYNAMIC_TOPIC_CONFIG'] of rows) {
    const settings = [{ name: 'x', value, source, readOnly: false, sensitive: value === null }]
    const change = { name: 'x', operation, value: given }
    const found = showsConfigChange({ type: 'topic', name: 'orders' }, settings, change)
    t.equal(found, isShown, `${operation} ${given}, described as ${value}`)
  }
})

t.test("a listener's setting that its broker does not list is not waited for", async (t) => {
  const name = 'listener.name.plaintext.max.connections'
  const change = { name, operation: 'set', value: '9' } as const
  t.equal(showsConfigChange({ type: 'broker', name: '1' }, [], change), true)
  t.equal(showsConfigChange({ type: 'broker', name: '' }, [], change), false)
})

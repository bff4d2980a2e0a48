// Values on which a pattern once backtracked for minutes.
import t from 'tap'
import { BROKER_KEYS, faultOfDynamicBrokerConfig } from './index.ts'

t.test('a long list of addresses is taken, and refused with a trailing comma', async (t) => {
  const list = Array.from({ length: 2000 }, (_, at) => `10.0.${at >> 8}.${at & 255}:5`).join(', ')
  const fault = (value: string) =>
    faultOfDynamicBrokerConfig('max.connections.per.ip.overrides', value, { forAllBrokers: true })
  t.same(['', '::1:0', list].map(fault), [undefined, undefined, undefined])
  for (const value of [`${list},`, `${list},host`, 'a:1,,b:2']) t.match(fault(value), /host:count/)
})

t.test('a list may have long runs of spaces', async (t) => {
  const spaces = ' '.repeat(1_000_000)
  t.equal(BROKER_KEYS.fault('log.cleanup.policy', `delete${spaces},${spaces}compact`), undefined)
  t.match(BROKER_KEYS.fault('log.cleanup.policy', `delete${spaces}compact`), /^Invalid value/)
})

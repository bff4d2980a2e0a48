// What the polling helper returns, and how it fails.
import { mock } from 'node:test'
import t from 'tap'
import { eventually } from './eventually.ts'

t.test('resolves to the first truthy result', async (t) => {
  const results = [undefined, false, 0, 'found', 'later']
  t.equal(await eventually(async () => results.shift()), 'found')
})

t.test('at its limit, the error shows the condition', async (t) => {
  const lag = 3n
  const isRead = () => lag < 1n
  await t.rejects(eventually(isRead, { timeoutMs: 1 }), /after 1 ms still not: \(\) => lag < 1n$/)
  const options = { what: 'all is read', timeoutMs: 1, seen: async () => ({ lag }) }
  await t.rejects(eventually(isRead, options), /still not: all is read; \{"lag":3\}$/)
})

t.test('an error of the condition ends the wait', async (t) => {
  await t.rejects(
    eventually(() => Promise.reject(new Error('broken'))),
    /^broken$/,
  )
})

t.test('an interval of 0 needs no timer', async (t) => {
  const timer = mock.method(globalThis, 'setTimeout')
  t.teardown(() => timer.mock.restore())
  let hasTurned = false
  setImmediate(() => {
    hasTurned = true
  })
  await eventually(() => hasTurned, { intervalMs: 0 })
  t.equal(timer.mock.callCount(), 0)
})

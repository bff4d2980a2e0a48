// A simulation goes on until a run that has ended has stored its late signals.
import t from 'tap'
import { missingSignal, type StartedRun } from './c98-workflow-runs.ts'

t.test('an acknowledged signal is missing until it is stored or received', async (t) => {
  const missing = (isAcknowledged: boolean, changelog: Record<string, unknown>) => {
    const run: StartedRun = {
      ...{ id: 'r1', isAcknowledged: true, isCancelled: false, results: [] },
      program: { type: 'receive', name: 'late', ms: 1 },
      signals: new Map([['late', { value: 'a', isEarly: false, isAcknowledged }]]),
    }
    const records = Object.entries({ 'j:r1\0r': {}, 's:r1': { signals: [] }, ...changelog })
    const stored = new Map(
      records.map(([key, it]) => [key, { value: JSON.stringify(it), atUs: 0 }]),
    )
    return missingSignal([run], stored)
  }
  t.equal(missing(true, {}), 'the run r1 does not get the signal late')
  t.equal(missing(false, {}), undefined)
  t.equal(missing(true, { 's:r1': { signals: [{ name: 'late' }] } }), undefined)
  const received = { type: 'receive', name: 'late', end: { outcome: { value: 'a' } } }
  t.equal(missing(true, { 'j:r1\0e1': received }), undefined)
})

// A deployment waits for the records of a retry topic, each of which would be a batch of its own.
import t from 'tap'
import { type Handler, modelRun } from '../../fixtures/model-run.ts'
import { hasFinishedOwnInputs, hasOwnInputs } from './own-inputs.ts'

t.test('a record that the application reads back is unfinished until its commit', async (t) => {
  const stateAfter = (handle: Handler) => {
    const { history } = modelRun({ time: '1s' }, handle).evidence
    return [hasOwnInputs(history), hasFinishedOwnInputs(history)]
  }
  const relays =
    (readsBack: boolean): Handler =>
    (work) => {
      work.send('later')
      if (readsBack) work.fetch('later')
      return void work.commit()
    }
  t.same(stateAfter(relays(false)), [false, true])
  t.same(stateAfter(relays(true)), [true, false])
})

// A hint is printed only where the run has evidence for it.

import t, { containing } from 'tap'
import { hintsOf } from './checks/doubts.ts'
import { type Handler, modelRun } from './fixtures/model-run.ts'

const feed = { topic: 'in', values: ['{"customerId":"c-1"}'], unique: 'value.customerId' }

function runOf(handle: Handler, params: typeof feed | { topic: string } = feed) {
  const scenario = { time: '5s' as const, workloads: [{ kind: 'feed', params }] }
  const { evidence } = modelRun({ ...scenario, expect: [{ from: 'in', to: 'out' }] }, handle)
  evidence.history.protocol.listsAllTopics = true
  return { history: evidence.history, hints: () => hintsOf(evidence, [{ reason: '' }]) }
}

t.test(
  '--topic needs a list without a topic to write to; a replaced field, no output',
  async (t) => {
    const [keyed, { history, hints }] = [runOf(() => 'hang'), runOf(() => 'hang', { topic: 'in' })]
    for (const each of [keyed.history, history]) each.protocol.replicas.set('in', 1)
    t.match(keyed.hints(), [containing('new ids into the field customerId')])
    t.match(hints(), [containing('--topic NAME')])
    history.protocol.replicas.set('out', 1)
    history.lines.add({ atMs: 1, instance: 1, text: '[3] Unknown Topic Or Partition: the request' })
    t.notMatch(hints().join(), /--topic/)
    t.same(runOf((it) => void [it.send('out'), it.commit()]).hints(), [])
  },
)

t.test('a client that has fallen back to a refused version is told of that alone', async (t) => {
  const { history, hints } = runOf(() => 'hang')
  const refused = { api: 'Fetch', version: 1, served: [4, 18] as const, atMs: 1, count: 9 }
  history.protocol.refusedVersions.set('Fetch 1', refused)
  t.equal(hints().length, 1)
  t.match(hints(), [containing('Fetch v1 was sent, and refused')])
})

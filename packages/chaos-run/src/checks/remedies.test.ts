// A remedy advises only what makes a sound service of the one that the requests show.
import t from 'tap'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { modelRun } from '../fixtures/model-run.ts'
import { reportOf } from '../report/report.ts'
import { ApplicationHistory } from '../tap/application-history.ts'
import { startRemedy } from './remedies.ts'

const PLACE = { topic: 'in', partition: 0 }

/** `commits` has, for each process, the groups for which it commits. */
function remedyFor(hasGroup: boolean, commits: readonly (readonly string[])[]): string {
  const history = new ApplicationHistory({ now: () => 0 })
  if (hasGroup) history.groupTopics.add(PLACE.topic)
  history.observe({ type: 'fetch', request: 0, positions: [{ ...PLACE, offset: 0 }] })
  for (const [instance, groups] of commits.entries())
    for (const group of groups) {
      const offsets = [{ ...PLACE, offset: instance + 1 }]
      const commit = { request: 0, group, isTransactional: false, offsets }
      history.observe({ type: 'commit', ...commit }, { instance })
    }
  const { evidence } = modelRun({ time: '1s' }, (it) => void it.commit())
  return startRemedy({ ...evidence, history } satisfies ApplicationEvidence, PLACE.topic)
}

t.test(
  'the earliest offset alone is advised only where a later start finds a commit',
  async (t) => {
    const alone = /^without a committed offset .*; set auto\.offset\.reset=earliest [^;]*$/
    t.match(remedyFor(true, [['g'], ['g']]), alone)
    t.match(remedyFor(true, [['g', 'h'], ['g']]), alone)
    t.match(remedyFor(false, []), /has no group.*give it a group\.id, commit .*store its position/)
    t.match(remedyFor(true, []), /commits no offsets.*; commit each record .*store its position/)
    t.match(remedyFor(true, [['g-1'], ['g-2']]), /keep the same group\.id/)
  },
)

t.test('idempotence is advised with the acks that it needs', async (t) => {
  const remediesAt = (acks: number) => {
    const { evidence } = modelRun({ time: '1s' }, (it) => void [it.send('out'), it.commit()])
    for (const send of evidence.history.sends.all)
      Object.assign(send, { acks, isIdempotent: false })
    return reportOf({ ...evidence }).findings.map(({ remedy }) => remedy)
  }
  t.same(remediesAt(-1), ['set enable.idempotence=true'])
  t.same(remediesAt(1), [
    'set acks=all on the producer',
    'set enable.idempotence=true, together with acks=all',
  ])
})

t.test(
  'output that is doubled behind a commit is not put down to a missing transaction',
  async (t) => {
    const expect = [{ from: 'in', to: 'out', delivery: 'exactly-once' }] as const
    const { evidence } = modelRun({ time: '2s', expect }, (it) => {
      it.send('out')
      it.commit()
      it.spend(10)
      return it.n === 5 && it.delivery === 1 ? 'rewind' : undefined
    })
    for (const commit of evidence.history.reads.flatMap(({ commits }) => commits))
      commit.errorCode = 0
    const doubled = reportOf({ ...evidence }).findings.find(
      (it) => it.check === 'output-duplicated',
    )
    t.match(doubled?.remedy, /although its offset was committed; resume from the committed offset/)
  },
)

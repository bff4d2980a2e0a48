// How many requests name all partitions of a broker before a session spares that.
import t from 'tap'
import { FetchSession } from './fetch-session.ts'
import { PartitionFlow } from './partition-flow.ts'

const view = { topic: () => ({ id: 'id', partitions: [] }) } as never

/** The number of partitions in each of five requests, while nothing changes. */
function named(partitions: number): number[] {
  const session = new FetchSession()
  for (let partition = 0; partition < partitions; partition++) {
    const flow = new PartitionFlow('a', partition)
    flow.begin(0)
    session.add(flow)
  }
  return Array.from({ length: 5 }, () => {
    const { asked, sessionEpoch } = session.next(view)
    session.answered({ errorCode: 0, sessionId: sessionEpoch < 0 ? 0 : 7 })
    return asked.length
  })
}

t.test('the more partitions there are, the sooner a session is opened', async (t) => {
  t.same(named(31), [31, 31, 31, 31, 31])
  t.same(named(127), [127, 127, 127, 0, 0])
  t.same(named(128), [128, 0, 0, 0, 0])
})

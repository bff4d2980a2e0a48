// The active controller, from what the nodes say.
import t from 'tap'
import { activeControllerOf } from './active-controller.ts'

t.test("a node's word about itself counts most", async (t) => {
  const of = (...reports: [number, number, number][]): number =>
    activeControllerOf(
      reports.map(([nodeId, controllerId, metadataOffset]) => ({
        nodeId,
        controllerId,
        metadataOffset,
      })),
    )
  t.equal(of([1, 2, 9], [2, 2, 9]), 2)
  t.equal(of([1, 2, 9], [2, -1, 9], [3, -1, -1]), -1, 'the leader has resigned')
  t.equal(of([1, 1, 5], [2, 3, 9], [3, 3, 9]), 3, 'the old leader is cut off')
  t.equal(of([1, -1, 9], [2, 2, 9]), 2, 'a broker has not heard of the leader')
  t.equal(of([1, 100, 9]), 100, 'the leader was not asked')
  t.equal(of(), -1)
})

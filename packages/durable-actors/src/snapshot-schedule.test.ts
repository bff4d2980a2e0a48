// A large state waits for its next snapshot only while its events are quick to apply again.
import t from 'tap'
import { SnapshotSchedule } from './snapshot-schedule.ts'

/** The sequences of the snapshots of a state of 1 MB, whose events have 100 bytes. */
function snapshotsWith(applyMs: number, events: number): number[] {
  const schedule = new SnapshotSchedule(100, true, 0)
  const sequences: number[] = []
  for (let sequence = 1; sequence <= events; sequence++) {
    schedule.applied(applyMs)
    schedule.added(100)
    if (!schedule.isDue(sequence)) continue
    schedule.taken(sequence, 1_000_000, false)
    sequences.push(sequence)
  }
  return sequences
}

t.test('a slow apply brings snapshots closer, but not below 100 events', async (t) => {
  t.same(snapshotsWith(0.002, 11_000), [100, 200, 10_200])
  t.same(snapshotsWith(1, 700), [100, 200, 450, 700])
  t.same(snapshotsWith(10, 400), [100, 200, 300, 400])
})

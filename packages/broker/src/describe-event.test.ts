// What people read of a cluster's events.
import t from 'tap'
import { describeEvent } from './describe-event.ts'

t.test('who reads that a disk is full also reads what to do', async (t) => {
  const failed = (reason: string) =>
    describeEvent({ event: 'broker', broker: 3, state: 'failed', reason }, 0)
  const full = failed('ActorError: /data/broker-3/orders-0: ENOSPC: the data directory failed')
  t.match(full?.text, /broker 3 failed: ActorError/)
  t.match(full?.note, /free some space/)
  t.match(failed('FileError: sync /data/broker-3/a.log: EIO')?.note, /replace it/)
  t.notOk('note' in (failed('it stopped') ?? {}))
})

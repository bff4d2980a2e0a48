// WriteTxnMarkers for this shard's partition: ends a transaction. Its offsets are committed or dropped once the marker
// is replicated.
import type { CallOf } from './call.ts'
import type { Shard } from './shard.ts'

export function writeTxnMarker<W>(
  shard: Shard<W>,
  call: CallOf<'writeTxnMarker'>,
  waiter: W,
): void {
  const { producerId, producerEpoch, committed, coordinatorEpoch, transactionVersion } =
    call.request
  const marker = { committed, coordinatorEpoch, transactionVersion }
  shard.appendTransactional([], { producerId, producerEpoch, marker }, (errorCode) =>
    shard.reply(waiter, { errorCode }),
  )
}

// Tells whether a record belongs to a transaction that was aborted or is open, which a consumer does not see.

import type { Admin, CallOptions, PartitionPosition } from '@actorlog/client'
import { partitionName } from '../partitions/partition-name.ts'

/** Undefined: the record is committed, or of no transaction. */
export type TransactionMark = 'aborted' | 'open' | undefined

/** One lookup serves the records that follow in the same partition. */
export function transactionMarks(
  admin: Admin,
  call: CallOptions,
): (record: PartitionPosition) => Promise<TransactionMark> {
  const known = new Map<string, Awaited<ReturnType<Admin['transactionStates']>>>()
  return async ({ topic, partition, offset }) => {
    const name = partitionName({ topic, partition })
    const holds = (it: { from: bigint; to: bigint }): boolean => it.from <= offset && offset < it.to
    let states = known.get(name)
    if (states === undefined || !holds(states))
      states = await admin.transactionStates({ topic, partition, offset }, call)
    known.set(name, states)
    return states.runs.find(holds)?.state
  }
}

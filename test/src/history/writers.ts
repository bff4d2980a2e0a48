// The ways in which simulated clients write.
import {
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  describeTransactionsApi,
  endTxnApi,
  initProducerIdApi,
  produceApi,
  txnOffsetCommitApi,
} from '@actorlog/protocol/client'
import { BatchBuilder, type BatchFields } from '@actorlog/records'
import { range } from './account.ts'
import { type Caller, eventually, type Place } from './caller.ts'
import type { Group } from './group.ts'
import { offsetAt } from './topics.ts'

interface Writing {
  readonly acks?: number
  readonly transactionalId?: string
  readonly batch?: BatchFields
  readonly isRepeated?: boolean
}

/** All records have one key. With acks=0, nobody else may write to the partition meanwhile. */
export async function write(
  caller: Caller,
  place: Place,
  { acks = -1, transactionalId, batch, isRepeated }: Writing = {},
): Promise<void> {
  const { setting, client } = caller
  const { account, now, pick } = setting
  const count = pick([1, 1, 2, 5])
  const builder = new BatchBuilder()
  for (const _ of range(1, count)) builder.append(now(), 'key', 'value')
  const partitionData = [{ index: place.partition, records: builder.build(batch) }]
  const request = {
    acks,
    transactionalId: transactionalId ?? null,
    timeoutMs: 30_000,
    topicData: [{ name: place.topic, topicId: place.topicId, partitionData }],
  }
  const version = pick(transactionalId === undefined ? [7, 9, 13] : [7, 9])
  const replicated = (first: number): Promise<boolean> =>
    eventually(
      setting,
      'replication',
      async () => (await offsetAt(caller, place, 'end')) >= first + count,
    )
  for (const isDuplicate of isRepeated ? [false, true] : [false]) {
    const from = now()
    let first: number
    if (acks === 0) {
      first = await offsetAt(caller, place, 'end')
      const connection = await eventually(setting, 'the leader', () => caller.connection(place))
      connection.send(produceApi, version, request)
    } else {
      const { response } = await caller.call(place, produceApi, version, request)
      first = Number(response.responses[0]?.partitionResponses[0]?.baseOffset)
    }
    if (acks !== -1) await replicated(first)
    for (const offset of range(first, first + count - 1))
      account.must(
        { from, to: now() },
        {
          kind: 'written',
          client,
          ...place,
          offset,
          transactionalId,
          isDuplicate,
          error: undefined,
        },
      )
  }
}

export async function writeIdempotently(caller: Caller, place: Place): Promise<void> {
  const { response } = await caller.call('any', initProducerIdApi, 2, {
    transactionalId: null,
    transactionTimeoutMs: 0,
  })
  const batch = {
    producerId: Number(response.producerId),
    producerEpoch: response.producerEpoch,
    baseSequence: 0,
  }
  await write(caller, place, { batch, isRepeated: caller.setting.pick([true, false]) })
}

/** A transaction with records, and with an offset if there is a `group`. `meanwhile` runs while it is open. */
export async function transact(
  caller: Caller,
  place: Place,
  group: Group | undefined,
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  const { setting, client } = caller
  const { account, now, pick } = setting
  const ending = pick(['commit', 'commit', 'abort', 'timeout', 'new-producer'])
  const transactionalId = `${place.topic}-writer`
  const coordinator = { key: transactionalId, keyType: 1 }
  const timeoutMs = ending === 'timeout' ? 4_000 : 50_000
  const init = { transactionalId, transactionTimeoutMs: timeoutMs }
  const { response } = await caller.call(coordinator, initProducerIdApi, 2, init)
  const own = {
    transactionalId,
    producerId: Number(response.producerId),
    producerEpoch: response.producerEpoch,
  }
  const begun = await caller.call(coordinator, addPartitionsToTxnApi, 3, {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: own.producerId,
    v3AndBelowProducerEpoch: own.producerEpoch,
    v3AndBelowTopics: [{ name: place.topic, partitions: [place.partition] }],
  })
  await write(caller, place, {
    transactionalId,
    batch: { ...own, baseSequence: 0, transactional: true },
  })
  const isCommitted = ending === 'commit'
  if (group !== undefined) {
    const offset = await offsetAt(caller, place, 'end')
    const topics = [
      {
        name: place.topic,
        partitions: [
          { partitionIndex: place.partition, committedOffset: offset, committedMetadata: null },
        ],
      },
    ]
    await caller.call(coordinator, addOffsetsToTxnApi, 2, { ...own, groupId: group.name })
    const answer = await caller.call(group.coordinator, txnOffsetCommitApi, 2, {
      ...own,
      groupId: group.name,
      topics,
    })
    account.must(answer, {
      kind: 'committed',
      client,
      group: group.name,
      ...place,
      offset,
      transactionalId,
      previousOffset: undefined,
    })
    if (isCommitted) group.noteCommit(place, offset)
  }
  await meanwhile()
  const from = ending === 'timeout' ? begun.from + timeoutMs : now()
  const cause = isCommitted || ending === 'abort' ? 'request' : ending
  if (cause === 'request')
    await caller.call(coordinator, endTxnApi, 3, { ...own, committed: isCommitted })
  if (cause === 'new-producer') await caller.call(coordinator, initProducerIdApi, 2, init)
  await eventually(setting, 'the end of a transaction', async () => {
    const { response } = await caller.call(coordinator, describeTransactionsApi, 0, {
      transactionalIds: [transactionalId],
    })
    return /Complete|Empty/.test(response.transactionStates[0]?.transactionState ?? '')
  })
  account.must(
    { from, to: now() },
    { kind: 'transaction-ended', client, transactionalId, isCommitted, cause, timeoutMs },
  )
  if (cause !== 'request')
    await caller.refused(
      coordinator,
      endTxnApi,
      3,
      { ...own, committed: true },
      /PRODUCER|INVALID_TXN_STATE/,
    )
}

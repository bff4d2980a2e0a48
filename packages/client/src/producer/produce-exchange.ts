// Builds one Produce request from batches, and splits its answer into a verdict for each. Topics are identified by
// name up to version 12, by id from 13 on.

import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { ProduceRequestInput, ProduceResponse } from '@actorlog/protocol/client'
import { placeOf } from '../consumer/assigned.ts'
import { ActorlogError } from '../errors.ts'
import type { ClusterView, LeaderHint } from '../wire/cluster-view.ts'
import type { OutgoingBatch } from './outgoing-batch.ts'

const firstVersionWithIds = 13

/** A broker's answer for one batch. */
export interface Verdict {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly baseOffset: number
  readonly logAppendTimeMs: number
  readonly currentLeader: LeaderHint
  /** The error for one record, if only some records of the batch were invalid. */
  errorOfRecord(index: number, whole: ActorlogError): ActorlogError
}

/** Topic ids by name at the time of the request; its answer refers to these. */
export type TopicIds = ReadonlyMap<string, Uuid>

/** The topic ids of these batches; undefined unless every topic has one. */
export function topicIdsOf(
  batches: readonly Pick<OutgoingBatch, 'topic'>[],
  view: ClusterView,
): TopicIds | undefined {
  const ids = new Map<string, Uuid>()
  for (const { topic } of batches) {
    const known = view.topic(topic)
    if (known?.hasId !== true) return undefined
    ids.set(topic, known.id)
  }
  return ids
}

/** The Produce request for these batches, at most one per partition. */
export function produceRequest(
  batches: readonly Pick<OutgoingBatch, 'topic' | 'partition' | 'bytes'>[],
  ids: TopicIds | undefined,
  options: {
    readonly acks: number
    readonly version: number
    readonly timeoutMs: number
    readonly transactionalId?: string | null
  },
): ProduceRequestInput {
  const byTopic = Map.groupBy(batches, (batch) => batch.topic)
  return {
    transactionalId: options.transactionalId ?? null,
    acks: options.acks,
    timeoutMs: options.timeoutMs,
    topicData: [...byTopic].map(([topic, its]) => ({
      ...(options.version < firstVersionWithIds
        ? { name: topic }
        : { topicId: ids?.get(topic) ?? ZERO_UUID }),
      partitionData: its.map((batch) => ({ index: batch.partition, records: batch.bytes })),
    })),
  }
}

/** Each batch with its verdict; a batch missing from the answer failed for an unknown reason. */
export function* verdictsOf<Batch extends Pick<OutgoingBatch, 'topic' | 'partition'>>(
  batches: readonly Batch[],
  answer: ProduceResponse,
  ids: TopicIds | undefined,
): Generator<[Batch, Verdict]> {
  const left = new Set(batches)
  const names = new Map(Array.from(ids ?? [], ([name, id]) => [id, name]))
  const byPlace = new Map(batches.map((batch) => [placeOf(batch), batch]))
  for (const topic of answer.responses) {
    const name = topic.name || (names.get(topic.topicId) ?? '')
    for (const each of topic.partitionResponses) {
      const batch = byPlace.get(placeOf({ topic: name, partition: each.index }))
      if (batch === undefined || !left.delete(batch)) continue
      const atFault = new Map(
        each.recordErrors.map((error) => [error.batchIndex, error.batchIndexErrorMessage]),
      )
      yield [
        batch,
        {
          ...each,
          errorOfRecord: (index, whole) => {
            if (atFault.size === 0) return whole
            const message = atFault.get(index)
            return inCompany(whole, message ?? undefined, atFault.has(index))
          },
        },
      ]
    }
  }
  for (const batch of left) yield [batch, forgotten]
}

const forgotten: Verdict = {
  errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
  errorMessage: 'the response does not include this partition',
  baseOffset: -1,
  logAppendTimeMs: -1,
  currentLeader: { leaderId: -1, leaderEpoch: -1 },
  errorOfRecord: (_index, whole) => whole,
}

function inCompany(
  whole: ActorlogError,
  message: string | undefined,
  isAtFault: boolean,
): ActorlogError {
  const detail = {
    ...(whole.errno === undefined ? {} : { errno: whole.errno }),
    ...(whole.topic === undefined ? {} : { topic: whole.topic }),
    ...(whole.partition === undefined ? {} : { partition: whole.partition }),
  }
  if (isAtFault) return new ActorlogError(whole.code, message ?? whole.message, detail)
  return new ActorlogError(
    whole.code,
    'not written, because another record of its batch was rejected',
    { ...detail, retriable: true, hint: 'send this record again' },
  )
}

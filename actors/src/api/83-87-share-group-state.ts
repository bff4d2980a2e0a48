// InitializeShareGroupState, ReadShareGroupState, WriteShareGroupState, DeleteShareGroupState and
// ReadShareGroupStateSummary: what brokers ask of the share coordinators. All five have one form, and each partition is
// decided on its own. Version notes: v1 of Write and Summary the count of finished records, for the lag (KIP-1226).
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import {
  deleteShareGroupStateApi,
  initializeShareGroupStateApi,
  readShareGroupStateApi,
  readShareGroupStateSummaryApi,
  writeShareGroupStateApi,
} from '@actorlog/protocol/client'
import {
  type SharePartitionKey,
  type StateCall,
  type StateResult,
  stateResult,
} from '@actorlog/share-groups'
import { shareCoordinatorOf } from '../coordinators/share-view.ts'
import { SHARE_STATE_TOPIC } from '../protocols/share-protocols.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, askAll, handler, type Outcome, type RoomAsk, roomAsk } from './api.ts'

interface StateRequest<Partition> {
  readonly groupId: string
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly Partition[] }[]
}

/** Each API's response has some of these fields. */
interface StateResponse {
  readonly results: readonly {
    readonly topicId: Uuid
    readonly partitions: readonly (StateResult & { readonly partition: number })[]
  }[]
}

export const initializeShareGroupStateHandler: ApiHandler = handler({
  api: initializeShareGroupStateApi,
  scatter: (request, view) =>
    askCoordinators(request, view, (it) => ({ api: 'initialize', ...it })),
})

export const readShareGroupStateHandler: ApiHandler = handler({
  api: readShareGroupStateApi,
  scatter: (request, view) => askCoordinators(request, view, (it) => ({ api: 'read', ...it })),
})

export const writeShareGroupStateHandler: ApiHandler = handler({
  api: writeShareGroupStateApi,
  scatter: (request, view) => askCoordinators(request, view, (it) => ({ api: 'write', ...it })),
})

export const deleteShareGroupStateHandler: ApiHandler = handler({
  api: deleteShareGroupStateApi,
  scatter: (request, view) => askCoordinators(request, view, (it) => ({ api: 'delete', ...it })),
})

export const readShareGroupStateSummaryHandler: ApiHandler = handler({
  api: readShareGroupStateSummaryApi,
  scatter: (request, view) => askCoordinators(request, view, (it) => ({ api: 'summary', ...it })),
})

function askCoordinators<Partition extends { readonly partition: number }>(
  { groupId, topics }: StateRequest<Partition>,
  view: BrokerView,
  callOf: (partition: Partition & SharePartitionKey) => StateCall,
): Outcome<StateResponse> {
  // Kafka has no error for these.
  if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0))
    return { answer: { results: [] } }
  const asks: RoomAsk<{ readonly result: StateResult }>[] = []
  const planned = topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map((it) => {
      const call = callOf({ groupId, topicId, ...it })
      const found = shareCoordinatorOf(view, call)
      const coordinator = found && view.coordinator(SHARE_STATE_TOPIC, found.index)
      const at =
        coordinator === undefined
          ? -1
          : asks.push(roomAsk(coordinator, { type: 'stateCall', call })) - 1
      return { partition: it.partition, at }
    }),
  }))
  return askAll(asks, (replies) => {
    const results = planned.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition, at }) => {
        const errorCode = at < 0 ? errorCodes.NOT_COORDINATOR : errorCodes.COORDINATOR_NOT_AVAILABLE
        return { partition, ...(replies[at]?.result ?? stateResult(errorCode)) }
      }),
    }))
    return { answer: { results } }
  })
}

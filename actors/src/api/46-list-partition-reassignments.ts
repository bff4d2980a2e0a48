// ListPartitionReassignments, asked of the controller, so that a reassignment that has just begun is in the list.
// Kafka ignores the request's timeout, and some clients send 0.
import { listPartitionReassignmentsApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askController } from './controller-ask.ts'

export const listPartitionReassignmentsHandler: ApiHandler = handler({
  api: listPartitionReassignmentsApi,
  scatter: (request, view) =>
    askController(view, {
      api: 'listPartitionReassignments',
      body: request,
      decided: (body) => body,
      undecided: (reason) => ({ throttleTimeMs: 0, ...reason, topics: [] }),
    }),
})

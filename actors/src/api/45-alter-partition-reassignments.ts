// AlterPartitionReassignments, decided by the controller: partitions move to other brokers. Version notes: v1 may
// refuse another number of replicas (KIP-860).
import { alterPartitionReassignmentsApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askController } from './controller-ask.ts'

export const alterPartitionReassignmentsHandler: ApiHandler = handler({
  api: alterPartitionReassignmentsApi,
  scatter: (request, view) =>
    askController(view, {
      api: 'alterPartitionReassignments',
      body: request,
      timeoutMs: request.timeoutMs,
      decided: (body) => body,
      undecided: (reason) => {
        const { allowReplicationFactorChange } = request
        return { throttleTimeMs: 0, allowReplicationFactorChange, ...reason, responses: [] }
      },
    }),
})

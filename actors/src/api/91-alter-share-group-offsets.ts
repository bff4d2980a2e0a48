// AlterShareGroupOffsets: sets the start offsets of a share group without members.
import { alterShareGroupOffsetsApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askShareGroup } from './share-groups.ts'

export const alterShareGroupOffsetsHandler: ApiHandler = handler({
  api: alterShareGroupOffsetsApi,
  scatter: (request, view, caller) =>
    askShareGroup({ api: 'alterShareGroupOffsets', request }, view, caller, (error) => {
      return { throttleTimeMs: 0, ...error, responses: [] }
    }),
})

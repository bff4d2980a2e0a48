// DeleteShareGroupOffsets: a share group without members forgets topics.
import { deleteShareGroupOffsetsApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askShareGroup } from './share-groups.ts'

export const deleteShareGroupOffsetsHandler: ApiHandler = handler({
  api: deleteShareGroupOffsetsApi,
  scatter: (request, view, caller) =>
    askShareGroup({ api: 'deleteShareGroupOffsets', request }, view, caller, (error) => {
      return { throttleTimeMs: 0, ...error, responses: [] }
    }),
})

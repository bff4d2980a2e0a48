// DeleteAcls, decided by the controller. Without an authorizer each filter is refused.
import type { DeleteAclsResponseInput } from '@actorlog/protocol/client'
import { deleteAclsApi } from '@actorlog/protocol/client'
import { NO_AUTHORIZER } from './access-control.ts'
import { type ApiHandler, handler } from './api.ts'
import { askController, type Undecided } from './controller-ask.ts'

export const deleteAclsHandler: ApiHandler = handler({
  api: deleteAclsApi,
  scatter(body, view) {
    const undecided = (reason: Undecided): DeleteAclsResponseInput => ({
      throttleTimeMs: 0,
      filterResults: body.filters.map(() => ({ ...reason, matchingAcls: [] })),
    })
    if (view.access.authorizer(view) === undefined) return { answer: undecided(NO_AUTHORIZER) }
    return askController<'deleteAcls', DeleteAclsResponseInput>(view, {
      api: 'deleteAcls',
      body,
      decided: (response) => response,
      undecided,
    })
  },
})

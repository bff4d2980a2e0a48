// CreateAcls, decided by the controller. Without an authorizer each is refused.
// Version notes: v3 resources of type user.
import { createAclsApi } from '@actorlog/protocol/client'
import { NO_AUTHORIZER } from './access-control.ts'
import { type ApiHandler, handler } from './api.ts'
import { askController, type Undecided } from './controller-ask.ts'

export const createAclsHandler: ApiHandler = handler({
  api: createAclsApi,
  scatter(body, view) {
    const undecided = (reason: Undecided) => ({
      throttleTimeMs: 0,
      results: body.creations.map(() => reason),
    })
    if (view.access.authorizer(view) === undefined) return { answer: undecided(NO_AUTHORIZER) }
    return askController(view, {
      api: 'createAcls',
      body,
      decided: (response) => response,
      undecided,
    })
  },
})

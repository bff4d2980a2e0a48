// UnregisterController, decided by the controller: removes the registration of a controller that will not come back.
import { unregisterControllerApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from '../api.ts'
import { askController } from '../controller-ask.ts'

export const unregisterControllerHandler: ApiHandler = handler({
  api: unregisterControllerApi,
  scatter: (request, view) =>
    askController(view, {
      api: 'unregisterController',
      body: request,
      decided: (body) => body,
      undecided: (reason) => ({ throttleTimeMs: 0, ...reason }),
    }),
})

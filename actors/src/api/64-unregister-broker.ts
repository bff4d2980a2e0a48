// UnregisterBroker, decided by the controller: removes a broker that will not come back.
import { unregisterBrokerApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askController } from './controller-ask.ts'

export const unregisterBrokerHandler: ApiHandler = handler({
  api: unregisterBrokerApi,
  scatter: (request, view) =>
    askController(view, {
      api: 'unregisterBroker',
      body: request,
      decided: (body) => body,
      undecided: (reason) => ({ throttleTimeMs: 0, ...reason }),
    }),
})

// AlterClientQuotas, decided by the controller. No version changed anything but its encoding.
import { alterClientQuotasApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askController } from './controller-ask.ts'

export const alterClientQuotasHandler: ApiHandler = handler({
  api: alterClientQuotasApi,
  scatter: (request, view) =>
    askController(view, {
      api: 'alterClientQuotas',
      body: request,
      decided: (body) => body,
      undecided: (reason) => ({
        throttleTimeMs: 0,
        entries: request.entries.map(({ entity }) => ({ entity, ...reason })),
      }),
    }),
})

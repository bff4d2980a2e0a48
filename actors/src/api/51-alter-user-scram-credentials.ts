// AlterUserScramCredentials, decided by the controller. One version.
import { alterUserScramCredentialsApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askController } from './controller-ask.ts'

export const alterUserScramCredentialsHandler: ApiHandler = handler({
  api: alterUserScramCredentialsApi,
  scatter: (request, view) =>
    askController(view, {
      api: 'alterUserScramCredentials',
      body: request,
      decided: (body) => body,
      undecided: (reason) => {
        const users = new Set([...request.deletions, ...request.upsertions].map(({ name }) => name))
        return { throttleTimeMs: 0, results: Array.from(users, (user) => ({ user, ...reason })) }
      },
    }),
})

// DescribeUserScramCredentials: the mechanisms and iterations of users, never their salts or keys. One version.
import { scramCredentialOf, scramCredentialsOf } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { describeUserScramCredentialsApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'

const MECHANISMS = [1, 2]

export const describeUserScramCredentialsHandler: ApiHandler = handler({
  api: describeUserScramCredentialsApi,
  scatter({ users }, { image }) {
    const isAll = users === null || users.length === 0
    const times = new Map<string, number>()
    for (const { name } of isAll ? scramCredentialsOf(image) : users)
      times.set(name, (times.get(name) ?? 0) + 1)
    const results = Array.from(times, ([user, count]) => {
      const failed = (errorCode: number, text: string) => ({
        user,
        errorCode,
        errorMessage: `${text}: ${user}`,
        credentialInfos: [],
      })
      if (!isAll && count > 1)
        return failed(
          errorCodes.DUPLICATE_RESOURCE,
          'Cannot describe SCRAM credentials for the same user twice in a single request',
        )
      const credentialInfos = MECHANISMS.flatMap((mechanism) => {
        const credential = scramCredentialOf(image, mechanism, user)
        return credential === undefined ? [] : [{ mechanism, iterations: credential.iterations }]
      })
      if (credentialInfos.length === 0)
        return failed(
          errorCodes.RESOURCE_NOT_FOUND,
          'Attempt to describe a user credential that does not exist',
        )
      return { user, errorCode: errorCodes.NONE, errorMessage: '', credentialInfos }
    })
    return { answer: { throttleTimeMs: 0, errorCode: errorCodes.NONE, errorMessage: '', results } }
  },
})

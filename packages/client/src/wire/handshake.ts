// The first exchange on a connection: which API versions does this broker support? A broker that does not know our
// version of the question answers in version 0 with its own range, and is asked again.

import { Reader } from '@actorlog/bytes'
import { type Api, errorCodes } from '@actorlog/protocol'
import {
  type ApiVersionsRequestInput,
  type ApiVersionsResponse,
  apiVersionsApi,
} from '@actorlog/protocol/client'
import type { Connection } from './connection.ts'
import { refused } from './refused.ts'
import { ApiVersions } from './versions.ts'

/** What ApiVersions says about this client, from version 3 on. */
export const clientSoftware = {
  clientSoftwareName: 'actorlog',
  clientSoftwareVersion: '0.11.0',
} as const
const unsupportedVersion = errorCodes.UNSUPPORTED_VERSION

/** ApiVersions, extended to decode a version 0 error in answer to a newer request. */
const lenient: Api<unknown, ApiVersionsRequestInput, ApiVersionsResponse, never> = {
  ...apiVersionsApi,
  response: {
    ...apiVersionsApi.response,
    decode: (reader, version) => {
      const bytes = reader.view(reader.remaining)
      const isRefusal = bytes.length >= 2 && new Reader(bytes).int16() === unsupportedVersion
      return apiVersionsApi.response.decode(new Reader(bytes), isRefusal ? 0 : version)
    },
  },
}

/** Negotiates the API versions of a connection. */
export async function agree(
  connection: Connection,
  timeoutMs: number,
  clientSoftwareName: string = clientSoftware.clientSoftwareName,
): Promise<ApiVersions> {
  const ask = (version: number): Promise<ApiVersionsResponse> => {
    const request = version >= 3 ? { ...clientSoftware, clientSoftwareName } : {}
    return connection.exchange(lenient, version, request, { timeoutMs })
  }
  let answer = await ask(apiVersionsApi.latestStable)
  if (answer.errorCode === unsupportedVersion) {
    const own = answer.apiKeys.find((range) => range.apiKey === apiVersionsApi.key)
    answer = await ask(own?.maxVersion ?? 0)
  }
  if (answer.errorCode !== 0) throw refused(answer.errorCode, {})
  return new ApiVersions(
    answer.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, minVersion, maxVersion]),
  )
}

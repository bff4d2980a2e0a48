// Every request of every API can be failed as a whole. test/compatibility/authorization compares these with Kafka's.
import { Reader } from '@actorlog/bytes'
import { decodeParts, encodeParts, readResponseHeader } from '@actorlog/protocol'
import t from 'tap'
import { REQUESTS } from '../api/fixtures/requests.ts'
import { HANDLERS } from '../api/index.ts'
import { errorResponse } from './error-response.ts'

for (const { api, versions } of HANDLERS) {
  const without: number[] = []
  for (let apiVersion = versions[0]; apiVersion <= versions[1]; apiVersion++) {
    const header = { apiKey: api.key, apiVersion, correlationId: 1, clientId: null }
    const samples = REQUESTS[api.name]?.(apiVersion) ?? []
    const texts = samples
      .filter((it) => !('acks' in it && it.acks === 0))
      .map((sample) => {
        const parts = encodeParts<unknown, unknown>(api.request, sample, apiVersion)
        const request = decodeParts(api.request, parts, apiVersion)
        const reader = new Reader(
          Buffer.concat(errorResponse(api, header, request, 34)).subarray(4),
        )
        readResponseHeader(reader, api.responseHeaderVersion(apiVersion))
        return JSON.stringify(api.response.decode(reader, apiVersion))
      })
    if (!texts.some((text) => /rrorCode":34/.test(text))) without.push(apiVersion)
  }
  // Those versions have no place for an error.
  t.same(without, api.name === 'DescribeLogDirs' ? [1, 2] : [], api.name)
}

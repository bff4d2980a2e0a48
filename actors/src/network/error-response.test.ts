// A client sees the error of a refusal, in every API and version.
// test/compatibility/authorization compares the responses with Kafka's.
import { Reader } from '@actorlog/bytes'
import { decodeParts, encodeParts, errorResponse, readResponseHeader } from '@actorlog/protocol'
import t from 'tap'
import { REQUESTS } from '../api/fixtures/requests.ts'
import { HANDLERS } from '../api/index.ts'

const ERROR = 29
const NAME = /^(name|topic|topicName|groupId|key|transactionalId|user|resourceName)$/
const INDEX = /^(partition|partitionIndex|partitionId|index)$/

function leavesOf(value: unknown, path: string[] = []): { path: string[]; value: unknown }[] {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value))
    return [{ path, value }]
  return Object.entries(value).flatMap(([key, each]) => leavesOf(each, [...path, key]))
}

/** Why a client would take the response, or a part of it, for a success. */
function whyUnseen(request: unknown, response: unknown): string | undefined {
  const leaves = leavesOf(response)
  const codes = leaves.filter(({ path }) =>
    /^(errorCode|partitionErrorCode)$/.test(`${path.at(-1)}`),
  )
  if (!codes.some(({ value }) => value === ERROR)) return 'no error'
  if (codes.some(({ path, value }) => path.length > 1 && value !== ERROR)) return 'an entry is fine'
  const asked = leavesOf(request).map(({ value }) => value)
  const stray = leaves.find(
    ({ path, value }) =>
      [NAME, INDEX].some((it) => it.test(`${path.at(-1)}`)) && value && !asked.includes(value),
  )
  return stray && `${stray.path.join('.')} was not asked for`
}

for (const { api, versions } of HANDLERS) {
  const wrong: string[] = []
  const without: number[] = []
  for (let apiVersion = versions[0]; apiVersion <= versions[1]; apiVersion++) {
    const header = { apiKey: api.key, apiVersion, correlationId: 1, clientId: null }
    const seen = new Set<string>()
    for (const sample of REQUESTS[api.name]?.(apiVersion) ?? [])
      for (const scope of ['request', 'entries'] as const) {
        const parts = encodeParts<unknown, unknown>(api.request, sample, apiVersion)
        const request = decodeParts(api.request, parts, apiVersion)
        const frame = errorResponse(api, header, request, ERROR, scope)
        // Without a response, the connection is closed.
        if (frame.length === 0) continue
        const reader = new Reader(Buffer.concat(frame).subarray(4))
        readResponseHeader(reader, api.responseHeaderVersion(apiVersion))
        const why = whyUnseen(request, api.response.decode(reader, apiVersion))
        if (why === undefined) seen.add(scope)
        // Before a login, Kafka answers an empty list with an empty list, and then closes the connection.
        else if (scope === 'entries' || why !== 'no error') wrong.push(`v${apiVersion}: ${why}`)
      }
    if (seen.size < 2) without.push(apiVersion)
  }
  // Those versions have no place for an error.
  t.same(
    { wrong, without },
    { wrong: [], without: api.name === 'DescribeLogDirs' ? [1, 2] : [] },
    api.name,
  )
}

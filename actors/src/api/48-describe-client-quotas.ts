// DescribeClientQuotas: the quotas of the entities that a filter selects, from this broker's image.
import { clientQuotasOf, entityKey, orderedEntity } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { DescribeClientQuotasRequest } from '@actorlog/protocol/client'
import { describeClientQuotasApi } from '@actorlog/protocol/client'
import type { ClientQuotaRecord } from '@actorlog/protocol/metadata'
import { type ApiHandler, handler } from './api.ts'

const MatchType = { exact: 0, default: 1, any: 2 } as const

type Entity = ClientQuotaRecord['entity']

export const describeClientQuotasHandler: ApiHandler = handler({
  api: describeClientQuotasApi,
  scatter(request, view) {
    const error = filterError(request)
    if (error !== undefined) return { answer: { throttleTimeMs: 0, ...error, entries: null } }
    const byEntity = new Map<
      string,
      { readonly entity: Entity; readonly values: ClientQuotaRecord[] }
    >()
    for (const quota of clientQuotasOf(view.image)) {
      const entity = orderedEntity(quota.entity)
      if (!matches(request, entity)) continue
      const entry = byEntity.get(entityKey(entity)) ?? { entity, values: [] }
      entry.values.push(quota)
      byEntity.set(entityKey(entity), entry)
    }
    const entries = [...byEntity.values()]
    return { answer: { throttleTimeMs: 0, errorCode: errorCodes.NONE, errorMessage: '', entries } }
  },
})

function matches({ components, strict }: DescribeClientQuotasRequest, entity: Entity): boolean {
  if (strict && entity.length !== components.length) return false
  return components.every(({ entityType, matchType, match }) => {
    const part = entity.find((it) => it.entityType === entityType)
    return part !== undefined && (matchType === MatchType.any || part.entityName === match)
  })
}

function filterError({
  components,
}: DescribeClientQuotasRequest):
  | { readonly errorCode: number; readonly errorMessage: string }
  | undefined {
  const invalid = (errorMessage: string) => ({
    errorCode: errorCodes.INVALID_REQUEST,
    errorMessage,
  })
  const types = new Set<string>()
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') return invalid('Invalid empty entity type.')
    if (types.has(entityType))
      return invalid(`Entity type ${entityType} cannot appear more than once in the filter.`)
    types.add(entityType)
    if (!['user', 'client-id', 'ip'].includes(entityType))
      return {
        errorCode: errorCodes.UNSUPPORTED_VERSION,
        errorMessage: `Unsupported entity type ${entityType}`,
      }
    if (matchType < MatchType.exact || matchType > MatchType.any)
      return invalid(`Unknown match type ${matchType}`)
    if ((matchType === MatchType.exact) === (match === null))
      return invalid('An exact match needs a name, and the other types of match take none.')
  }
  if (!types.has('ip') || types.size === 1) return undefined
  return invalid(
    'Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.',
  )
}

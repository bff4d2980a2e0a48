// Admin calls for client quotas (KIP-546).

import { alterClientQuotasApi, describeClientQuotasApi } from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import { expectNone } from '../wire/refused.ts'
import type { Calls } from './calls.ts'
import type { Quota, QuotaEntity } from './security-admin.ts'

const entityTypes: ReadonlyMap<string, string> = new Map([
  ['user', 'user'],
  ['clientId', 'client-id'],
  ['ip', 'ip'],
])
const matchTypes = { exact: 0, default: 1 }

export async function listQuotas(calls: Calls, entity: QuotaEntity): Promise<Quota[]> {
  const components = partsOf(entity).map(({ entityType, entityName: match }) => ({
    entityType,
    match,
    matchType: match === null ? matchTypes.default : matchTypes.exact,
  }))
  const answer = await calls.any(describeClientQuotasApi, () => ({ components, strict: false }))
  expectNone(answer.errorCode, {}, answer.errorMessage)
  return (answer.entries ?? []).map((entry) => ({
    entity: Object.fromEntries(
      entry.entity.map(({ entityType, entityName }) => [
        entityType === 'client-id' ? 'clientId' : entityType,
        entityName,
      ]),
    ),
    values: Object.fromEntries(entry.values.map(({ key, value }) => [key, value])),
  }))
}

export async function alterQuotas(
  calls: Calls,
  entity: QuotaEntity,
  values: Readonly<Record<string, number | null>>,
  validateOnly: boolean,
): Promise<void> {
  const ops = Object.entries(values).map(([key, value]) => ({
    key,
    value: value ?? 0,
    remove: value === null,
  }))
  const entries = [{ entity: partsOf(entity), ops }]
  const answer = await calls.controller(
    alterClientQuotasApi,
    () => ({ entries, validateOnly }),
    (it) => it.entries,
  )
  for (const { errorCode, errorMessage } of answer.entries) expectNone(errorCode, {}, errorMessage)
}

function partsOf(entity: QuotaEntity): { entityType: string; entityName: string | null }[] {
  return Object.entries(entity).flatMap(([part, entityName]) => {
    const entityType = entityTypes.get(part)
    if (entityType !== undefined)
      return entityName === undefined ? [] : [{ entityType, entityName }]
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `a quota is for a user, clientId or ip, not '${part}'`,
    )
  })
}

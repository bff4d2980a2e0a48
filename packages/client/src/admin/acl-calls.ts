// Admin calls for ACLs.

import { errorCodes } from '@actorlog/protocol'
import {
  createAclsApi,
  type DeleteAclsRequestDeleteAclsFilter,
  deleteAclsApi,
  describeAclsApi,
  metadataApi,
} from '@actorlog/protocol/client'
import { ActorlogError, invalidArgument } from '../errors.ts'
import { meantName, type OptionNames } from '../unknown-options.ts'
import { expectNone } from '../wire/refused.ts'
import type { Calls } from './calls.ts'
import type {
  Acl,
  AclFilter,
  AclOperation,
  AclResourceType,
  TopicAccess,
} from './security-admin.ts'

/** On the wire 0 is unknown, 1 is any, and these follow in order. */
const anyCode = 1
const resourceTypes: readonly AclResourceType[] = [
  'topic',
  'group',
  'cluster',
  'transactional-id',
  'delegation-token',
  'user',
]
const operations: readonly AclOperation[] = [
  'all',
  'read',
  'write',
  'create',
  'delete',
  'alter',
  'describe',
  'cluster-action',
  'describe-configs',
  'alter-configs',
  'idempotent-write',
  'create-tokens',
  'describe-tokens',
  'two-phase-commit',
]
const patterns = ['match', 'literal', 'prefixed'] as const
const permissions = ['deny', 'allow'] as const

const fieldNames: OptionNames<Acl> = {
  principal: true,
  operation: true,
  resourceType: true,
  resourceName: true,
  pattern: true,
  permission: true,
  host: true,
}

interface WireAcl {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

/** Creates ACLs; throws the first refusal after all were attempted. */
export async function createAcls(calls: Calls, acls: readonly Acl[]): Promise<void> {
  const creations = acls.map((acl) => {
    const { pattern = 'literal', permission = 'allow', host = '*', principal, resourceName } = acl
    if (!(principal && resourceName && acl.operation && acl.resourceType)) {
      throw invalidArgument('an ACL needs principal, operation, resourceType and resourceName')
    }
    const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = wireFilter({
      ...acl,
      pattern,
      permission,
    })
    return {
      resourceType: resourceTypeFilter,
      resourceName,
      resourcePatternType: patternTypeFilter,
      principal,
      host,
      operation,
      permissionType,
    }
  })
  const { results } = await calls.controller(
    createAclsApi,
    () => ({ creations }),
    (it) => it.results,
  )
  for (const { errorCode, errorMessage } of results) expectNone(errorCode, {}, errorMessage)
}

export async function listAcls(calls: Calls, filter: AclFilter): Promise<Required<Acl>[]> {
  const request = wireFilter(filter)
  const answer = await calls.any(describeAclsApi, () => request)
  expectNone(answer.errorCode, {}, answer.errorMessage)
  return answer.resources.flatMap((resource) =>
    resource.acls.map((acl) => aclOf({ ...resource, ...acl })),
  )
}

export async function deleteAcls(calls: Calls, filter: AclFilter): Promise<Required<Acl>[]> {
  const filters = [wireFilter(filter)]
  const answer = await calls.controller(
    deleteAclsApi,
    () => ({ filters }),
    (it) => it.filterResults,
  )
  const matches = answer.filterResults.flatMap(({ matchingAcls }) => matchingAcls)
  for (const { errorCode, errorMessage } of [...answer.filterResults, ...matches]) {
    expectNone(errorCode, {}, errorMessage)
  }
  return matches.map(aclOf)
}

function wireFilter(filter: AclFilter): DeleteAclsRequestDeleteAclsFilter {
  // A field that was ignored would widen the ACL, or the deletion.
  for (const name of Object.keys(filter)) {
    if (Object.hasOwn(fieldNames, name)) continue
    const meant = meantName(name, Object.keys(fieldNames))
    throw invalidArgument(
      `an ACL has no field '${name}'${meant === undefined ? '' : `; did you mean '${meant}'?`}`,
    )
  }
  return {
    resourceTypeFilter: codeOf('resourceType', resourceTypes, filter.resourceType),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: codeOf('pattern', patterns, filter.pattern),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: codeOf('operation', operations, filter.operation),
    permissionType: codeOf('permission', permissions, filter.permission),
  }
}

/** Kafka's spellings are taken too: DESCRIBE_CONFIGS, DescribeConfigs. */
function codeOf(field: string, words: readonly string[], word: string | undefined): number {
  if (word === undefined) return anyCode
  const plain = (text: string): string => String(text).toLowerCase().replace(/[-_]/g, '')
  const at = words.findIndex((each) => plain(each) === plain(word))
  if (at < 0) throw invalidArgument(`${field} must be one of ${words.join(', ')}; not '${word}'`)
  return anyCode + 1 + at
}

function wordOf<Word>(words: readonly Word[], code: number): Word {
  const word = words[code - anyCode - 1]
  if (word !== undefined) return word
  throw new ActorlogError('UNSUPPORTED_VERSION', `an ACL has the code ${code}, which is not known`)
}

function aclOf(wire: WireAcl): Required<Acl> {
  return {
    principal: wire.principal,
    permission: wordOf(permissions, wire.permissionType),
    operation: wordOf(operations, wire.operation),
    resourceType: wordOf(resourceTypes, wire.resourceType),
    resourceName: wire.resourceName,
    pattern: wordOf(patterns, wire.patternType) === 'prefixed' ? 'prefixed' : 'literal',
    host: wire.host,
  }
}

export async function describeTopicAccess(
  calls: Calls,
  names: readonly string[],
): Promise<TopicAccess[]> {
  if (names.length === 0) return []
  const answer = await calls.any(metadataApi, () => ({
    topics: names.map((name) => ({ name })),
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
  }))
  const absent: readonly number[] = [
    errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    errorCodes.TOPIC_AUTHORIZATION_FAILED,
    errorCodes.INVALID_TOPIC_EXCEPTION,
  ]
  return answer.topics.map(({ name, topicId, errorCode, topicAuthorizedOperations: bits }) => ({
    name: name ?? '',
    id: absent.includes(errorCode) ? undefined : topicId,
    operations: operations.filter((_, at) => (bits >> (anyCode + 1 + at)) & 1),
  }))
}

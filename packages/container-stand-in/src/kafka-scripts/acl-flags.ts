// The resources and the entries that the flags of `kafka-acls` name.

import { OPERATIONS_OF, Operation, ResourceType } from '@actorlog/access'
import { CommandError, usageError } from '@actorlog/cli/command-parts'
import { codeOf } from '@actorlog/cli/script-parts'
import type { Acl, AclFilter, AclOperation, AclResourceType } from '@actorlog/client'
import type { Flags } from './flags.ts'

/** What an ACL protects. Without a pattern, it stands for the literal name and for the prefix. */
export type Resource = Pick<Acl, 'resourceType' | 'resourceName'> & Pick<AclFilter, 'pattern'>

/** An ACL without its resource. */
export type Entry = Omit<Required<Acl>, keyof Resource>

/** What is to be added to a resource, or removed from it. */
export interface Change {
  readonly resource: Resource
  readonly entries: readonly Entry[]
}

export const RESOURCE_FLAGS: Readonly<Record<string, AclResourceType>> = {
  topic: 'topic',
  group: 'group',
  'transactional-id': 'transactional-id',
  'delegation-token': 'delegation-token',
  'user-principal': 'user',
}
const CLUSTER: Resource = {
  resourceType: 'cluster',
  resourceName: 'kafka-cluster',
  pattern: 'literal',
}
/** The switches that stand for operations. */
const ROLES: Readonly<Record<string, Partial<Record<AclResourceType, AclOperation[]>>>> = {
  producer: { topic: ['write', 'describe', 'create'], 'transactional-id': ['write', 'describe'] },
  consumer: { topic: ['read', 'describe'], group: ['read'] },
  idempotent: { cluster: ['idempotent-write'] },
}

export function resourcesOf(flags: Flags): Resource[] {
  const typed = flags.one('resource-pattern-type')?.toLowerCase() ?? 'literal'
  const allowed = [
    'literal',
    'prefixed',
    ...(flags.has('add') ? [] : (['match', 'any'] as const)),
  ] as const
  const pattern = allowed.find((it) => it === typed)
  if (pattern === undefined)
    throw usageError(`--resource-pattern-type must be one of ${allowed.join(', ')}`)
  const named = Object.entries(RESOURCE_FLAGS).flatMap(([flag, resourceType]) =>
    valuesOf(flags, flag).map((resourceName) => ({
      resourceType,
      resourceName,
      ...(pattern !== 'any' && { pattern }),
    })),
  )
  // Kafka's tool passes over --cluster with any other type of pattern.
  const hasCluster = flags.has('idempotent') || (flags.has('cluster') && pattern === 'literal')
  return hasCluster ? [...named, CLUSTER] : named
}

/** For --add and --remove. */
export function changesOf(flags: Flags): Change[] {
  checkRoles(flags)
  const resources = resourcesOf(flags)
  if (resources.length === 0)
    throw usageError('a resource is required, such as --topic, --group or a literal --cluster')
  if (flags.has('add') && !flags.has('allow-principal', 'deny-principal'))
    throw usageError('--add needs --allow-principal or --deny-principal')
  const subjects = (['allow', 'deny'] as const).flatMap((permission) =>
    principalsOf(flags, `${permission}-principal`).flatMap((principal) =>
      valuesOf(flags, `${permission}-host`, '*').map((host) => ({ permission, principal, host })),
    ),
  )
  return resources.flatMap((resource) => {
    const operations = [...new Set(operationsOf(flags, resource.resourceType))]
    const entries = subjects.flatMap((it) => operations.map((operation) => ({ ...it, operation })))
    // A resource that no role needs is left out, as a removal without entries takes all of its ACLs.
    return operations.length === 0 ? [] : [{ resource, entries }]
  })
}

export function principalsOf(flags: Flags, flag: string): string[] {
  const principals = valuesOf(flags, flag)
  const wrong = principals.find((it) => !it.includes(':'))
  if (wrong === undefined) return principals
  throw new CommandError(
    `expected a string in format principalType:principalName but got ${wrong}`,
    {
      code: 'INVALID_ARGUMENT',
      exitCode: 1,
    },
  )
}

function checkRoles(flags: Flags): void {
  if (flags.has('idempotent') && !flags.has('producer'))
    throw usageError('--idempotent needs --producer')
  const role = ['producer', 'consumer'].find((it) => flags.has(it))
  if (role === undefined) return
  const excluded = ['operation', 'deny-principal', 'deny-host']
    .concat(role === 'consumer' ? ['cluster', 'transactional-id'] : [])
    .find((it) => flags.has(it))
  if (excluded !== undefined) throw usageError(`--${excluded} cannot be used with --${role}`)
  if (!flags.has('topic')) throw usageError(`--${role} needs --topic`)
  if (flags.has('consumer') && !flags.has('group')) throw usageError('--consumer needs --group')
}

function operationsOf(flags: Flags, type: AclResourceType): AclOperation[] {
  const roles = Object.entries(ROLES).filter(([flag]) => flags.has(flag))
  if (roles.length > 0) return roles.flatMap(([, needs]) => needs[type] ?? [])
  const codes = [Operation.all, ...(OPERATIONS_OF[codeOf(ResourceType, type) ?? 0] ?? [])]
  const names = Object.entries(Operation).flatMap(([name, code]) =>
    codes.includes(code) ? name : [],
  )
  return valuesOf(flags, 'operation', 'all').map((typed) => {
    const name = names.find((it) => it.toLowerCase() === typed.toLowerCase())
    if (name === undefined)
      throw usageError(`--operation for a ${type} is one of ${names.join(', ')}, not ${typed}`)
    return name.replace(/[A-Z]/g, '-$&').toLowerCase() as AclOperation
  })
}

function valuesOf(flags: Flags, flag: string, ...byDefault: string[]): string[] {
  return flags.has(flag) ? [...new Set(flags.all(flag).map((it) => it.trim()))] : byDefault
}

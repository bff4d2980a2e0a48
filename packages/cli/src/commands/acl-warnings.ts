// ACLs that a cluster stores, but that do not match what their author meant. A denial among them protects nothing.

import { isIP } from 'node:net'
import { OPERATIONS_OF, Operation, ResourceType } from '@actorlog/access'
import { ipRangeBits } from '@actorlog/bytes'
import type { Acl, Admin, CallOptions } from '@actorlog/client'
import { usageError } from '../command-error.ts'
import { codeOf } from './acl-check.ts'
import { supportsKafka44 } from './supports-kafka-4.4.ts'

const FOR_A_PREFIX = "for a prefix, leave out the '*' and add --resource-pattern-type prefixed"

/** Throws for denials that are known to be without effect. */
export async function expectEffectiveDenials(
  admin: Admin,
  acls: readonly Required<Acl>[],
  options: CallOptions,
): Promise<void> {
  const hasHostRanges =
    !acls.some(({ host }) => isRange(host)) ||
    (await supportsKafka44(admin, options).catch(() => true))
  const fault = denialFault(acls, hasHostRanges)
  if (fault !== undefined) throw usageError(`no ACL was created, as ${fault}`)
}

/**
 * Why a denial of one command, or of one entry of a file, can never match. Those combine each operation with each
 * resource, so a pair that no request checks is a fault only if there is no other.
 */
export function denialFault(
  acls: readonly Required<Acl>[],
  hasHostRanges: boolean,
): string | undefined {
  const denials = acls.filter(({ permission }) => permission === 'deny')
  const checked = denials.filter((acl) => operationFault(acl) === undefined)
  const [fault] = (checked.length > 0 ? checked : denials).flatMap((acl) =>
    faultsOf(acl, hasHostRanges),
  )
  return fault && `a denial protects nothing: ${fault}`
}

/** The warnings of ACLs that this cluster has stored. */
export async function storedAclWarnings(
  admin: Admin,
  acls: readonly Required<Acl>[],
  options?: CallOptions,
): Promise<string[]> {
  const warningsOf = (hasHostRanges: boolean): string[] =>
    acls.flatMap((acl) => aclWarnings(acl, hasHostRanges))
  if (!acls.some(({ host }) => isRange(host))) return warningsOf(false)
  // The ACLs are stored, so a failure here must not fail the command.
  return await supportsKafka44(admin, options).then(warningsOf, () => [
    ...warningsOf(true),
    'a range of hosts matches only with Kafka 4.4, and the cluster has not told its version',
  ])
}

/** A sentence for each part of the ACL that cannot match, or that has a star which is no wildcard. */
export function aclWarnings(acl: Required<Acl>, hasHostRanges = false): string[] {
  return [...faultsOf(acl, hasHostRanges), ...starWarnings(acl)]
}

function faultsOf(acl: Required<Acl>, hasHostRanges: boolean): string[] {
  return [principalFault, resourceFault, hostFault, operationFault].flatMap(
    (faultOf) => faultOf(acl, hasHostRanges) ?? [],
  )
}

/** Only a topic cannot have a star in its name. */
function starWarnings({ principal, resourceType, resourceName, pattern }: Required<Acl>): string[] {
  const warnings: string[] = []
  if (principal !== 'User:*' && principal.includes('*') && !/CN=\*\./.test(principal))
    warnings.push(`'${principal}' matches only that very name: User:* is the only wildcard`)
  if (resourceType !== 'topic' && resourceName !== '*' && resourceName.includes('*'))
    warnings.push(
      `${pattern} ${resourceType} '${resourceName}' matches only names with a '*': ${FOR_A_PREFIX}`,
    )
  return warnings
}

function isRange(host: string): boolean {
  return ipRangeBits(host) !== undefined
}

function principalFault({ principal }: Required<Acl>): string | undefined {
  const name = principal.slice(principal.indexOf(':') + 1)
  if (!principal.startsWith('User:')) {
    return `'${principal}' never matches: every client's principal begins with 'User:', as in User:${name}`
  }
  if (name === '' || name !== name.trim()) {
    return `'${principal}' never matches: the name is empty, or has a space at one end`
  }
  if (
    /^\w+=/.test(name) &&
    /[^\\], +\w+ ?=|\w = |(^|,)(E|EMAILADDRESS|SERIALNUMBER|emailAddress)=/.test(name)
  ) {
    return `'${principal}' never matches a certificate: its principal has no spaces between its parts, and attributes such as an e-mail address in hexadecimal`
  }
  return undefined
}

function resourceFault({ resourceType, resourceName, pattern }: Required<Acl>): string | undefined {
  const named = `${pattern} ${resourceType} '${resourceName}'`
  if (resourceName === '*') {
    if (pattern === 'literal') return undefined
    return `${named} never matches: '*' is a wildcard only in a literal pattern`
  }
  if (resourceType === 'topic' && resourceName.includes('*')) {
    return `${named} never matches: ${FOR_A_PREFIX}`
  }
  if (resourceType === 'topic' && !/^[\w.-]{1,249}$/.test(resourceName)) {
    return `${named} never matches: a topic's name has at most 249 letters, digits, '.', '_' and '-'`
  }
  if (resourceType === 'user' && pattern === 'literal' && !resourceName.startsWith('User:')) {
    return `${named} never matches: write User:${resourceName}`
  }
  return undefined
}

function hostFault({ host }: Required<Acl>, hasHostRanges: boolean): string | undefined {
  if (isRange(host))
    return hasHostRanges
      ? undefined
      : `host '${host}' never matches: a range needs --kafka-version 4.4`
  if (host === '*' || (isIP(host) !== 0 && host !== '0.0.0.0' && host !== '::')) return undefined
  return `host '${host}' never matches: it must be one client's IP address, or '*' for all`
}

function operationFault({ operation, resourceType }: Required<Acl>): string | undefined {
  // DeleteTopics checks this pair, although Kafka does not list it among the cluster's operations.
  if (operation === 'delete' && resourceType === 'cluster') return undefined
  const code = codeOf(Operation, operation)
  const used = OPERATIONS_OF[codeOf(ResourceType, resourceType) ?? 0]
  if (code === undefined || code === Operation.all || used?.includes(code)) return undefined
  return `${operation} on a ${resourceType} never matches: no request needs it`
}

// ACLs that a cluster stores, but that do not match what their author meant. A denial among them protects nothing.

import { isIP } from 'node:net'
import { OPERATIONS_OF, Operation, ResourceType } from '@actorlog/access'
import { ipRangeBits } from '@actorlog/bytes'
import type { Acl, Admin, CallOptions } from '@actorlog/client'
import { usageError } from '../command-error.ts'
import { codeOf } from './acl-check.ts'
import { supportsKafka44 } from './supports-kafka-4.4.ts'

/** Throws for a denial that would let in the client that it means. */
export async function expectEffectiveDenials(
  admin: Admin,
  acls: readonly Required<Acl>[],
  options: CallOptions,
): Promise<void> {
  const denials = acls.filter(({ permission }) => permission === 'deny')
  const [fault] = await storedAclWarnings(admin, denials, options)
  if (fault !== undefined)
    throw usageError(`no ACL was created, as a denial would protect nothing: ${fault}`)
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

/** A sentence for each part of the ACL that cannot match. */
export function aclWarnings(acl: Required<Acl>, hasHostRanges = false): string[] {
  return [principalWarning, resourceWarning, hostWarning, operationWarning].flatMap(
    (warningOf) => warningOf(acl, hasHostRanges) ?? [],
  )
}

function isRange(host: string): boolean {
  return ipRangeBits(host) !== undefined
}

function principalWarning({ principal }: Required<Acl>): string | undefined {
  const name = principal.slice(principal.indexOf(':') + 1)
  if (!principal.startsWith('User:')) {
    return `'${principal}' never matches: every client's principal begins with 'User:', as in User:${name}`
  }
  if (name === '' || name !== name.trim()) {
    return `'${principal}' never matches: the name is empty, or has a space at one end`
  }
  if (name !== '*' && name.includes('*') && !/CN=\*\./.test(name)) {
    return `'${principal}' matches only that very name: User:* is the only wildcard`
  }
  if (
    /^\w+=/.test(name) &&
    /[^\\], +\w+ ?=|\w = |(^|,)(E|EMAILADDRESS|SERIALNUMBER|emailAddress)=/.test(name)
  ) {
    return `'${principal}' never matches a certificate: its principal has no spaces between its parts, and attributes such as an e-mail address in hexadecimal`
  }
  return undefined
}

function resourceWarning({
  resourceType,
  resourceName,
  pattern,
}: Required<Acl>): string | undefined {
  const named = `${pattern} ${resourceType} '${resourceName}'`
  if (resourceName === '*') {
    if (pattern === 'literal') return undefined
    return `${named} never matches: '*' is a wildcard only in a literal pattern`
  }
  if (resourceName.includes('*')) {
    const effect = resourceType === 'topic' ? 'never matches' : "matches only names with a '*'"
    return `${named} ${effect}: for a prefix, leave out the '*' and add --resource-pattern-type prefixed`
  }
  if (resourceType === 'topic' && !/^[\w.-]{1,249}$/.test(resourceName)) {
    return `${named} never matches: a topic's name has at most 249 letters, digits, '.', '_' and '-'`
  }
  if (resourceType === 'user' && pattern === 'literal' && !resourceName.startsWith('User:')) {
    return `${named} never matches: write User:${resourceName}`
  }
  return undefined
}

function hostWarning({ host }: Required<Acl>, hasHostRanges: boolean): string | undefined {
  if (isRange(host))
    return hasHostRanges
      ? undefined
      : `host '${host}' never matches: a range needs --kafka-version 4.4`
  if (host === '*' || (isIP(host) !== 0 && host !== '0.0.0.0' && host !== '::')) return undefined
  return `host '${host}' never matches: it must be one client's IP address, or '*' for all`
}

function operationWarning({ operation, resourceType }: Required<Acl>): string | undefined {
  const code = codeOf(Operation, operation)
  const used = OPERATIONS_OF[codeOf(ResourceType, resourceType) ?? 0]
  if (code === undefined || code === Operation.all || used?.includes(code)) return undefined
  return `${operation} on a ${resourceType} never matches: no request needs it`
}

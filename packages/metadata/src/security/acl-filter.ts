// Which ACLs a filter of DescribeAcls or DeleteAcls selects.
import type { DescribeAclsRequest } from '@actorlog/protocol/client'
import type { AccessControlEntryRecord } from '@actorlog/protocol/metadata'

/** Kafka's code for "any" in each of a filter's enumerations. */
export const ANY = 1
export const PatternType = { match: 2, literal: 3, prefixed: 4 } as const
/** The highest code of each enumeration. */
export const CODES_MAX = { resourceType: 7, patternType: 4, operation: 15, permission: 3 } as const

/** Whether a filter has a code that Kafka does not define. */
export function hasUnknownCodes(filter: DescribeAclsRequest): boolean {
  const isKnown = (code: number, max: number): boolean => code >= ANY && code <= max
  return !(
    isKnown(filter.resourceTypeFilter, CODES_MAX.resourceType) &&
    isKnown(filter.patternTypeFilter, CODES_MAX.patternType) &&
    isKnown(filter.operation, CODES_MAX.operation) &&
    isKnown(filter.permissionType, CODES_MAX.permission)
  )
}

/** Whether the filter selects the ACL. */
export function matchesAcl(filter: DescribeAclsRequest, acl: AccessControlEntryRecord): boolean {
  const fits = (wanted: number, code: number): boolean => wanted === ANY || wanted === code
  return (
    fits(filter.resourceTypeFilter, acl.resourceType) &&
    fits(filter.operation, acl.operation) &&
    fits(filter.permissionType, acl.permissionType) &&
    (filter.principalFilter ?? acl.principal) === acl.principal &&
    (filter.hostFilter ?? acl.host) === acl.host &&
    matchesPattern(filter, acl)
  )
}

function matchesPattern(
  { patternTypeFilter: type, resourceNameFilter: name }: DescribeAclsRequest,
  { patternType, resourceName }: AccessControlEntryRecord,
): boolean {
  if (type !== ANY && type !== PatternType.match && type !== patternType) return false
  if (name === null || name === resourceName) return true
  if (type !== PatternType.match) return false
  return patternType === PatternType.prefixed ? name.startsWith(resourceName) : resourceName === '*'
}

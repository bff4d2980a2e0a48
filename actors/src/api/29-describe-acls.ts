// DescribeAcls: the ACLs that a filter selects, from this broker's image. MirrorMaker and user interfaces also ask
// clusters without an authorizer, and cope with the error.
import { aclsOf, hasUnknownCodes, matchesAcl } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { describeAclsApi } from '@actorlog/protocol/client'
import type { AccessControlEntryRecord } from '@actorlog/protocol/metadata'
import { NO_AUTHORIZER } from './access-control.ts'
import { type ApiHandler, handler } from './api.ts'

type Resource = AccessControlEntryRecord & { readonly acls: AccessControlEntryRecord[] }

export const describeAclsHandler: ApiHandler = handler({
  api: describeAclsApi,
  scatter(filter, view) {
    if (view.access.authorizer(view) === undefined) {
      const errorMessage = 'No Authorizer is configured on the broker'
      return { answer: { throttleTimeMs: 0, ...NO_AUTHORIZER, errorMessage, resources: [] } }
    }
    if (hasUnknownCodes(filter)) {
      const errorCode = errorCodes.INVALID_REQUEST
      const errorMessage = 'The filter has an unknown type, operation or permission.'
      return { answer: { throttleTimeMs: 0, errorCode, errorMessage, resources: [] } }
    }
    const byPattern = new Map<string, Resource>()
    for (const acl of aclsOf(view.image).filter((it) => matchesAcl(filter, it))) {
      const key = `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`
      const resource = byPattern.get(key) ?? { ...acl, acls: [] }
      resource.acls.push(acl)
      byPattern.set(key, resource)
    }
    const resources = [...byPattern.values()]
    return {
      answer: { throttleTimeMs: 0, errorCode: errorCodes.NONE, errorMessage: '', resources },
    }
  },
})

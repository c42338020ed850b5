// Versions: 1-3.
// Behaviour: returns SECURITY_DISABLED for each filter, like Kafka without an authorizer (KIP-140).
// Added: v2 flexible; v3 resource type USER.
// Not done: an authorizer, so the result is always SECURITY_DISABLED.
import {
  deleteAclsApi,
  type DeleteAclsRequest,
  type DeleteAclsResponse,
} from '../../src/wire/messages/31-delete-acls.ts'
import type { ApiHandler } from './request-context.ts'
import { hasUnknownCode, NO_AUTHORIZER } from './shared/acl-request.ts'

export const deleteAclsHandler: ApiHandler<DeleteAclsRequest, DeleteAclsResponse> = {
  api: deleteAclsApi,
  minVersion: 1,
  maxVersion: 3,
  listeners: ['broker', 'controller'],
  handle(_context, { filters }, respond) {
    const isUnknown = filters.some((filter) => {
      const { resourceTypeFilter: resourceType, patternTypeFilter: patternType } = filter
      return hasUnknownCode({ ...filter, resourceType, patternType })
    })
    const filterResults = filters.map(() => ({ ...NO_AUTHORIZER, matchingAcls: [] }))
    respond(isUnknown ? 'close' : { filterResults })
  },
}

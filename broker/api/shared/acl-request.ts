import {
  aclCodeName,
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  type AclFilter,
} from '../../../src/base/acl.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { DeleteAclsFilter } from '../../../src/wire/messages/31-delete-acls.ts'

/** The error that Kafka returns for ACL changes when `authorizer.class.name` is not set. */
export const NO_AUTHORIZER = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  errorMessage: 'No Authorizer is configured.',
} as const

/** Converts a filter of DescribeAcls or DeleteAcls. */
export function toAclFilter(filter: DeleteAclsFilter): AclFilter {
  return {
    resourceType: filter.resourceTypeFilter,
    resourceName: filter.resourceNameFilter,
    patternType: filter.patternTypeFilter,
    principal: filter.principalFilter,
    host: filter.hostFilter,
    operation: filter.operation,
    permissionType: filter.permissionType,
  }
}

/** True if an ACL or filter contains an unknown code. Kafka then closes the connection. */
export function hasUnknownCode(acl: AclFilter): boolean {
  return [
    aclCodeName(AclResourceType, acl.resourceType),
    aclCodeName(AclPatternType, acl.patternType),
    aclCodeName(AclOperation, acl.operation),
    aclCodeName(AclPermissionType, acl.permissionType),
  ].includes('UNKNOWN')
}

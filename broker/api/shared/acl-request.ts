import {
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

/** Kafka closes the connection if a field has the code of UNKNOWN. */
export function hasUnknownCode(acl: AclFilter): boolean {
  return (
    acl.resourceType === AclResourceType.UNKNOWN ||
    acl.patternType === AclPatternType.UNKNOWN ||
    acl.operation === AclOperation.UNKNOWN ||
    acl.permissionType === AclPermissionType.UNKNOWN
  )
}

import {
  ACL_WILDCARD,
  AclOperation,
  AclPatternType,
  AclPermissionType,
  coversResource,
  impliesOperation,
  WILDCARD_PRINCIPAL,
  type AclBinding,
} from '../../src/base/acl.ts'
import { isInCidr } from '../../src/base/cidr.ts'
import { javaHostAddress } from '../../src/base/ip-address.ts'
import type { PatternAcls } from '../metadata/acls-image.ts'

/** Who sent a request, and from where. */
export interface Requester {
  readonly principal: string
  readonly client: { readonly host: string }
}

/** The ACL that decides an operation: any matching DENY, else a matching ALLOW, else null. */
export function findDecidingAcl(
  patterns: readonly PatternAcls[],
  requester: Requester,
  operation: number,
  hasCidr: boolean,
): AclBinding | null {
  let deciding: AclBinding | null = null
  for (const byPrincipal of patterns) {
    deciding = strongest(
      deciding,
      byPrincipal.get(requester.principal),
      requester,
      operation,
      hasCidr,
    )
    deciding = strongest(
      deciding,
      byPrincipal.get(WILDCARD_PRINCIPAL),
      requester,
      operation,
      hasCidr,
    )
  }
  return deciding
}

function strongest(
  earlier: AclBinding | null,
  acls: readonly AclBinding[] | undefined,
  requester: Requester,
  operation: number,
  hasCidr: boolean,
): AclBinding | null {
  if (acls === undefined || earlier?.permissionType === AclPermissionType.DENY) return earlier
  let deciding = earlier
  for (const acl of acls) {
    if (!isFromHost(acl, requester, hasCidr)) continue
    if (acl.permissionType !== AclPermissionType.DENY) {
      if (impliesOperation(acl.operation, operation)) deciding ??= acl
    } else if (namesOperation(acl, operation)) return acl
  }
  return deciding
}

/**
 * Whether the ACLs of one resource type allow the operation on at least one name (KIP-679). An
 * ALLOW counts unless a DENY covers every name that it covers.
 */
export function allowsSomeResource(
  acls: readonly AclBinding[],
  requester: Requester,
  operation: number,
  hasCidr: boolean,
): boolean {
  const own = acls.filter(
    (acl) =>
      (acl.principal === requester.principal || acl.principal === WILDCARD_PRINCIPAL) &&
      isFromHost(acl, requester, hasCidr) &&
      namesOperation(acl, operation),
  )
  const denies = own.filter(({ permissionType }) => permissionType === AclPermissionType.DENY)
  return own.some(
    (acl) =>
      acl.permissionType === AclPermissionType.ALLOW && !denies.some((deny) => hides(deny, acl)),
  )
}

function hides(deny: AclBinding, allow: AclBinding): boolean {
  if (isWildcard(deny)) return true
  if (isWildcard(allow) || !coversResource(deny, allow.resourceName)) return false
  return deny.patternType === AclPatternType.PREFIXED || allow.patternType === deny.patternType
}

function isWildcard({ patternType, resourceName }: AclBinding): boolean {
  return patternType === AclPatternType.LITERAL && resourceName === ACL_WILDCARD
}

function namesOperation(acl: AclBinding, operation: number): boolean {
  return acl.operation === operation || acl.operation === AclOperation.ALL
}

function isFromHost({ host }: AclBinding, { client }: Requester, hasCidr: boolean): boolean {
  if (hasCidr && host.includes('/')) return isInCidr(client.host, host)
  return host === ACL_WILDCARD || host === javaHostAddress(client.host)
}

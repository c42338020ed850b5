import {
  aclCodeName,
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  aclKey,
  CLUSTER_RESOURCE,
  matchesAclFilter,
  type AclBinding,
  type AclFilter,
} from '../../src/base/acl.ts'
import { parseCidr } from '../../src/base/cidr.ts'
import { isPrincipal } from '../../src/base/principal.ts'
import { randomUuid, type Uuid } from '../../src/base/uuid.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { CreateAclsResponse } from '../../src/wire/messages/30-create-acls.ts'
import type { DeleteAclsResponse } from '../../src/wire/messages/31-delete-acls.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import type { ControlContext } from './control-context.ts'
import {
  apiError,
  BATCH_TOO_LARGE,
  MAX_RECORDS_PER_BATCH,
  type ApiError,
  type ControllerResult,
} from './controller-result.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'
import { releaseOf } from '../release/release.ts'

/** Handles CreateAcls. An ACL that already exists succeeds without a new record. */
export function createAcls(
  context: ControlContext,
  acls: readonly AclBinding[],
): ControllerResult<CreateAclsResponse> {
  const { image, random } = context
  const existing = new Set([...image.acls.all()].map(aclKey))
  const records: MetadataRecord[] = []
  const results = acls.map((acl) => {
    const problem = validateAcl(acl) ?? validateHost(context, acl.host)
    if (problem !== null) return problem
    if (existing.has(aclKey(acl))) return {}
    existing.add(aclKey(acl))
    const id = randomUuid((count) => random.bytes(count))
    records.push(metadataRecord('AccessControlEntryRecord', { id, ...acl }))
    return {}
  })
  if (records.length <= MAX_RECORDS_PER_BATCH) return { records, response: { results } }
  const error = apiError(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE)
  return { records: [], response: { results: acls.map(() => error) } }
}

/** Handles DeleteAcls. Each filter lists every ACL that it matches, even if another does too. */
export function deleteAcls(
  { image }: ControlContext,
  filters: readonly AclFilter[],
): ControllerResult<DeleteAclsResponse> {
  const acls = [...image.acls.all()]
  const ids = new Set<Uuid>()
  const filterResults = filters.map((filter) => {
    const unknown = unknownFieldOf(filter)
    if (unknown !== null) {
      const part = unknown === 'resourceType' || unknown === 'patternType' ? 'pattern' : 'entry'
      return apiError(ErrorCode.INVALID_REQUEST, `Unknown ${part}Filter.`)
    }
    const matchingAcls = acls.filter((acl) => matchesAclFilter(filter, acl))
    const added = matchingAcls.filter(({ id }) => !ids.has(id))
    if (ids.size + added.length > MAX_RECORDS_PER_BATCH) {
      const message = `Cannot remove more than ${MAX_RECORDS_PER_BATCH} acls in a single delete operation.`
      return apiError(ErrorCode.INVALID_REQUEST, message)
    }
    for (const { id } of added) ids.add(id)
    return {
      errorMessage: null,
      matchingAcls: matchingAcls.map((acl) => ({ ...acl, errorMessage: null })),
    }
  })
  const records = [...ids].map((id) => metadataRecord('RemoveAccessControlEntryRecord', { id }))
  return { records, response: { filterResults } }
}

/** True if a code is allowed only in filters. Kafka then fails the entire CreateAcls request. */
export function hasFilterCode(acl: AclBinding): boolean {
  return (
    acl.resourceType === AclResourceType.ANY ||
    acl.patternType === AclPatternType.ANY ||
    acl.patternType === AclPatternType.MATCH ||
    acl.operation === AclOperation.ANY ||
    acl.permissionType === AclPermissionType.ANY
  )
}

/** The first field whose code is not in the protocol. */
function unknownFieldOf(acl: AclFilter): keyof AclFilter | null {
  if (aclCodeName(AclResourceType, acl.resourceType) === 'UNKNOWN') return 'resourceType'
  if (aclCodeName(AclPatternType, acl.patternType) === 'UNKNOWN') return 'patternType'
  if (aclCodeName(AclOperation, acl.operation) === 'UNKNOWN') return 'operation'
  return aclCodeName(AclPermissionType, acl.permissionType) === 'UNKNOWN' ? 'permissionType' : null
}

function validateAcl(acl: AclBinding): ApiError | null {
  const { resourceType, resourceName, principal } = acl
  const invalid = (message: string): ApiError => apiError(ErrorCode.INVALID_REQUEST, message)
  if (resourceType === AclResourceType.CLUSTER && resourceName !== CLUSTER_RESOURCE) {
    return invalid(`The only valid name for the CLUSTER resource is ${CLUSTER_RESOURCE}`)
  }
  if (resourceName === '') return invalid('Invalid empty resource name')
  const unknown = unknownFieldOf(acl)
  if (unknown !== null) return invalid(`Invalid ${unknown} UNKNOWN`)
  if (isPrincipal(principal)) return null
  return invalid(
    `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`,
  )
}

function validateHost({ config, image }: ControlContext, host: string): ApiError | null {
  if (!releaseOf(config).rules.hasCidrAcls) return null
  if (host === '')
    return apiError(ErrorCode.INVALID_REQUEST, 'Host pattern cannot be null or empty')
  if (!host.includes('/')) return null

  if (!hasMetadataLevel(image, MetadataLevel.CIDR_ACLS)) {
    const message = 'CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.'
    return apiError(ErrorCode.UNSUPPORTED_VERSION, message)
  }
  const range = parseCidr(host)
  if (typeof range !== 'string') return null
  return apiError(ErrorCode.INVALID_REQUEST, `Invalid CIDR notation '${host}': ${range}`)
}

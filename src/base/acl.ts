/** The protocol codes of Kafka's `ResourceType`. */
export const AclResourceType = {
  UNKNOWN: 0,
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const

/** The protocol codes of Kafka's `PatternType`. ANY and MATCH occur only in filters. */
export const AclPatternType = { UNKNOWN: 0, ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const

/** The protocol codes of Kafka's `AclOperation`. */
export const AclOperation = {
  UNKNOWN: 0,
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const

/** The protocol codes of Kafka's `AclPermissionType`. */
export const AclPermissionType = { UNKNOWN: 0, ANY: 1, DENY: 2, ALLOW: 3 } as const

/** The name of the only resource of type CLUSTER. */
export const CLUSTER_RESOURCE = 'kafka-cluster'
/** Matches every resource as a literal name, and every address as a host. */
export const ACL_WILDCARD = '*'
export const WILDCARD_PRINCIPAL = 'User:*'

/** One ACL, with protocol codes. */
export interface AclBinding {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

/** Selects ACLs. Null and the code ANY match every value. */
export interface AclFilter extends Omit<AclBinding, 'resourceName' | 'principal' | 'host'> {
  readonly resourceName: string | null
  readonly principal: string | null
  readonly host: string | null
}

/** The name of a code in one of the tables above. As in Kafka, any other code is UNKNOWN. */
export function aclCodeName<Name extends string>(
  codes: Readonly<Record<Name | 'UNKNOWN', number>>,
  code: number,
): Name | 'UNKNOWN' {
  return (Object.keys(codes) as Name[]).find((name) => codes[name] === code) ?? 'UNKNOWN'
}

/** An operation that a request can need. */
export type OperationName = Exclude<keyof typeof AclOperation, 'UNKNOWN' | 'ANY' | 'ALL'>
export type ResourceTypeName = Exclude<keyof typeof AclResourceType, 'UNKNOWN' | 'ANY'>

const CONFIGS = ['DESCRIBE_CONFIGS', 'ALTER_CONFIGS'] as const

export const SUPPORTED_OPERATIONS: Readonly<Record<ResourceTypeName, readonly OperationName[]>> = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', ...CONFIGS],
  GROUP: ['READ', 'DELETE', 'DESCRIBE', ...CONFIGS],
  CLUSTER: ['CREATE', 'ALTER', 'DESCRIBE', 'CLUSTER_ACTION', ...CONFIGS, 'IDEMPOTENT_WRITE'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE', 'TWO_PHASE_COMMIT'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
}

/** Whether allowing the operation `granted` also allows `needed`. A DENY has no such implications. */
export function impliesOperation(granted: number, needed: number): boolean {
  if (granted === needed || granted === AclOperation.ALL) return true
  if (needed === AclOperation.DESCRIBE_CONFIGS) return granted === AclOperation.ALTER_CONFIGS
  const { READ, WRITE, DELETE, ALTER, DESCRIBE } = AclOperation
  if (needed !== DESCRIBE) return false
  return granted === READ || granted === WRITE || granted === DELETE || granted === ALTER
}

export function coversResource({ patternType, resourceName }: AclBinding, name: string): boolean {
  if (patternType === AclPatternType.PREFIXED) return name.startsWith(resourceName)
  return resourceName === name || resourceName === ACL_WILDCARD
}

export function matchesAclFilter(filter: AclFilter, acl: AclBinding): boolean {
  const isMatch = filter.patternType === AclPatternType.MATCH
  const { resourceName: name } = filter
  return (
    [AclResourceType.ANY, acl.resourceType].includes(filter.resourceType) &&
    (isMatch || [AclPatternType.ANY, acl.patternType].includes(filter.patternType)) &&
    (name === null || (isMatch ? coversResource(acl, name) : name === acl.resourceName)) &&
    (filter.principal ?? acl.principal) === acl.principal &&
    (filter.host ?? acl.host) === acl.host &&
    [AclOperation.ANY, acl.operation].includes(filter.operation) &&
    [AclPermissionType.ANY, acl.permissionType].includes(filter.permissionType)
  )
}

/** Equal for ACLs with the same fields. */
export function aclKey(acl: AclBinding): string {
  const { resourceType, resourceName, patternType, principal, host, operation } = acl
  const fields = [resourceType, resourceName, patternType, principal, host, operation]
  return JSON.stringify([...fields, acl.permissionType])
}

/** For example `DENY User:bob READ on TOPIC prefix "pay" from 10.0.0.1`. */
export function formatAcl(acl: AclBinding): string {
  const permission = aclCodeName(AclPermissionType, acl.permissionType)
  const operation = aclCodeName(AclOperation, acl.operation)
  const type = aclCodeName(AclResourceType, acl.resourceType)
  const prefix = acl.patternType === AclPatternType.PREFIXED ? ' prefix' : ''
  const host = acl.host === ACL_WILDCARD ? '' : ` from ${acl.host}`
  return `${permission} ${acl.principal} ${operation} on ${type}${prefix} "${acl.resourceName}"${host}`
}

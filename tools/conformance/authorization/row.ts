import {
  ACL_WILDCARD,
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  CLUSTER_RESOURCE,
  type AclBinding,
} from '../../../src/base/acl.ts'
import type { ReleaseName } from '../../../broker/index.ts'
import type { Body, ListenerName, Step } from '../case.ts'

export type OperationName = keyof typeof AclOperation

/** An ACL for the user of a case. `{c}` in the resource name is replaced by the case number. */
export type Grant = Omit<AclBinding, 'principal'>

/** A setup request, which the super user sends by default. `$user` is the user's principal. */
export interface RowStep extends Step {
  readonly isSentByUser?: true
}

interface RowRequest {
  readonly key: number
  readonly name: string
  readonly body: Body
  /** Default: every listener that serves the API. */
  readonly listener?: ListenerName
  /** Versions to test besides the oldest and the newest. */
  readonly versions?: readonly number[]
  /** The oldest version that can express the request. */
  readonly minVersion?: number
  readonly maxVersion?: number
  /** The first release that is compared. */
  readonly since?: ReleaseName
  /** The last release that is compared. */
  readonly until?: ReleaseName
  readonly isNewestOnly?: true
  /** A topic with one partition that is created for each case. */
  readonly topic?: string
  readonly before?: readonly RowStep[]
  /** Text that is in the response only if it is allowed. For APIs that filter instead of failing. */
  readonly shows?: string
  /** Text that is never in the response. */
  readonly hides?: string
  /** Apache Kafka fails with an internal error for every user, so only Kafkette is checked. */
  readonly isBrokenInKafka?: true
}

/** A request that is sent by many users, whose ACLs are derived from `needs`. */
export interface RuleRow extends RowRequest {
  readonly needs: readonly Grant[]
  /** Another operation on the same resource that also allows the request. */
  readonly alsoAllowedBy?: OperationName
}

/** A request that is sent by one user. */
export interface FixedRow extends RowRequest {
  readonly holds: readonly Grant[]
  /** The number of authorization errors in the response. */
  readonly denials: number
}

export type Row = RuleRow | FixedRow

function grantsOn(resourceType: number): (operation: OperationName, name: string) => Grant {
  return (operation, resourceName) => ({
    resourceType,
    resourceName,
    patternType: AclPatternType.LITERAL,
    host: ACL_WILDCARD,
    operation: AclOperation[operation],
    permissionType: AclPermissionType.ALLOW,
  })
}

export const topic = grantsOn(AclResourceType.TOPIC)
export const group = grantsOn(AclResourceType.GROUP)
export const user = grantsOn(AclResourceType.USER)
export const transactionalId = grantsOn(AclResourceType.TRANSACTIONAL_ID)

export function cluster(operation: OperationName): Grant {
  return grantsOn(AclResourceType.CLUSTER)(operation, CLUSTER_RESOURCE)
}

export function denied(grant: Grant): Grant {
  return { ...grant, permissionType: AclPermissionType.DENY }
}

export function prefixed(grant: Grant): Grant {
  return { ...grant, patternType: AclPatternType.PREFIXED }
}

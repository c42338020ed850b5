import {
  AclOperation,
  AclPermissionType,
  AclResourceType,
  CLUSTER_RESOURCE,
  formatAcl,
  type AclBinding,
  type OperationName,
  type ResourceTypeName,
} from '../../src/base/acl.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { AclsImage } from '../metadata/acls-image.ts'
import { AccessAudit } from './access-audit.ts'
import { allowsSomeResource, findDecidingAcl, type Requester } from './acl-rules.ts'
import type { AuthorizerConfig } from './authorizer-config.ts'
import type { Rules } from '../release/rules.ts'

export interface AuthorizerOptions extends AuthorizerConfig {
  readonly acls: () => AclsImage
  readonly events: EventSink
}

/** The parts of a request that decide and explain its authorization. */
export interface AuthorizedRequest extends Requester {
  readonly apiName: string
  readonly clientId: string | null
}

/** The DENY that matched, or the reason why no ACL did. */
type Denial = AclBinding | 'not-loaded' | 'no-acls' | 'no-allow'

const DEFAULT_RULES = {
  'not-loaded': 'only super.users are allowed until the node has loaded the ACLs',
  'no-acls': 'the resource has no ACLs, and allow.everyone.if.no.acl.found is false',
  'no-allow': 'no ACL of the resource allows the operation for this principal and host',
} as const

/** No ACL is expected to name this topic, so it shows how unlisted topics are treated. */
const UNLISTED_TOPIC = 'hardcode'

/**
 * Decides requests as Kafka's StandardAuthorizer does (KIP-801). Super users may do anything.
 * Otherwise a matching DENY wins over a matching ALLOW, and without either the request is denied,
 * unless the resource has no ACLs and allow.everyone.if.no.acl.found is set.
 */
export class Authorizer {
  readonly audit: AccessAudit
  readonly #options: AuthorizerOptions
  #isLoaded = false

  constructor(options: AuthorizerOptions) {
    this.#options = options
    this.audit = new AccessAudit(options.events)
  }

  /** The node has applied the committed metadata log. Until then, only super users are allowed. */
  onLoaded(): void {
    this.#isLoaded = true
  }

  /** Decides without emitting events, for results that are filtered rather than rejected. */
  allows(
    requester: Requester,
    operation: OperationName,
    type: ResourceTypeName,
    name: string,
  ): boolean {
    return this.#findDenial(requester, operation, type, name) === null
  }

  /**
   * Decides an operation that the request cannot do without, and reports a denial. `onCluster` is
   * an operation on the cluster that also suffices.
   */
  authorize(
    request: AuthorizedRequest,
    operation: OperationName,
    type: ResourceTypeName,
    name: string,
    onCluster?: OperationName,
  ): boolean {
    this.audit.record(request.principal, operation, type, name)
    const denial = this.#findDenial(request, operation, type, name)
    if (denial === null) return true
    if (onCluster !== undefined && this.allows(request, onCluster, 'CLUSTER', CLUSTER_RESOURCE)) {
      return true
    }
    this.#options.events.emit('authorization.denied', {
      principal: request.principal,
      host: request.client.host,
      clientId: request.clientId ?? '',
      api: request.apiName,
      operation,
      resourceType: type,
      resource: name,
      rule: typeof denial === 'string' ? DEFAULT_RULES[denial] : formatAcl(denial),
    })
    return false
  }

  /** An idempotent producer needs WRITE on some topic, or IDEMPOTENT_WRITE (KIP-679). */
  authorizeIdempotence(request: AuthorizedRequest, rules: Rules): boolean {
    if (!rules.topicWriteAllowsIdempotence || !this.#mayWriteSomeTopic(request)) {
      return this.authorize(request, 'IDEMPOTENT_WRITE', 'CLUSTER', CLUSTER_RESOURCE)
    }
    this.audit.record(request.principal, 'IDEMPOTENT_WRITE', 'CLUSTER', CLUSTER_RESOURCE)
    return true
  }

  #mayWriteSomeTopic(requester: Requester): boolean {
    if (this.allows(requester, 'WRITE', 'TOPIC', UNLISTED_TOPIC)) return true
    const acls = [...this.#options.acls().all()]
    const ofTopics = acls.filter(({ resourceType }) => resourceType === AclResourceType.TOPIC)
    return (
      this.#isLoaded &&
      allowsSomeResource(ofTopics, requester, AclOperation.WRITE, this.#options.hasCidrAcls)
    )
  }

  #findDenial(
    requester: Requester,
    operation: OperationName,
    type: ResourceTypeName,
    name: string,
  ): Denial | null {
    const options = this.#options
    if (options.superUsers.has(requester.principal)) return null
    // A prefix of the log may lack a DENY, or contain an ALLOW that was revoked.
    if (!this.#isLoaded) return 'not-loaded'
    const patterns = options.acls().covering(AclResourceType[type], name)
    if (patterns.length === 0) return options.allowsWithoutAcls ? null : 'no-acls'
    const acl = findDecidingAcl(patterns, requester, AclOperation[operation], options.hasCidrAcls)
    if (acl === null) return 'no-allow'
    return acl.permissionType === AclPermissionType.ALLOW ? null : acl
  }
}

type Access = { principal: string; operation: string; resourceType: string; resource: string }

export interface AuthorizationEvents {
  /** The authorizer denied an operation. `rule` is the DENY that matched, or says why no ALLOW did. */
  'authorization.denied': Access & { host: string; clientId: string; api: string; rule: string }
  /** A principal needed this operation for the first time on this node, whether allowed or not. */
  'authorization.needed': Access
}

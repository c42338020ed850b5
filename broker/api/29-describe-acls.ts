// Versions: 1-3.
// Behaviour: lists the ACLs that match the filter, from this node's metadata (KIP-140).
//   Returns SECURITY_DISABLED if there is no authorizer.
// Added: v2 flexible; v3 resource type USER.
// Not done: nothing.
import { matchesAclFilter } from '../../src/base/acl.ts'
import { describeAclsApi } from '../../src/wire/messages/29-describe-acls.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { hasUnknownCode, NO_AUTHORIZER, toAclFilter } from './shared/acl-request.ts'

export const describeAclsHandler: HandlerOf<typeof describeAclsApi> = {
  api: describeAclsApi,
  minVersion: 1,
  maxVersion: 3,
  listeners: ['broker', 'controller'],
  authorization: onCluster('DESCRIBE'),
  handle({ services }, request, respond) {
    const filter = toAclFilter(request)
    if (hasUnknownCode(filter)) return respond('close')
    if (services.authorizer === null) {
      return respond({
        ...NO_AUTHORIZER,
        errorMessage: 'No Authorizer is configured on the broker',
      })
    }
    const matching = [...services.image().acls.all()].filter((acl) => matchesAclFilter(filter, acl))
    const byPattern = Map.groupBy(
      matching,
      (acl) => `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`,
    )
    respond({
      errorMessage: services.release.rules.hasEmptyAclMessages ? '' : null,
      resources: [...byPattern.values()].map((acls) => ({ ...acls[0], acls })),
    })
  },
}

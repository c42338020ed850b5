// Versions: 1-3.
// Behaviour: forwards to the controller, which removes the ACLs that match (KIP-140).
//   Returns SECURITY_DISABLED if there is no authorizer.
// Added: v2 flexible; v3 resource type USER.
// Not done: nothing.
import { deleteAclsApi } from '../../src/wire/messages/31-delete-acls.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { hasUnknownCode, NO_AUTHORIZER, toAclFilter } from './shared/acl-request.ts'
import { forwardToController } from './shared/forwarding.ts'

export const deleteAclsHandler: HandlerOf<typeof deleteAclsApi> = {
  api: deleteAclsApi,
  minVersion: 1,
  maxVersion: 3,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    const { services, listener } = context
    const filters = request.filters.map(toAclFilter)
    if (filters.some(hasUnknownCode)) return respond('close')
    if (listener === 'broker') {
      forwardToController({
        api: deleteAclsApi,
        context,
        request,
        respond,
        failure: (errorCode, errorMessage) => ({
          filterResults: filters.map(() => ({ errorCode, errorMessage })),
        }),
      })
    } else if (services.authorizer === null) {
      respond({ filterResults: filters.map(() => NO_AUTHORIZER) })
    } else services.controller.deleteAcls(filters, respond)
  },
}

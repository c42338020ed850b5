// Versions: 1-3.
// Behaviour: forwards to the controller, which stores each ACL in the metadata log (KIP-140).
//   Returns SECURITY_DISABLED if there is no authorizer.
// Added: v2 flexible; v3 resource type USER.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { createAclsApi, type CreateAclsResponse } from '../../src/wire/messages/30-create-acls.ts'
import { hasFilterCode } from '../controller/acl-changes.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf, Respond } from './request-context.ts'
import { hasUnknownCode, NO_AUTHORIZER } from './shared/acl-request.ts'
import { forwardToController } from './shared/forwarding.ts'

export const createAclsHandler: HandlerOf<typeof createAclsApi> = {
  api: createAclsApi,
  minVersion: 1,
  maxVersion: 3,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    const { services, listener } = context
    const acls = request.creations.map(({ resourcePatternType, ...fields }) => ({
      ...fields,
      patternType: resourcePatternType,
    }))
    if (acls.some(hasUnknownCode)) return respond('close')
    const failure = (errorCode: number, message: string | null) => ({
      results: acls.map(() => ({ errorCode, errorMessage: message })),
    })
    if (listener === 'broker') {
      const adapted = services.release.rules.hasEmptyAclMessages
        ? respond
        : withNullMessages(respond)
      forwardToController({ api: createAclsApi, context, request, respond: adapted, failure })
    } else if (services.authorizer === null) respond({ results: acls.map(() => NO_AUTHORIZER) })
    else if (acls.some(hasFilterCode)) {
      respond(failure(ErrorCode.UNKNOWN_SERVER_ERROR, null))
    } else services.controller.createAcls(acls, respond)
  },
}

function withNullMessages(respond: Respond<CreateAclsResponse>): Respond<CreateAclsResponse> {
  return (response) => {
    if (response === null || response === 'close') return respond(response)

    const results = response.results?.map((result) =>
      result.errorCode === ErrorCode.NONE ? { ...result, errorMessage: null } : result,
    )
    respond({ ...response, results })
  }
}

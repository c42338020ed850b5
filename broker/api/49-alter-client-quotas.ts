// Versions: 0-1 (brokers forward it to the active controller).
// Behaviour: sets and removes quotas for users, client IDs and IP addresses in the metadata log
//   (KIP-546).
// Added: v1 flexible.
// Not done: host names are checked for syntax but not resolved.
import { alterClientQuotasApi } from '../../src/wire/messages/49-alter-client-quotas.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const alterClientQuotasHandler: HandlerOf<typeof alterClientQuotasApi> = {
  api: alterClientQuotasApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER_CONFIGS')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.controller.alterClientQuotas(request, respond)
      return
    }
    forwardToController({
      api: alterClientQuotasApi,
      context,
      request,
      respond,
      failure: (errorCode, errorMessage) => ({
        entries: request.entries.map(({ entity }) => ({ errorCode, errorMessage, entity })),
      }),
    })
  },
}

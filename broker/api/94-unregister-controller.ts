// Versions: 0 (brokers forward it to the active controller).
// Behaviour: removes a controller's registration (KIP-1312).
// Added: nothing since v0.
// Not done: nothing.
import { unregisterControllerApi } from '../../src/wire/messages/94-unregister-controller.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const unregisterControllerHandler: HandlerOf<typeof unregisterControllerApi> = {
  api: unregisterControllerApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.controller.unregisterController(request, respond)
      return
    }
    forwardToController({
      api: unregisterControllerApi,
      context,
      request,
      respond,
      failure: (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    })
  },
}

// Versions: 0 (brokers forward it to the active controller).
// Behaviour: removes a broker's registration (KIP-631).
// Added: nothing since v0.
// Not done: nothing.
import { unregisterBrokerApi } from '../../src/wire/messages/64-unregister-broker.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const unregisterBrokerHandler: HandlerOf<typeof unregisterBrokerApi> = {
  api: unregisterBrokerApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.controller.unregisterBroker(request, respond)
      return
    }
    forwardToController({
      api: unregisterBrokerApi,
      context,
      request,
      respond,
      failure: (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    })
  },
}

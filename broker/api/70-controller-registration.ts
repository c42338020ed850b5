// Versions: 0.
// Behaviour: the active controller persists a controller's endpoints and supported features
//   (KIP-919).
// Added: nothing since v0.
// Not done: ZooKeeper migration (the flag is ignored).
import { controllerRegistrationApi } from '../../src/wire/messages/70-controller-registration.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const controllerRegistrationHandler: HandlerOf<typeof controllerRegistrationApi> = {
  api: controllerRegistrationApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.controller.registerController(request, respond)
  },
}

// Versions: 0-4 (controller listener).
// Behaviour: registers a broker as fenced and returns its epoch, which is the offset of its record.
//   A second live incarnation gets DUPLICATE_BROKER_REGISTRATION (KIP-631).
// Added: v2 log directories; v3 previous broker epoch (KIP-966); v4 no new fields.
// Not done: ZooKeeper migration (the v1 flag is ignored).
import { brokerRegistrationApi } from '../../src/wire/messages/62-broker-registration.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const brokerRegistrationHandler: HandlerOf<typeof brokerRegistrationApi> = {
  api: brokerRegistrationApi,
  minVersion: 0,
  maxVersion: 4,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.controller.registerBroker(request, respond)
  },
}

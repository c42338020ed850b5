// Versions: 0-2 (controller listener).
// Behaviour: extends a broker's session, fences and unfences it, and drives controlled shutdown
//   (KIP-631).
// Added: v1 offline log directories, whose replicas lose leadership and leave the ISR (KIP-858); v2
//   cordoned log directories, which get no new replicas (KIP-1066).
// Not done: nothing.
import { brokerHeartbeatApi } from '../../src/wire/messages/63-broker-heartbeat.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const brokerHeartbeatHandler: HandlerOf<typeof brokerHeartbeatApi> = {
  api: brokerHeartbeatApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.controller.heartbeat(request, respond)
  },
}

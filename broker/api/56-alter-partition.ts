// Versions: 2-3 (controller listener).
// Behaviour: the controller validates the epochs and replicas of a leader's proposed ISR, then
//   persists it (KIP-497).
// Added: v3 broker epochs of the proposed members (KIP-903).
// Not done: nothing.
import { alterPartitionApi } from '../../src/wire/messages/56-alter-partition.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const alterPartitionHandler: HandlerOf<typeof alterPartitionApi> = {
  api: alterPartitionApi,
  minVersion: 2,
  maxVersion: 3,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services, apiVersion }, request, respond) {
    services.controller.alterPartition(apiVersion, request, respond)
  },
}

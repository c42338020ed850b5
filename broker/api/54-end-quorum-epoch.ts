// Versions: 0-1 (controller listener).
// Behaviour: a resigning leader names its preferred successors, so that they can start an election
//   without waiting for a timeout (KIP-595).
// Added: v1 candidates with directory IDs (KIP-853).
// Not done: nothing.
import { endQuorumEpochApi } from '../../src/wire/messages/54-end-quorum-epoch.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const endQuorumEpochHandler: HandlerOf<typeof endQuorumEpochApi> = {
  api: endQuorumEpochApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.raft.handleEndQuorumEpoch(request, respond)
  },
}

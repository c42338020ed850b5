// Versions: 0-1 (controller listener).
// Behaviour: announces a new quorum leader and its epoch to a voter. Stale epochs are fenced
//   (KIP-595).
// Added: v1 voter IDs and leader endpoints (KIP-853).
// Not done: nothing.
import { beginQuorumEpochApi } from '../../src/wire/messages/53-begin-quorum-epoch.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const beginQuorumEpochHandler: HandlerOf<typeof beginQuorumEpochApi> = {
  api: beginQuorumEpochApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.raft.handleBeginQuorumEpoch(request, respond)
  },
}

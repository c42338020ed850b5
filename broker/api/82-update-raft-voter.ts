// Versions: 0 (controller listener).
// Behaviour: the leader stores a voter's endpoints and supported kraft.version (KIP-853). The leader
//   of a static quorum keeps them in memory, for the upgrade.
// Added: nothing since v0.
// Not done: nothing.
import { updateRaftVoterApi } from '../../src/wire/messages/82-update-raft-voter.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const updateRaftVoterHandler: HandlerOf<typeof updateRaftVoterApi> = {
  api: updateRaftVoterApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.raft.handleUpdateVoter(request, respond)
  },
}

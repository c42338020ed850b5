// Versions: 0-2 (controller listener).
// Behaviour: grants at most one vote per epoch, and only to a candidate whose log is at least as up
//   to date. The vote is persisted before the response (KIP-595).
// Added: v1 voter IDs and directory IDs (KIP-853); v2 pre-vote (KIP-996).
// Not done: nothing.
import { voteApi } from '../../src/wire/messages/52-vote.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const voteHandler: HandlerOf<typeof voteApi> = {
  api: voteApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.raft.handleVote(request, respond)
  },
}

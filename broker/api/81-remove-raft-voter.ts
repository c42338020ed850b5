// Versions: 0 (brokers forward it to the active controller).
// Behaviour: the leader removes a voter, which may be itself (KIP-853). A static
//   quorum returns UNSUPPORTED_VERSION.
// Added: nothing since v0.
// Not done: nothing.
import { removeRaftVoterApi } from '../../src/wire/messages/81-remove-raft-voter.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const removeRaftVoterHandler: HandlerOf<typeof removeRaftVoterApi> = {
  api: removeRaftVoterApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.raft.handleRemoveVoter(request, respond)
      return
    }
    forwardToController({
      api: removeRaftVoterApi,
      context,
      request,
      respond,
      failure: (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    })
  },
}

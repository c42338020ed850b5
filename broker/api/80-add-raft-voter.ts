// Versions: 0-1 (brokers forward it to the active controller).
// Behaviour: the leader adds an observer that has caught up to the voters (KIP-853). A static
//   quorum returns UNSUPPORTED_VERSION.
// Added: v1 option to respond before the change is committed.
// Not done: nothing.
import { addRaftVoterApi } from '../../src/wire/messages/80-add-raft-voter.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const addRaftVoterHandler: HandlerOf<typeof addRaftVoterApi> = {
  api: addRaftVoterApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.raft.handleAddVoter(request, respond)
      return
    }
    forwardToController({
      api: addRaftVoterApi,
      context,
      request,
      respond,
      failure: (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    })
  },
}

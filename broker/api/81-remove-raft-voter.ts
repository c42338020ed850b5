// Versions: 0 (brokers forward it to the active controller).
// Behaviour: the leader returns UNSUPPORTED_VERSION, because kraft.version is 0 and the voters are
//   static (KIP-853).
// Added: nothing since v0.
// Not done: dynamic quorums (kraft.version 1).
import { removeRaftVoterApi } from '../../src/wire/messages/81-remove-raft-voter.ts'
import { ZERO_UUID } from '../../src/base/uuid.ts'
import { rejectVoterChange } from '../controller/quorum/voter-changes.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'
import { quorumOf } from './shared/quorum-target.ts'

export const removeRaftVoterHandler: HandlerOf<typeof removeRaftVoterApi> = {
  api: removeRaftVoterApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      const { clusterId, voterId, voterDirectoryId } = request
      const isValid = voterId >= 0 && voterDirectoryId !== ZERO_UUID
      const problem = isValid ? null : "Remove voter request didn't include a valid voter"
      const change = { what: 'removing', clusterId, problem } as const
      respond(rejectVoterChange(change, quorumOf(context.services)))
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

// Versions: 0-1 (brokers forward it to the active controller).
// Behaviour: the leader returns UNSUPPORTED_VERSION, because kraft.version is 0 and the voters are
//   static (KIP-853).
// Added: v1 option to respond before the change is committed.
// Not done: dynamic quorums (kraft.version 1).
import {
  addRaftVoterApi,
  type AddRaftVoterRequest,
} from '../../src/wire/messages/80-add-raft-voter.ts'
import { ZERO_UUID } from '../../src/base/uuid.ts'
import { rejectVoterChange } from '../controller/quorum/voter-changes.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'
import { quorumOf } from './shared/quorum-target.ts'

export const addRaftVoterHandler: HandlerOf<typeof addRaftVoterApi> = {
  api: addRaftVoterApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      const { clusterId } = request
      const change = {
        what: 'adding',
        clusterId,
        problem: validateRequest(
          request,
          context.services.config.list('controller.listener.names')[0]?.toUpperCase() ?? '',
        ),
      } as const
      respond(rejectVoterChange(change, quorumOf(context.services)))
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

function validateRequest(
  { voterId, voterDirectoryId, listeners }: AddRaftVoterRequest,
  listenerName: string,
): string | null {
  if (voterId < 0 || voterDirectoryId === ZERO_UUID) {
    return "Add voter request didn't include a valid voter"
  }
  if (listeners.some(({ name }) => name === listenerName)) return null
  const endpoints = listeners.map(({ name, host, port }) => `ListenerName(${name})=${host}:${port}`)
  return (
    `Add voter request didn't include the endpoint (Endpoints(endpoints={${endpoints.join(', ')}})) ` +
    `for the default listener ListenerName(${listenerName})`
  )
}

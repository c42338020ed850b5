// Versions: 0-2 (brokers forward it to the active controller).
// Behaviour: returns the leader, epoch, high watermark and the fetch progress of each voter and
//   observer (KIP-595, KIP-836).
// Added: v1 last fetch and caught-up times; v2 directory IDs and nodes.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { describeQuorumApi } from '../../src/wire/messages/55-describe-quorum.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const describeQuorumHandler: HandlerOf<typeof describeQuorumApi> = {
  api: describeQuorumApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('DESCRIBE')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      respond(context.services.raft.describe(request, context.apiVersion))
      return
    }
    forwardToController({
      api: describeQuorumApi,
      context,
      request,
      respond,
      failure: (errorCode, errorMessage) => ({
        errorCode: errorCode === ErrorCode.NONE ? ErrorCode.UNKNOWN_SERVER_ERROR : errorCode,
        errorMessage,
      }),
    })
  },
}

// Versions: 0 (brokers forward it to the active controller).
// Behaviour: lists the reassignments in progress for some or all partitions (KIP-455).
// Added: nothing since v0.
// Not done: nothing.
import { listPartitionReassignmentsApi } from '../../src/wire/messages/46-list-partition-reassignments.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

/** Lets a request with a zero timeout succeed. */
const SHORTEST_TIMEOUT_MS = 1000

export const listPartitionReassignmentsHandler: HandlerOf<typeof listPartitionReassignmentsApi> = {
  api: listPartitionReassignmentsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('DESCRIBE')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.controller.listPartitionReassignments(request, respond)
      return
    }
    forwardToController({
      api: listPartitionReassignmentsApi,
      context,
      request,
      // Kafka's controller ignores the timeout of this request.
      timeoutMs: Math.max(request.timeoutMs, SHORTEST_TIMEOUT_MS),
      respond,
      failure: (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    })
  },
}

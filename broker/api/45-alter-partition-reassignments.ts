// Versions: 0-1 (brokers forward it to the active controller).
// Behaviour: starts a reassignment, or cancels it if the replica list is null (KIP-455). New
//   replicas are added first, and old ones are removed once all target replicas are in the ISR.
// Added: v1 option to forbid a change of replication factor (KIP-860).
// Not done: nothing.
import { alterPartitionReassignmentsApi } from '../../src/wire/messages/45-alter-partition-reassignments.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const alterPartitionReassignmentsHandler: HandlerOf<typeof alterPartitionReassignmentsApi> =
  {
    api: alterPartitionReassignmentsApi,
    minVersion: 0,
    maxVersion: 1,
    listeners: ['broker', 'controller'],
    authorization: atController(onCluster('ALTER')),
    handle(context, request, respond) {
      if (context.listener === 'controller') {
        context.services.controller.alterPartitionReassignments(request, respond)
        return
      }
      forwardToController({
        api: alterPartitionReassignmentsApi,
        context,
        request,
        timeoutMs: request.timeoutMs,
        respond,
        failure: (errorCode, errorMessage) => ({
          errorCode,
          errorMessage,
          responses: request.topics.map(({ name, partitions }) => ({
            name,
            partitions: partitions.map(({ partitionIndex }) => ({
              partitionIndex,
              errorCode,
              errorMessage,
            })),
          })),
        }),
      })
    },
  }

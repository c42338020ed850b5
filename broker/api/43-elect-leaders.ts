// Versions: 0-2 (brokers forward it to the active controller).
// Behaviour: runs a preferred or unclean election for some or all partitions (KIP-183, KIP-460).
// Added: v1 election type and top-level error.
// Not done: nothing.
import { electLeadersApi } from '../../src/wire/messages/43-elect-leaders.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const electLeadersHandler: HandlerOf<typeof electLeadersApi> = {
  api: electLeadersApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.controller.electLeaders(context.apiVersion, request, respond)
      return
    }
    forwardToController({
      api: electLeadersApi,
      context,
      request,
      timeoutMs: request.timeoutMs,
      respond,
      failure: (errorCode, errorMessage) => ({
        ...(context.apiVersion >= 1 ? { errorCode } : {}),
        replicaElectionResults: (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
          topic,
          partitionResult: partitions.map((partitionId) => ({
            partitionId,
            errorCode,
            errorMessage,
          })),
        })),
      }),
    })
  },
}

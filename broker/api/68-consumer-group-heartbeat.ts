// Versions: 0-1.
// Behaviour: a member of a consumer group joins, stays, leaves, and is told its partitions (KIP-848); answered when what it
//   changes is committed. UNSUPPORTED_VERSION while group.version is 0 or group.coordinator.rebalance.protocols lacks
//   `consumer`.
// Added: v1 regular expressions, member ids made by the client (KIP-1082).
// Not done: ACLs: everybody may see every topic.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  consumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
} from '../../src/wire/messages/68-consumer-group-heartbeat.ts'
import type { ApiHandler } from './request-context.ts'
import { servesConsumerGroups } from './shared/rebalance-protocols.ts'

export const consumerGroupHeartbeatHandler: ApiHandler<
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse
> = {
  api: consumerGroupHeartbeatApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  handle({ services, apiVersion, clientId, client }, request, respond) {
    if (!servesConsumerGroups(services)) {
      respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION })
      return
    }
    const origin = { clientId: clientId ?? '', clientHost: `/${client.host}` }
    services.groups.consumerGroupHeartbeat(apiVersion, origin, request, respond)
  },
}

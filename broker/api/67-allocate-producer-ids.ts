// Versions: 0 (controller listener).
// Behaviour: allocates the next block of producer IDs to a broker with a current epoch (KIP-730).
// Added: nothing since v0.
// Not done: nothing.
import { allocateProducerIdsApi } from '../../src/wire/messages/67-allocate-producer-ids.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const allocateProducerIdsHandler: HandlerOf<typeof allocateProducerIdsApi> = {
  api: allocateProducerIdsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.controller.allocateProducerIds(request, respond)
  },
}

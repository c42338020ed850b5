// Versions: 0-1.
// Behaviour: returns the start offsets of share partitions, or -1 for an uninitialized partition.
// Added: v1 delivery complete count (KIP-1226).
// Not done: nothing.
import { readShareGroupStateSummaryApi } from '../../src/wire/messages/87-read-share-group-state-summary.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const readShareGroupStateSummaryHandler: HandlerOf<typeof readShareGroupStateSummaryApi> = {
  api: readShareGroupStateSummaryApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.shareCoordinator.readStateSummary(request, respond)
  },
}

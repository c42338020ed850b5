// Versions: 0-1.
// Behaviour: persists changes to the delivery state of records. Lower state and leader epochs are
//   fenced.
// Added: v1 delivery complete count (KIP-1226).
// Not done: nothing.
import { writeShareGroupStateApi } from '../../src/wire/messages/85-write-share-group-state.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const writeShareGroupStateHandler: HandlerOf<typeof writeShareGroupStateApi> = {
  api: writeShareGroupStateApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.shareCoordinator.writeState(request, respond)
  },
}

// Versions: 0.
// Behaviour: deletes the state of share partitions. An uninitialized partition is not an error.
// Added: nothing since v0.
// Not done: nothing.
import { deleteShareGroupStateApi } from '../../src/wire/messages/86-delete-share-group-state.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const deleteShareGroupStateHandler: HandlerOf<typeof deleteShareGroupStateApi> = {
  api: deleteShareGroupStateApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.shareCoordinator.deleteState(request, respond)
  },
}

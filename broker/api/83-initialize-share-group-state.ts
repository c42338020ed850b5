// Versions: 0.
// Behaviour: initializes share partitions in `__share_group_state`, or reinitializes them at
//   another offset. A lower state epoch is fenced.
// Added: nothing since v0.
// Not done: nothing.
import { initializeShareGroupStateApi } from '../../src/wire/messages/83-initialize-share-group-state.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const initializeShareGroupStateHandler: HandlerOf<typeof initializeShareGroupStateApi> = {
  api: initializeShareGroupStateApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.shareCoordinator.initializeState(request, respond)
  },
}

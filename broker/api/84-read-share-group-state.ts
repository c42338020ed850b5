// Versions: 0.
// Behaviour: returns a share partition's state to its leader and persists the leader epoch, which
//   fences earlier leaders.
// Added: nothing since v0.
// Not done: nothing.
import { readShareGroupStateApi } from '../../src/wire/messages/84-read-share-group-state.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const readShareGroupStateHandler: HandlerOf<typeof readShareGroupStateApi> = {
  api: readShareGroupStateApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.shareCoordinator.readState(request, respond)
  },
}

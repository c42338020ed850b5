// Versions: 0 (controller listener).
// Behaviour: the controller persists the log directory of each replica, and moves leadership away
//   from replicas in offline directories (KIP-858).
// Added: nothing since v0.
// Not done: nothing.
import { assignReplicasToDirsApi } from '../../src/wire/messages/73-assign-replicas-to-dirs.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const assignReplicasToDirsHandler: HandlerOf<typeof assignReplicasToDirsApi> = {
  api: assignReplicasToDirsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ services }, request, respond) {
    services.controller.assignReplicasToDirs(request, respond)
  },
}

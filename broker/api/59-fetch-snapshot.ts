// Versions: 0-1 (controller listener).
// Behaviour: returns a chunk of a metadata snapshot to a replica that is behind the log start
//   offset (KIP-630). Errors have specific codes, whereas Kafka 4.3 fails to serialize them and
//   returns UNKNOWN_SERVER_ERROR.
// Added: v1 directory IDs and endpoints (KIP-853).
// Not done: nothing.
import { fetchSnapshotApi } from '../../src/wire/messages/59-fetch-snapshot.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const fetchSnapshotHandler: HandlerOf<typeof fetchSnapshotApi> = {
  api: fetchSnapshotApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle({ apiVersion, services }, request, respond) {
    services.raft.handleFetchSnapshot(apiVersion, request, respond)
  },
}

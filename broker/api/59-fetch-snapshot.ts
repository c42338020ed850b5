// Versions: 0-1 (controller listener).
// Behaviour: a piece of a snapshot of the metadata log, for replicas that are behind the start of the log (KIP-630).
// Added: v1 directory ids and endpoints (KIP-853).
// Not done: nothing known. Kafka 4.3 cannot write down its refusals and says UNKNOWN_SERVER_ERROR instead.
import {
  fetchSnapshotApi,
  type FetchSnapshotRequest,
  type FetchSnapshotResponse,
} from '../../src/wire/messages/59-fetch-snapshot.ts'
import type { ApiHandler } from './request-context.ts'

export const fetchSnapshotHandler: ApiHandler<FetchSnapshotRequest, FetchSnapshotResponse> = {
  api: fetchSnapshotApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['controller'],
  handle({ apiVersion, services }, request, respond) {
    services.raft.handleFetchSnapshot(apiVersion, request, respond)
  },
}

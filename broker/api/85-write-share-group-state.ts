// Versions: 0-1.
// Behaviour: takes what has become of records in share partitions; lower state and leader epochs are fenced.
// Added: v1 how many records need no delivery any more (KIP-1226).
// Not done: nothing known.
import {
  writeShareGroupStateApi,
  type WriteShareGroupStateRequest,
  type WriteShareGroupStateResponse,
} from '../../src/wire/messages/85-write-share-group-state.ts'
import type { ApiHandler } from './request-context.ts'

export const writeShareGroupStateHandler: ApiHandler<
  WriteShareGroupStateRequest,
  WriteShareGroupStateResponse
> = {
  api: writeShareGroupStateApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  handle({ services }, request, respond) {
    services.shareCoordinator.writeState(request, respond)
  },
}

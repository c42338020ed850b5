// Versions: 0.
// Behaviour: what a leader of share partitions needs to go on; writes its epoch down, which fences those before it.
// Added: nothing since v0.
// Not done: nothing known.
import {
  readShareGroupStateApi,
  type ReadShareGroupStateRequest,
  type ReadShareGroupStateResponse,
} from '../../src/wire/messages/84-read-share-group-state.ts'
import type { ApiHandler } from './request-context.ts'

export const readShareGroupStateHandler: ApiHandler<
  ReadShareGroupStateRequest,
  ReadShareGroupStateResponse
> = {
  api: readShareGroupStateApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  handle({ services }, request, respond) {
    services.shareCoordinator.readState(request, respond)
  },
}

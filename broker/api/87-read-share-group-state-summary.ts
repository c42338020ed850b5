// Versions: 0-1.
// Behaviour: where share partitions begin, for offsets tools; a start of -1 where nobody has begun.
// Added: v1 how many records need no delivery any more (KIP-1226).
// Not done: nothing known.
import {
  readShareGroupStateSummaryApi,
  type ReadShareGroupStateSummaryRequest,
  type ReadShareGroupStateSummaryResponse,
} from '../../src/wire/messages/87-read-share-group-state-summary.ts'
import type { ApiHandler } from './request-context.ts'

export const readShareGroupStateSummaryHandler: ApiHandler<
  ReadShareGroupStateSummaryRequest,
  ReadShareGroupStateSummaryResponse
> = {
  api: readShareGroupStateSummaryApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  handle({ services }, request, respond) {
    services.shareCoordinator.readStateSummary(request, respond)
  },
}

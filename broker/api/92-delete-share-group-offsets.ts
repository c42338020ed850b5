// Versions: 0.
// Behaviour: makes an empty share group forget what it has consumed of some topics.
// Added: nothing since v0.
// Not done: nothing known.
import {
  deleteShareGroupOffsetsApi,
  type DeleteShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsResponse,
} from '../../src/wire/messages/92-delete-share-group-offsets.ts'
import type { ApiHandler } from './request-context.ts'
import { areSharesEnabled, SHARES_DISABLED } from './shared/share-answers.ts'

export const deleteShareGroupOffsetsHandler: ApiHandler<
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse
> = {
  api: deleteShareGroupOffsetsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  handle(context, request, respond) {
    if (!areSharesEnabled(context)) {
      respond(SHARES_DISABLED)
      return
    }
    context.services.groups.shareOffsets.delete(request, respond)
  },
}

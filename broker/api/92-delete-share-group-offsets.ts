// Versions: 0.
// Behaviour: deletes an empty share group's state for the requested topics.
// Added: nothing since v0.
// Not done: nothing.
import { deleteShareGroupOffsetsApi } from '../../src/wire/messages/92-delete-share-group-offsets.ts'
import { deleteShareGroupOffsetsRule } from './authorization/offset-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { areSharesEnabled, SHARES_DISABLED } from './shared/share-responses.ts'

export const deleteShareGroupOffsetsHandler: HandlerOf<typeof deleteShareGroupOffsetsApi> = {
  api: deleteShareGroupOffsetsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: deleteShareGroupOffsetsRule,
  handle(context, request, respond) {
    if (!areSharesEnabled(context)) {
      respond(SHARES_DISABLED)
      return
    }
    context.services.groups.shareOffsets.delete(request, respond)
  },
}

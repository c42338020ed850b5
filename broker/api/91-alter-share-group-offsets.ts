// Versions: 0.
// Behaviour: sets the start offsets of an empty share group, creating the group if needed.
// Added: nothing since v0.
// Not done: nothing.
import { alterShareGroupOffsetsApi } from '../../src/wire/messages/91-alter-share-group-offsets.ts'
import { alterShareGroupOffsetsRule } from './authorization/offset-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { areSharesEnabled, SHARES_DISABLED } from './shared/share-responses.ts'

export const alterShareGroupOffsetsHandler: HandlerOf<typeof alterShareGroupOffsetsApi> = {
  api: alterShareGroupOffsetsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: alterShareGroupOffsetsRule,
  handle(context, request, respond) {
    if (!areSharesEnabled(context)) {
      respond(SHARES_DISABLED)
      return
    }
    context.services.groups.shareOffsets.alter(request, respond)
  },
}

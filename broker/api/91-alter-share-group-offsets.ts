// Versions: 0.
// Behaviour: gives an empty share group other offsets to begin from; one that does not exist is made.
// Added: nothing since v0.
// Not done: nothing known.
import {
  alterShareGroupOffsetsApi,
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsResponse,
} from '../../src/wire/messages/91-alter-share-group-offsets.ts'
import type { ApiHandler } from './request-context.ts'
import { areSharesEnabled, SHARES_DISABLED } from './shared/share-answers.ts'

export const alterShareGroupOffsetsHandler: ApiHandler<
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse
> = {
  api: alterShareGroupOffsetsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  handle(context, request, respond) {
    if (!areSharesEnabled(context)) {
      respond(SHARES_DISABLED)
      return
    }
    context.services.groups.shareOffsets.alter(request, respond)
  },
}

// Versions: 0.
// Behaviour: deletes the committed offsets of topics that no member subscribes to (KIP-496).
// Added: nothing since v0.
// Not done: nothing.
import { offsetDeleteApi } from '../../src/wire/messages/47-offset-delete.ts'
import { offsetDeleteRule } from './authorization/offset-rules.ts'
import type { HandlerOf } from './request-context.ts'

export const offsetDeleteHandler: HandlerOf<typeof offsetDeleteApi> = {
  api: offsetDeleteApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: offsetDeleteRule,
  handle({ services }, request, respond) {
    services.groups.offsetDelete(request, respond)
  },
}

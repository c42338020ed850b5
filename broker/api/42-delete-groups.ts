// Versions: 0-3.
// Behaviour: deletes empty groups and their offsets, or returns NON_EMPTY_GROUP or
//   GROUP_ID_NOT_FOUND.
// Added: v2 flexible; v3 error message, which Kafka sets only if a topology description plugin
//   fails (KIP-1331).
// Not done: nothing.
import { deleteGroupsApi } from '../../src/wire/messages/42-delete-groups.ts'
import { deleteGroupsRule } from './authorization/group-rules.ts'
import type { HandlerOf } from './request-context.ts'

export const deleteGroupsHandler: HandlerOf<typeof deleteGroupsApi> = {
  api: deleteGroupsApi,
  minVersion: 0,
  maxVersion: 3,
  listeners: ['broker'],
  authorization: deleteGroupsRule,
  handle({ services }, request, respond) {
    services.groups.deleteGroups(request, respond)
  },
}

// Versions: 0-5.
// Behaviour: lists the groups that this broker coordinates.
// Added: v4 filter by state; v5 filter by type.
// Not done: nothing.
import { listGroupsApi } from '../../src/wire/messages/16-list-groups.ts'
import { listGroupsRule } from './authorization/group-rules.ts'
import type { HandlerOf } from './request-context.ts'

export const listGroupsHandler: HandlerOf<typeof listGroupsApi> = {
  api: listGroupsApi,
  minVersion: 0,
  maxVersion: 5,
  listeners: ['broker'],
  authorization: listGroupsRule,
  handle({ services }, request, respond) {
    services.groups.listGroups(request, respond)
  },
}

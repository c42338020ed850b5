// Versions: 0-5.
// Behaviour: removes members from a group, with a result for each.
// Added: v3 batched members; v5 reason.
// Not done: nothing.
import { leaveGroupApi } from '../../src/wire/messages/13-leave-group.ts'
import { onGroup } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const leaveGroupHandler: HandlerOf<typeof leaveGroupApi> = {
  api: leaveGroupApi,
  minVersion: 0,
  maxVersion: 5,
  listeners: ['broker'],
  authorization: onGroup('READ'),
  handle({ services, apiVersion }, request, respond) {
    services.groups.leaveGroup(apiVersion, request, respond)
  },
}

// Versions: 0-5.
// Behaviour: persists the leader's assignment, then returns each member's own assignment.
// Added: v3 static members; v5 protocol type and name.
// Not done: nothing.
import { syncGroupApi } from '../../src/wire/messages/14-sync-group.ts'
import { syncGroupRule } from './authorization/group-rules.ts'
import type { HandlerOf } from './request-context.ts'

export const syncGroupHandler: HandlerOf<typeof syncGroupApi> = {
  api: syncGroupApi,
  minVersion: 0,
  maxVersion: 5,
  listeners: ['broker'],
  authorization: syncGroupRule,
  handle({ services, apiVersion }, request, respond) {
    services.groups.syncGroup(apiVersion, request, respond)
  },
}

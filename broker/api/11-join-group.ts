// Versions: 0-9.
// Behaviour: joins or rejoins a group, and responds when the join phase ends. From v4, a new
//   dynamic member first receives its ID with MEMBER_ID_REQUIRED (KIP-394).
// Added: v1 rebalance timeout; v5 static members (KIP-345); v7 protocol type; v8 reason; v9 skip
//   assignment (KIP-814).
// Not done: nothing.
import { joinGroupApi } from '../../src/wire/messages/11-join-group.ts'
import { onGroup } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const joinGroupHandler: HandlerOf<typeof joinGroupApi> = {
  api: joinGroupApi,
  minVersion: 0,
  maxVersion: 9,
  listeners: ['broker'],
  authorization: onGroup('READ'),
  handle({ services, apiVersion, clientId, client }, request, respond) {
    const origin = { clientId: clientId ?? '', clientHost: `/${client.host}` }
    services.groups.joinGroup(apiVersion, origin, request, respond)
  },
}

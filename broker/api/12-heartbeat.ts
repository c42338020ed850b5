// Versions: 0-4.
// Behaviour: extends a member's session and notifies it of a rebalance.
// Added: v3 static members.
// Not done: nothing.
import { heartbeatApi } from '../../src/wire/messages/12-heartbeat.ts'
import { onGroup } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const heartbeatHandler: HandlerOf<typeof heartbeatApi> = {
  api: heartbeatApi,
  minVersion: 0,
  maxVersion: 4,
  listeners: ['broker'],
  authorization: onGroup('READ'),
  handle({ services }, request, respond) {
    services.groups.heartbeat(request, respond)
  },
}

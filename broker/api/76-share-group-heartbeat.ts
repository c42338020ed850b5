// Versions: 1.
// Behaviour: joins, heartbeats in or leaves a share group, and returns the member's assignment
//   (KIP-932).
// Added: nothing since v1, the first stable version.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { shareGroupHeartbeatApi } from '../../src/wire/messages/76-share-group-heartbeat.ts'
import { heartbeatRule } from './authorization/group-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { isMemberId } from './shared/share-acknowledgements.ts'
import { areSharesEnabled, SHARES_DISABLED } from './shared/share-responses.ts'

export const shareGroupHeartbeatHandler: HandlerOf<typeof shareGroupHeartbeatApi> = {
  api: shareGroupHeartbeatApi,
  minVersion: 1,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: heartbeatRule(),
  handle(context, request, respond) {
    if (!areSharesEnabled(context)) {
      respond(SHARES_DISABLED)
    } else if (!isMemberId(request.memberId)) {
      respond({ errorCode: ErrorCode.INVALID_REQUEST })
    } else {
      const client = { clientId: context.clientId ?? '', clientHost: `/${context.client.host}` }
      context.services.groups.shares.heartbeat(client, request, respond)
    }
  },
}

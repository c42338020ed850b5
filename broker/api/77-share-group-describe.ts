// Versions: 1.
// Behaviour: returns the members and assignments of share groups.
// Added: nothing since v1, the first stable version.
// Not done: nothing.
import { shareGroupDescribeApi } from '../../src/wire/messages/77-share-group-describe.ts'
import { withGroupOperations } from './authorization/access.ts'
import { shareGroupDescribeRule } from './authorization/group-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { areSharesEnabled, SHARES_DISABLED } from './shared/share-responses.ts'

export const shareGroupDescribeHandler: HandlerOf<typeof shareGroupDescribeApi> = {
  api: shareGroupDescribeApi,
  minVersion: 1,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: shareGroupDescribeRule,
  handle(context, request, respond) {
    if (!areSharesEnabled(context)) {
      respond({ groups: request.groupIds.map((groupId) => ({ groupId, ...SHARES_DISABLED })) })
      return
    }
    context.services.groups.shares.describe(request, ({ groups = [] }) => {
      respond({
        groups: request.includeAuthorizedOperations ? withGroupOperations(context, groups) : groups,
      })
    })
  },
}

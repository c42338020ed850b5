// Versions: 0-1.
// Behaviour: returns the epochs, topology, members and tasks of streams groups (KIP-1071). Other
//   group types get GROUP_ID_NOT_FOUND.
// Added: v1 topology description (KIP-1331) and assignor name.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { streamsGroupDescribeApi } from '../../src/wire/messages/89-streams-group-describe.ts'
import { withGroupOperations } from './authorization/access.ts'
import { streamsGroupDescribeRule } from './authorization/group-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { servesStreamsGroups } from './shared/rebalance-protocols.ts'

export const streamsGroupDescribeHandler: HandlerOf<typeof streamsGroupDescribeApi> = {
  api: streamsGroupDescribeApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: streamsGroupDescribeRule,
  handle(context, request, respond) {
    const { groupIds, includeAuthorizedOperations } = request
    if (!servesStreamsGroups(context.services)) {
      const errorCode = ErrorCode.UNSUPPORTED_VERSION
      return respond({ groups: groupIds.map((groupId) => ({ groupId, errorCode })) })
    }
    context.services.groups.streamsGroupDescribe(request, (groups) =>
      respond({
        groups: includeAuthorizedOperations ? withGroupOperations(context, groups) : groups,
      }),
    )
  },
}

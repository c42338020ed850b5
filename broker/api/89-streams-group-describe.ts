// Versions: 0.
// Behaviour: returns the epochs, topology, members and tasks of streams groups (KIP-1071). Other
//   group types get GROUP_ID_NOT_FOUND.
// Added: nothing since v0.
// Not done: v1 (Kafka 4.4).
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { streamsGroupDescribeApi } from '../../src/wire/messages/89-streams-group-describe.ts'
import { withGroupOperations } from './authorization/access.ts'
import { streamsGroupDescribeRule } from './authorization/group-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { servesStreamsGroups } from './shared/rebalance-protocols.ts'

export const streamsGroupDescribeHandler: HandlerOf<typeof streamsGroupDescribeApi> = {
  api: streamsGroupDescribeApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: streamsGroupDescribeRule,
  handle(context, { groupIds, includeAuthorizedOperations }, respond) {
    if (!servesStreamsGroups(context.services)) {
      const errorCode = ErrorCode.UNSUPPORTED_VERSION
      return respond({ groups: groupIds.map((groupId) => ({ groupId, errorCode })) })
    }
    context.services.groups.streamsGroupDescribe(groupIds, (groups) =>
      respond({
        groups: includeAuthorizedOperations ? withGroupOperations(context, groups) : groups,
      }),
    )
  },
}

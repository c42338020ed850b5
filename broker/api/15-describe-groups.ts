// Versions: 0-6.
// Behaviour: returns each group's state, protocol and members. An unknown group is Dead and, from
//   v6, has the error GROUP_ID_NOT_FOUND.
// Added: v3 authorized operations; v4 static members; v6 error message.
// Not done: ACL checks.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeGroupsApi,
  type DescribeGroupsRequest,
  type DescribeGroupsResponse,
} from '../../src/wire/messages/15-describe-groups.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { ApiHandler } from './request-context.ts'
import { GROUP_OPERATIONS } from './shared/authorized-operations.ts'

type Groups = NonNullable<Input<DescribeGroupsResponse>['groups']>

export const describeGroupsHandler: ApiHandler<DescribeGroupsRequest, DescribeGroupsResponse> = {
  api: describeGroupsApi,
  minVersion: 0,
  maxVersion: 6,
  listeners: ['broker'],
  handle({ services, apiVersion }, request, respond) {
    services.groups.describeGroups(apiVersion, request, (response) => {
      const includesOperations = request.includeAuthorizedOperations
      respond(
        includesOperations
          ? { ...response, groups: withOperations(response.groups ?? []) }
          : response,
      )
    })
  },
}

function withOperations(groups: Groups): Groups {
  return groups.map((group) =>
    group.errorCode === ErrorCode.NONE
      ? { ...group, authorizedOperations: GROUP_OPERATIONS }
      : group,
  )
}

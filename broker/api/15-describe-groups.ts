// Versions: 0-6.
// Behaviour: returns each group's state, protocol and members. An unknown group is Dead and, from
//   v6, has the error GROUP_ID_NOT_FOUND.
// Added: v3 authorized operations; v4 static members; v6 error message.
// Not done: nothing.
import { describeGroupsApi } from '../../src/wire/messages/15-describe-groups.ts'
import { withGroupOperations } from './authorization/access.ts'
import { describeGroupsRule } from './authorization/group-rules.ts'
import type { HandlerOf } from './request-context.ts'

export const describeGroupsHandler: HandlerOf<typeof describeGroupsApi> = {
  api: describeGroupsApi,
  minVersion: 0,
  maxVersion: 6,
  listeners: ['broker'],
  authorization: describeGroupsRule,
  handle(context, request, respond) {
    context.services.groups.describeGroups(context.apiVersion, request, (response) => {
      if (!request.includeAuthorizedOperations) return respond(response)
      respond({ groups: withGroupOperations(context, response.groups) })
    })
  },
}

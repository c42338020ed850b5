// Versions: 0-1.
// Behaviour: returns a share group's start offset in each partition, or -1 if it has not consumed
//   it.
// Added: v1 lag (KIP-1226).
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeShareGroupOffsetsApi,
  type DescribeShareGroupOffsetsResponseGroup,
} from '../../src/wire/messages/90-describe-share-group-offsets.ts'
import type { Input } from '../../src/wire/schema.ts'
import { gather } from '../coordinator/gather.ts'
import { describeShareGroupOffsetsRule } from './authorization/offset-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { areSharesEnabled } from './shared/share-responses.ts'

export const describeShareGroupOffsetsHandler: HandlerOf<typeof describeShareGroupOffsetsApi> = {
  api: describeShareGroupOffsetsApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: describeShareGroupOffsetsRule,
  handle(context, { groups }, respond) {
    const put = gather<Input<DescribeShareGroupOffsetsResponseGroup>>(groups.length, (described) =>
      respond({ groups: described }),
    )
    for (const [index, group] of groups.entries()) {
      const { groupId, topics } = group
      if (!areSharesEnabled(context)) {
        put(index, { groupId, errorCode: ErrorCode.UNSUPPORTED_VERSION })
      } else if (topics?.length === 0) put(index, { groupId })
      else
        context.services.groups.shareOffsets.describe(group, (described) => put(index, described))
    }
  },
}

// Versions: 0-1.
// Behaviour: where share groups begin in each partition; -1 where they have not consumed, which is no error.
// Added: v1 the lag (KIP-1226).
// Not done: nothing known.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeShareGroupOffsetsApi,
  type DescribeShareGroupOffsetsRequest,
  type DescribeShareGroupOffsetsResponse,
  type DescribeShareGroupOffsetsResponseGroup,
} from '../../src/wire/messages/90-describe-share-group-offsets.ts'
import type { Input } from '../../src/wire/schema.ts'
import { gather } from '../coordinator/gather.ts'
import type { ApiHandler } from './request-context.ts'
import { areSharesEnabled } from './shared/share-answers.ts'

export const describeShareGroupOffsetsHandler: ApiHandler<
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse
> = {
  api: describeShareGroupOffsetsApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  handle(context, { groups }, respond) {
    const put = gather<Input<DescribeShareGroupOffsetsResponseGroup>>(groups.length, (described) =>
      respond({ groups: described }),
    )
    for (const [index, group] of groups.entries()) {
      const { groupId, topics } = group
      if (!areSharesEnabled(context)) {
        put(index, { groupId, errorCode: ErrorCode.UNSUPPORTED_VERSION })
      } else if (topics?.length === 0) put(index, { groupId })
      else context.services.groups.shareOffsets.describe(group, (answer) => put(index, answer))
    }
  },
}

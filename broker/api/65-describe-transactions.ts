// Versions: 0.
// Behaviour: returns the state, producer, timeout, start time and partitions of transactional IDs
//   (KIP-664). A prepared transaction lists only the partitions that still need a marker.
// Added: nothing since v0.
// Not done: nothing.
import {
  describeTransactionsApi,
  type DescribeTransactionsResponse,
} from '../../src/wire/messages/65-describe-transactions.ts'
import type { Input } from '../../src/wire/schema.ts'
import { gather } from '../coordinator/gather.ts'
import { describeTransactionsRule } from './authorization/transaction-rules.ts'
import type { HandlerOf } from './request-context.ts'

type Described = NonNullable<Input<DescribeTransactionsResponse>['transactionStates']>[number]

export const describeTransactionsHandler: HandlerOf<typeof describeTransactionsApi> = {
  api: describeTransactionsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: describeTransactionsRule,
  handle({ services }, { transactionalIds }, respond) {
    const put = gather<Described>(transactionalIds.length, (transactionStates) =>
      respond({ transactionStates }),
    )
    for (const [index, transactionalId] of transactionalIds.entries()) {
      services.transactions.describe(transactionalId, (state) => put(index, state))
    }
  },
}

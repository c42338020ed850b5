// Versions: 0-5.
// Behaviour: commits or aborts a transaction. Responds once the decision is durable; the markers
//   are written afterwards.
// Added: v2 PRODUCER_FENCED instead of INVALID_PRODUCER_EPOCH; v3 flexible; v4
//   TRANSACTION_ABORTABLE, never sent; v5 transaction version 2, which bumps the epoch and returns
//   the new producer ID and epoch (KIP-890).
// Not done: two-phase commit (KIP-939).
import { endTxnApi } from '../../src/wire/messages/26-end-txn.ts'
import { onTransaction } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { fencedErrorFor } from './shared/transaction-errors.ts'

const FENCED_VERSION = 2
const EPOCH_BUMP_VERSION = 5

export const endTxnHandler: HandlerOf<typeof endTxnApi> = {
  api: endTxnApi,
  minVersion: 0,
  maxVersion: 5,
  listeners: ['broker'],
  authorization: onTransaction(),
  handle({ services, apiVersion }, request, respond) {
    const { transactionalId, producerId, producerEpoch, committed } = request
    services.transactions.endTransaction(
      { transactionalId, producerId, producerEpoch, isCommit: committed },
      apiVersion < EPOCH_BUMP_VERSION ? 0 : 2,
      ({ error, ...identity }) => {
        respond({ errorCode: fencedErrorFor(apiVersion, FENCED_VERSION, error), ...identity })
      },
    )
  },
}

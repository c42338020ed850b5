// Versions: 0-5.
// Behaviour: without a transactional ID, returns a new producer ID with epoch 0. With one, the
//   coordinator aborts any ongoing transaction and bumps the epoch, fencing earlier producers.
// Added: v3 current producer ID and epoch (KIP-360); v4 PRODUCER_FENCED instead of
//   INVALID_PRODUCER_EPOCH; v5 TRANSACTION_ABORTABLE, never sent.
// Not done: v6 (two-phase commit, KIP-939), which Kafka serves only if unstable API
//   versions are enabled.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { initProducerIdApi } from '../../src/wire/messages/22-init-producer-id.ts'
import { initProducerIdRule } from './authorization/transaction-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { fencedErrorFor } from './shared/transaction-errors.ts'

const FENCED_VERSION = 4

export const initProducerIdHandler: HandlerOf<typeof initProducerIdApi> = {
  api: initProducerIdApi,
  minVersion: 0,
  maxVersion: 5,
  listeners: ['broker'],
  authorization: initProducerIdRule,
  handle({ services, apiVersion }, request, respond) {
    const { transactionalId, transactionTimeoutMs, producerId, producerEpoch } = request
    if ((producerId === -1) !== (producerEpoch === -1)) {
      respond({ errorCode: ErrorCode.INVALID_REQUEST, producerId: -1, producerEpoch: -1 })
      return
    }
    if (transactionalId === null) {
      services.producerIds.next((errorCode, newId) => {
        const epoch = errorCode === ErrorCode.NONE ? 0 : -1
        respond({ errorCode, producerId: newId, producerEpoch: epoch })
      })
      return
    }
    const expected = producerId === -1 ? null : { producerId, producerEpoch }
    services.transactions.initProducerId(
      { transactionalId, timeoutMs: transactionTimeoutMs, expected },
      ({ error, ...identity }) => {
        respond({ errorCode: fencedErrorFor(apiVersion, FENCED_VERSION, error), ...identity })
      },
    )
  },
}

// Versions: 0-2.
// Behaviour: lists the transactional IDs that this broker coordinates, filtered by state, producer
//   ID, duration and pattern (KIP-664). Unknown state filters are reported in the response.
// Added: v1 duration filter (KIP-994); v2 transactional ID pattern (KIP-1152).
// Not done: nothing.
import { PatternError } from '../../src/base/patterns/pattern-error.ts'
import { compileRe2 } from '../../src/base/patterns/re2.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { listTransactionsApi } from '../../src/wire/messages/66-list-transactions.ts'
import { listTransactionsRule } from './authorization/transaction-rules.ts'
import type { HandlerOf } from './request-context.ts'

export const listTransactionsHandler: HandlerOf<typeof listTransactionsApi> = {
  api: listTransactionsApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker'],
  authorization: listTransactionsRule,
  handle({ services }, request, respond) {
    const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request
    const source = transactionalIdPattern ?? ''
    const pattern = source === '' ? null : compileRe2(source)
    if (pattern instanceof PatternError) {
      respond({ errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION })
      return
    }
    const filter = {
      stateNames: stateFilters,
      producerIds: producerIdFilters,
      durationMs: durationFilter,
      pattern,
    }
    respond(services.transactions.list(filter))
  },
}

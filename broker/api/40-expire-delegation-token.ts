// Versions: 1-2.
// Behaviour: returns DELEGATION_TOKEN_REQUEST_NOT_ALLOWED on every listener, as Kafka does on
//   unauthenticated ones (KIP-48).
// Added: v2 flexible.
// Not done: delegation tokens, so the result is always DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  expireDelegationTokenApi,
  type ExpireDelegationTokenRequest,
  type ExpireDelegationTokenResponse,
} from '../../src/wire/messages/40-expire-delegation-token.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { ApiHandler } from './request-context.ts'

const NO_TIME = -1

export const expireDelegationTokenHandler: ApiHandler<
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse
> = {
  api: expireDelegationTokenApi,
  minVersion: 1,
  maxVersion: 2,
  listeners: ['broker'],
  authorization: UNRESTRICTED,
  handle(_context, _request, respond) {
    respond({
      errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
      expiryTimestampMs: NO_TIME,
    })
  },
}

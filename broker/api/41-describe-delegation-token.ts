// Versions: 1-3.
// Behaviour: returns DELEGATION_TOKEN_REQUEST_NOT_ALLOWED on every listener, as Kafka does on
//   unauthenticated ones (KIP-48).
// Added: v2 flexible; v3 token requester (KIP-373).
// Not done: delegation tokens, so the result is always DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeDelegationTokenApi,
  type DescribeDelegationTokenRequest,
  type DescribeDelegationTokenResponse,
} from '../../src/wire/messages/41-describe-delegation-token.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { ApiHandler } from './request-context.ts'

export const describeDelegationTokenHandler: ApiHandler<
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse
> = {
  api: describeDelegationTokenApi,
  minVersion: 1,
  maxVersion: 3,
  listeners: ['broker'],
  authorization: UNRESTRICTED,
  handle(_context, _request, respond) {
    respond({ errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, tokens: [] })
  },
}

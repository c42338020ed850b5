// Versions: 1-3.
// Behaviour: returns DELEGATION_TOKEN_AUTH_DISABLED, or DELEGATION_TOKEN_REQUEST_NOT_ALLOWED to an
//   unauthenticated client, as Kafka does without a token secret (KIP-48).
// Added: v2 flexible; v3 token requester (KIP-373).
// Not done: delegation tokens, so the result is always an error.
import { describeDelegationTokenApi } from '../../src/wire/messages/41-describe-delegation-token.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { tokenError } from './shared/delegation-tokens.ts'

export const describeDelegationTokenHandler: HandlerOf<typeof describeDelegationTokenApi> = {
  api: describeDelegationTokenApi,
  minVersion: 1,
  maxVersion: 3,
  listeners: ['broker'],
  authorization: UNRESTRICTED,
  handle(context, _request, respond) {
    respond({ errorCode: tokenError(context), tokens: [] })
  },
}

// Versions: 1-2.
// Behaviour: returns DELEGATION_TOKEN_AUTH_DISABLED, or DELEGATION_TOKEN_REQUEST_NOT_ALLOWED to an
//   unauthenticated client, as Kafka does without a token secret (KIP-48).
// Added: v2 flexible.
// Not done: delegation tokens, so the result is always an error.
import { renewDelegationTokenApi } from '../../src/wire/messages/39-renew-delegation-token.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { expiryResponse } from './shared/delegation-tokens.ts'

export const renewDelegationTokenHandler: HandlerOf<typeof renewDelegationTokenApi> = {
  api: renewDelegationTokenApi,
  minVersion: 1,
  maxVersion: 2,
  listeners: ['broker'],
  authorization: UNRESTRICTED,
  handle(context, _request, respond) {
    respond(expiryResponse(context))
  },
}

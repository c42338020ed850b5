// Versions: 0-2.
// Behaviour: passes a token to the mechanism that SaslHandshake selected. After authentication, or
//   on a listener without SASL, it returns ILLEGAL_SASL_STATE (KIP-152).
// Added: v1 session lifetime (KIP-368); v2 flexible.
// Not done: SCRAM with delegation tokens.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { saslAuthenticateApi } from '../../src/wire/messages/36-sasl-authenticate.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const saslAuthenticateHandler: HandlerOf<typeof saslAuthenticateApi> = {
  api: saslAuthenticateApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker', 'controller'],
  authorization: UNRESTRICTED,
  handle({ sasl }, { authBytes }, respond) {
    if (sasl?.state === 'tokens')
      return sasl.authenticate(authBytes, (response) => respond(response))
    respond({
      errorCode: ErrorCode.ILLEGAL_SASL_STATE,
      errorMessage: 'SaslAuthenticate request received after successful authentication',
      authBytes: Buffer.alloc(0),
      sessionLifetimeMs: 0,
    })
  },
}

// Versions: 0-2.
// Behaviour: `server/sasl-authenticator.ts` handles this request during authentication. After
//   authentication, or on a listener without SASL, this handler returns ILLEGAL_SASL_STATE
//   (KIP-152).
// Added: v1 session lifetime (KIP-368); v2 flexible.
// Not done: session expiry and re-authentication (connections.max.reauth.ms, KIP-368).
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  saslAuthenticateApi,
  type SaslAuthenticateRequest,
  type SaslAuthenticateResponse,
} from '../../src/wire/messages/36-sasl-authenticate.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { ApiHandler } from './request-context.ts'

export const saslAuthenticateHandler: ApiHandler<
  SaslAuthenticateRequest,
  SaslAuthenticateResponse
> = {
  api: saslAuthenticateApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker', 'controller'],
  authorization: UNRESTRICTED,
  handle(_context, _request, respond) {
    respond({
      errorCode: ErrorCode.ILLEGAL_SASL_STATE,
      errorMessage: 'SaslAuthenticate request received after successful authentication',
      authBytes: Buffer.alloc(0),
      sessionLifetimeMs: 0,
    })
  },
}

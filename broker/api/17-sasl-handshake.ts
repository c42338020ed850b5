// Versions: 0-1.
// Behaviour: `server/sasl-authenticator.ts` handles this request during authentication. After
//   authentication, or on a listener without SASL, this handler returns ILLEGAL_SASL_STATE
//   (KIP-152).
// Added: v1 tokens are sent in SaslAuthenticate requests instead of raw frames.
// Not done: GSSAPI and OAUTHBEARER; a broker configured with either fails to start.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  saslHandshakeApi,
  type SaslHandshakeRequest,
  type SaslHandshakeResponse,
} from '../../src/wire/messages/17-sasl-handshake.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { ApiHandler } from './request-context.ts'

export const saslHandshakeHandler: ApiHandler<SaslHandshakeRequest, SaslHandshakeResponse> = {
  api: saslHandshakeApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker', 'controller'],
  authorization: UNRESTRICTED,
  handle(_context, _request, respond) {
    respond({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] })
  },
}

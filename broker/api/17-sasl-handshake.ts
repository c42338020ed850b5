// Versions: 0-1.
// Behaviour: `server/sasl-gate.ts` answers it on a listener with SASL; here the client is known, or nobody has to log in: refused with
// ILLEGAL_SASL_STATE (KIP-152).
// Added: v1 SaslAuthenticate requests follow, instead of bare tokens.
// Not done: GSSAPI and OAUTHBEARER; a broker that is told to have them does not start.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  saslHandshakeApi,
  type SaslHandshakeRequest,
  type SaslHandshakeResponse,
} from '../../src/wire/messages/17-sasl-handshake.ts'
import type { ApiHandler } from './request-context.ts'

export const saslHandshakeHandler: ApiHandler<SaslHandshakeRequest, SaslHandshakeResponse> = {
  api: saslHandshakeApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker', 'controller'],
  handle(_context, _request, respond) {
    respond({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] })
  },
}

// Versions: 0-1.
// Behaviour: selects the mechanism for authentication or re-authentication (KIP-368). At any other
//   time, or on a listener without SASL, it returns ILLEGAL_SASL_STATE (KIP-152).
// Added: v1 tokens are sent in SaslAuthenticate requests instead of raw frames.
// Not done: GSSAPI tokens without a handshake, which Kafka accepted before 4.0.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { saslHandshakeApi } from '../../src/wire/messages/17-sasl-handshake.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const saslHandshakeHandler: HandlerOf<typeof saslHandshakeApi> = {
  api: saslHandshakeApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker', 'controller'],
  authorization: UNRESTRICTED,
  handle({ sasl, apiVersion }, { mechanism }, respond) {
    if (sasl?.state === 'handshake') respond(sasl.handshake(mechanism, apiVersion))
    else respond({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] })
  },
}

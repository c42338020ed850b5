import { INVALID_CREDENTIALS, type SaslExchange, type SaslReply } from '../sasl-exchange.ts'
import type { TokenValidator, TokenVerdict } from './token-claims.ts'

const SEPARATOR = '\x01'
const GS2_HEADER = /^n,(?:a=((?:[^=,]|=2C|=3D)+))?,$/
const KEY_VALUE = /^([A-Za-z]+)=([\x20-\x7e\t\r\n]+)$/
const BEARER = /^bearer +([-\w~+/.]+=*)$/i

interface InitialResponse {
  readonly authorizationId: string
  readonly token: string
}

/**
 * OAUTHBEARER (RFC 7628). The server sends the error for an invalid token as a challenge, and fails
 * the exchange when the client acknowledges it.
 */
export function oauthExchange(validate: TokenValidator): SaslExchange {
  let error: string | null = null
  return (bytes, done) => {
    const message = bytes.toString('utf8')
    if (error !== null && message === SEPARATOR) return done({ kind: 'failed', message: error })
    const response = parseInitialResponse(message)
    if (response === null) return done(INVALID_CREDENTIALS)
    validate(response.token, (verdict) => {
      if ('user' in verdict) return done(accept(verdict, response.authorizationId))
      error = errorJson(verdict.requiredScope)
      const { reason, isExpired } = verdict
      done({ kind: 'rejected', token: Buffer.from(error), reason, isExpired })
    })
  }
}

/** Extensions (KIP-342) must be well-formed. Like Kafka's validators, ours do not use them. */
function parseInitialResponse(message: string): InitialResponse | null {
  if (!message.endsWith(SEPARATOR.repeat(2))) return null
  const [header = '', ...pairs] = message.slice(0, -2).split(SEPARATOR)
  const gs2 = GS2_HEADER.exec(header)
  let auth = ''
  for (const pair of pairs) {
    const [, key, value = ''] = KEY_VALUE.exec(pair) ?? []
    if (key === undefined) return null
    if (key === 'auth') auth = value
  }
  const [, token] = BEARER.exec(auth) ?? []
  return gs2 === null || token === undefined ? null : { authorizationId: gs2[1] ?? '', token }
}

function accept(
  { user, expiresAtMs }: Extract<TokenVerdict, { user: string }>,
  authorizationId: string,
): SaslReply {
  if (authorizationId === '' || authorizationId === user) {
    return { kind: 'authenticated', token: Buffer.alloc(0), user, expiresAtMs }
  }
  return {
    kind: 'failed',
    message:
      `Authentication failed: Client requested an authorization id (${authorizationId}) ` +
      `that is different from the token's principal name (${user})`,
  }
}

function errorJson(requiredScope: readonly string[] | undefined): string {
  if (requiredScope === undefined) return '{"status":"invalid_token"}'
  return `{"status":"insufficient_scope", "scope":"[${requiredScope.join(', ')}]"}`
}

import { generateKeyPairSync, sign } from 'node:crypto'

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer'
export const OAUTH_MODULE = `${PACKAGE}.OAuthBearerLoginModule`
export const SIGNED_HANDLER = `${PACKAGE}.OAuthBearerValidatorCallbackHandler`
export const AUDIENCE = 'kafka'
export const ISSUER = 'https://issuer.test'

/** Overrides of a valid token's claims. Numeric times are in seconds from now. */
export type Claims = Readonly<Record<string, unknown>>

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')

function payload(overrides: Claims, nowMs: number): string {
  const claims: Record<string, unknown> = { sub: 'alice', iat: -600, exp: 3600, ...overrides }
  for (const name of ['iat', 'exp', 'nbf']) {
    const seconds = claims[name]
    if (typeof seconds === 'number') claims[name] = Math.floor(nowMs / 1000) + seconds
  }
  return encode(claims)
}

export function unsecuredToken(claims: Claims = {}, nowMs = Date.now()): string {
  return `${encode({ alg: 'none' })}.${payload(claims, nowMs)}.`
}

/** The client's initial response (RFC 7628). */
export function bearerMessage(token: string, header = 'n,,', extensions = ''): string {
  return `${header}\x01auth=Bearer ${token}${extensions}\x01\x01`
}

/** An OAuth provider with one ES256 key. */
export class TokenIssuer {
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  readonly #kid: string | undefined

  constructor(kid: string | null = 'key-1') {
    this.#kid = kid ?? undefined
  }

  get jwk(): object {
    return { ...this.#keys.publicKey.export({ format: 'jwk' }), kid: this.#kid }
  }

  get jwks(): string {
    return JSON.stringify({ keys: [this.jwk] })
  }

  sign(claims: Claims = {}, nowMs = Date.now()): string {
    const header = encode({ alg: 'ES256', kid: this.#kid })
    const text = `${header}.${payload({ aud: AUDIENCE, iss: ISSUER, ...claims }, nowMs)}`
    const key = { key: this.#keys.privateKey, dsaEncoding: 'ieee-p1363' } as const
    return `${text}.${sign('sha256', Buffer.from(text), key).toString('base64url')}`
  }
}

import { messageOf } from '../../../src/base/errors.ts'
import type { JwksEndpoint } from '../../../src/ports/jwks.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { SecuritySettings, WarnOfSetting } from '../security-settings.ts'
import { JwksCache } from './jwks-cache.ts'
import {
  identify,
  parseClaims,
  timeClaimMs,
  type Claims,
  type TokenValidator,
  type TokenVerdict,
} from './token-claims.ts'

const JWKS_URL = 'sasl.oauthbearer.jwks.endpoint.url'
const AUDIENCE = 'sasl.oauthbearer.expected.audience'
const ISSUER = 'sasl.oauthbearer.expected.issuer'
const ANY_AUDIENCE = 'sasl.oauthbearer.allow.unverified.audience'
const ANY_ISSUER = 'sasl.oauthbearer.allow.unverified.issuer'

export interface SignedTokenOptions {
  readonly settings: SecuritySettings
  readonly jaas: ReadonlyMap<string, string>
  readonly ports: NodePorts
  readonly listener: string
  readonly warn: WarnOfSetting
}

interface Rules {
  readonly subjectClaim: string
  readonly scopeClaim: string
  /** Null accepts any audience. An empty list accepts only tokens without one, as in Kafka. */
  readonly audience: readonly string[] | null
  readonly issuer: string | null
  readonly skewMs: number
}

/** Validates tokens against an OAuth provider's key set (KIP-768). Throws `ConfigError`. */
export function signedTokenValidator(options: SignedTokenOptions): TokenValidator {
  const { settings, ports, listener } = options
  const rules = parseRules(options)
  const keys = new JwksCache({
    endpoint: openEndpoint(options),
    clock: ports.clock,
    refreshMs: settings.number('sasl.oauthbearer.jwks.endpoint.refresh.ms', 0),
    backoffMs: settings.number('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms', 0),
    maxBackoffMs: settings.number('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms', 0),
    onFailure: (reason) => ports.events.emit('authentication.jwks-failed', { listener, reason }),
  })
  return (token, done) =>
    keys.verify(token, (result) => {
      if ('problem' in result) return done({ reason: result.problem })
      done(validate(parseClaims(result.payload) ?? {}, rules, ports.clock.wallMs()))
    })
}

function openEndpoint({ settings, jaas, ports }: SignedTokenOptions): JwksEndpoint {
  const url = settings.optional(JWKS_URL)
  if (url === null) throw settings.error(JWKS_URL, 'is required to validate signed tokens')
  const tlsOption = [...jaas.keys()].find((name) => name.startsWith('ssl.'))
  if (tlsOption !== undefined && /^https:/i.test(url)) {
    throw settings.error(
      'sasl.jaas.config',
      `has the option ${tlsOption}, which is not supported. ` +
        'Set NODE_EXTRA_CA_CERTS to trust the certificate of the JWKS endpoint',
    )
  }
  if (ports.jwks === undefined) throw settings.error(JWKS_URL, 'is not supported in the simulator')
  try {
    return ports.jwks(url)
  } catch (error) {
    throw settings.error(JWKS_URL, `is invalid: ${messageOf(error)}`)
  }
}

function parseRules({ settings, warn }: SignedTokenOptions): Rules {
  const audience = settings.list(AUDIENCE)
  const issuer = settings.optional(ISSUER)
  const allowsAnyAudience = settings.boolean(ANY_AUDIENCE)
  if (audience.length === 0 && !allowsAnyAudience) {
    warn(
      settings.nameOf(AUDIENCE),
      `It is not set, so only tokens without an audience are accepted. ${requirement(ANY_AUDIENCE)}`,
    )
  }
  if (!settings.boolean(ANY_ISSUER) && issuer === null) {
    warn(
      settings.nameOf(ISSUER),
      `It is not set, so tokens of any issuer are accepted. ${requirement(ANY_ISSUER)}`,
    )
  }
  const claimName = (key: string): string => {
    if (settings.string(key) === '') throw settings.error(key, 'must not be empty')
    return settings.string(key)
  }
  return {
    subjectClaim: claimName('sasl.oauthbearer.sub.claim.name'),
    scopeClaim: claimName('sasl.oauthbearer.scope.claim.name'),
    audience: audience.length === 0 && allowsAnyAudience ? null : audience,
    issuer,
    skewMs: settings.number('sasl.oauthbearer.clock.skew.seconds', 0) * 1000,
  }
}

function requirement(optOut: string): string {
  return `Kafka 4.4 does not start without it, unless ${optOut}=true`
}

function validate(claims: Claims, rules: Rules, nowMs: number): TokenVerdict {
  const { subjectClaim, scopeClaim, audience, issuer, skewMs } = rules
  const identity = identify(claims, subjectClaim, nowMs - skewMs)
  if ('reason' in identity) return identity
  const { user, expiresAtMs } = identity
  const issuedAtMs = timeClaimMs(claims, 'iat') ?? NaN
  if (!(issuedAtMs >= 0 && issuedAtMs <= expiresAtMs)) {
    return { reason: 'The "iat" claim of the token is missing or invalid' }
  }
  const notBeforeMs = timeClaimMs(claims, 'nbf') ?? -Infinity
  if (!(notBeforeMs <= Math.min(nowMs + skewMs, expiresAtMs))) {
    return { reason: 'The token is not valid yet' }
  }
  if (issuer !== null && claims['iss'] !== issuer) {
    return { reason: `The issuer of the token does not match ${ISSUER}` }
  }
  if (audience !== null && !isForAudience(claims['aud'] ?? null, audience)) {
    return { reason: `The audience of the token does not match ${AUDIENCE}` }
  }
  if (!isValidScope(claims[scopeClaim])) {
    return { reason: `The "${scopeClaim}" claim of the token has a blank or repeated scope` }
  }
  return { user: user.trim(), expiresAtMs }
}

function isForAudience(claim: unknown, expected: readonly string[]): boolean {
  if (claim === null) return expected.length === 0
  const named = new Set<unknown>([claim].flat())
  return expected.some((name) => named.has(name))
}

function isValidScope(claim: unknown): boolean {
  if (typeof claim !== 'string' && !Array.isArray(claim)) return true
  const items = [claim].flat().map((item: unknown) => (typeof item === 'string' ? item.trim() : ''))
  return !items.includes('') && new Set(items).size === items.length
}

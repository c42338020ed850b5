import { ConfigError } from '../../../src/base/errors.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import {
  identify,
  parseClaims,
  timeClaimMs,
  type Claims,
  type TokenValidator,
  type TokenVerdict,
} from './token-claims.ts'

const PREFIX = 'unsecuredValidator'
const OPTIONS = ['PrincipalClaimName', 'ScopeClaimName', 'RequiredScope', 'AllowableClockSkewMs']
const UNSECURED_JWT = /^([\w-]+={0,2})\.([\w-]+={0,2})\.$/
/** RFC 6749, section 3.3. */
const SCOPE_ITEM = /^[\x21\x23-\x5b\x5d-\x7e]+$/

interface Rules {
  readonly subjectClaim: string
  readonly scopeClaim: string
  readonly requiredScope: readonly string[]
  readonly skewMs: number
}

/**
 * Kafka's default validator, which accepts tokens with the algorithm `none` (KIP-255). Throws
 * `ConfigError` for invalid options in the JAAS config named `setting`.
 */
export function unsecuredTokenValidator(
  setting: string,
  jaas: ReadonlyMap<string, string>,
  clock: Clock,
): TokenValidator {
  const rules = parseRules(setting, jaas)
  return (token, done) => done(validate(token, rules, clock.wallMs()))
}

function parseRules(setting: string, jaas: ReadonlyMap<string, string>): Rules {
  const invalid = (name: string, problem: string): ConfigError =>
    new ConfigError(`${setting}: option ${PREFIX}${name} ${problem}`)
  for (const name of jaas.keys()) {
    const suffix = name.slice(PREFIX.length)
    if (!name.startsWith(PREFIX) || OPTIONS.includes(suffix)) continue
    throw invalid(suffix, `is unknown; expected ${PREFIX} followed by ${OPTIONS.join(', ')}`)
  }
  const option = (name: string, fallback: string): string =>
    jaas.get(PREFIX + name)?.trim() || fallback
  const requiredScope = option('RequiredScope', '')
    .split(' ')
    .filter((item) => item !== '')
  if (!requiredScope.every((item) => SCOPE_ITEM.test(item))) {
    throw invalid('RequiredScope', 'must be a space-separated list of OAuth scopes')
  }
  const skew = option('AllowableClockSkewMs', '0')
  if (!/^\+?\d{1,10}$/.test(skew)) {
    throw invalid('AllowableClockSkewMs', `must be a non-negative integer, not "${skew}"`)
  }
  return {
    subjectClaim: option('PrincipalClaimName', 'sub'),
    scopeClaim: option('ScopeClaimName', 'scope'),
    requiredScope,
    skewMs: Number(skew),
  }
}

function validate(token: string, rules: Rules, nowMs: number): TokenVerdict {
  const { subjectClaim, scopeClaim, requiredScope, skewMs } = rules
  const [header, claims = null] = (UNSECURED_JWT.exec(token) ?? [])
    .slice(1)
    .map((part) => parseClaims(Buffer.from(part, 'base64url').toString()))
  if (claims === null || header?.['alg'] !== 'none') {
    return { reason: 'The token is not an unsecured JWT, and no JWKS endpoint is configured' }
  }
  const identity = identify(claims, subjectClaim, nowMs - skewMs)
  if ('reason' in identity) return identity
  const issuedAtMs = timeClaimMs(claims, 'iat') ?? -Infinity
  if (!(issuedAtMs <= nowMs + skewMs && issuedAtMs < identity.expiresAtMs)) {
    return { reason: 'The "iat" claim of the token is invalid or in the future' }
  }
  const scope = scopeOf(claims, scopeClaim)
  if (scope === null) return { reason: `The "${scopeClaim}" claim of the token is invalid` }
  const missing = requiredScope.find((item) => !scope.includes(item))
  if (missing === undefined) return identity
  return { reason: `The token lacks the scope ${missing}`, requiredScope }
}

/** As in Kafka, a string is one scope even if it contains spaces. */
function scopeOf(claims: Claims, name: string): readonly string[] | null {
  const claim = claims[name] ?? []
  if (typeof claim === 'number') return null
  return [claim].flat().flatMap((item) => (typeof item === 'string' ? item.trim() : []))
}

/** The claims of a JWT (RFC 7519). */
export type Claims = Readonly<Record<string, unknown>>

export type TokenVerdict =
  | { readonly user: string; readonly expiresAtMs: number }
  /** `reason` is for the broker's events and never quotes the token. The client gets no reason. */
  | {
      readonly reason: string
      readonly isExpired?: boolean
      readonly requiredScope?: readonly string[]
    }

export type TokenValidator = (token: string, done: (verdict: TokenVerdict) => void) => void

/** Returns null unless the text is a JSON object. */
export function parseClaims(json: string): Claims | null {
  try {
    const parsed: unknown = JSON.parse(json)
    return typeof parsed === 'object' && !Array.isArray(parsed) ? (parsed as Claims | null) : null
  } catch {
    return null
  }
}

/** A time claim in milliseconds: null if it is absent, and NaN if it is not a number. */
export function timeClaimMs(claims: Claims, name: 'exp' | 'iat' | 'nbf'): number | null {
  const seconds = claims[name]
  if (seconds === undefined) return null
  if (typeof seconds !== 'number') return NaN
  return Math.min(Math.round(seconds * 1000), Number.MAX_SAFE_INTEGER)
}

/** Checks the claims that every token needs: a subject, and an expiry in the future. */
export function identify(
  claims: Claims,
  subjectClaim: string,
  earliestNowMs: number,
): TokenVerdict {
  const user = claims[subjectClaim]
  if (typeof user !== 'string' || user.trim() === '') {
    return { reason: `The token has no "${subjectClaim}" claim` }
  }
  const expiresAtMs = timeClaimMs(claims, 'exp') ?? NaN
  if (Number.isNaN(expiresAtMs)) return { reason: 'The token has no numeric "exp" claim' }
  if (expiresAtMs > earliestNowMs) return { user, expiresAtMs }
  return { reason: `The token of ${user} has expired`, isExpired: true }
}

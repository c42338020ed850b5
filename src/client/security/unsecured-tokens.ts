import { ConfigError } from '../../base/errors.ts'
import { unsecuredJwt } from '../../base/unsecured-jwt.ts'
import { withPrefix } from '../../base/with-prefix.ts'
import type { Clock } from '../../ports/clock.ts'
import type { TokenSource } from './access-token.ts'
import { saslFailure } from './sasl-mechanism.ts'

type Options = Readonly<Record<string, string>>

const DEFAULT_LIFETIME_SECONDS = 3600

/**
 * Creates unsigned JWTs from the `unsecuredLogin*` JAAS options (KIP-255). `setting` names the JAAS
 * config in errors. Throws `ConfigError`.
 */
export function unsecuredTokens(setting: string, options: Options, clock: Clock): TokenSource {
  const claims = claimsOf(setting, options)
  const principalClaim = options['unsecuredLoginPrincipalClaimName']?.trim() || 'sub'
  if (typeof claims[principalClaim] !== 'string') {
    const problem =
      `${setting} must have the option unsecuredLoginStringClaim_${principalClaim}="USER", ` +
      'unless sasl.oauthbearer.token.endpoint.url is used'
    if (Object.keys(options).length > 0) throw new ConfigError(problem)
    // As in Kafka, a broker that only validates tokens starts, and fails if it has to log in.
    return (done) => done(saslFailure(problem))
  }
  const lifetimeOption = 'unsecuredLoginLifetimeSeconds'
  const lifetime = options[lifetimeOption] ?? String(DEFAULT_LIFETIME_SECONDS)
  const lifetimeMs = numberOf(setting, lifetimeOption, lifetime) * 1000
  return (done) => {
    const nowMs = clock.wallMs()
    const expiresAtMs = nowMs + lifetimeMs
    const payload = { ...claims, iat: nowMs / 1000, exp: expiresAtMs / 1000 }
    done({ value: unsecuredJwt(payload), expiresAtMs })
  }
}

function claimsOf(setting: string, options: Options): Readonly<Record<string, unknown>> {
  const ofType = (type: string, parse: (text: string, option: string) => unknown) => {
    const prefix = `unsecuredLogin${type}Claim_`
    return Object.entries(withPrefix(options, prefix)).map(([name, text]): [string, unknown] => {
      if (name !== 'iat' && name !== 'exp') return [name, parse(text, prefix + name)]
      throw new ConfigError(
        `${setting} cannot set the claim "${name}"; use unsecuredLoginLifetimeSeconds`,
      )
    })
  }
  return Object.fromEntries([
    ...ofType('String', (text) => text),
    ...ofType('Number', (text, option) => numberOf(setting, option, text)),
    // The first character of a list is its delimiter.
    ...ofType('List', (text) => (text.length <= 1 ? [] : text.slice(1).split(text.charAt(0)))),
  ])
}

function numberOf(setting: string, option: string, text: string): number {
  const value = Number(text)
  if (text.trim() !== '' && Number.isFinite(value)) return value
  throw new ConfigError(`${setting}: the option ${option} must be a number`)
}

import { ConfigError } from '../../base/errors.ts'
import type { Assertion } from '../../ports/token-endpoint.ts'
import type { LoginPorts } from './sasl-mechanism.ts'
import type { SaslSettings } from './sasl-settings.ts'

const FILE = 'sasl.oauthbearer.assertion.file'
const KEY_FILE = 'sasl.oauthbearer.assertion.private.key.file'
const ISSUER = 'sasl.oauthbearer.assertion.claim.iss'
const ID_BYTES = 16

/** Whether the client credentials grant uses an assertion instead of a secret (KIP-1258). */
export function hasClientAssertion(settings: SaslSettings): boolean {
  return settings.text(FILE) !== null || settings.text(ISSUER) !== null
}

/** Describes the assertion of each token request (KIP-1139). Throws `ConfigError`. */
export function assertions(settings: SaslSettings, { clock, random }: LoginPorts): () => Assertion {
  const path = settings.text(FILE)
  if (path !== null) return () => ({ kind: 'file', path })

  const keyFile = settings.text(KEY_FILE)
  if (keyFile === null) {
    throw new ConfigError(
      `An OAuth assertion needs ${settings.nameOf(FILE)} or ${settings.nameOf(KEY_FILE)}`,
    )
  }
  const common = {
    kind: 'signed',
    algorithm: settings.text('sasl.oauthbearer.assertion.algorithm')?.toUpperCase() ?? 'RS256',
    keyFile,
    passphrase: settings.text('sasl.oauthbearer.assertion.private.key.passphrase'),
    templateFile: settings.text('sasl.oauthbearer.assertion.template.file'),
    defaults: {
      aud: settings.text('sasl.oauthbearer.assertion.claim.aud') ?? undefined,
      iss: settings.text(ISSUER) ?? undefined,
      sub: settings.text('sasl.oauthbearer.assertion.claim.sub') ?? undefined,
    },
  } as const
  const lifetimeSeconds = settings.number('sasl.oauthbearer.assertion.claim.exp.seconds', 300)
  const skewSeconds = settings.number('sasl.oauthbearer.assertion.claim.nbf.seconds', 60)
  const hasId =
    settings.text('sasl.oauthbearer.assertion.claim.jti.include')?.toLowerCase() === 'true'
  const ids = random.fork('assertion')

  return () => {
    const iat = Math.floor(clock.wallMs() / 1000)
    const times = { iat, exp: iat + lifetimeSeconds, nbf: iat - skewSeconds }
    const id = hasId && { jti: ids.bytes(ID_BYTES).toString('hex') }
    return { ...common, claims: { ...times, ...id } }
  }
}

import { ConfigError } from '../../base/errors.ts'
import type { JaasEntry } from '../../base/jaas-config.ts'
import { withPrefix } from '../../base/with-prefix.ts'
import { TokenCache, type TokenSource } from './access-token.ts'
import { endpointTokens } from './endpoint-tokens.ts'
import {
  saslFailure,
  type LoginPorts,
  type SaslClient,
  type SaslMechanism,
} from './sasl-mechanism.ts'
import type { SaslSettings } from './sasl-settings.ts'
import { unsecuredTokens } from './unsecured-tokens.ts'

const SEPARATOR = '\u0001'
const UNSECURED_HANDLER = 'oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler'

/** OAUTHBEARER (RFC 7628) with SASL extensions (KIP-342). Throws `ConfigError`. */
export function oauthBearerMechanism(
  settings: SaslSettings,
  jaas: JaasEntry,
  ports: LoginPorts,
): SaslMechanism {
  const setting = settings.nameOf('sasl.jaas.config')
  const options = Object.fromEntries(jaas.options)
  const handler = settings.requireClass('sasl.login.callback.handler.class', [
    'oauthbearer.OAuthBearerLoginCallbackHandler',
    'oauthbearer.secured.OAuthBearerLoginCallbackHandler',
    UNSECURED_HANDLER,
  ])
  // Java needs the handler class to use the endpoint. Here the URL suffices, unless the JAAS
  // options describe an unsecured token.
  const isUnsecured =
    handler === null
      ? settings.text('sasl.oauthbearer.token.endpoint.url') === null ||
        Object.keys(options).some((name) => name.startsWith('unsecuredLogin'))
      : handler === UNSECURED_HANDLER
  const source: TokenSource = isUnsecured
    ? unsecuredTokens(setting, options, ports.clock)
    : endpointTokens(settings, options, ports)
  const extensions = encodeExtensions(
    setting,
    withPrefix(options, isUnsecured ? 'unsecuredLoginExtension_' : 'extension_'),
  )
  const tokens = new TokenCache(source, settings, ports.clock)
  return {
    name: 'OAUTHBEARER',
    start: (_host, done) =>
      tokens.get((token) => {
        if (token instanceof Error) done(token)
        else done(bearerClient(token.value, extensions, () => tokens.discard(token)))
      }),
  }
}

function bearerClient(token: string, extensions: string, onRejected: () => void): SaslClient {
  let rejection: string | null = null
  return {
    initialResponse: Buffer.from(
      `n,,${SEPARATOR}auth=Bearer ${token}${SEPARATOR}${extensions}${SEPARATOR}`,
    ),
    respond: (challenge, done) => {
      if (rejection !== null) return done(saslFailure(rejection))
      if (challenge.length === 0) return done(null)
      // The challenge describes the error. The server fails the exchange once it is acknowledged.
      rejection = challenge.toString('utf8')
      onRejected()
      done(Buffer.from(SEPARATOR))
    },
  }
}

function encodeExtensions(setting: string, extensions: Readonly<Record<string, string>>): string {
  let encoded = ''
  for (const [name, value] of Object.entries(extensions)) {
    if (name === 'auth' || !/^[A-Za-z]+$/.test(name) || !/^[\x21-\x7e \t\r\n]+$/.test(value)) {
      throw new ConfigError(
        `${setting} has the invalid SASL extension "${name}". A name consists of letters and ` +
          'is not "auth", and a value consists of printable ASCII characters',
      )
    }
    encoded += `${name}=${value}${SEPARATOR}`
  }
  return encoded
}

import { ConfigError, ConnectionError } from '../../base/errors.ts'
import type { TokenRequest, TokenResponse } from '../../ports/token-endpoint.ts'
import type { AccessToken, TokenSource } from './access-token.ts'
import { saslFailure, type LoginPorts } from './sasl-mechanism.ts'
import type { SaslSettings } from './sasl-settings.ts'

type Options = Readonly<Record<string, string>>

const URL_SETTING = 'sasl.oauthbearer.token.endpoint.url'
const DEFAULT_TIMEOUT_MS = 5000
/** The token syntax of RFC 6750, section 2.1. */
const BEARER_TOKEN = /^[\w.~+/-]+=*$/
/** The error codes of RFC 6749, section 5.2. Other response text could contain the secret. */
const OAUTH_ERROR = /^(?:invalid|unauthorized|unsupported|access)_[a-z_]{1,30}$/

/**
 * Obtains tokens with the client credentials grant (KIP-768), or reads them from a `file:` URL. An
 * unavailable endpoint causes a `ConnectionError`, so the client retries with its reconnect
 * backoff. Throws `ConfigError`.
 */
export function endpointTokens(
  settings: SaslSettings,
  options: Options,
  { clock, network: { tokenEndpoint } }: LoginPorts,
): TokenSource {
  const request = tokenRequest(settings, options)
  const setting = settings.nameOf(URL_SETTING)
  if (tokenEndpoint === undefined) {
    throw new ConfigError(`${setting} cannot be used on a simulated or in-process network`)
  }
  const isFile = request.url.startsWith('file:')
  return (done) =>
    tokenEndpoint.request(request, (result) => {
      if (result instanceof ConnectionError) {
        done(new ConnectionError(`${setting}: ${result.message}`, { cause: result }))
      } else if (result instanceof Error) done(saslFailure(`${setting}: ${result.message}`))
      else if (isFile) done(accessToken(setting, result.body.trim(), 0))
      else done(parseResponse(setting, result, clock.wallMs()))
    })
}

function tokenRequest(settings: SaslSettings, options: Options): TokenRequest {
  settings.requireClass('sasl.oauthbearer.jwt.retriever.class', [
    'oauthbearer.DefaultJwtRetriever',
    'oauthbearer.ClientCredentialsJwtRetriever',
    'oauthbearer.FileJwtRetriever',
  ])
  for (const name of ['file', 'private.key.file']) {
    const property = `sasl.oauthbearer.assertion.${name}`
    if (settings.text(property) === null) continue
    throw new ConfigError(`${settings.nameOf(property)} is not supported; use a client secret`)
  }
  const url = URL.parse(settings.text(URL_SETTING) ?? '')
  if (url === null || !['http:', 'https:', 'file:'].includes(url.protocol)) {
    throw new ConfigError(`${settings.nameOf(URL_SETTING)} must be an http, https or file URL`)
  }
  const scope = settings.text('sasl.oauthbearer.scope') ?? options['scope']?.trim() ?? ''
  const form = new URLSearchParams({ grant_type: 'client_credentials' })
  if (scope !== '') form.set('scope', scope)
  return {
    url: url.href,
    authorization: url.protocol === 'file:' ? '' : basicAuthorization(settings, options),
    form: form.toString(),
    // As in Kafka, the JAAS options configure TLS for the identity provider.
    tls: Object.fromEntries(Object.entries(options).filter(([name]) => name.startsWith('ssl.'))),
    timeoutMs:
      settings.number('sasl.login.connect.timeout.ms', DEFAULT_TIMEOUT_MS) +
      settings.number('sasl.login.read.timeout.ms', DEFAULT_TIMEOUT_MS),
  }
}

function basicAuthorization(settings: SaslSettings, options: Options): string {
  const isEncoded = settings.text('sasl.oauthbearer.header.urlencode')?.toLowerCase() === 'true'
  const credential = (suffix: string, option: string): string => {
    const property = `sasl.oauthbearer.client.credentials.client.${suffix}`
    const value = settings.text(property) ?? options[option]?.trim() ?? ''
    if (value === '') {
      throw new ConfigError(`${settings.nameOf(property)} or the JAAS option ${option} must be set`)
    }
    return isEncoded ? new URLSearchParams([['', value]]).toString().slice(1) : value
  }
  const pair = `${credential('id', 'clientId')}:${credential('secret', 'clientSecret')}`
  return `Basic ${Buffer.from(pair).toString('base64')}`
}

function parseResponse(
  setting: string,
  { status, body }: TokenResponse,
  nowMs: number,
): AccessToken | Error {
  const fields = parseObject(body)
  if (status === 200 || status === 201) {
    const lifetimeMs = (Number(fields['expires_in']) || 0) * 1000
    return accessToken(setting, fields['access_token'] ?? fields['id_token'], nowMs + lifetimeMs)
  }
  const { error } = fields
  const code = typeof error === 'string' && OAUTH_ERROR.test(error) ? ` (${error})` : ''
  const redirect = status >= 300 && status < 400 ? '; redirects are not followed' : ''
  const message = `${setting} responded with HTTP status ${status}${code}${redirect}`
  const isTemporary = status >= 500 || status === 408 || status === 429
  return isTemporary ? new ConnectionError(message) : saslFailure(message)
}

/** A JWT's `exp` claim takes precedence over `expiresAtMs`. Only the broker validates the token. */
function accessToken(setting: string, value: unknown, expiresAtMs: number): AccessToken | Error {
  if (typeof value !== 'string' || !BEARER_TOKEN.test(value)) {
    return saslFailure(`${setting} did not return an access token`)
  }
  const { exp } = parseObject(Buffer.from(value.split('.')[1] ?? '', 'base64url').toString('utf8'))
  return { value, expiresAtMs: typeof exp === 'number' ? exp * 1000 : expiresAtMs }
}

/** Returns an empty object for anything but a JSON object. */
function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' ? { ...value } : {}
  } catch {
    return {}
  }
}

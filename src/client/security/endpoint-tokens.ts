import { ConfigError, ConnectionError } from '../../base/errors.ts'
import type { TokenRequest, TokenResponse } from '../../ports/token-endpoint.ts'
import type { AccessToken, TokenSource } from './access-token.ts'
import { assertions, hasClientAssertion } from './assertions.ts'
import { saslFailure, type LoginPorts } from './sasl-mechanism.ts'
import type { SaslSettings } from './sasl-settings.ts'

type Options = Readonly<Record<string, string>>

const URL_SETTING = 'sasl.oauthbearer.token.endpoint.url'
const CLIENT_ID = 'sasl.oauthbearer.client.credentials.client.id'
const JWT_BEARER = 'urn:ietf:params:oauth:grant-type:jwt-bearer'
const CLIENT_ASSERTION_TYPE = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer'
const DEFAULT_TIMEOUT_MS = 5000
/** The token syntax of RFC 6750, section 2.1. */
const BEARER_TOKEN = /^[\w.~+/-]+=*$/
/** The error codes of RFC 6749, section 5.2. Other response text could contain the secret. */
const OAUTH_ERROR = /^(?:invalid|unauthorized|unsupported|access)_[a-z_]{1,30}$/

/**
 * Obtains tokens with the client credentials grant (KIP-768) or the JWT bearer grant (KIP-1139), or
 * reads them from a `file:` URL. An unavailable endpoint causes a `ConnectionError`, so the client
 * retries with its reconnect backoff. Throws `ConfigError`.
 */
export function endpointTokens(
  settings: SaslSettings,
  options: Options,
  ports: LoginPorts,
): TokenSource {
  const { tokenEndpoint } = ports.network
  const nextRequest = tokenRequests(settings, options, ports)
  const setting = settings.nameOf(URL_SETTING)
  if (tokenEndpoint === undefined) {
    throw new ConfigError(`${setting} cannot be used on a simulated or in-process network`)
  }
  return (done) => {
    const request = nextRequest()
    const isFile = request.url.startsWith('file:')
    tokenEndpoint.request(request, (result) => {
      if (result instanceof ConnectionError) {
        done(new ConnectionError(`${setting}: ${result.message}`, { cause: result }))
      } else if (result instanceof Error) done(saslFailure(`${setting}: ${result.message}`))
      else if (isFile) done(accessToken(setting, result.body.trim(), 0))
      else done(parseResponse(setting, result, ports.clock.wallMs()))
    })
  }
}

/** Returns a function, because each assertion has its own times and ID. */
function tokenRequests(
  settings: SaslSettings,
  options: Options,
  ports: LoginPorts,
): () => TokenRequest {
  const retriever = settings.requireClass('sasl.oauthbearer.jwt.retriever.class', [
    'oauthbearer.DefaultJwtRetriever',
    'oauthbearer.ClientCredentialsJwtRetriever',
    'oauthbearer.FileJwtRetriever',
    'oauthbearer.JwtBearerJwtRetriever',
  ])
  const endpoint = endpointOf(settings, options)
  if (endpoint.url.startsWith('file:')) return () => ({ ...endpoint, form: '' })

  const isJwtBearer = retriever === 'oauthbearer.JwtBearerJwtRetriever'
  const form = new URLSearchParams({ grant_type: isJwtBearer ? JWT_BEARER : 'client_credentials' })
  const scope = settings.text('sasl.oauthbearer.scope') ?? options['scope']?.trim() ?? ''
  if (scope !== '') form.set('scope', scope)
  if (!isJwtBearer && !hasClientAssertion(settings)) {
    const authorization = basicAuthorization(settings, options)
    return () => ({ ...endpoint, form: form.toString(), authorization })
  }

  if (!isJwtBearer) {
    form.set('client_assertion_type', CLIENT_ASSERTION_TYPE)
    const clientId = settings.text(CLIENT_ID) ?? options['clientId']?.trim() ?? ''
    if (clientId !== '') form.set('client_id', clientId)
  }
  const parameter = isJwtBearer ? 'assertion' : 'client_assertion'
  const nextAssertion = assertions(settings, ports)
  return () => ({
    ...endpoint,
    form: form.toString(),
    assertion: { ...nextAssertion(), parameter },
  })
}

function endpointOf(settings: SaslSettings, options: Options): Omit<TokenRequest, 'form'> {
  const url = URL.parse(settings.text(URL_SETTING) ?? '')
  if (url === null || !['http:', 'https:', 'file:'].includes(url.protocol)) {
    throw new ConfigError(`${settings.nameOf(URL_SETTING)} must be an http, https or file URL`)
  }
  return {
    url: url.href,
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

// Confluent's client settings. No message quotes a value, because even a URL may hold a password.
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { splitList } from '../../../src/base/split-list.ts'
import { withPrefix } from '../../../src/base/with-prefix.ts'
import { clientTls } from '../../../src/real/tls-settings.ts'
import type { RegistryClientOptions } from './registry-client.ts'
import { MOCK_PREFIX } from './registry-types.ts'

type Properties = Readonly<Record<string, string>>
type ReadFile = (path: string) => Buffer

const URLS = 'schema.registry.url'
const BASIC_SOURCE = 'basic.auth.credentials.source'
const USER_INFO = 'basic.auth.user.info'
const USER_INFO_ALIAS = `schema.registry.${USER_INFO}`
const BEARER_SOURCE = 'bearer.auth.credentials.source'
const BEARER_TOKEN = 'bearer.auth.token'
const TIMEOUTS = ['http.connect.timeout.ms', 'http.read.timeout.ms']
const HEADER_PREFIX = 'request.header.'
const NAMES = new Set([
  URLS,
  BASIC_SOURCE,
  USER_INFO,
  USER_INFO_ALIAS,
  BEARER_SOURCE,
  BEARER_TOKEN,
  ...TIMEOUTS,
])
const TLS_SETTING =
  /^schema\.registry\.ssl\.(?:(?:key|trust)store\.(?:location|password|type)|keystore\.(?:key|certificate\.chain)|truststore\.certificates|key\.password|protocol|enabled\.protocols|cipher\.suites|provider|engine\.factory\.class|(?:endpoint\.identification|trustmanager)\.algorithm)$/
const MAX_TIMEOUT_MS = 2 ** 31 - 1

/** Throws a `ConfigError` that has a `setting`. */
export function registryClientOptions(
  properties: Properties,
  readFile?: ReadFile,
): RegistryClientOptions {
  const texts = splitList(textOf(properties, URLS))
  if (texts.some((text) => text.startsWith(MOCK_PREFIX))) {
    if (texts.length === 1) return { urls: texts }
    throw new ConfigError(`${URLS} cannot combine a ${MOCK_PREFIX} URL with other URLs`, {
      setting: URLS,
    })
  }
  const urls = urlsOf(texts)
  if (textOf(properties, 'proxy.host') !== '') {
    throw new ConfigError('proxy.host is not supported; connect to the schema registry directly', {
      kind: 'unsupported',
      setting: 'proxy.host',
    })
  }
  const authorization = authorizationOf(properties, urls)
  return {
    urls: urls.map(({ origin, pathname }) => origin + pathname),
    headers: { ...headersOf(properties), ...(authorization !== null && { authorization }) },
    timeoutMs: timeoutOf(properties),
    tls: urls.some(({ protocol }) => protocol === 'https:')
      ? tlsOf(properties, readFile)
      : undefined,
  }
}

/** Whether `registryClientOptions` uses a setting. The caller should warn about the others. */
export function isClientSetting(name: string, properties: Properties): boolean {
  if (name.endsWith(USER_INFO) && basicSourceOf(properties) === 'URL') return false
  if (TLS_SETTING.test(name)) return /\b(?:https|mock):/i.test(textOf(properties, URLS))
  return NAMES.has(name) || name.startsWith(HEADER_PREFIX)
}

function textOf(properties: Properties, name: string): string {
  return (properties[name] ?? '').trim()
}

function urlsOf(texts: readonly string[]): readonly URL[] {
  if (texts.length === 0)
    throw new ConfigError(`${URLS} is required, for example http://localhost:8081`, {
      setting: URLS,
    })
  return texts.map((text, index) => {
    const url = URL.parse(text)
    // An "@" after the host means that a delimiter in the password ended the host early.
    if (
      url !== null &&
      /^https?:$/.test(url.protocol) &&
      !/[?#@]/.test(url.pathname + url.search + url.hash)
    )
      return url
    throw new ConfigError(
      `${URLS} must list URLs such as http://localhost:8081, but entry ${index + 1} is invalid. Percent-encode special characters in credentials`,
      { setting: URLS },
    )
  })
}

function userInfoOf(properties: Properties): string {
  return textOf(properties, USER_INFO_ALIAS) || textOf(properties, USER_INFO)
}

function basicSourceOf(properties: Properties): string {
  const implied = userInfoOf(properties) === '' ? 'URL' : 'USER_INFO'
  return textOf(properties, BASIC_SOURCE).toUpperCase() || implied
}

function authorizationOf(properties: Properties, urls: readonly URL[]): string | null {
  const credentials = credentialsOf(properties, urls)
  const token = textOf(properties, BEARER_TOKEN)
  if (!['', 'STATIC_TOKEN'].includes(textOf(properties, BEARER_SOURCE).toUpperCase())) {
    throw new ConfigError(`${BEARER_SOURCE} supports only STATIC_TOKEN, with ${BEARER_TOKEN}`, {
      setting: BEARER_SOURCE,
    })
  }
  if (token === '')
    return credentials === '' ? null : `Basic ${Buffer.from(credentials).toString('base64')}`
  if (credentials !== '')
    throw new ConfigError(`${BEARER_TOKEN} cannot be combined with basic authentication`, {
      setting: BEARER_TOKEN,
    })
  return `Bearer ${headerValue(BEARER_TOKEN, token)}`
}

/** Returns `user:password`, or an empty string. */
function credentialsOf(properties: Properties, urls: readonly URL[]): string {
  const source = basicSourceOf(properties)
  if (source === 'USER_INFO') {
    const userInfo = userInfoOf(properties)
    if (userInfo.includes(':')) return userInfo
    throw new ConfigError(`${USER_INFO} must have the form USER:PASSWORD`, { setting: USER_INFO })
  }
  if (source !== 'URL')
    throw new ConfigError(`${BASIC_SOURCE} must be URL or USER_INFO`, { setting: BASIC_SOURCE })
  const { unescape } = process.getBuiltinModule('node:querystring')
  const all = urls.map(({ username, password }) => unescape(`${username}:${password}`))
  const [first = '', ...others] = new Set(all.filter((each) => each !== ':'))
  if (others.length > 0)
    throw new ConfigError(`${URLS} must have the same credentials in each URL`, { setting: URLS })
  return first
}

function headersOf(properties: Properties): Properties {
  return Object.fromEntries(
    Object.entries(withPrefix(properties, HEADER_PREFIX)).map(([name, value]) => {
      const setting = HEADER_PREFIX + name
      if (!/^[\w.-]+$/.test(name))
        throw new ConfigError(`${setting} is not a valid header name`, { setting })
      return [name.toLowerCase(), headerValue(setting, value.trim())]
    }),
  )
}

function headerValue(setting: string, value: string): string {
  if (/^[ -~]*$/.test(value)) return value
  throw new ConfigError(`${setting} must contain only printable ASCII characters`, { setting })
}

/** A request has one timeout, which is the sum of those that are set. As in Java, 0 disables it. */
function timeoutOf(properties: Properties): number | undefined {
  const given = TIMEOUTS.filter((name) => textOf(properties, name) !== '').map((name) => {
    const text = textOf(properties, name)
    if (/^\d+$/.test(text)) return Number(text) || Infinity
    throw new ConfigError(`${name} must be a number of milliseconds, at least 0`, { setting: name })
  })
  return given.length === 0
    ? undefined
    : Math.min(
        MAX_TIMEOUT_MS,
        given.reduce((sum, ms) => sum + ms),
      )
}

function tlsOf(properties: Properties, readFile?: ReadFile): RegistryClientOptions['tls'] {
  try {
    return clientTls(withPrefix(properties, 'schema.registry.'), '', readFile)
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error

    const message = messageOf(error).replaceAll(/(?<=^| )ssl\./g, 'schema.registry.ssl.')
    const setting = error.setting && `schema.registry.${error.setting}`
    throw new ConfigError(message, { kind: error.kind, setting })
  }
}

import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import type { ConnectionOptions, SecureContextOptions, TlsOptions, TLSSocket } from 'node:tls'
import { ConfigError, messageOf } from '../base/errors.ts'
import { withPrefix } from '../base/with-prefix.ts'
import {
  asClientAuthority,
  keyPairOf,
  parsePem,
  parseStore,
  storeFormat,
  type StoreContents,
} from './key-stores.ts'
import { protocolOptions } from './tls-protocols.ts'

type Properties = Readonly<Record<string, string>>
type ReadFile = (path: string) => Buffer

/** The setting that provides a store. `detail` follows its name in a message. */
interface StoreSource {
  readonly setting: string
  readonly detail?: string
}

const IDENTIFICATION = 'ssl.endpoint.identification.algorithm'
const STORE_TYPES = ['JKS', 'PKCS12', 'PEM']

/** The settings that select Java implementations, with the values that Node's TLS can replace. */
const JAVA_CHOICES: Readonly<Record<string, readonly string[]>> = {
  'ssl.engine.factory.class': ['org.apache.kafka.common.security.ssl.DefaultSslEngineFactory'],
  'ssl.provider': ['SunJSSE'],
  'ssl.trustmanager.algorithm': ['PKIX', 'SunPKIX', 'SunX509', 'X509', 'X.509'],
  'ssl.keystore.type': STORE_TYPES,
  'ssl.truststore.type': STORE_TYPES,
  'security.providers': [],
}

/**
 * Converts a listener's `ssl.*` properties; those under `prefix`, such as `listeners.https.`, take
 * precedence. Supports PEM, in a file or inline, PKCS12 and JKS. Throws `ConfigError`.
 */
export function serverTls(properties: Properties, prefix: string): TlsOptions {
  const settings = settingsOf(properties, prefix)
  const clientAuth = choiceOf(settings, 'ssl.client.auth', ['required', 'requested', 'none'])
  const keys = keyOptions(settings)
  if (keys === null) {
    throw new ConfigError(
      'a TLS listener requires a private key: set ssl.keystore.location, or ssl.keystore.key and ssl.keystore.certificate.chain',
    )
  }

  const { ca } = trustOptions(settings)
  return {
    ...keys,
    ...(ca && { ca: ca.map(asClientAuthority) }),
    ...protocolOptions(settings, 'server'),
    requestCert: clientAuth === 'required' || clientAuth === 'requested',
    rejectUnauthorized: clientAuth === 'required',
  }
}

/**
 * Why the certificate that a client offered is invalid, or null. With `ssl.client.auth=requested`,
 * Java fails such a handshake, but Node leaves it to the server to close the connection.
 */
export function clientCertificateProblem(socket: Socket): string | null {
  const tls = socket as Partial<TLSSocket>
  const isInvalid = tls.authorized === false && tls.getPeerX509Certificate?.() !== undefined
  return isInvalid ? describeInvalidCertificate(tls) : null
}

export function describeInvalidCertificate({ authorizationError }: Partial<TLSSocket>): string {
  return `invalid client certificate (${String(authorizationError)})`
}

/**
 * Converts a client's `ssl.*` properties. The default prefix is for HTTPS requests to other Connect
 * workers. Throws `ConfigError`.
 */
export function clientTls(
  properties: Properties,
  prefix = 'listeners.https.',
  readFile?: ReadFile,
): SecureContextOptions & Pick<ConnectionOptions, 'checkServerIdentity' | 'rejectUnauthorized'> {
  const settings = settingsOf(properties, prefix)
  const isNameChecked = settings[IDENTIFICATION] !== ''
  if (isNameChecked) choiceOf(settings, IDENTIFICATION, ['https', 'ldaps'])
  return {
    ...keyOptions(settings, readFile),
    ...trustOptions(settings, readFile),
    ...protocolOptions(settings, 'client'),
    // Java trusts every certificate in the trust store, not only the root CAs.
    allowPartialTrustChain: true,
    // Otherwise NODE_TLS_REJECT_UNAUTHORIZED could disable the trust store.
    rejectUnauthorized: true,
    ...(isNameChecked ? {} : { checkServerIdentity: () => undefined }),
  }
}

/** Trims the values as Kafka does, and drops empty ones unless they have a meaning. */
function settingsOf(properties: Properties, prefix: string): Properties {
  const settings = Object.fromEntries(
    Object.entries(withOverrides(properties, withPrefix(properties, prefix)))
      .map(([name, value]): [string, string] => [name, value.trim()])
      .filter(
        ([name, value]) => value !== '' || [IDENTIFICATION, 'ssl.client.auth'].includes(name),
      ),
  )
  for (const [name, choices] of Object.entries(JAVA_CHOICES)) choiceOf(settings, name, choices)
  return settings
}

/** A Connect worker's unprefixed stores may be for Kafka, and must not hide those for HTTPS. */
function withOverrides(properties: Properties, overrides: Properties): Properties {
  const inherited = { ...properties }
  if ('ssl.truststore.location' in overrides) delete inherited['ssl.truststore.certificates']
  if ('ssl.keystore.location' in overrides) {
    delete inherited['ssl.keystore.key']
    if ('ssl.keystore.password' in overrides) delete inherited['ssl.key.password']
  }
  return { ...inherited, ...overrides }
}

/** Matches case-insensitively. Returns null if the setting is absent. */
function choiceOf(settings: Properties, name: string, choices: readonly string[]): string | null {
  const value = settings[name]
  if (value === undefined) return null
  const choice = choices.find((each) => each.toLowerCase() === value.toLowerCase())
  if (choice !== undefined) return choice
  const expected = choices.length === 0 ? '' : `; expected ${choices.join(', ')}`
  throw new ConfigError(`${name} is "${value}", which is not supported${expected}`, {
    kind: 'unsupported',
    setting: name,
  })
}

function keyOptions(settings: Properties, readFile?: ReadFile): SecureContextOptions | null {
  const store = settings['ssl.keystore.password'] ?? settings['ssl.key.password']
  const key = settings['ssl.key.password'] ?? store ?? ''
  const inlineKey = settings['ssl.keystore.key']
  const inlineChain = settings['ssl.keystore.certificate.chain']
  if (inlineKey !== undefined && inlineChain !== undefined) {
    const source = { setting: 'ssl.keystore.key', detail: 'with ssl.keystore.certificate.chain' }
    return keyPair(source, () => parsePem(`${inlineKey}\n${inlineChain}`), key)
  }
  const path = settings['ssl.keystore.location']
  if (path === undefined) {
    if (inlineKey === undefined && inlineChain === undefined) return null
    throw new ConfigError(
      'ssl.keystore.key and ssl.keystore.certificate.chain must be set together to provide a private key',
      { setting: 'ssl.keystore.key' },
    )
  }
  const bytes = read('ssl.keystore.location', path, readFile)
  try {
    const source = { setting: 'ssl.keystore.location', detail: path }
    return keyPair(source, () => parseStore(bytes, { store, key }), key)
  } catch (error) {
    // OpenSSL reads some PKCS12 files that the library cannot, such as those with a UTF-8 password.
    const options = { pfx: bytes, passphrase: key }
    if (storeFormat(bytes) === 'PKCS12' && isUsable(options)) return options
    throw error
  }
}

function keyPair(
  source: StoreSource,
  parse: () => StoreContents,
  password: string,
): SecureContextOptions {
  const passwords = 'ssl.keystore.password and ssl.key.password'
  const pair = decode(source, passwords, () => keyPairOf(parse(), password))
  if (pair !== null) return pair
  throw storeError(source, 'does not contain a private key with a matching certificate')
}

function trustOptions(settings: Properties, readFile?: ReadFile): { ca?: string[] } {
  const inline = settings['ssl.truststore.certificates']
  if (inline !== undefined)
    return trusted({ setting: 'ssl.truststore.certificates' }, () => parsePem(inline))
  const path = settings['ssl.truststore.location']
  if (path === undefined) return {}
  const bytes = read('ssl.truststore.location', path, readFile)
  const store = settings['ssl.truststore.password']
  const source = { setting: 'ssl.truststore.location', detail: path }
  return trusted(source, () => parseStore(bytes, { store }))
}

function trusted(source: StoreSource, parse: () => StoreContents): { ca: string[] } {
  // Node would skip a corrupt certificate without an error.
  const ca = decode(source, 'ssl.truststore.password', () =>
    parse().certificates.map((pem) => new X509Certificate(pem).toString()),
  )
  if (ca.length > 0) return { ca }
  throw storeError(source, 'does not contain a certificate')
}

/** Omits the parser's message, which may quote the password or the store. */
function decode<T>(source: StoreSource, passwords: string, action: () => T): T {
  try {
    return action()
  } catch {
    throw storeError(
      source,
      `cannot be read. Check ${passwords}, and that the format is PEM, PKCS12 or JKS`,
    )
  }
}

function storeError({ setting, detail }: StoreSource, problem: string): ConfigError {
  const subject = detail === undefined ? setting : `${setting} ${detail}`
  return new ConfigError(`${subject} ${problem}`, { setting })
}

function isUsable(options: SecureContextOptions): boolean {
  try {
    process.getBuiltinModule('node:tls').createSecureContext(options)
    return true
  } catch {
    return false
  }
}

function read(name: string, path: string, readFile: ReadFile = readFileSync): Buffer {
  try {
    return readFile(path)
  } catch (error) {
    const kind = (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'missing-file' : undefined
    throw new ConfigError(`${name}: ${messageOf(error)}`, { kind, setting: name })
  }
}

import { readFileSync } from 'node:fs'
import type { SecureContextOptions, TlsOptions } from 'node:tls'
import { ConfigError, messageOf } from '../base/errors.ts'
import { withPrefix } from '../base/with-prefix.ts'

type Properties = Readonly<Record<string, string>>

/** The magic number of Java's JKS key store format. */
const JKS_MAGIC = Buffer.from([0xfe, 0xed, 0xfe, 0xed])
const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const

type TlsVersion = (typeof VERSIONS)[number]

/**
 * Converts a listener's `ssl.*` properties; those under `prefix`, such as `listeners.https.`, take
 * precedence. Supports PEM, in a file or inline, and PKCS12. Throws `ConfigError`.
 */
export function serverTls(properties: Properties, prefix: string): TlsOptions {
  const settings = settingsOf(properties, prefix)
  const keys = keyOptions(settings)
  if (keys.pfx === undefined && keys.key === undefined) {
    throw new ConfigError(
      'a TLS listener requires a private key: set ssl.keystore.location, or ssl.keystore.key and ssl.keystore.certificate.chain',
    )
  }
  const clientAuth = settings['ssl.client.auth'] ?? 'none'
  return {
    ...keys,
    ...trustOptions(settings),
    ...versionOptions(settings),
    requestCert: clientAuth !== 'none',
    rejectUnauthorized: clientAuth === 'required',
  }
}

/** The TLS options for HTTPS requests to other Connect workers. Throws `ConfigError`. */
export function clientTls(properties: Properties): SecureContextOptions {
  const settings = settingsOf(properties, 'listeners.https.')
  const isNameChecked = settings['ssl.endpoint.identification.algorithm'] !== ''
  return {
    ...keyOptions(settings),
    ...trustOptions(settings),
    ...versionOptions(settings),
    ...(isNameChecked ? {} : { checkServerIdentity: () => undefined }),
  }
}

function settingsOf(properties: Properties, prefix: string): Properties {
  return { ...properties, ...withPrefix(properties, prefix) }
}

function keyOptions(settings: Properties): SecureContextOptions {
  const passphrase = settings['ssl.key.password'] ?? settings['ssl.keystore.password']
  const key = settings['ssl.keystore.key']
  const chain = settings['ssl.keystore.certificate.chain']
  if (key !== undefined && chain !== undefined) return { key, cert: chain, passphrase }
  const store = read(settings, 'ssl.keystore.location')
  if (store === null) return {}
  // A PEM key store holds both the key and the certificate chain.
  return isPem(store) ? { key: store, cert: store, passphrase } : { pfx: store, passphrase }
}

function trustOptions(settings: Properties): SecureContextOptions {
  const configured = settings['ssl.truststore.certificates']
  if (configured !== undefined) return { ca: configured }
  const store = read(settings, 'ssl.truststore.location')
  if (store === null) return {}
  if (isPem(store)) return { ca: store }
  throw new ConfigError(
    `ssl.truststore.location ${settings['ssl.truststore.location']} is not a PEM file: export its certificates with ` +
      '"keytool -exportcert -rfc"',
  )
}

function versionOptions(settings: Properties): SecureContextOptions {
  const configured = settings['ssl.enabled.protocols']
  if (configured === undefined) return { minVersion: 'TLSv1.2' }
  const names = new Set(configured.split(',').map((name) => name.trim()))
  const known = VERSIONS.filter((version) => names.has(version))
  const [minVersion] = known
  const maxVersion: TlsVersion | undefined = known.at(-1)
  if (minVersion === undefined) {
    throw new ConfigError(`ssl.enabled.protocols is "${configured}", expected TLSv1.2 or TLSv1.3`)
  }
  return { minVersion, maxVersion }
}

function read(settings: Properties, name: string): Buffer | null {
  const path = settings[name] ?? ''
  if (path === '') return null
  let bytes: Buffer
  try {
    bytes = readFileSync(path)
  } catch (error) {
    throw new ConfigError(`${name}: ${messageOf(error)}`)
  }
  if (!bytes.subarray(0, JKS_MAGIC.length).equals(JKS_MAGIC)) return bytes
  throw new ConfigError(
    `${name} ${path} is a JKS key store, which is not supported: convert it with ` +
      '"keytool -importkeystore -deststoretype PKCS12"',
  )
}

function isPem(bytes: Buffer): boolean {
  return bytes.includes('-----BEGIN ')
}

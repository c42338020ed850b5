import type { SecureContextOptions } from 'node:tls'
import { ConfigError } from '../base/errors.ts'
import { splitList } from '../base/split-list.ts'

type Properties = Readonly<Record<string, string>>

const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const
/** The names of Java's SSL contexts that support every version in `VERSIONS`. */
const UNRESTRICTED_CONTEXTS = new Set(['tlsv1.3', 'tls', 'ssl', 'default'])

/**
 * Converts `ssl.enabled.protocols`, `ssl.protocol` and `ssl.cipher.suites`. A version is enabled
 * only if one of the cipher suites belongs to it. Throws `ConfigError`.
 */
export function protocolOptions(
  settings: Properties,
  side: 'client' | 'server',
): SecureContextOptions {
  const enabled = splitList(settings['ssl.enabled.protocols'])
  let versions = VERSIONS.filter((version) => enabled.length === 0 || enabled.includes(version))
  if (versions.length === 0) {
    throw new ConfigError(
      `ssl.enabled.protocols is "${settings['ssl.enabled.protocols']}", expected TLSv1.2 or TLSv1.3`,
      { setting: 'ssl.enabled.protocols' },
    )
  }
  const context = settings['ssl.protocol'] ?? 'TLSv1.3'
  const isTls12 = context.toLowerCase() === 'tlsv1.2'
  // As in Java, the context limits only the versions that a client offers.
  if (side === 'client' && !UNRESTRICTED_CONTEXTS.has(context.toLowerCase())) {
    if (!isTls12)
      throw new ConfigError(`ssl.protocol is "${context}", expected TLSv1.2 or TLSv1.3`, {
        setting: 'ssl.protocol',
      })
    versions = versions.filter((version) => version === 'TLSv1.2')
  }
  const suites = splitList(settings['ssl.cipher.suites']).map(openSslName)
  if (suites.length > 0) {
    const usable = new Set(suites.map((name) => (name.startsWith('TLS_') ? 'TLSv1.3' : 'TLSv1.2')))
    versions = versions.filter((version) => usable.has(version))
  }
  const [minVersion] = versions
  if (minVersion === undefined) {
    throw new ConfigError(
      'ssl.enabled.protocols, ssl.protocol and ssl.cipher.suites have no TLS version in common',
      { setting: 'ssl.enabled.protocols' },
    )
  }
  const maxVersion = versions.at(-1) ?? minVersion
  return { minVersion, maxVersion, ...(suites.length > 0 && { ciphers: suites.join(':') }) }
}

/** Java uses the IANA names. OpenSSL uses them only for TLS 1.3. */
function openSslName(suite: string): string {
  const [, exchange, cipher] = /^TLS_(\w+)_WITH_(\w+)$/.exec(suite) ?? []
  const name =
    cipher === undefined
      ? suite
      : `${exchange === 'RSA' ? '' : `${exchange}_`}${cipher}`
          .replace(/AES_(\d+)(?:_CBC)?/, 'AES$1')
          .replace('POLY1305_SHA256', 'POLY1305')
          .replaceAll('_', '-')
  const supported = process.getBuiltinModule('node:tls').getCiphers()
  if (suite.startsWith('TLS_') && supported.includes(name.toLowerCase())) return name
  throw new ConfigError(
    `ssl.cipher.suites has the unsupported suite "${suite}", expected a name such as TLS_AES_256_GCM_SHA384`,
    { setting: 'ssl.cipher.suites' },
  )
}

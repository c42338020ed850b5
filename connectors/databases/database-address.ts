import { createPrivateKey } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { ConnectionOptions } from 'node:tls'
import { ConfigError, messageOf } from '../../src/base/errors.ts'

/** The names of PostgreSQL's `sslmode`. MySQL's modes have the same meanings. */
export type SslMode = 'disable' | 'prefer' | 'require' | 'verify-ca' | 'verify-full'

/** Where and how to log in to a database server. */
export interface DatabaseAddress {
  readonly host: string
  readonly port: number
  readonly user: string
  readonly password: string
  readonly database: string | null
  readonly sslMode: SslMode
  /** The trusted certificates, and the client's certificate and key. */
  readonly tls: ConnectionOptions
  readonly connectTimeoutMs: number
}

/**
 * Whether the certificate must name the host. That includes `verify-ca` without a configured CA,
 * because anyone can get a certificate for some name from one of Node's default CAs.
 */
export function verifiesHost({ sslMode, tls }: DatabaseAddress): boolean {
  return sslMode === 'verify-full' || (sslMode === 'verify-ca' && tls.ca === undefined)
}

/** Returns Node's TLS options for the mode, or null if TLS is disabled. */
export function tlsOptionsOf(address: DatabaseAddress): ConnectionOptions | null {
  const { sslMode, tls } = address
  if (sslMode === 'disable') return null
  if (verifiesHost(address)) return { ...tls, rejectUnauthorized: true }
  return {
    ...tls,
    rejectUnauthorized: sslMode === 'verify-ca',
    checkServerIdentity: () => undefined,
  }
}

/** Reads a certificate or key. Throws a `ConfigError` that names the setting. */
export function readTlsFile(setting: string, path: string): Buffer {
  try {
    return readFileSync(path)
  } catch (error) {
    throw new ConfigError(`Cannot read the file in ${setting}: ${messageOf(error)}`)
  }
}

/** Returns a private key as unencrypted PEM. PostgreSQL's JDBC driver takes keys as PKCS #8 DER. */
export function toPemKey(file: Buffer, passphrase: string | undefined): string | Buffer {
  const format = file.includes('-----BEGIN') ? 'pem' : 'der'
  const key = createPrivateKey({ key: file, format, type: 'pkcs8', passphrase })
  return key.export({ format: 'pem', type: 'pkcs8' })
}

/** Identifies the server and user in messages. */
export function describeAddress({ host, port, user, database }: DatabaseAddress): string {
  return `${host}:${port}${database === null ? '' : `/${database}`} as user "${user}"`
}

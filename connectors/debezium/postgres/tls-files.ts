// Reads certificates and keys in the formats that PostgreSQL's JDBC driver accepts, and in PEM.
import { X509Certificate } from 'node:crypto'
import { createSecureContext, type ConnectionOptions } from 'node:tls'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { readTlsFile, toPemKey } from '../../databases/database-address.ts'
import type { PostgresValues } from './postgres-settings.ts'

type FileSetting = `database.ssl${'rootcert' | 'cert' | 'key'}`

const KEY = 'a private key that database.sslpassword decrypts'

/** Throws a `ConfigError` that names the setting of an unusable file. */
export function readTlsFiles(values: PostgresValues): ConnectionOptions {
  const passphrase = values['database.sslpassword']
  const read = <T>(
    name: FileSetting,
    expected: string,
    parse: (file: Buffer) => T,
  ): T | undefined => {
    if (values[name] === '') return undefined
    const file = readTlsFile(name, values[name])
    try {
      return parse(file)
    } catch (error) {
      throw new ConfigError(`The file in ${name} must contain ${expected}: ${messageOf(error)}`)
    }
  }
  const ca = read('database.sslrootcert', 'a certificate', toPemCertificates)
  if (/\.(?:p12|pfx)$/.test(values['database.sslkey'])) {
    const pfx = read('database.sslkey', KEY, (file) => {
      createSecureContext({ pfx: file, passphrase })
      return file
    })
    return { ca, pfx, passphrase }
  }
  const cert = read('database.sslcert', 'a certificate', toPemCertificates)
  const key = read('database.sslkey', KEY, (file) => toPemKey(file, passphrase))
  return { ca, cert, key }
}

/** Node silently ignores a trusted certificate that is not PEM. */
function toPemCertificates(file: Buffer): Buffer | string {
  const first = new X509Certificate(file)
  return file.includes('-----BEGIN') ? file : first.toString()
}

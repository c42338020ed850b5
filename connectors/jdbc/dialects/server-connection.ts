import { Socket } from 'node:net'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { readTlsFile, toPemKey, type DatabaseAddress } from '../../databases/database-address.ts'
import type { ServerLogin } from '../jdbc-url.ts'

/** Reads the certificates and the key that a URL names. */
export function addressOf({ tlsFiles, keyPassword, ...login }: ServerLogin): DatabaseAddress {
  const read = (path: string | undefined): Buffer | undefined =>
    path === undefined ? undefined : readTlsFile('connection.url', path)
  const keyFile = read(tlsFiles.key)
  const key = keyFile && decodeKey(keyFile, keyPassword)
  const tls = { ca: read(tlsFiles.ca), cert: read(tlsFiles.cert), key }
  // As in libpq, a root certificate is used to verify the server even with `require`.
  const sslMode = login.sslMode === 'require' && tls.ca !== undefined ? 'verify-ca' : login.sslMode
  return { ...login, sslMode, tls }
}

/** Returns a socket that `closed` destroys, even while the driver is still logging in. */
export function createSocket(closed: AbortSignal): Socket {
  closed.throwIfAborted()
  const socket = new Socket()
  // The microtask lets the session send its goodbye first.
  closed.addEventListener('abort', () => void Promise.resolve().then(() => socket.destroy()))
  return socket
}

function decodeKey(key: Buffer, passphrase: string | undefined): string | Buffer {
  try {
    return toPemKey(key, passphrase)
  } catch (error) {
    throw new ConfigError(
      `Cannot read the private key in sslkey. It must be PEM or PKCS #8 DER, and sslpassword must decrypt it: ${messageOf(error)}`,
    )
  }
}

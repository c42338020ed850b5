import { createPrivateKey } from 'node:crypto'
import { Socket } from 'node:net'
import { readTlsFile, type DatabaseAddress } from '../../databases/database-address.ts'
import type { ServerLogin } from '../jdbc-url.ts'

/** Reads the certificates and the key that a URL names. */
export function addressOf({ tlsFiles, keyPassword, ...login }: ServerLogin): DatabaseAddress {
  const read = (path: string | undefined): Buffer | undefined =>
    path === undefined ? undefined : readTlsFile('connection.url', path)
  let key: Buffer | string | undefined = read(tlsFiles.key)
  if (key?.includes('-----BEGIN') === false) {
    // PostgreSQL's JDBC driver takes keys in DER format.
    const parsed = createPrivateKey({ key, format: 'der', type: 'pkcs8', passphrase: keyPassword })
    key = parsed.export({ format: 'pem', type: 'pkcs8' })
  }
  const tls = { ca: read(tlsFiles.ca), cert: read(tlsFiles.cert), key, passphrase: keyPassword }
  // As in the JDBC drivers, a root certificate is used to verify the server even with `require`.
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

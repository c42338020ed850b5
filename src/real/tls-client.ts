import { isIP, Socket } from 'node:net'
import type { ConnectionOptions, TLSSocket } from 'node:tls'
import { ConfigError, messageOf, TlsError } from '../base/errors.ts'
import type { ConnectAddress } from '../ports/network.ts'
import { openTlsSocket } from './direct-socket.ts'
import { checkServerIdentity } from './tls-identity.ts'
import { clientTls } from './tls-settings.ts'

type Properties = NonNullable<ConnectAddress['tls']>

/** A client passes the same properties for each connection, so its stores are read only once. */
const cache = new WeakMap<Properties, ConnectionOptions>()

/** Reads a client's key and trust stores. Throws `ConfigError`. */
export function loadClientTls(
  properties: Properties,
  container?: ConnectAddress['container'],
): ConnectionOptions {
  const { createSecureContext } = process.getBuiltinModule('node:tls')
  try {
    const settings = clientTls(properties, '', container?.readFile)
    return { ...settings, secureContext: createSecureContext(settings) }
  } catch (error) {
    throw new ConfigError(messageOf(error))
  }
}

/** Starts a TLS connection. Invalid properties destroy the socket with a `ConfigError`. */
export function connectTls(
  { host, port, container }: ConnectAddress,
  properties: Properties,
): Socket {
  try {
    const options = cache.get(properties) ?? loadClientTls(properties, container)
    cache.set(properties, options)

    const servername = container?.serverName ?? host
    // SNI does not allow IP addresses (RFC 6066, section 3).
    return openTlsSocket({
      checkServerIdentity,
      ...options,
      host,
      port,
      ...(isIP(servername) === 0 && { servername }),
    })
  } catch (error) {
    return new Socket().destroy(new ConfigError(messageOf(error)))
  }
}

/**
 * Returns the error to report if `error` means that retrying the connection cannot succeed, and
 * null for a network failure. With TLS 1.3, a server rejects the client's certificate only after
 * the client has completed its handshake.
 */
export function tlsFailure(error: Error, socket: Socket | null): Error | null {
  if (error instanceof ConfigError) return error
  const { code = '', reason = error.message } = error as Error & { code?: string; reason?: string }
  const failure = (text: string): TlsError =>
    new TlsError(`SSL handshake failed: ${text}`, { cause: error })
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return failure(`${reason}. Check the host name, or ssl.endpoint.identification.algorithm`)
  }
  if ((socket as Partial<TLSSocket> | null)?.authorizationError) {
    const problem = reason.replace(/; if the root CA.*/s, '')
    return failure(`${problem}. Check the server's certificate and ssl.truststore.location`)
  }
  // Node reports some OpenSSL errors as EPROTO, with the reason only in the message.
  const text = /SSL routines:[^:]*:([^:]+)/.exec(error.message)?.[1] ?? reason
  if (!code.startsWith('ERR_SSL_') && code !== 'EPROTO') return null
  if (/certificate|unknown ca/.test(text)) {
    return failure(`${text}. The server requires a trusted client certificate (ssl.keystore.*)`)
  }
  if (/wrong version number|packet length too long/.test(text)) {
    return failure(`${text}. The server does not seem to use TLS`)
  }
  if (!/handshake failure|protocol|cipher|insufficient security/.test(text)) return null
  return failure(`${text}. Check ssl.enabled.protocols, ssl.cipher.suites and ssl.keystore.*`)
}

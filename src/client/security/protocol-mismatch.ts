import { TlsError } from '../../base/errors.ts'
import type { ConnectionSecurity } from './secured-network.ts'

const TLS_ALERT_RECORD = 0x15
const TLS_MAJOR_VERSION = 3

/** The most advanced response that a connection has received. */
export type HandshakeProgress = 'none' | 'api-versions' | 'established'

/** Recognizes the alert with which a TLS listener responds to a plaintext request. */
export function tlsAlertError(firstBytes: Buffer, address: string): TlsError | null {
  if (firstBytes[0] !== TLS_ALERT_RECORD || firstBytes[1] !== TLS_MAJOR_VERSION) return null
  return new TlsError(`${address} requires TLS; set security.protocol to SSL or SASL_SSL`)
}

/**
 * A broker rejects most wrong security protocols by closing the connection, which a restart also
 * does. Returns the likely cause if it is not a restart.
 */
export function mismatchHint(
  security: ConnectionSecurity | undefined,
  progress: HandshakeProgress,
): string | null {
  if (progress === 'established') return null
  if (progress === 'api-versions') {
    return security?.sasl ? null : 'the listener may require SASL; check security.protocol'
  }
  return security?.usesTls === true
    ? 'the listener may not use TLS, or may not trust the client certificate; check security.protocol and ssl.keystore.*'
    : 'the listener may require TLS; check security.protocol'
}

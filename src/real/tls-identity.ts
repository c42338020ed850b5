import { X509Certificate } from 'node:crypto'
import { isIPv6 } from 'node:net'
import type { PeerCertificate } from 'node:tls'

/** Like `tls.checkServerIdentity`, which in Node 24.18 rejects every IPv6 address. */
export function checkServerIdentity(host: string, certificate: PeerCertificate): Error | undefined {
  // OpenSSL cannot parse a zone, such as `%eth0`.
  const isAddress = isIPv6(host) && !host.includes('%')
  if (isAddress && new X509Certificate(certificate.raw).checkIP(host) !== undefined)
    return undefined

  return process.getBuiltinModule('node:tls').checkServerIdentity(host, certificate)
}

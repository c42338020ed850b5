// Only Linux rejects a listener on 127.0.0.1 while another has its port on 0.0.0.0, or the reverse.
// Elsewhere, one server would silently take the other's clients. The probe connects, because
// binding 0.0.0.0 would open a firewall dialog.
import type { Address } from '../ports/network.ts'
import { acceptsConnections, loopbackAddresses } from './direct-socket.ts'

const PROBE_TIMEOUT_MS = 500
const LOOPBACK_OF_WILDCARD = new Map([
  ['', '127.0.0.1'],
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
])

/** Whether a server accepts local connections to this address, although `listen` might succeed. */
export async function isPortShared({ host = '', port = 0 }: Partial<Address>): Promise<boolean> {
  if (process.platform === 'linux' || port === 0) return false

  const [loopback] = loopbackAddresses(LOOPBACK_OF_WILDCARD.get(host) ?? host)
  if (loopback === undefined) return false

  return acceptsConnections({ host: loopback, port }, PROBE_TIMEOUT_MS)
}

/** Call this before `listen`. Rejects with the error that `listen` has on Linux. */
export async function rejectSharedPort(address: Partial<Address>): Promise<void> {
  if (!(await isPortShared(address))) return

  const message = `listen EADDRINUSE: address already in use ${address.host}:${address.port}`
  throw Object.assign(new Error(message), { code: 'EADDRINUSE' })
}

// A web page can make its visitor's browser send requests to a local server. A cross-site request
// carries the page's Origin; after DNS rebinding, the Host header carries the page's domain.
// The guard rejects both. It is not authentication: other clients can send any headers they like.
import { isLoopbackHost } from './ip-address.ts'

const IP_ADDRESS = /^(?:\d+(?:\.\d+){3}|\[.+\])$/
/** Names under which container runtimes expose the host machine. */
const CONTAINER_HOST = /^host\.(?:docker|containers|testcontainers|lima|minikube)\.internal$/
const HOST_HEADER = /^([\w.-]+|\[[\da-f:.]+\])(?::\d*)?$/

export interface RequestGuard {
  /** The address that the server listens on. */
  readonly bindHost: string
  /** Additional host names; a leading dot includes subdomains. Null disables the Host check. */
  readonly allowedHosts: readonly string[] | null
  /** Origins allowed in addition to loopback pages and the server's own; `*` allows all. */
  readonly allowedOrigins: readonly string[]
}

/** Returns the reason to reject a request with these headers, or null to serve it. */
export function findRejectionReason(
  guard: RequestGuard,
  headers: { readonly host?: string | undefined; readonly origin?: string | undefined },
): string | null {
  const { origin } = headers
  const host = headers.host?.toLowerCase()
  // Browsers always send Host. HTTP/1.0 health checks may omit it.
  if (host !== undefined && !isHostAllowed(guard, host)) {
    return (
      `Host "${host}" is not allowed. Use localhost or an IP address, or add the name to the ` +
      '"allowedHosts" option (--allowed-host on the command line)'
    )
  }
  if (origin !== undefined && !isOriginAllowed(guard, origin, host)) {
    return `Cross-origin requests from "${origin}" are not allowed`
  }
  return null
}

function isHostAllowed({ bindHost, allowedHosts }: RequestGuard, host: string): boolean {
  if (allowedHosts === null) return true
  const name = HOST_HEADER.exec(host)?.[1]
  if (name === undefined) return false
  if (isLoopbackHost(name) || IP_ADDRESS.test(name) || CONTAINER_HOST.test(name)) return true
  // Containers use service names. A name without a dot cannot be registered in the public DNS.
  if (!name.includes('.') && !isLoopbackHost(bindHost)) return true
  return [bindHost, ...allowedHosts]
    .map((allowed) => allowed.toLowerCase())
    .some((allowed) => (allowed.startsWith('.') ? `.${name}`.endsWith(allowed) : name === allowed))
}

function isOriginAllowed(guard: RequestGuard, origin: string, host: string | undefined): boolean {
  if (guard.allowedOrigins.includes('*') || guard.allowedOrigins.includes(origin)) return true
  const url = URL.parse(origin)
  return url !== null && (isLoopbackHost(url.hostname) || url.host === host)
}

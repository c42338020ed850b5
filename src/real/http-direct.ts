// Keeps HTTP between our own components away from the mocks, agents, proxies and tracers of the
// process. A request to any other server goes through them, because a test may be mocking it.
import { EventEmitter } from 'node:events'
import type * as Http from 'node:http'
import type { Agent, ClientRequest } from 'node:http'
import type { RequestOptions } from 'node:https'
import type { AddressInfo, Server, Socket } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import type { Address } from '../ports/network.ts'
import {
  acceptsConnections,
  createSocket,
  hasNodeSockets,
  loopbackAddresses,
  openTlsSocket,
  withDirectListen,
} from './direct-socket.ts'
import { checkServerIdentity } from './tls-identity.ts'

/** The URL of a schema registry that a parent process has started for this one. */
export const SHARED_REGISTRY_VARIABLE = 'KAFKETTE_SHARED_REGISTRY'

const OWN_PORTS = 'kafkette.httpPorts'
/** The options of Node's global agent. */
const POOLING = { keepAlive: true, timeout: 5000 }

const pools: Record<string, Agent> = {}

/** Hides a server from tracers, and makes `isOwnServer` true while it listens. Call before `listen`. */
export function markOwnServer(server: Server): void {
  // Tracers wrap `emit` on the prototype of HTTP servers.
  server.emit = EventEmitter.prototype.emit.bind(server)

  withDirectListen(server).once('listening', () => {
    const { port } = server.address() as AddressInfo
    ownPorts().add(port)
    server.once('close', () => ownPorts().delete(port))
  })
}

export function isLoopback(url: URL): boolean {
  return loopbackAddresses(addressOf(url).host).length > 0
}

export function isOwnServer(url: URL): boolean {
  if (!hasNodeSockets()) return false
  if (url.origin === process.env[SHARED_REGISTRY_VARIABLE]) return true

  return isLoopback(url) && ownPorts().has(addressOf(url).port)
}

/** Whether `url` is on a loopback address and a real server, not a mock, accepts connections there. */
export async function isLocalServer(url: URL): Promise<boolean> {
  return hasNodeSockets() && isLoopback(url) && (await acceptsConnections(addressOf(url)))
}

/** Like `request` of node:http or node:https. A caller's agent or `createConnection` always applies. */
export function createRequest(url: URL, given: RequestOptions, isDirect: boolean): ClientRequest {
  const options = url.hostname.startsWith('[') ? { checkServerIdentity, ...given } : given

  const hasTransport = typeof options.agent === 'object' || options.createConnection !== undefined
  if (!isDirect || hasTransport || !hasNodeSockets()) {
    return moduleFor(url).request(url.href, options)
  }

  const agent =
    options.agent === false
      ? createAgent(url, {})
      : (pools[url.protocol] ??= createAgent(url, POOLING))
  const target = process.getBuiltinModule('node:url').urlToHttpOptions(url)
  const NodeRequest = findRequestClass()
  return new NodeRequest({ ...target, ...options, agent })
}

function createAgent(url: URL, pooling: Partial<typeof POOLING>): Agent {
  const agent = new (moduleFor(url).Agent)(pooling)
  agent.createConnection = (options): Socket => {
    const address = { host: options.host ?? '', port: Number(options.port) }
    if (url.protocol === 'http:') return createSocket(address.host).setNoDelay().connect(address)
    return openTlsSocket({ ...(options as ConnectionOptions), ...address })
  }
  return agent
}

/** Mocks replace the exports of node:http, but not those of the module that defines the class. */
function findRequestClass(): typeof ClientRequest {
  const client = process.getBuiltinModule('node:_http_client') as typeof Http | undefined
  return (client ?? process.getBuiltinModule('node:http')).ClientRequest
}

/** Importing these modules would evaluate their lazy getters, which load undici. */
function moduleFor({ protocol }: URL): Pick<typeof Http, 'request' | 'Agent'> {
  return protocol === 'https:'
    ? process.getBuiltinModule('node:https')
    : process.getBuiltinModule('node:http')
}

/** Every copy of the package in a thread shares environment data, and a new thread inherits it. */
function ownPorts(): Set<number> {
  const { getEnvironmentData, setEnvironmentData } = process.getBuiltinModule('node:worker_threads')
  if (getEnvironmentData(OWN_PORTS) === undefined) setEnvironmentData(OWN_PORTS, new Set())
  return getEnvironmentData(OWN_PORTS) as Set<number>
}

function addressOf({ protocol, hostname, port }: URL): Address {
  const defaultPort = protocol === 'https:' ? 443 : 80
  return { host: hostname.replaceAll(/[[\]]/g, ''), port: Number(port || defaultPort) }
}

// Mocks and tracers replace `Socket.prototype.connect` and `dns.lookup`, often before this package
// is loaded, and Node keeps no reference to the originals. In such a process, a loopback connection
// is opened on Node's TCP handle instead. Connections to other hosts go through the replacements.
import { isIP, isIPv4, Socket } from 'node:net'
import type { LookupFunction, OnReadOpts, Server, SocketConstructorOpts } from 'node:net'
import type { ConnectionOptions, TLSSocket } from 'node:tls'
import type { Address } from '../ports/network.ts'
import { nextTick } from './system-timers.ts'
import { loadTcpBinding, TcpHandleSocket } from './tcp-handle-socket.ts'

/** On one of our own wrappers of `connect`, which must see every call: the function that it wraps. */
const WRAPPED = Symbol.for('kafkette.wrapped')

/** False in Bun, Deno and a simulated service, which have their own `node:net`. */
export function hasNodeSockets(): boolean {
  return /\binitSocketHandle\(/.test(sourceOf(Socket))
}

/** The addresses to try for a loopback host. Empty for any other host. */
export function loopbackAddresses(host: string): readonly string[] {
  if (host === 'localhost') return ['127.0.0.1', '::1']
  return host === '::1' || (host.startsWith('127.') && isIPv4(host)) ? [host] : []
}

/** Returns an unconnected socket for `host`. */
export function createSocket(host: string, options: SocketConstructorOpts = {}): Socket {
  return createBypass(host, options) ?? new Socket(options)
}

/** Like `createSocket`. Returns null if the socket may be intercepted, which breaks `onread`. */
export function createReadingSocket(host: string, onread: OnReadOpts): Socket | null {
  // In these runtimes, a replaced `connect` cannot be told from the original.
  if ('bun' in process.versions || 'deno' in process.versions) return null

  return createBypass(host, { onread }) ?? (isConnectReplaced() ? null : new Socket({ onread }))
}

/** Whether a real server, not a mock, accepts connections at this loopback address. */
export function acceptsConnections(address: Address, timeoutMs = 0): Promise<boolean> {
  const probe = createSocket(address.host)

  return new Promise<boolean>((resolve) => {
    probe.on('connect', () => resolve(true)).on('error', () => resolve(false))
    probe.setTimeout(timeoutMs, () => resolve(false))
    probe.connect(address)
  }).finally(() => probe.destroy())
}

/** Like `tls.connect`. */
export function openTlsSocket(options: ConnectionOptions & Address): TLSSocket {
  const { host, port } = options
  const tls = process.getBuiltinModule('node:tls')
  // The handle does not validate a port, so Node has to reject a bad one.
  const isDirect = loopbackAddresses(host).length > 0 && port === (port & 0xffff)
  if (!isDirect || !hasNodeSockets()) return tls.connect(options)

  // This deprecated module has its own reference to `connect`.
  const isReplaced = !sourceOf(tls.connect).includes('new TLSSocket(')
  const original = isReplaced ? process.getBuiltinModule('node:_tls_wrap') : undefined
  const { connect } = (original ?? tls) as typeof tls

  return connect({ ...options, socket: createBypass(host, {})?.connect({ host, port }) })
}

/** Makes `listen` bind an IP address without a replaced `dns.lookup`, which Node calls even then. */
export function withDirectListen<Wrapped extends Server>(server: Wrapped): Wrapped {
  if (!isLookupReplaced()) return server

  const dns = process.getBuiltinModule('node:dns')
  const listen = server.listen.bind(server)
  server.listen = (...args: unknown[]): Wrapped => {
    const replacement = dns.lookup as LookupFunction
    const lookup: LookupFunction = (address, options, callback) => {
      const family = isIP(address)
      if (family === 0) replacement(address, options, callback)
      else nextTick(() => callback(null, [{ address, family }]))
    }

    // `listen` has no `lookup` option, but it starts the lookup synchronously.
    Reflect.set(dns, 'lookup', lookup)
    try {
      return Reflect.apply(listen, server, args) as Wrapped
    } finally {
      Reflect.set(dns, 'lookup', replacement)
    }
  }
  return server
}

function createBypass(host: string, options: SocketConstructorOpts): Socket | null {
  const isIntercepted = isConnectReplaced() || (host === 'localhost' && isLookupReplaced())
  if (!isIntercepted || WRAPPED in Reflect.get(Socket.prototype, 'connect')) return null

  const addresses = loopbackAddresses(host)
  const binding = addresses.length === 0 ? null : loadTcpBinding()
  return binding === null ? null : new TcpHandleSocket(binding, addresses, options)
}

function isConnectReplaced(): boolean {
  const connect = Reflect.get(Socket.prototype, 'connect')
  const source = sourceOf(Reflect.get(connect, WRAPPED) ?? connect)
  return !source.includes('lookupAndConnect(') && hasNodeSockets()
}

function isLookupReplaced(): boolean {
  if (!hasNodeSockets()) return false
  return !sourceOf(process.getBuiltinModule('node:dns').lookup).includes('GetAddrInfoReqWrap(')
}

/** A wrapper may copy the name and even `toString` from the original, but not its source text. */
function sourceOf(callable: unknown): string {
  return Function.prototype.toString.call(callable)
}

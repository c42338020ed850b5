import { Socket } from 'node:net'
import { resetSocket } from '../../src/real/reset-socket.ts'
import { HalfLink } from './half-link.ts'
import type { LinkTable, ListenerRole } from './link-table.ts'

/** Size, API key, API version, correlation id, length of the client id. */
const HEADER_BYTES = 14

export interface ProxyTarget {
  readonly table: LinkTable
  readonly role: ListenerRole
  /** The node behind the proxy. `host` and `port` are the address of its listener. */
  readonly node: string
  readonly port: number
  readonly host: string
  /** Maps a client ID to its host. */
  readonly hostOf: (clientId: string) => string
}

/**
 * One connection through a proxy. The client ID of the first request identifies the caller, also
 * between nodes. One proxy per listener therefore gives every ordered pair of hosts its own link,
 * without root or extra addresses.
 */
export class ProxiedConnection {
  readonly node: string
  readonly role: ListenerRole
  readonly #options: ProxyTarget
  readonly #socket: Socket
  readonly #onClosed: () => void
  readonly #upstream = new Socket()
  #halves: readonly [HalfLink, HalfLink] | null = null
  /** Buffered until the client ID has arrived. */
  #head: Buffer = Buffer.alloc(0)
  #isOver = false

  constructor(options: ProxyTarget, socket: Socket, onClosed: () => void) {
    this.#options = options
    this.#socket = socket
    this.#onClosed = onClosed
    this.node = options.node
    this.role = options.role
    socket.setNoDelay(true)
    socket.on('data', (bytes: Buffer) => this.#onRequestBytes(bytes))
    socket.on('end', () => this.#halves?.[0].push(null))
    for (const each of [socket, this.#upstream]) {
      each.on('error', () => this.reset())
      each.on('close', () => this.#onSocketClosed())
    }
  }

  /** The calling host, or null before its first request. */
  get client(): string | null {
    return this.#halves?.[0].from ?? null
  }

  pump(): void {
    for (const half of this.#halves ?? []) half.pump()
  }

  hold(): void {
    for (const half of this.#halves ?? []) half.isHeld = true
  }

  release(): void {
    for (const half of this.#halves ?? []) half.isHeld = false
    this.pump()
  }

  /** Drops everything that `host` sends, and resets the connection at the first dropped byte. */
  loseFrom(host: string): void {
    for (const half of this.#halves ?? []) if (half.from === host) half.lose()
  }

  /** Resets both sockets and discards queued bytes. */
  reset(): void {
    if (this.#isOver) return
    this.#end()
    resetSocket(this.#socket)
    resetSocket(this.#upstream)
  }

  #onRequestBytes(bytes: Buffer): void {
    if (this.#halves !== null) {
      this.#halves[0].push(bytes)
      return
    }
    this.#head = this.#head.length === 0 ? bytes : Buffer.concat([this.#head, bytes])
    const clientId = clientIdOf(this.#head)
    if (clientId === null) return
    this.#dial(this.#options.hostOf(clientId))
    this.#onRequestBytes(this.#head)
  }

  #dial(client: string): void {
    const { table, role, node, host, port } = this.#options
    const socket = this.#socket
    const common = { table, role, onLost: () => this.reset() }
    const upstream = this.#upstream.setNoDelay(true)
    this.#halves = [
      new HalfLink({ ...common, from: client, to: node, source: socket, target: upstream }),
      new HalfLink({ ...common, from: node, to: client, source: upstream, target: socket }),
    ]
    upstream.on('data', (bytes: Buffer) => this.#halves?.[1].push(bytes))
    upstream.on('end', () => this.#halves?.[1].push(null))
    upstream.connect({ host, port })
  }

  /** After a clean close of one socket, the other stays open until its queued bytes are sent. */
  #onSocketClosed(): void {
    if (this.#isOver) return
    if (this.#socket.destroyed && this.#upstream.destroyed) this.#end()
    else if (this.#halves === null) this.reset()
  }

  #end(): void {
    this.#isOver = true
    for (const half of this.#halves ?? []) half.end()
    this.#onClosed()
  }
}

/** Returns null if the request header is incomplete. */
function clientIdOf(bytes: Buffer): string | null {
  if (bytes.length < HEADER_BYTES) return null
  const length = bytes.readInt16BE(HEADER_BYTES - 2)
  if (length <= 0) return ''
  if (bytes.length < HEADER_BYTES + length) return null
  return bytes.toString('utf8', HEADER_BYTES, HEADER_BYTES + length)
}

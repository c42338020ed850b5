import { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { ConnectionError, messageOf } from '../base/errors.ts'
import type { FileRegion } from '../ports/disk.ts'
import type {
  Address,
  ConnectAddress,
  Connection,
  ConnectionHandler,
  FileSender,
} from '../ports/network.ts'
import { createReadingSocket } from './direct-socket.ts'
import { resetSocket } from './reset-socket.ts'
import { loadSendFile } from './send-file.ts'
import { readOptions, reopenWithReader, type SocketReader } from './socket-reader.ts'
import { SocketWriter } from './socket-writer.ts'
import { clearTimeout, nextTick, setImmediate, setTimeout } from './system-timers.ts'
import { connectTls, tlsFailure } from './tls-client.ts'

/** How long `close` waits for the peer to close its side. */
const LINGER_MS = 250
/**
 * After reading this much without emptying the socket, a connection lets the others have a turn.
 * libuv would otherwise read one busy socket up to 32 times in a row.
 */
const TURN_BYTES = 512 * 1024
const SMALL_READ_BYTES_MAX = 4096

export interface ConnectionOptions {
  /** `write` returns false when more bytes than this are unsent. */
  readonly highWaterBytes: number
  /**
   * Sends the responses to small requests at the end of the event loop's turn. Waking a client on
   * the same machine costs more than such a request, and one wake-up then serves all its sockets.
   */
  readonly batchesSmallResponses: boolean
}

/**
 * A connection over a socket. Writes in the same tick are sent in one system call. After `close`,
 * it reads and discards data until the peer closes too: closing a socket with unread data would
 * reset the connection, and the peer could lose the last response.
 */
export class NodeConnection implements Connection, FileSender, SocketReader {
  handler: ConnectionHandler | null = null
  readonly files: FileSender = this
  readonly #socket: Socket
  readonly #writer: SocketWriter
  readonly #highWaterBytes: number
  readonly #batchesSmallResponses: boolean
  #local: Address
  #remote: Address
  #error: Error | null = null
  #isEnding = false
  #isEndedByPeer = false
  #wantsDrain = false
  #isPaused = false
  #isYielding = false
  #turnBytes = 0
  #lastReadBytes = 0
  #isFlushDue = false

  /** `peer` is an accepted socket, which may be paused, or the address to connect to. */
  constructor(
    peer: Socket | ConnectAddress,
    { highWaterBytes, batchesSmallResponses }: ConnectionOptions,
  ) {
    const isOutgoing = !(peer instanceof Socket)
    const socket = isOutgoing ? this.#create(peer) : this.#adopt(peer)
    this.#socket = socket
    this.#writer = new SocketWriter(socket, {
      onEmpty: () => this.#checkDrain(),
      onLost: () => this.destroy(),
    })
    this.#batchesSmallResponses = batchesSmallResponses && !isOutgoing
    this.#highWaterBytes = highWaterBytes
    this.#local = isOutgoing ? { host: '', port: 0 } : localOf(socket)
    this.#remote = isOutgoing ? { host: peer.host, port: peer.port } : remoteOf(socket)
    this.#attachListeners(isOutgoing, isOutgoing && peer.tls !== undefined)
  }

  get peerCertificate(): Buffer | undefined {
    const socket = this.#socket as Partial<TLSSocket>
    return socket.authorized === true ? socket.getPeerX509Certificate?.()?.raw : undefined
  }

  get socket(): Socket {
    return this.#socket
  }

  /** Host `''` and port 0 until an outgoing connection is open. */
  get local(): Address {
    return this.#local
  }

  get remote(): Address {
    return this.#remote
  }

  write(chunks: readonly Uint8Array[], onSent?: () => void): boolean {
    if (this.#isEnding || this.#socket.destroyed) return false
    if (!this.#isFlushDue) this.#scheduleFlush(chunks)
    this.#writer.addChunks(chunks, onSent)
    return this.#hasRoom()
  }

  get isAvailable(): boolean {
    return !('encrypted' in this.#socket) && loadSendFile() !== null
  }

  send(region: FileRegion): boolean {
    if (this.#isEnding || this.#socket.destroyed) return false
    this.#writer.addRegion(region)
    this.#writer.flush()
    return !this.#isEnding && this.#hasRoom()
  }

  pauseReading(): void {
    if (this.#isEnding) return
    this.#isPaused = true
    this.#socket.pause()
  }

  resumeReading(): void {
    this.#isPaused = false
    if (!this.#isYielding) this.#socket.resume()
  }

  onRead(bytes: Buffer, isFull: boolean): void {
    const { handler } = this
    if (this.#isEnding || handler === null) return
    this.#lastReadBytes = bytes.length
    this.#turnBytes = isFull ? this.#turnBytes + bytes.length : 0
    if (this.#turnBytes >= TURN_BYTES) this.#yieldTurn()
    if (handler.onBorrowedData === undefined) handler.onData(Buffer.from(bytes))
    else handler.onBorrowedData(bytes)
  }

  readTarget(): Buffer | null {
    return this.#isEnding ? null : (this.handler?.readTarget?.() ?? null)
  }

  close(): void {
    if (this.#isEnding || this.#socket.destroyed) return
    this.#isEnding = true
    this.#isPaused = false
    this.#socket.once('finish', () => this.#linger())
    this.#writer.end()
    this.#socket.resume()
  }

  destroy(): void {
    this.#isEnding = true
    if (!this.#socket.destroyed) resetSocket(this.#socket)
  }

  #hasRoom(): boolean {
    if (this.#writer.unsentBytes <= this.#highWaterBytes) return true
    this.#wantsDrain = true
    return false
  }

  /** A TLS socket is already connecting. The caller connects a plain socket. */
  #create(address: ConnectAddress): Socket {
    const { host, tls } = address
    if (tls !== undefined) return this.#readDataEvents(connectTls(address, tls))
    return createReadingSocket(host, readOptions(this)) ?? this.#readDataEvents(new Socket())
  }

  #adopt(accepted: Socket): Socket {
    return reopenWithReader(accepted, this) ?? this.#readDataEvents(accepted)
  }

  #readDataEvents(socket: Socket): Socket {
    socket.on('data', (bytes: Buffer) => {
      const { handler } = this
      if (this.#isEnding || handler === null) return

      // TLS delivers at most 16 KiB at a time. A handler assembles lent bytes in pooled memory.
      if ('encrypted' in socket && handler.onBorrowedData !== undefined)
        handler.onBorrowedData(bytes)
      else handler.onData(bytes)
    })
    return socket.resume()
  }

  #yieldTurn(): void {
    this.#turnBytes = 0
    this.#isYielding = true
    this.#socket.pause()
    setImmediate(() => {
      this.#isYielding = false
      if (!this.#isPaused) this.#socket.resume()
    })
  }

  #attachListeners(isOutgoing: boolean, isTlsClient: boolean): void {
    const socket = this.#socket
    if (isOutgoing) {
      socket.once(isTlsClient ? 'secureConnect' : 'connect', () => {
        this.#local = localOf(socket)
        if (!this.#isEnding) this.handler?.onOpen?.()
      })
    }
    socket.once('end', () => {
      this.#isEndedByPeer = true
    })
    socket.on('error', (error) => {
      this.#error = error
      // After an alert, Node leaves the socket open.
      if (isTlsClient) socket.destroy()
    })
    socket.once('close', () => {
      const failure = isTlsClient && this.#error !== null ? tlsFailure(this.#error, socket) : null
      if (failure !== null && !this.#isEnding) return this.handler?.onClose(failure)
      const isClean = this.#isEnding || this.#isEndedByPeer || this.#error === null
      this.handler?.onClose(isClean ? null : this.#connectionError(this.#error))
    })
  }

  #scheduleFlush(chunks: readonly Uint8Array[]): void {
    this.#isFlushDue = true
    const isSmall = chunks.length === 1 && this.#lastReadBytes <= SMALL_READ_BYTES_MAX
    if (this.#batchesSmallResponses && isSmall) setImmediate(this.#flush)
    else nextTick(this.#flush)
  }

  readonly #flush = (): void => {
    this.#isFlushDue = false
    this.#writer.flush()
  }

  #checkDrain(): void {
    if (!this.#wantsDrain || this.#isEnding || this.#writer.unsentBytes > 0) return
    this.#wantsDrain = false
    this.handler?.onDrain?.()
  }

  #linger(): void {
    if (this.#socket.destroyed) return
    const timeout = setTimeout(() => this.#socket.destroy(), LINGER_MS).unref()
    this.#socket.once('close', () => clearTimeout(timeout))
  }

  #connectionError(cause: NodeJS.ErrnoException | null): ConnectionError {
    const { host, port } = this.#remote
    const reason = cause === null ? 'lost' : messageOf(cause)
    // Node reports a close during the TLS handshake as a reset that no system call returned.
    const isClosed = cause?.code === 'ECONNRESET' && cause.syscall === undefined
    const socketCode = isClosed ? 'EOF' : cause?.code
    return new ConnectionError(`connection with ${host}:${port}: ${reason}`, { cause, socketCode })
  }
}

function remoteOf(socket: Socket): Address {
  return { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 }
}

function localOf(socket: Socket): Address {
  return { host: socket.localAddress ?? '', port: socket.localPort ?? 0 }
}

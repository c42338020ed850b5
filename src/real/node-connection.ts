import { Socket } from 'node:net'
import { bufferPool } from '../base/buffer-pool.ts'
import { ConnectionError, DiskError } from '../base/errors.ts'
import type { FileRegion } from '../ports/disk.ts'
import type { Address, Connection, ConnectionHandler, FileSender } from '../ports/network.ts'
import { resetSocket } from './reset-socket.ts'
import { loadSendFile } from './send-file.ts'
import { descriptorOf, readOptions, reopenWithReader, type SocketReader } from './socket-reader.ts'
import { clearTimeout, nextTick, setImmediate, setTimeout } from './system-timers.ts'

/** How long `close` waits for the peer to close its side. */
const LINGER_MS = 250
/**
 * After reading this much without emptying the socket, a connection lets the others have a turn.
 * libuv would otherwise read one busy socket up to 32 times in a row.
 */
const TURN_BYTES = 512 * 1024
/** Up to this size, copying the chunks into one buffer is cheaper than a vectored write. */
const JOINED_BYTES_MAX = 4000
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
  /** The writes of the current tick. */
  #chunks: Uint8Array[] = []
  #chunksBytes = 0
  #onSent: (() => void)[] = []

  /** `peer` is an accepted socket, which may be paused, or the address to connect to. */
  constructor(
    peer: Socket | Address,
    { highWaterBytes, batchesSmallResponses }: ConnectionOptions,
  ) {
    const isOutgoing = !(peer instanceof Socket)
    const socket = isOutgoing ? new Socket({ onread: readOptions(this) }) : this.#adopt(peer)
    this.#socket = socket
    this.#batchesSmallResponses = batchesSmallResponses && !isOutgoing
    this.#highWaterBytes = highWaterBytes
    this.#local = localOf(socket)
    this.#remote = isOutgoing ? peer : remoteOf(socket)
    this.#attachListeners(isOutgoing)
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
    if (this.#chunks.length === 0) this.#scheduleFlush(chunks)
    for (const chunk of chunks) {
      this.#chunks.push(chunk)
      this.#chunksBytes += chunk.length
    }
    if (onSent !== undefined) this.#onSent.push(onSent)
    if (this.#socket.writableLength + this.#chunksBytes <= this.#highWaterBytes) return true
    this.#wantsDrain = true
    return false
  }

  get isAvailable(): boolean {
    return !('encrypted' in this.#socket) && loadSendFile() !== null
  }

  /** Whatever the socket does not take immediately is copied, because the file may change. */
  send(region: FileRegion): boolean {
    if (this.#isEnding || this.#socket.destroyed) return false
    try {
      const sent = this.#sendDirectly(region)
      if (sent === region.length) return true
      const length = region.length - sent
      const rest = region.file.read(region.position + sent, length, bufferPool.take(length))
      if (rest.length === length) return this.write([rest], () => bufferPool.release(rest))
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
    }
    this.destroy()
    return false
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
    this.#flush()
    this.#socket.once('finish', () => this.#linger())
    this.#socket.end()
    this.#socket.resume()
  }

  destroy(): void {
    this.#isEnding = true
    if (!this.#socket.destroyed) resetSocket(this.#socket)
  }

  /** Returns the number of bytes sent. After an error, the ordinary read or write reports it. */
  #sendDirectly({ file, position, length }: FileRegion): number {
    this.#flush()
    const socket = this.#socket.writableLength === 0 ? descriptorOf(this.#socket) : -1
    if (socket < 0 || file.descriptor === undefined) return 0
    return Math.max(
      0,
      loadSendFile()?.(socket, file.descriptor(position + length), position, length) ?? 0,
    )
  }

  #adopt(accepted: Socket): Socket {
    const reopened = reopenWithReader(accepted, this)
    if (reopened !== null) return reopened
    accepted.on('data', (bytes: Buffer) => {
      if (!this.#isEnding) this.handler?.onData(bytes)
    })
    return accepted.resume()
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

  #attachListeners(isOutgoing: boolean): void {
    const socket = this.#socket
    if (isOutgoing) {
      socket.once('connect', () => {
        this.#local = localOf(socket)
        if (!this.#isEnding) this.handler?.onOpen?.()
      })
    }
    socket.once('end', () => {
      this.#isEndedByPeer = true
    })
    socket.on('error', (error) => {
      this.#error = error
    })
    socket.once('close', () => {
      const isClean = this.#isEnding || this.#isEndedByPeer || this.#error === null
      this.handler?.onClose(isClean ? null : this.#connectionError(this.#error))
    })
  }

  #scheduleFlush(chunks: readonly Uint8Array[]): void {
    const isSmall = chunks.length === 1 && this.#lastReadBytes <= SMALL_READ_BYTES_MAX
    if (this.#batchesSmallResponses && isSmall) setImmediate(this.#flush)
    else nextTick(this.#flush)
  }

  readonly #flush = (): void => {
    const socket = this.#socket
    if (this.#chunks.length === 0 || socket.destroyed) return
    const isJoined = this.#chunks.length > 1 && this.#chunksBytes <= JOINED_BYTES_MAX
    const chunks = isJoined ? [Buffer.concat(this.#chunks, this.#chunksBytes)] : this.#chunks
    const callbacks = this.#onSent
    this.#chunks = []
    this.#chunksBytes = 0
    this.#onSent = []
    const written = (error?: Error | null): void => {
      // After an error, the operating system may still be reading the chunks.
      if (error || socket.destroyed) return
      for (const callback of callbacks) callback()
      this.#checkDrain()
    }
    const last = chunks.pop() as Uint8Array
    if (chunks.length > 0) socket.cork()
    for (const chunk of chunks) socket.write(chunk)
    socket.write(last, written)
    if (chunks.length > 0) socket.uncork()
  }

  #checkDrain(): void {
    if (!this.#wantsDrain || this.#isEnding) return
    if (this.#socket.writableLength + this.#chunksBytes > 0) return
    this.#wantsDrain = false
    this.handler?.onDrain?.()
  }

  #linger(): void {
    if (this.#socket.destroyed) return
    const timeout = setTimeout(() => this.#socket.destroy(), LINGER_MS).unref()
    this.#socket.once('close', () => clearTimeout(timeout))
  }

  #connectionError(cause: Error | null): ConnectionError {
    const { host, port } = this.#remote
    const reason = cause?.message ?? 'lost'
    return new ConnectionError(`connection with ${host}:${port}: ${reason}`, { cause })
  }
}

function remoteOf(socket: Socket): Address {
  return { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 }
}

function localOf(socket: Socket): Address {
  return { host: socket.localAddress ?? '', port: socket.localPort ?? 0 }
}

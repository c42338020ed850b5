import type { Socket } from 'node:net'
import { DiskError } from '../base/errors.ts'
import type { FileRegion } from '../ports/disk.ts'
import { disablePacing, loadSendFile } from './send-file.ts'
import { descriptorOf } from './socket-reader.ts'
import { nextTick, setImmediate } from './system-timers.ts'

/** Up to this size, copying the chunks into one buffer is cheaper than a vectored write. */
const JOINED_BYTES_MAX = 4000
/** Node reports that a socket is writable only by completing a write, so this much is copied. */
const PROBE_BYTES = 4000
/**
 * After sending this much of files, a connection lets the others have a turn. One whose socket has
 * filled up would otherwise wait for the others' whole responses, each time that it fills up.
 */
const TURN_BYTES = 1024 * 1024

interface QueuedRegion extends FileRegion {
  /** The file's truncation count when the region was found. */
  readonly truncations: number | undefined
}

/** Bytes to send, or a callback for when everything before it has been sent. */
type Item = Uint8Array | QueuedRegion | (() => void)

export interface SocketWriterHooks {
  /** Everything that was queued has been handed to the operating system. */
  readonly onEmpty: () => void
  /** A region can no longer be read, so the stream cannot continue. */
  readonly onLost: () => void
}

/** Sends buffers and file regions to a socket in order, with as few system calls as possible. */
export class SocketWriter {
  readonly #socket: Socket
  readonly #hooks: SocketWriterHooks
  readonly #queue: Item[] = []
  #queuedBytes = 0
  #isEnding = false
  #hasSentFile = false
  #turnBytes = 0

  constructor(socket: Socket, hooks: SocketWriterHooks) {
    this.#socket = socket
    this.#hooks = hooks
  }

  get unsentBytes(): number {
    return this.#queuedBytes + this.#socket.writableLength
  }

  addChunks(chunks: readonly Uint8Array[], onSent?: () => void): void {
    for (const chunk of chunks) {
      this.#queue.push(chunk)
      this.#queuedBytes += chunk.length
    }
    if (onSent !== undefined) this.#queue.push(onSent)
  }

  addRegion(region: FileRegion): void {
    this.#queue.push({ ...region, truncations: region.file.truncations })
    this.#queuedBytes += region.length
  }

  /** Ends the stream once everything has been sent. */
  end(): void {
    this.#isEnding = true
    this.flush()
  }

  /** Sends as much as possible now, and the rest when the socket has room. */
  flush(): void {
    const socket = this.#socket
    while (this.#queue.length > 0 && !socket.destroyed) {
      const first = this.#queue[0] as Item
      if (!isRegion(first)) this.#writeChunks()
      else if (socket.writableLength > 0 || this.#turnBytes >= TURN_BYTES) return
      else if (!this.#sendRegion(first)) return this.#hooks.onLost()
    }
    if (this.#isEnding && !socket.writableEnded && !socket.destroyed) socket.end()
  }

  /** Writes the items before the first region. */
  #writeChunks(): void {
    const socket = this.#socket
    const end = this.#queue.findIndex(isRegion)
    let chunks: Uint8Array[] = []
    const callbacks: (() => void)[] = []
    let bytes = 0
    for (const item of this.#queue.splice(0, end < 0 ? this.#queue.length : end)) {
      if (typeof item === 'function') callbacks.push(item)
      else if (!isRegion(item)) {
        chunks.push(item)
        bytes += item.length
      }
    }
    this.#queuedBytes -= bytes
    if (chunks.length !== 1 && bytes <= JOINED_BYTES_MAX) chunks = [Buffer.concat(chunks, bytes)]
    const last = chunks.pop() as Uint8Array
    if (chunks.length > 0) socket.cork()
    for (const chunk of chunks) socket.write(chunk)
    socket.write(last, (error) => {
      // After an error, the operating system may still be reading the chunks.
      if (error || socket.destroyed) return
      for (const callback of callbacks) callback()
      this.flush()
      if (this.unsentBytes === 0) this.#hooks.onEmpty()
    })
    if (chunks.length > 0) socket.uncork()
  }

  /** Replaces the first item by its unsent part. Returns false if its bytes are gone. */
  #sendRegion(region: QueuedRegion): boolean {
    const { file, position, length } = region
    try {
      if (file.truncations !== region.truncations) return false
      const sent = this.#sendDirectly(region)
      this.#countForTurn(sent)
      const probeBytes = Math.min(length - sent, PROBE_BYTES)
      const probe = file.read(position + sent, probeBytes)
      if (probe.length < probeBytes) return false
      const taken = sent + probeBytes
      const rest = { ...region, position: position + taken, length: length - taken }
      this.#queuedBytes -= sent
      this.#queue.splice(
        0,
        1,
        ...(probeBytes > 0 ? [probe] : []),
        ...(taken < length ? [rest] : []),
      )
      if (this.unsentBytes === 0) nextTick(this.#hooks.onEmpty)
      return true
    } catch (error) {
      if (error instanceof DiskError) return false
      throw error
    }
  }

  #countForTurn(bytes: number): void {
    this.#turnBytes += bytes
    if (this.#turnBytes < TURN_BYTES) return
    setImmediate(() => {
      this.#turnBytes = 0
      this.flush()
    })
  }

  /** Returns the number of bytes sent. After an error, the ordinary read or write reports it. */
  #sendDirectly({ file, position, length }: FileRegion): number {
    const socket = descriptorOf(this.#socket)
    const sendFile = loadSendFile()
    if (socket < 0 || sendFile === null || file.descriptor === undefined) return 0
    // A connection within one host has no congestion to control.
    const isFirstLocal =
      !this.#hasSentFile && this.#socket.remoteAddress === this.#socket.localAddress
    if (isFirstLocal) disablePacing(socket)
    this.#hasSentFile = true
    return Math.max(0, sendFile(socket, file.descriptor(position + length), position, length))
  }
}

function isRegion(item: Item): item is QueuedRegion {
  return typeof item === 'object' && !ArrayBuffer.isView(item)
}

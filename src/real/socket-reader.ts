import { Socket, type OnReadOpts, type SocketConstructorOpts } from 'node:net'

/** Large enough for a producer's five requests in flight, and small enough for a CPU cache. */
const SHARED_BUFFER_BYTES = 512 * 1024

/** Reads are never nested, so all sockets of a thread can use the same buffer. */
let sharedBuffer: Buffer | null = null
let readsIntoSharedMemory = false

/** Receives the reads of a socket that was created with `readOptions`. */
export interface SocketReader {
  /** `bytes` is overwritten by a later read. `isFull` means that more data is probably waiting. */
  onRead(bytes: Buffer, isFull: boolean): void
  /** The destination of the next read, or null for the shared buffer. */
  readTarget(): Buffer | null
}

/** Until this is called, bytes for a SharedArrayBuffer are read elsewhere, and the reader copies them. */
export function allowReadsIntoSharedMemory(): void {
  readsIntoSharedMemory = true
}

/** The `onread` option of a socket, which reads without allocating a buffer each time. */
export function readOptions(reader: SocketReader): OnReadOpts {
  return {
    buffer: () => {
      const target = reader.readTarget()
      const isUsable =
        target !== null && (readsIntoSharedMemory || target.buffer instanceof ArrayBuffer)
      return isUsable ? target : (sharedBuffer ??= Buffer.allocUnsafeSlow(SHARED_BUFFER_BYTES))
    },
    callback: (count, buffer) => {
      reader.onRead((buffer as Buffer).subarray(0, count), count === buffer.length)
      return true
    },
  }
}

/** The descriptor of a connected plaintext socket, or -1. Node does not document it either. */
export function descriptorOf(socket: Socket): number {
  if ('encrypted' in socket) return -1
  return (Reflect.get(socket, '_handle') as { fd?: number } | null)?.fd ?? -1
}

/**
 * Moves an accepted connection, which must be paused, to a new socket with the `onread` option.
 * `net.Server` does not offer that option, so this uses the undocumented handle. Returns null for a
 * TLS socket or an unfamiliar handle; the caller then listens for `data` events.
 */
export function reopenWithReader(accepted: Socket, reader: SocketReader): Socket | null {
  const handle = Reflect.get(accepted, '_handle') as SocketConstructorOpts['handle']
  if ('encrypted' in accepted || !handle || !('useUserBuffer' in handle)) return null
  Reflect.set(accepted, '_handle', null)
  accepted.destroy()
  const options = { handle, readable: true, writable: true, onread: readOptions(reader) }
  return new Socket(options)
}

import { readSync } from 'node:fs'
import { Socket, type OnReadOpts, type SocketConstructorOpts } from 'node:net'

/** Large enough for a producer's five requests in flight, and small enough for a CPU cache. */
const SHARED_BUFFER_BYTES = 512 * 1024

/** Reads are never nested, so all sockets of a thread can use the same buffer. */
let sharedBuffer: Buffer | null = null
/** Receives the first byte of a read whose destination Node's sockets do not accept. */
const firstByte = Buffer.alloc(1)

/** Receives the reads of a socket that was created with `readOptions`. */
export interface SocketReader {
  /** `bytes` is overwritten by a later read. `isFull` means that more data is probably waiting. */
  onRead(bytes: Buffer, isFull: boolean): void
  /** The destination of the next read, or null for the shared buffer. */
  readTarget(): Buffer | null
}

/**
 * The `onread` option of a socket, which reads without allocating a buffer each time. Node throws if
 * it reads into a SharedArrayBuffer, so such a target needs the socket's descriptor.
 */
export function readOptions(reader: SocketReader, descriptor = -1): OnReadOpts {
  return {
    buffer: () => {
      const target = reader.readTarget()
      if (target?.buffer instanceof ArrayBuffer) return target
      if (target !== null && descriptor >= 0) return firstByte
      return (sharedBuffer ??= Buffer.allocUnsafeSlow(SHARED_BUFFER_BYTES))
    },
    callback: (count, buffer) => {
      const target = buffer === firstByte ? reader.readTarget() : null
      const bytes = target ?? (buffer as Buffer)
      const length = target === null ? count : continueRead(descriptor, target)
      reader.onRead(bytes.subarray(0, length), length === bytes.length)
      return true
    },
  }
}

/** Fills `target` with `firstByte` and whatever else has arrived, and returns the number of bytes. */
function continueRead(descriptor: number, target: Buffer): number {
  target.set(firstByte)
  try {
    return 1 + readSync(descriptor, target, 1, target.length - 1, null)
  } catch {
    // Nothing has arrived, or the connection has ended, which Node's next read reports.
    return 1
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
  const onread = readOptions(reader, descriptorOf(accepted))
  Reflect.set(accepted, '_handle', null)
  accepted.destroy()
  const options = { handle, readable: true, writable: true, onread }
  return new Socket(options)
}

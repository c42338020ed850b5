import { WireError } from '../base/errors.ts'

const SIZE_BYTES = 4
const NOTHING = Buffer.alloc(0)
/** Frames up to this size are allocated in full. Larger buffers grow as the data arrives. */
const PREALLOCATE_MAX_BYTES = 1024 * 1024
/** The record type and major version that start a TLS record. */
const TLS_HANDSHAKE = 0x1603
const TLS_ALERT = 0x1503
const HTTP_METHOD = /^(GET |HEAD|POST|PUT |DELE|CONN|OPTI|TRAC|PATC|PRI )$/

/**
 * Splits a byte stream into frames with an int32 size prefix, and passes each to `onFrame` without
 * the prefix. A frame within one chunk shares that chunk's memory. A frame that spans chunks is
 * copied into a buffer that grows by doubling.
 */
export class FrameDecoder {
  private readonly maxFrameBytes: number
  private readonly onFrame: (frame: Buffer) => void
  /** The bytes received so far of an incomplete frame, including the size prefix. */
  private partial = NOTHING
  private partialBytes = 0
  /** The frame size including the prefix, or only the prefix size until that has been read. */
  private neededBytes = SIZE_BYTES

  constructor(maxFrameBytes: number, onFrame: (frame: Buffer) => void) {
    this.maxFrameBytes = maxFrameBytes
    this.onFrame = onFrame
  }

  /** The number of bytes received of the incomplete frame. */
  get heldBytes(): number {
    return this.partialBytes
  }

  /** The expected total size of the incomplete frame, as far as it is known. */
  get frameBytes(): number {
    return this.neededBytes
  }

  /** Drops the incomplete frame. */
  discard(): void {
    this.partial = NOTHING
    this.partialBytes = 0
    this.neededBytes = SIZE_BYTES
  }

  /** Throws `WireError` if a size is negative or above the limit. The stream is then unusable. */
  push(chunk: Buffer): void {
    let position = 0
    while (position < chunk.length) {
      if (this.partialBytes > 0) position += this.extendPartial(chunk, position)
      else position += this.decodeFrom(chunk, position)
    }
  }

  /** Consumes one frame or the rest of the chunk, and returns the number of bytes consumed. */
  private decodeFrom(chunk: Buffer, position: number): number {
    const available = chunk.length - position
    if (available >= SIZE_BYTES) {
      const neededBytes = SIZE_BYTES + this.checkSize(chunk.readInt32BE(position))
      if (available >= neededBytes) {
        this.onFrame(chunk.subarray(position + SIZE_BYTES, position + neededBytes))
        return neededBytes
      }
      this.neededBytes = neededBytes
    }
    this.append(chunk, position, available)
    return available
  }

  private extendPartial(chunk: Buffer, position: number): number {
    const isSizeKnown = this.partialBytes >= SIZE_BYTES
    const taken = Math.min(this.neededBytes - this.partialBytes, chunk.length - position)
    this.append(chunk, position, taken)
    if (!isSizeKnown && this.partialBytes === SIZE_BYTES) {
      this.neededBytes += this.checkSize(this.partial.readInt32BE(0))
    }
    const isSizeComplete = this.partialBytes >= SIZE_BYTES
    if (isSizeComplete && this.partialBytes === this.neededBytes) this.finishPartial()
    return taken
  }

  private finishPartial(): void {
    const frame = this.partial.subarray(SIZE_BYTES, this.neededBytes)
    this.discard()
    this.onFrame(frame)
  }

  private append(chunk: Buffer, position: number, count: number): void {
    const filled = this.partialBytes + count
    if (filled > this.partial.length) {
      const doubled = Math.max(this.partial.length * 2, PREALLOCATE_MAX_BYTES)
      const grown = Buffer.allocUnsafe(Math.max(filled, Math.min(this.neededBytes, doubled)))
      this.partial.copy(grown, 0, 0, this.partialBytes)
      this.partial = grown
    }
    chunk.copy(this.partial, this.partialBytes, position, position + count)
    this.partialBytes = filled
  }

  private checkSize(size: number): number {
    if (size < 0 || size > this.maxFrameBytes) {
      throw new WireError(
        describeOtherProtocol(size) ??
          `invalid frame size ${size}; the limit is ${this.maxFrameBytes} bytes`,
      )
    }
    return size
  }
}

/** Recognizes an invalid frame size as the first four bytes of TLS or HTTP. */
function describeOtherProtocol(size: number): string | null {
  if (size >>> 16 === TLS_HANDSHAKE) {
    return "received a TLS handshake on a plaintext listener; check the client's security.protocol"
  }
  if (size >>> 16 === TLS_ALERT) return 'received a TLS alert; the listener requires TLS'
  const bytes = Buffer.alloc(SIZE_BYTES)
  bytes.writeInt32BE(size)
  const text = bytes.toString('latin1')
  if (text === 'HTTP') return 'received an HTTP response; the port is not a Kafka listener'
  return HTTP_METHOD.test(text) ? 'received an HTTP request on a Kafka listener' : null
}

const KIB = 1024
/** Smaller buffers come from Node's own pool or are cheap to collect. */
export const POOLED_BYTES_MIN = 4 * KIB
/** Size classes are powers of two from 16 KiB to 16 MiB. */
const SMALLEST_CLASS = 14
const LARGEST_CLASS = 24
/** Added to each class, so that a batch of 2^n bytes fits together with its request header. */
const SLACK_BYTES = 4 * KIB
const IDLE_BYTES_MAX = 32 * KIB * KIB

/**
 * Reuses the large buffers of requests and responses. V8 starts a full collection for every 64 MiB
 * of new buffers, so allocating one per request costs more than processing the request.
 *
 * Releasing is optional: a buffer that is never released is garbage collected.
 */
export class BufferPool {
  readonly #idle: Buffer[][] = Array.from({ length: LARGEST_CLASS + 1 }, () => [])
  readonly #leased = new WeakMap<ArrayBufferLike, Buffer>()
  #idleBytes = 0

  /** Returns a buffer of at least `bytes` bytes, with arbitrary content. */
  take(bytes: number): Buffer {
    const sizeClass = classOf(bytes)
    if (bytes < POOLED_BYTES_MIN || sizeClass > LARGEST_CLASS) return Buffer.allocUnsafe(bytes)
    let block = this.#idle[sizeClass]?.pop()
    if (block === undefined) block = Buffer.allocUnsafeSlow(2 ** sizeClass + SLACK_BYTES)
    else this.#idleBytes -= block.length
    this.#leased.set(block.buffer, block)
    return block
  }

  /** Returns a copy of `bytes` that may be released. */
  copy(bytes: Buffer): Buffer {
    const copy = this.take(bytes.length).subarray(0, bytes.length)
    copy.set(bytes)
    return copy
  }

  /** Whether `view` is part of a buffer from `take` that has not been released. */
  isLeased(view: Uint8Array): boolean {
    return this.#leased.has(view.buffer)
  }

  /**
   * Takes back the buffer that `view` is part of. No view of it may be used afterwards. Does
   * nothing for other memory.
   */
  release(view: Uint8Array): void {
    const block = this.#leased.get(view.buffer)
    if (block === undefined) return
    this.#leased.delete(view.buffer)
    if (this.#idleBytes + block.length > IDLE_BYTES_MAX) return
    this.#idleBytes += block.length
    this.#idle[classOf(block.length)]?.push(block)
  }
}

/** Shared by all nodes of a process. It affects only where bytes are stored, not behaviour. */
export const bufferPool = new BufferPool()

function classOf(bytes: number): number {
  return Math.max(SMALLEST_CLASS, 32 - Math.clz32(Math.max(1, bytes - SLACK_BYTES) - 1))
}

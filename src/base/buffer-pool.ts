const KIB = 1024
/** Smaller buffers come from Node's own pool or are cheap to collect. */
export const POOLED_BYTES_MIN = 4 * KIB
/** Size classes are powers of two from 16 KiB to 16 MiB. */
const SMALLEST_CLASS = 14
const LARGEST_CLASS = 24
/** Added to each class, so that a batch of 2^n bytes fits together with its request header. */
const SLACK_BYTES = 4 * KIB
const IDLE_BYTES_MAX = 32 * KIB * KIB

interface Lease {
  readonly block: Buffer
  holders: number
}

/**
 * Reuses the large buffers of requests and responses. V8 starts a full collection for every 64 MiB
 * of new buffers, so allocating one per request costs more than processing the request.
 *
 * Releasing is optional: a buffer that is never released is garbage collected.
 */
export class BufferPool {
  readonly #idle: Buffer[][] = Array.from({ length: LARGEST_CLASS + 1 }, () => [])
  readonly #leases = new WeakMap<ArrayBufferLike, Lease>()
  #idleBytes = 0
  #allocate = (bytes: number): Buffer => Buffer.allocUnsafeSlow(bytes)

  /** Changes where new buffers come from, and drops the idle ones. */
  allocateWith(allocate: (bytes: number) => Buffer): void {
    this.#allocate = allocate
    for (const blocks of this.#idle) blocks.length = 0
    this.#idleBytes = 0
  }

  /** Returns a buffer of at least `bytes` bytes, with arbitrary content. */
  take(bytes: number): Buffer {
    const sizeClass = classOf(bytes)
    if (bytes < POOLED_BYTES_MIN || sizeClass > LARGEST_CLASS) return Buffer.allocUnsafe(bytes)
    let block = this.#idle[sizeClass]?.pop()
    if (block === undefined) block = this.#allocate(2 ** sizeClass + SLACK_BYTES)
    else this.#idleBytes -= block.length
    this.#leases.set(block.buffer, { block, holders: 1 })
    return block
  }

  /** Returns a copy of `bytes` that may be released. */
  copy(bytes: Uint8Array): Buffer {
    const copy = this.take(bytes.length).subarray(0, bytes.length)
    copyInto(copy, 0, bytes)
    return copy
  }

  /** Whether `view` is part of a buffer from `take` that has not been released. */
  isLeased(view: Uint8Array): boolean {
    return this.#leases.has(view.buffer)
  }

  /** Keeps a leased buffer from being reused until one more `release`. False for other memory. */
  retain(view: Uint8Array): boolean {
    const lease = this.#leases.get(view.buffer)
    if (lease !== undefined) lease.holders += 1
    return lease !== undefined
  }

  /**
   * Takes back the buffer that `view` is part of. The caller may use no view of it afterwards. Does
   * nothing for other memory.
   */
  release(view: Uint8Array): void {
    const lease = this.#leases.get(view.buffer)
    if (lease === undefined) return
    lease.holders -= 1
    if (lease.holders > 0) return
    const { block } = lease
    this.#leases.delete(view.buffer)
    const blocks = this.#idle[classOf(block.length)] as Buffer[]
    // Sizes that are no longer in use make room first.
    for (const others of this.#idle) {
      if (others === blocks) continue
      while (others.length > 0 && !this.#hasRoom(block))
        this.#idleBytes -= (others.pop() as Buffer).length
    }
    if (!this.#hasRoom(block)) return
    this.#idleBytes += block.length
    blocks.push(block)
  }

  #hasRoom(block: Buffer): boolean {
    return this.#idleBytes + block.length <= IDLE_BYTES_MAX
  }
}

/** Shared by all nodes of a process. It affects only where bytes are stored, not behaviour. */
export const bufferPool = new BufferPool()
/** The same for the requests that servers receive, whose memory the write thread may share. */
export const requestPool = new BufferPool()

/** Like `set`, which copies to and from shared memory as little as one byte at a time. */
export function copyInto(target: Buffer, at: number, bytes: Uint8Array): void {
  if (bytes.length < KIB) target.set(bytes, at)
  else target.fill(bytes, at, at + bytes.length)
}

function classOf(bytes: number): number {
  return Math.max(SMALLEST_CLASS, 32 - Math.clz32(Math.max(1, bytes - SLACK_BYTES) - 1))
}

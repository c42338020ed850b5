import { bufferPool } from '../../src/base/buffer-pool.ts'
import type { FileRegion } from '../../src/ports/disk.ts'
import type { Connection } from '../../src/ports/network.ts'
import type { ZeroCopy } from '../replica/fetch/fetch-result.ts'

/** Placeholders are views of this buffer. It is never touched, so it occupies no memory. */
let unread = Buffer.alloc(0)

/** Writes the responses of one connection, sending records straight from the log where possible. */
export class ResponseWriter implements ZeroCopy {
  readonly #connection: Connection
  /** The regions of the response that is being built, by their placeholders. */
  readonly #regions = new Map<Buffer, FileRegion>()

  constructor(connection: Connection) {
    this.#connection = connection
  }

  get isAvailable(): boolean {
    return this.#connection.files?.isAvailable === true
  }

  placeholderFor(region: FileRegion): Buffer {
    if (region.length > unread.length) unread = Buffer.alloc(2 * region.length)
    const placeholder = unread.subarray(0, region.length)
    this.#regions.set(placeholder, region)
    return placeholder
  }

  /** Returns false if the caller should wait for the connection to drain. */
  write(chunks: readonly Buffer[]): boolean {
    if (this.#regions.size === 0) return this.#writeBuffers(chunks)
    let hasRoom = true
    for (const chunk of chunks) {
      const region = this.#regions.get(chunk)
      hasRoom =
        region === undefined
          ? this.#writeBuffers([chunk])
          : this.#connection.files?.send(region) === true
    }
    this.#regions.clear()
    return hasRoom
  }

  /** The records of a Fetch response are in pooled buffers, which are free once they are sent. */
  #writeBuffers(chunks: readonly Buffer[]): boolean {
    if (chunks.length === 1 && this.#regions.size === 0) return this.#connection.write(chunks)
    return this.#connection.write(chunks, () => {
      for (const chunk of chunks) bufferPool.release(chunk)
    })
  }
}

import { randomUUID } from 'node:crypto'
import { open, unlink, type FileHandle } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ConnectError } from '../../connect/api/index.ts'

/** A range of the temporary file. */
interface Extent {
  readonly position: number
  readonly length: number
}

/**
 * Holds the files of a batch until they are published: in memory, and after `spill` in a single
 * temporary file. An upload can therefore be repeated, and memory does not depend on file sizes.
 */
export class Spool {
  readonly #files: SpooledFile[] = []
  #handle: Promise<FileHandle> | null = null
  #spilledBytes = 0
  #isReleased = false

  get memoryBytes(): number {
    return this.#files.reduce((sum, file) => sum + file.bytes, 0) - this.#spilledBytes
  }

  createFile(): SpooledFile {
    const file = new SpooledFile(this)
    this.#files.push(file)
    return file
  }

  async spill(): Promise<void> {
    for (const file of this.#files) await file.spill()
  }

  async write(chunks: readonly Buffer[]): Promise<Extent> {
    const data = Buffer.concat(chunks)
    const position = this.#spilledBytes
    // Unlike `write`, this repeats a partial write. It continues at the end of the previous one.
    await (await this.#open()).writeFile(data)
    this.#spilledBytes += data.length
    return { position, length: data.length }
  }

  async read({ position, length }: Extent): Promise<Buffer> {
    const data = Buffer.allocUnsafe(length)
    const { bytesRead } = await (await this.#open()).read(data, 0, length, position)
    if (bytesRead < length) throw new ConnectError('A temporary file has been truncated')
    return data
  }

  release(): void {
    this.#isReleased = true
    this.#handle?.then((handle) => handle.close()).catch(() => undefined)
    this.#handle = null
  }

  async #open(): Promise<FileHandle> {
    if (this.#isReleased) throw new ConnectError('The batch has been discarded')
    return await (this.#handle ??= createTemporaryFile())
  }
}

export class SpooledFile {
  readonly #spool: Spool
  readonly #extents: Extent[] = []
  #chunks: Buffer[] = []
  #bytes = 0

  constructor(spool: Spool) {
    this.#spool = spool
  }

  get bytes(): number {
    return this.#bytes
  }

  append(chunk: Buffer): void {
    this.#chunks.push(chunk)
    this.#bytes += chunk.length
  }

  async spill(): Promise<void> {
    if (this.#chunks.length === 0) return
    this.#extents.push(await this.#spool.write(this.#chunks))
    this.#chunks = []
  }

  /** Yields at least one part. Every part except the last has exactly `partBytes` bytes. */
  async *parts(partBytes: number): AsyncGenerator<Buffer> {
    let remaining = this.#bytes
    let part = Buffer.allocUnsafe(Math.min(partBytes, remaining))
    let filled = 0
    for (const source of [...this.#extents, ...this.#chunks]) {
      const data = Buffer.isBuffer(source) ? source : await this.#spool.read(source)
      for (let at = 0; at < data.length;) {
        if (filled === partBytes) {
          yield part
          remaining -= filled
          part = Buffer.allocUnsafe(Math.min(partBytes, remaining))
          filled = 0
        }
        const copied = data.copy(part, filled, at)
        filled += copied
        at += copied
      }
    }
    yield part
  }
}

/** The file is unlinked at once, so that the operating system frees it even after a crash. */
async function createTemporaryFile(): Promise<FileHandle> {
  const path = join(tmpdir(), `kafkette-spool-${randomUUID()}`)
  const handle = await open(path, 'wx+', 0o600)
  await unlink(path)
  return handle
}

import { ChunkedBytes, totalBytes } from '../base/chunked-bytes.ts'
import { type Corruption, CorruptionOverlay } from './corruption-overlay.ts'
import { type PowerCutMode, corruptSectors, tear } from './power-cut.ts'
import type { SimRandom } from './sim-random.ts'

type PendingOperation =
  | { readonly kind: 'append'; readonly position: number; readonly bytes: Buffer }
  | { readonly kind: 'truncate'; readonly size: number }

/**
 * A file on a simulated disk: its page cache contents, its durable contents, the unsynced
 * operations between the two, and any injected corruption.
 */
export class SimFile {
  #cached = new ChunkedBytes()
  #durable = new ChunkedBytes()
  #corruption = new CorruptionOverlay()
  #pending: PendingOperation[] = []
  /** The number of operations that have left `#pending`. */
  #settledCount = 0

  get size(): number {
    return this.#cached.size
  }

  /** Serves as the `mark` for `settle`. */
  get operationCount(): number {
    return this.#settledCount + this.#pending.length
  }

  get corruptions(): readonly Corruption[] {
    return this.#corruption.corruptions
  }

  append(chunks: readonly Uint8Array[]): number {
    const position = this.#cached.append(chunks)
    const bytes = this.#cached.read(position, this.#cached.size - position)
    if (bytes.length > 0) this.#pending.push({ kind: 'append', position, bytes })
    return position
  }

  /** An append that reports success but is not written, so its range reads as zeros. */
  appendLost(chunks: readonly Uint8Array[]): number {
    const position = this.append(chunks)
    this.#corruption.replace('lost-write', position, Buffer.alloc(totalBytes(chunks)))
    return position
  }

  /** An append that overwrites earlier bytes of the file; its own range reads as zeros. */
  appendMisdirected(chunks: readonly Uint8Array[], random: SimRandom): number {
    const position = this.append(chunks)
    const length = this.#cached.size - position
    const target = position === 0 ? 0 : random.below(position)
    const hit = this.#cached.read(position, Math.min(length, position - target))
    this.#corruption.replace('misdirected-write', target, Buffer.from(hit))
    this.#corruption.replace('lost-write', position, Buffer.alloc(length))
    return position
  }

  read(position: number, length: number): Buffer {
    const bytes = this.#cached.read(position, length)
    return this.#corruption.isEmpty ? bytes : this.#corruption.apply(position, bytes)
  }

  /** Like `read`, but bypasses corruption. */
  written(position: number, length: number): Buffer {
    return this.#cached.read(position, length)
  }

  truncate(size: number): void {
    if (size === this.#cached.size) return
    this.#cached.truncate(size)
    this.#corruption.truncate(size)
    this.#pending.push({ kind: 'truncate', size })
  }

  flipBit(position: number, bit: number): void {
    this.#corruption.flip(position, bit)
  }

  repair(): void {
    this.#corruption.clear()
  }

  /**
   * Completes an fsync of the operations before `mark`. If it failed, they are no longer pending
   * but not durable either, just as Linux marks the pages of a failed fsync clean.
   */
  settle(mark: number, isDurable: boolean): void {
    const count = mark - this.#settledCount
    if (count <= 0) return
    const operations = this.#pending.splice(0, count)
    this.#settledCount += operations.length
    if (isDurable) for (const operation of operations) this.#makeDurable(operation)
  }

  /**
   * Keeps a random prefix of the pending operations, and possibly some sectors of the next append.
   * In mode `any`, each surviving sector may also be corrupt. Returns the number of bytes by which
   * the file has shrunk.
   */
  cutPower(random: SimRandom, mode: PowerCutMode = 'ordered'): number {
    const seen = this.#cached.size
    if (this.#pending.length > 0) {
      const kept = random.below(this.#pending.length + 1)
      const torn = this.#pending[kept]
      const survivors = this.#pending.slice(0, kept)
      if (torn?.kind === 'append') survivors.push({ ...torn, bytes: tear(torn.bytes, random) })
      for (const operation of survivors) {
        this.#makeDurable(
          mode === 'any' && operation.kind === 'append'
            ? { ...operation, bytes: corruptSectors(operation.bytes, operation.position, random) }
            : operation,
        )
      }
      this.#settledCount += this.#pending.length
      this.#pending = []
    }
    this.#cached = this.#durable.clone()
    this.#corruption.truncate(this.#cached.size)
    return seen - this.#cached.size
  }

  /** A fully durable copy of the current contents. */
  image(): SimFile {
    const copy = new SimFile()
    copy.#cached = this.#cached.clone()
    copy.#durable = this.#cached.clone()
    copy.#corruption = this.#corruption.clone()
    return copy
  }

  #makeDurable(operation: PendingOperation): void {
    if (operation.kind === 'truncate') {
      this.#durable.truncate(Math.min(operation.size, this.#durable.size))
      return
    }
    const { position, bytes } = operation
    if (bytes.length === 0) return
    if (this.#durable.size > position) this.#durable.truncate(position)
    this.#durable.appendView(Buffer.alloc(position - this.#durable.size))
    this.#durable.appendView(bytes)
  }
}

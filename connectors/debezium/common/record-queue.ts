import type { SourceRecord } from '../../../connect/api/index.ts'
import type { CaptureValues } from './shared-settings.ts'

const DEFAULT_MAX_BYTES = 16 * 1024 * 1024

interface Batch {
  readonly records: SourceRecord[]
  bytes: number
}

/** Holds records until the worker polls. The reader must pause while the queue is full. */
export class RecordQueue {
  readonly #batchSize: number
  readonly #maxRecords: number
  readonly #maxBytes: number
  readonly #batches: Batch[] = []
  #records = 0
  #bytes = 0
  #space: PromiseWithResolvers<void> | null = null
  #wake: (() => void) | null = null

  constructor(values: CaptureValues) {
    this.#batchSize = values['max.batch.size']
    this.#maxRecords = values['max.queue.size']
    this.#maxBytes = values['max.queue.size.in.bytes'] || DEFAULT_MAX_BYTES
  }

  get isEmpty(): boolean {
    return this.#records === 0
  }

  get isFull(): boolean {
    return this.#records >= this.#maxRecords || this.#bytes >= this.#maxBytes
  }

  /** Never blocks, so a reader can finish the data that it has already received. */
  push(record: SourceRecord, bytes: number): void {
    let batch = this.#batches.at(-1)
    if (batch === undefined || batch.records.length >= this.#batchSize) {
      batch = { records: [], bytes: 0 }
      this.#batches.push(batch)
    }
    batch.records.push(record)
    batch.bytes += bytes
    this.#records += 1
    this.#bytes += bytes
    if (this.#wake !== null) this.wake()
  }

  take(): readonly SourceRecord[] | null {
    const batch = this.#batches.shift()
    if (batch === undefined) return null
    this.#records -= batch.records.length
    this.#bytes -= batch.bytes
    if (!this.isFull) this.releaseReader()
    return batch.records
  }

  /** Resolves when the queue is not full, or when the task stops. */
  whenSpace(): Promise<void> {
    return this.isFull ? (this.#space ??= Promise.withResolvers()).promise : Promise.resolve()
  }

  releaseReader(): void {
    this.#space?.resolve()
    this.#space = null
  }

  /** Resolves at the next `push` or `wake`. Only `poll` may wait. */
  whenPushed(): Promise<void> {
    return new Promise((resolve) => void (this.#wake = resolve))
  }

  wake(): void {
    this.#wake?.()
    this.#wake = null
  }
}

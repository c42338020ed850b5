import { ConnectError, type TaskContext } from '../../connect/api/index.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import type { BulkOperation } from './bulk-operations.ts'
import type { BulkSender } from './bulk-sender.ts'
import type { SearchSinkOptions } from './sink-options.ts'

/** Keeps a request below the server's default limit of 100 MB, whatever the settings. */
const MAX_BATCH_BYTES = 64 * 1024 * 1024

interface Batch {
  readonly operations: BulkOperation[]
  readonly keys: Set<string>
  bytes: number
  /** Whether the batch is full, has lingered or is being flushed. */
  isDue: boolean
}

/**
 * Groups operations into batches and sends them in order. A batch waits while a request in flight
 * has one of its document IDs, so neither concurrency nor retries reorder writes to a document.
 */
export class BulkQueue {
  readonly #sender: BulkSender
  readonly #options: SearchSinkOptions
  readonly #context: TaskContext
  readonly #waiting: Batch[] = []
  /** A batch that has failed stays here, so that its offsets are never committed. */
  readonly #inFlight = new Set<Batch>()
  #size = 0
  #isLingering = false
  #failure: Error | null = null
  #onProgress: (() => void) | null = null

  constructor(sender: BulkSender, options: SearchSinkOptions, context: TaskContext) {
    this.#sender = sender
    this.#options = options
    this.#context = context
  }

  get isEmpty(): boolean {
    return this.#size === 0
  }

  get isFull(): boolean {
    return this.#size >= this.#options.settings['max.buffered.records']
  }

  add(operation: BulkOperation): void {
    const batchSize = this.#options.settings['batch.size']
    const maxBytes = Math.min(this.#options.batchBytes, MAX_BATCH_BYTES)
    const bytes = Buffer.byteLength(operation.lines)
    let batch = this.#waiting.at(-1)
    if (!batch || batch.operations.length >= batchSize || batch.bytes + bytes > maxBytes) {
      this.#sendAll()
      batch = { operations: [], keys: new Set(), bytes: 0, isDue: false }
      this.#waiting.push(batch)
    }
    batch.operations.push(operation)
    if (operation.key !== null) batch.keys.add(operation.key)
    batch.bytes += bytes
    this.#size += 1
    if (batch.operations.length >= batchSize) this.#sendAll()
    else if (!this.#isLingering) void this.#linger()
  }

  /** Rejects after `flush.timeout.ms`, or if a batch has failed. */
  async waitForSpace(): Promise<void> {
    // An incomplete batch is only sent early if nothing else can free up space.
    if (this.#inFlight.size === 0) this.#sendAll()
    const hasSpace = await this.#waitUntil(() => !this.isFull)
    this.throwIfFailed()
    if (hasSpace) return
    const { product, settings } = this.#options
    throw new ConnectError(
      `${product} acknowledged no batch within flush.timeout.ms=${settings['flush.timeout.ms']}, and max.buffered.records is reached`,
    )
  }

  /** Waits until the queue is empty, a batch has failed or `flush.timeout.ms` has passed. */
  async flush(): Promise<void> {
    this.#sendAll()
    await this.#waitUntil(() => this.isEmpty)
  }

  /** The operations whose offsets must not be committed yet. */
  unacknowledged(): readonly BulkOperation[] {
    return [...this.#inFlight, ...this.#waiting].flatMap(({ operations }) =>
      operations.filter(({ isDone }) => !isDone),
    )
  }

  /** Stops sending batches. Only the first error is kept. */
  fail(error: Error): void {
    this.#failure ??= error
    this.#onProgress?.()
  }

  throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure
  }

  async #linger(): Promise<void> {
    this.#isLingering = true
    await this.#context.sleep(this.#options.settings['linger.ms'])
    this.#isLingering = false
    this.#sendAll()
  }

  #sendAll(): void {
    const last = this.#waiting.at(-1)
    if (last !== undefined) last.isDue = true
    this.#sendDue()
  }

  #sendDue(): void {
    const limit = this.#options.settings['max.in.flight.requests']
    while (this.#failure === null && this.#inFlight.size < limit) {
      const [batch] = this.#waiting
      if (batch === undefined || !batch.isDue) return
      for (const other of this.#inFlight) if (sharesKeys(batch, other)) return
      this.#waiting.shift()
      this.#inFlight.add(batch)
      this.#send(batch).catch((error: unknown) => this.fail(error as Error))
    }
  }

  async #send(batch: Batch): Promise<void> {
    await this.#sender.send(batch.operations)
    this.#inFlight.delete(batch)
    this.#size -= batch.operations.length
    this.#sendDue()
    this.#onProgress?.()
  }

  async #waitUntil(isMet: () => boolean): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout(resolve, this.#options.settings['flush.timeout.ms']).unref()
    this.#onProgress = (): void => {
      if (isMet() || this.#failure !== null) resolve()
    }
    this.#onProgress()
    await promise
    clearTimeout(timer)
    this.#onProgress = null
    return isMet()
  }
}

function sharesKeys(batch: Batch, other: Batch): boolean {
  for (const key of batch.keys) if (other.keys.has(key)) return true
  return false
}

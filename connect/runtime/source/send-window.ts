/**
 * The limit on in-flight records, whatever their size. A higher limit adds no throughput, but
 * records then survive into V8's old generation: at 50,000, memory and CPU use rose by a third.
 */
const MAX_RECORDS = 4000
/** Copied bytes take little heap, and fill several large batches before the first is acknowledged. */
export const MAX_COPIED_RECORDS = 10_000

/** Limits a source task's in-flight records and bytes. */
export class SendWindow {
  readonly #maxBytes: number
  readonly #maxRecords: number
  readonly #signal: AbortSignal
  #bytes = 0
  #records = 0
  #waiters: (() => void)[] = []

  constructor(maxBytes: number, signal: AbortSignal, maxRecords = MAX_RECORDS) {
    this.#maxBytes = maxBytes
    this.#maxRecords = maxRecords
    this.#signal = signal
    signal.addEventListener('abort', () => this.wake())
  }

  get isFull(): boolean {
    return this.#records > 0 && (this.#bytes >= this.#maxBytes || this.#records >= this.#maxRecords)
  }

  add(bytes: number): void {
    this.#bytes += bytes
    this.#records += 1
  }

  remove(bytes: number): void {
    this.#bytes -= bytes
    this.#records -= 1
    const hasDrained = this.#records === 0 || this.#bytes <= this.#maxBytes / 2
    if (this.#waiters.length > 0 && hasDrained && this.#records <= this.#maxRecords / 2) this.wake()
  }

  /** Makes all waiters recheck their condition. */
  wake(): void {
    const waiters = this.#waiters
    this.#waiters = []
    for (const waiter of waiters) waiter()
  }

  /** Waits for room or for `wake`. Returns false if the window is full and the task is stopping. */
  async waitForRoom(): Promise<boolean> {
    if (this.isFull && !this.#signal.aborted) await this.#wait()
    return !this.isFull || !this.#signal.aborted
  }

  async whenEmpty(): Promise<void> {
    while (this.#records > 0) await this.#wait()
  }

  #wait(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiters.push(resolve)
    })
  }
}

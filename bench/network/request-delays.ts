import { apiByKey } from '../../src/wire/messages/lookup.ts'

/** The size and the API key start a request. */
const HEAD_BYTES = 6
const SIZE_BYTES = 4

/** More latency for one kind of request. */
export interface Delay {
  /** The names of APIs, or `first` for the first request of each connection. */
  readonly requests: readonly string[] | 'first'
  readonly addedMs: number
}

/**
 * Delays the chosen requests of one connection. Their delays overlap, as on a network, so a client
 * that does not wait for their responses keeps its rate. A broker that held them would serialize them.
 */
export class RequestDelays {
  readonly #forward: (bytes: Buffer) => void
  readonly #held: { readonly bytes: Buffer; readonly dueMs: number }[] = []
  readonly #head = Buffer.alloc(HEAD_BYTES)
  #headBytes = 0
  /** The bytes that remain of the current request after its head. */
  #bodyBytes = 0
  #isFirst = true

  constructor(forward: (bytes: Buffer) => void) {
    this.#forward = forward
  }

  /** The bytes keep their order. A chunk is delayed whole if it has the head of a chosen request. */
  push(bytes: Buffer, delay: Delay | undefined): void {
    const apiKeys = this.#readApiKeys(bytes)
    const requests = delay?.requests ?? []
    const isChosen =
      requests === 'first'
        ? this.#isFirst
        : requests.some((name) => apiKeys.some((key) => apiByKey(key)?.name === name))
    this.#isFirst = false
    if (!isChosen && this.#held.length === 0) return this.#forward(bytes)

    const dueMs = performance.now() + (isChosen ? (delay?.addedMs ?? 0) : 0)
    if (this.#held.push({ bytes, dueMs }) === 1) this.#release()
  }

  readonly #release = (): void => {
    for (let next = this.#held[0]; next !== undefined; next = this.#held[0]) {
      const waitMs = next.dueMs - performance.now()
      // A timer fires up to a millisecond late.
      if (waitMs > 0.5) return void setTimeout(this.#release, Math.floor(waitMs))

      this.#held.shift()
      this.#forward(next.bytes)
    }
  }

  #readApiKeys(bytes: Buffer): readonly number[] {
    const apiKeys: number[] = []
    let at = 0
    while (at < bytes.length) {
      const skipped = Math.min(this.#bodyBytes, bytes.length - at)
      this.#bodyBytes -= skipped
      at += skipped

      const copied = bytes.copy(this.#head, this.#headBytes, at)
      this.#headBytes += copied
      at += copied
      if (this.#headBytes < HEAD_BYTES) break

      apiKeys.push(this.#head.readInt16BE(SIZE_BYTES))
      this.#bodyBytes = Math.max(0, this.#head.readUInt32BE(0) + SIZE_BYTES - HEAD_BYTES)
      this.#headBytes = 0
    }
    return apiKeys
  }
}

/** An Ethernet frame, or at higher rates the bytes of this much time, is sent in one piece. */
const PIECE = { minBytes: 1500, ms: 0.5 }
const BITS_PER_BYTE = 8

export interface LinkLimits {
  readonly rttMs: number
  /** In each direction. Null for no limit. */
  readonly bitsPerSecond: number | null
}

export const UNLIMITED: LinkLimits = { rttMs: 0, bitsPerSecond: null }

/** One direction of a connection. An empty buffer stands for the end of the stream. */
export interface LinkFlow {
  readonly queue: { bytes: Buffer; readonly queuedMs: number }[]
  /** That many bytes have left the queue. */
  onSent(count: number): void
  onArrival(bytes: Buffer): void
}

/**
 * One direction of a network link. Its flows take turns, as under fair queuing. The schedule is
 * computed from the times at which bytes were queued, so a late `advance` loses no bandwidth.
 */
export class NetworkLink {
  arrivedBytes = 0
  readonly #waiting: LinkFlow[] = []
  readonly #inTransit: {
    readonly flow: LinkFlow
    readonly bytes: Buffer
    readonly dueMs: number
  }[] = []
  #delayMs = 0
  #bytesPerMs = Infinity
  /** When the link has finished sending its current piece. */
  #freeMs = 0

  set limits({ rttMs, bitsPerSecond }: LinkLimits) {
    this.#delayMs = rttMs / 2
    this.#bytesPerMs = (bitsPerSecond ?? Infinity) / BITS_PER_BYTE / 1000
  }

  /** When `advance` next has work, or Infinity. */
  get nextMs(): number {
    const sendMs = this.#waiting.length > 0 ? this.#freeMs : Infinity
    return Math.min(sendMs, this.#inTransit[0]?.dueMs ?? Infinity)
  }

  send(flow: LinkFlow, bytes: Buffer, nowMs: number): void {
    this.advance(nowMs)
    if (flow.queue.push({ bytes, queuedMs: nowMs }) === 1) this.#waiting.push(flow)
    this.advance(nowMs)
  }

  advance(nowMs: number): void {
    while (this.#waiting.length > 0 && this.#freeMs <= nowMs) this.#sendPiece()
    while ((this.#inTransit[0]?.dueMs ?? Infinity) <= nowMs) {
      const { flow, bytes } = this.#inTransit.shift()!
      this.arrivedBytes += bytes.length
      flow.onArrival(bytes)
    }
  }

  #sendPiece(): void {
    const flow = this.#waiting.shift()!
    const chunk = flow.queue[0]!
    const pieceBytes = Math.max(PIECE.minBytes, Math.floor(PIECE.ms * this.#bytesPerMs))
    const bytes = chunk.bytes.subarray(0, Math.min(pieceBytes, chunk.bytes.length))
    chunk.bytes = chunk.bytes.subarray(bytes.length)
    if (chunk.bytes.length === 0) flow.queue.shift()
    if (flow.queue.length > 0) this.#waiting.push(flow)
    this.#freeMs = Math.max(this.#freeMs, chunk.queuedMs) + bytes.length / this.#bytesPerMs
    this.#inTransit.push({ flow, bytes, dueMs: this.#freeMs + this.#delayMs })
    flow.onSent(bytes.length)
  }
}

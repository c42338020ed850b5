import type { Socket } from 'node:net'
import type { LinkTable, ListenerRole } from './link-table.ts'

/** The source socket is paused while more than this many bytes are queued. */
const HIGH_WATER_BYTES = 1024 * 1024

/** A queued chunk. Null bytes mark the end of the stream. */
interface Chunk {
  readonly bytes: Buffer | null
  readonly dueMs: number
}

export interface HalfLinkOptions {
  readonly table: LinkTable
  readonly role: ListenerRole
  readonly from: string
  readonly to: string
  readonly source: Socket
  readonly target: Socket
  /** Called when bytes are dropped, so that the connection can be reset. */
  readonly onLost: () => void
}

/** One direction of a proxied connection. It forwards bytes in order, subject to the link rules. */
export class HalfLink {
  /** Holds bytes regardless of the rules, to simulate late delivery on an old connection. */
  isHeld = false
  readonly from: string
  readonly to: string
  readonly #options: HalfLinkOptions
  #chunks: Chunk[] = []
  #waitingBytes = 0
  #isLosing = false
  #isBlocked = false
  #timer: NodeJS.Timeout | null = null
  #isOver = false

  constructor(options: HalfLinkOptions) {
    this.#options = options
    this.from = options.from
    this.to = options.to
    options.target.on('drain', () => {
      this.#isBlocked = false
      this.pump()
    })
  }

  push(bytes: Buffer | null): void {
    if (this.#isOver) return
    if (this.#isLosing && bytes !== null) {
      this.#options.onLost()
      return
    }
    const { table, role, source } = this.#options
    const dueMs = performance.now() + table.delayMs(this.from, this.to, role)
    this.#chunks.push({ bytes, dueMs })
    this.#waitingBytes += bytes?.length ?? 0
    if (this.#waitingBytes > HIGH_WATER_BYTES) source.pause()
    this.pump()
  }

  /** Drops queued and future bytes. */
  lose(): void {
    this.#isLosing = true
    if (this.#waitingBytes > 0) this.#options.onLost()
  }

  /** Forwards the bytes that are due. Called after every change. */
  pump(): void {
    if (this.#isOver) return
    const { table, role, source, target } = this.#options
    if (this.isHeld || table.isCut(this.from, this.to, role)) return
    while (!this.#isBlocked) {
      const [chunk] = this.#chunks
      if (chunk === undefined) break
      const waitMs = chunk.dueMs - performance.now()
      if (waitMs > 0) {
        this.#wakeIn(waitMs)
        break
      }
      this.#chunks.shift()
      this.#waitingBytes -= chunk.bytes?.length ?? 0
      if (chunk.bytes === null) target.end()
      else this.#isBlocked = !target.write(chunk.bytes)
    }
    if (this.#waitingBytes <= HIGH_WATER_BYTES && source.isPaused()) source.resume()
  }

  end(): void {
    this.#isOver = true
    this.#chunks = []
    if (this.#timer !== null) clearTimeout(this.#timer)
  }

  #wakeIn(delayMs: number): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.pump(), Math.ceil(delayMs))
  }
}

import type { Socket } from 'node:net'
import { RelayPipe, type RelayedConnection } from '../../../src/real/tcp-relay.ts'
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
  readonly connection: RelayedConnection
}

/** One direction of a proxied connection. It forwards bytes in order, subject to the link rules. */
export class HalfLink extends RelayPipe {
  /** Holds bytes regardless of the rules, to simulate late delivery on an old connection. */
  isHeld = false
  readonly from: string
  readonly #options: HalfLinkOptions
  #chunks: Chunk[] = []
  #waitingBytes = 0
  #isLosing = false
  #timer: NodeJS.Timeout | undefined

  constructor(source: Socket, target: Socket, options: HalfLinkOptions) {
    super(source, target)
    this.#options = options
    this.from = options.from
    options.connection.onClose(() => {
      this.#chunks = []
      clearTimeout(this.#timer)
    })
  }

  /** Drops queued and future bytes. The first dropped byte resets the connection. */
  lose(): void {
    this.#isLosing = true
    if (this.#waitingBytes > 0) this.#options.connection.abort()
  }

  /** Forwards the bytes that are due. Called after every change. */
  override pump(): void {
    const { table, from, to, role } = this.#options
    if (!this.isHeld && !table.isCut(from, to, role)) this.#deliverDue()
    super.pump()
  }

  protected override receive(bytes: Buffer | null): void {
    const { table, from, to, role, connection } = this.#options
    if (this.#isLosing && bytes !== null) return connection.abort()

    this.#chunks.push({ bytes, dueMs: performance.now() + table.delayMs(from, to, role) })
    this.#waitingBytes += bytes?.length ?? 0
  }

  protected override isFull(): boolean {
    return this.#waitingBytes > HIGH_WATER_BYTES
  }

  #deliverDue(): void {
    while (!this.isBlocked) {
      const [chunk] = this.#chunks
      if (chunk === undefined) return

      const waitMs = chunk.dueMs - performance.now()
      if (waitMs > 0) {
        clearTimeout(this.#timer)
        this.#timer = setTimeout(() => this.pump(), Math.ceil(waitMs))
        return
      }

      this.#chunks.shift()
      this.#waitingBytes -= chunk.bytes?.length ?? 0
      this.deliver(chunk.bytes)
    }
  }
}

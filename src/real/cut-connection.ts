import type { Address, Connection, ConnectionHandler } from '../ports/network.ts'
import { setImmediate } from './system-timers.ts'

const HIGH_WATER_BYTES = 1024 * 1024
/** Before it in a request: size, API key, version, correlation id. */
const CLIENT_ID_AT = 12
const LENGTH_BYTES = 2

/** What becomes of the bytes of one side just now. */
export interface Passage {
  /** By what it is cut; null when it is free. */
  readonly cutOf: (connection: CutConnection, way: 'out' | 'in') => number | null
  /** Something wanted to pass. */
  readonly onHit: (cut: number) => void
  /** Opens the inner connection, with its events to `events`. Accepted connections have one from the start. */
  readonly dial?: (events: ConnectionHandler) => Connection
}

/**
 * A connection whose bytes can be held back, each way by itself. They wait as TCP's would, and pass when the way is free again. A
 * connection opens only when both ways are. Its end is not held back; what waits is lost with it.
 */
export class CutConnection implements Connection {
  readonly remote: Address
  /** What the inner connection tells. */
  readonly events: ConnectionHandler
  /** Of an accepted connection: who asks, as its first request says; undefined before it. */
  clientId: string | null | undefined = undefined
  handler: ConnectionHandler | null = null
  readonly #passage: Passage
  readonly #onEnd: () => void
  #inner: Connection | null
  #head: Buffer | null = Buffer.alloc(0)
  #outbox: Uint8Array[] = []
  #outboxBytes = 0
  #inbox: Buffer[] = []
  #isReadingPaused = false
  #wantsDrain = false
  #isEnded = false

  constructor(remote: Address, inner: Connection | null, passage: Passage, onEnd: () => void) {
    this.remote = remote
    this.#inner = inner
    this.#passage = passage
    this.#onEnd = onEnd
    this.events = {
      onOpen: () => this.handler?.onOpen?.(),
      onData: (bytes) => this.#onData(bytes),
      onDrain: () => this.#onDrain(),
      onClose: (error) => this.#onClose(error),
    }
  }

  get isAccepted(): boolean {
    return this.#passage.dial === undefined
  }

  get local(): Address {
    return this.#inner?.local ?? { host: '', port: 0 }
  }

  write(chunks: readonly Uint8Array[]): boolean {
    if (this.#isEnded) return false
    const isFree = !this.#isHit('out') && this.#outbox.length === 0
    if (isFree && this.#inner !== null) return this.#inner.write(chunks)
    for (const chunk of chunks) this.#outboxBytes += chunk.byteLength
    this.#outbox.push(...chunks)
    this.#wantsDrain = this.#outboxBytes > HIGH_WATER_BYTES
    return !this.#wantsDrain
  }

  pauseReading(): void {
    this.#isReadingPaused = true
    this.#inner?.pauseReading()
  }

  resumeReading(): void {
    this.#isReadingPaused = false
    if (this.#inbox.length === 0) this.#inner?.resumeReading()
    else setImmediate(() => this.#takeInbox())
  }

  close(): void {
    this.#end((inner) => {
      this.#sendOutbox()
      inner.close()
    })
  }

  destroy(): void {
    this.#end((inner) => inner.destroy())
  }

  /** Of a connection that is not accepted, once. */
  open(): void {
    if (!this.#isHit('out')) this.#isHit('in')
    this.pass()
  }

  /** Lets pass what may pass now. Calls no handler from inside. */
  pass(): void {
    if (this.#isEnded) return
    if (this.#inner === null) {
      const isHeld = this.#isCut('out') || this.#isCut('in')
      if (isHeld || this.#passage.dial === undefined) return
      this.#inner = this.#passage.dial(this.events)
      if (this.#isReadingPaused) this.#inner.pauseReading()
    }
    this.#sendOutbox()
    if (this.#inbox.length > 0) setImmediate(() => this.#takeInbox())
  }

  #isCut(way: 'out' | 'in'): boolean {
    return this.#passage.cutOf(this, way) !== null
  }

  /** Something wants to pass now: whether it is held back. */
  #isHit(way: 'out' | 'in'): boolean {
    const cut = this.#passage.cutOf(this, way)
    if (cut !== null) this.#passage.onHit(cut)
    return cut !== null
  }

  #sendOutbox(): void {
    if (this.#inner === null || this.#outbox.length === 0 || this.#isCut('out')) return
    const chunks = this.#outbox
    this.#outbox = []
    this.#outboxBytes = 0
    // A write that is too much for the inner connection has it tell when it has drained.
    if (this.#inner.write(chunks) && this.#wantsDrain) setImmediate(() => this.#onDrain())
  }

  #onDrain(): void {
    if (this.#isEnded || this.#outbox.length > 0) return
    this.#wantsDrain = false
    this.handler?.onDrain?.()
  }

  #onData(bytes: Buffer): void {
    if (this.#isEnded) return
    if (this.#head !== null && this.isAccepted) this.#identify(this.#head, bytes)
    if (!this.#isHit('in') && this.#inbox.length === 0) {
      this.handler?.onData(bytes)
      return
    }
    this.#inbox.push(bytes)
    this.#inner?.pauseReading()
  }

  #takeInbox(): void {
    const isHeld = this.#isReadingPaused || this.#inbox.length === 0
    if (this.#isEnded || isHeld || this.#isCut('in')) return
    const bytes = Buffer.concat(this.#inbox)
    this.#inbox = []
    this.#inner?.resumeReading()
    this.handler?.onData(bytes)
  }

  #identify(head: Buffer, bytes: Buffer): void {
    const seen = head.length === 0 ? bytes : Buffer.concat([head, bytes])
    this.clientId = clientIdIn(seen)
    this.#head = this.clientId === undefined ? seen : null
  }

  #onClose(error: Error | null): void {
    this.#takeInbox()
    this.#isEnded = true
    this.#onEnd()
    this.handler?.onClose(error)
  }

  #end(end: (inner: Connection) => void): void {
    if (this.#isEnded) return
    if (this.#inner !== null) {
      this.#inbox = []
      end(this.#inner)
      return
    }
    this.#isEnded = true
    setImmediate(() => {
      this.#onEnd()
      this.handler?.onClose(null)
    })
  }
}

/** Of a request; undefined while too little of it has come. */
function clientIdIn(head: Buffer): string | null | undefined {
  if (head.length < CLIENT_ID_AT + LENGTH_BYTES) return undefined
  const length = head.readInt16BE(CLIENT_ID_AT)
  if (length < 0) return null
  const end = CLIENT_ID_AT + LENGTH_BYTES + length
  return head.length < end ? undefined : head.toString('utf8', CLIENT_ID_AT + LENGTH_BYTES, end)
}

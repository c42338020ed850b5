import { ConnectionError } from '../base/errors.ts'
import { totalBytes } from '../base/chunked-bytes.ts'
import type { Lifetime } from '../base/lifetime.ts'
import type { Address, Connection, ConnectionHandler } from '../ports/network.ts'
import type { Scheduler } from './scheduler.ts'
import { type DataItem, type PipeItem, type SimPipe, sizeOf } from './sim-pipe.ts'
import type { SimCpu } from './sim-cpu.ts'

/** Deliveries are never nested, so all connections lend the same memory, as real sockets do. */
const LENT = Buffer.allocUnsafeSlow(64 * 1024)

/** Settings shared by all connections. */
export interface ConnectionSettings {
  readonly scheduler: Scheduler
  readonly highWaterBytes: number
  /** The position at which to split a write into two deliveries, or 0 for no split. */
  readonly splitAt: (length: number) => number
}

export interface SimConnectionOptions {
  readonly settings: ConnectionSettings
  readonly lifetime: Lifetime
  readonly cpu: SimCpu
  readonly local: Address
  readonly remote: Address
  readonly outgoing: SimPipe
  readonly incoming: SimPipe
  readonly isOpen: boolean
  readonly onEnded: () => void
  /** The other end, or null until the connection is accepted. */
  readonly peer: () => SimConnection | null
  /** Runs `fn` after the time that a signal takes to reach the other end. */
  readonly afterLatency: (fn: () => void) => void
}

/** One end of a simulated connection. */
export class SimConnection implements Connection {
  readonly local: Address
  readonly remote: Address
  handler: ConnectionHandler | null = null
  readonly #options: SimConnectionOptions
  #state: 'connecting' | 'open' | 'closing' | 'closed'
  #closesOnceOpen = false
  #unsent: Buffer[] = []
  #unsentBytes = 0
  /** Items that have reached the host and are waiting for its CPU. */
  #arrivals: PipeItem[] = []
  /** Items held back because the handler has paused reading. */
  #inbox: PipeItem[] = []
  #isPaused = false
  #wantsDrain = false

  constructor(options: SimConnectionOptions) {
    this.#options = options
    this.local = options.local
    this.remote = options.remote
    this.#state = options.isOpen ? 'open' : 'connecting'
  }

  get isClosed(): boolean {
    return this.#state === 'closed'
  }

  /** Whether data that arrives now can still reach the handler. */
  get isReading(): boolean {
    return this.#state !== 'closed' && this.#state !== 'closing'
  }

  get outgoing(): SimPipe {
    return this.#options.outgoing
  }

  write(chunks: readonly Uint8Array[]): boolean {
    if (this.#isEnding()) return false
    const bytes = joined(chunks)
    if (bytes.length > 0) {
      if (this.#state === 'connecting') this.#keepUnsent(bytes)
      else this.#send(bytes)
    }
    const { outgoing, settings } = this.#options
    if (outgoing.bufferedBytes + this.#unsentBytes <= settings.highWaterBytes) return true
    this.#wantsDrain = true
    return false
  }

  pauseReading(): void {
    this.#isPaused = true
  }

  resumeReading(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    if (this.#inbox.length === 0) return
    this.#later(0, 'network.resume', () => this.#drainInbox())
  }

  close(): void {
    if (this.#isEnding()) return
    if (this.#state === 'connecting') {
      this.#closesOnceOpen = true
      return
    }
    this.#state = 'closing'
    this.#dropInbox()
    const { outgoing } = this.#options
    outgoing.send({ kind: 'end' })
    this.#later(outgoing.untilLastArrivalUs(), 'network.closed', () => this.#finish(null))
  }

  destroy(): void {
    if (this.#state === 'closed') return
    this.abandon()
    this.#later(0, 'network.destroyed', () => this.handler?.onClose(null))
  }

  /** Closes the end of a crashed process: the peer is reset, and the handler is not called. */
  abandon(): void {
    if (this.#state === 'closed') return
    this.#end()
    this.#options.outgoing.send({ kind: 'reset' })
  }

  /**
   * Closes the end without notifying the peer, as a power cut does. Returns whether it was open.
   */
  vanish(): boolean {
    if (this.#state === 'closed') return false
    this.#end()
    return true
  }

  /** Queues an item that has reached this host for the node's CPU. */
  arrived(item: PipeItem): void {
    if (this.#state === 'closed') {
      if (item.kind === 'data') this.#markRead(sizeOf(item))
      return
    }
    this.#arrivals.push(item)
    this.#options.cpu.deliver(this.#options.lifetime, 'message', this.#handleArrival)
  }

  /** Called when the peer has read all data. */
  drained(): void {
    if (!this.#wantsDrain || this.#state !== 'open') return
    if (this.#options.outgoing.bufferedBytes > 0) return
    this.#wantsDrain = false
    this.#options.cpu.deliver(this.#options.lifetime, 'message', () => {
      if (this.#state === 'open') this.handler?.onDrain?.()
    })
  }

  get wantsDrain(): boolean {
    return this.#wantsDrain
  }

  readonly #handleArrival = (): void => {
    const arrivals = this.#arrivals
    const item = arrivals.length === 1 ? arrivals.pop() : arrivals.shift()
    if (item === undefined) return
    if (item.kind === 'data' || item.kind === 'end') {
      if (this.#isPaused || this.#inbox.length > 0) this.#inbox.push(item)
      else this.#take(item)
    } else if (item.kind === 'accepted') {
      this.#becomeOpen()
    } else if (item.kind === 'refused') {
      const message = `ECONNREFUSED: ${this.remote.host}:${this.remote.port}`
      this.#finish(new ConnectionError(message, { socketCode: 'ECONNREFUSED' }))
    } else if (item.kind === 'reset') {
      const { host, port } = this.remote
      const message = `ECONNRESET: connection with ${host}:${port} was reset`
      const reset = new ConnectionError(message, { socketCode: 'ECONNRESET' })
      this.#finish(this.#state === 'closing' ? null : reset)
    }
  }

  #later(delayUs: number, tag: string, fn: () => void): void {
    const { settings, cpu, lifetime } = this.#options
    settings.scheduler.after(delayUs, tag, () => cpu.deliver(lifetime, 'message', fn))
  }

  #isEnding(): boolean {
    return this.#closesOnceOpen || this.#state === 'closing' || this.#state === 'closed'
  }

  #keepUnsent(bytes: Buffer): void {
    this.#unsent.push(bytes)
    this.#unsentBytes += bytes.length
  }

  #send(bytes: Buffer): void {
    const { outgoing, settings } = this.#options
    const splitAt = settings.splitAt(bytes.length)
    if (splitAt === 0) {
      outgoing.send({ kind: 'data', bytes, rest: null })
      return
    }
    outgoing.send({ kind: 'data', bytes: bytes.subarray(0, splitAt), rest: null })
    outgoing.sendRest(bytes.subarray(splitAt))
  }

  #becomeOpen(): void {
    this.#state = 'open'
    const unsent = this.#unsent
    this.#unsent = []
    this.#unsentBytes = 0
    for (const bytes of unsent) this.#send(bytes)
    if (!this.#closesOnceOpen) {
      this.handler?.onOpen?.()
      return
    }
    this.#closesOnceOpen = false
    this.close()
  }

  #drainInbox(): void {
    while (!this.#isPaused && this.#state === 'open' && this.#options.lifetime.isAlive) {
      const item = this.#inbox.shift()
      if (item === undefined) return
      this.#take(item)
    }
  }

  #take(item: PipeItem): void {
    if (item.kind === 'end') {
      this.#finish(null)
    } else if (item.kind === 'data') {
      this.#takeData(item)
    }
  }

  #takeData({ bytes, rest }: DataItem): void {
    this.#markRead(bytes.length)
    if (this.#state === 'open') this.#deliver(bytes)
    if (rest === null) return
    const item: DataItem = { kind: 'data', bytes: rest, rest: null }
    if (this.#isPaused) this.#inbox.unshift(item)
    else this.#takeData(item)
  }

  /** Overwrites borrowed bytes afterwards, so that a handler that keeps them fails visibly. */
  #deliver(bytes: Buffer): void {
    const { handler } = this
    if (handler?.onBorrowedData === undefined) return handler?.onData(bytes)
    const lent = bytes.length <= LENT.length ? LENT.subarray(0, bytes.length) : bytes
    lent.set(bytes)
    handler.onBorrowedData(lent)
    lent.fill(0xee)
  }

  #markRead(bytes: number): void {
    const { incoming, peer, afterLatency } = this.#options
    incoming.bufferedBytes -= bytes
    if (incoming.bufferedBytes > 0 || peer()?.wantsDrain !== true) return
    afterLatency(() => peer()?.drained())
  }

  #finish(error: Error | null): void {
    if (this.#state === 'closed') return
    this.#end()
    this.handler?.onClose(error)
  }

  #end(): void {
    this.#state = 'closed'
    this.#unsent = []
    this.#unsentBytes = 0
    for (const item of this.#arrivals.splice(0)) this.#drop(item)
    this.#dropInbox()
    this.#options.onEnded()
  }

  #dropInbox(): void {
    for (const item of this.#inbox.splice(0)) this.#drop(item)
  }

  #drop(item: PipeItem): void {
    if (item.kind === 'data') this.#options.incoming.bufferedBytes -= sizeOf(item)
  }
}

/** Always copies, so that nodes never share memory. */
function joined(chunks: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.allocUnsafe(totalBytes(chunks))
  let position = 0
  for (const chunk of chunks) {
    bytes.set(chunk, position)
    position += chunk.byteLength
  }
  return bytes
}

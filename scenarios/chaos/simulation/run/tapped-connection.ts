import type { ErrorName } from '../../../../broker/index.ts'
import { ConnectionError } from '../../../../src/base/errors.ts'
import type { Clock } from '../../../../src/ports/clock.ts'
import type { Address, Connection, ConnectionHandler } from '../../../../src/ports/network.ts'
import type { Effect } from '../effect.ts'

/** An effect with the details that only its own run needs. */
export interface Action {
  readonly effect: Effect
  /** Its parameters or its body. */
  readonly data: string
  /** Replaces `describeEffect`. */
  readonly text?: string | undefined
}

export interface TappedMessage {
  readonly bytes: Buffer
  readonly action: Action | null
  readonly correlationId?: number
}

export type SplitMessages = (bytes: Buffer) => readonly TappedMessage[]

/** What happens to an effect. `fail` is a connection reset or an I/O error. */
export type Fate =
  | { readonly kind: 'proceed' | 'fail' | 'lose-response' }
  | { readonly kind: 'status'; readonly status: string }
  | { readonly kind: 'delay'; readonly delayMs: number }
  | { readonly kind: 'reject'; readonly error: ErrorName }

export const PROCEED: Fate = { kind: 'proceed' }

export interface TapOptions {
  /** The clock of the service's machine, whose timers wait while it is paused. */
  readonly clock: Clock
  readonly split: SplitMessages
  readonly decide: (action: Action, message: TappedMessage) => Fate
  readonly isAlive: () => boolean
}

/** Sits between a socket of the service and the network, and applies a fate to each message. */
export class TappedConnection implements Connection, ConnectionHandler {
  /** The service's side. */
  handler: ConnectionHandler | null = null
  readonly #options: TapOptions
  readonly #inner: Connection
  /** The operations behind a delayed message, which must not overtake it. */
  #delayed: (() => void)[] | null = null
  #losesResponse = false
  #isClosed = false

  constructor(options: TapOptions, open: (handler: ConnectionHandler) => Connection) {
    this.#options = options
    this.#inner = open(this)
  }

  get local(): Address {
    return this.#inner.local
  }

  get remote(): Address {
    return this.#inner.remote
  }

  write(chunks: readonly Uint8Array[]): boolean {
    const { split, decide, isAlive } = this.#options

    for (const message of split(Buffer.concat(chunks))) {
      if (this.#isClosed || !isAlive()) break

      const fate = message.action === null ? PROCEED : decide(message.action, message)
      if (isAlive()) this.#apply(fate, message.bytes)
    }

    return true
  }

  pauseReading(): void {
    this.#inner.pauseReading()
  }

  resumeReading(): void {
    this.#inner.resumeReading()
  }

  /** A delayed message is lost with its process. */
  close(): void {
    if (!this.#options.isAlive()) this.#delayed = null
    this.#inOrder(() => this.#inner.close())
  }

  destroy(): void {
    this.#delayed = null
    this.#inner.destroy()
  }

  onOpen(): void {
    this.handler?.onOpen?.()
  }

  onData(bytes: Buffer): void {
    if (this.#losesResponse) this.#reset()
    else if (!this.#isClosed) this.handler?.onData(bytes)
  }

  onClose(error: Error | null): void {
    if (this.#isClosed) return

    this.#isClosed = true
    this.handler?.onClose(error)
  }

  #apply(fate: Fate, bytes: Buffer): void {
    const { clock } = this.#options
    if (fate.kind === 'fail') return this.#reset()

    if (fate.kind === 'status') {
      const response = `HTTP/1.1 ${fate.status}\r\nRetry-After: 1\r\nContent-Length: 0\r\n\r\n`
      clock.after(1, 'fault.status', () => this.onData(Buffer.from(response)))
      return
    }

    if (fate.kind === 'delay' && this.#delayed === null) {
      this.#delayed = []
      clock.after(fate.delayMs, 'fault.delay', () => this.#release())
    }

    this.#losesResponse ||= fate.kind === 'lose-response'
    this.#inOrder(() => this.#inner.write([bytes]))
  }

  #inOrder(operation: () => void): void {
    if (this.#delayed === null) operation()
    else this.#delayed.push(operation)
  }

  #release(): void {
    const operations = this.#delayed ?? []
    this.#delayed = null
    for (const operation of operations) operation()
  }

  #reset(): void {
    if (this.#isClosed) return

    this.#isClosed = true
    this.#delayed = null
    this.#inner.close()

    const error = new ConnectionError('ECONNRESET: the connection was reset')
    this.#options.clock.after(1, 'fault.reset', () => this.handler?.onClose(error))
  }
}

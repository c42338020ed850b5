import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { Address } from '../../src/ports/network.ts'
import type { LimitedConnection } from '../quota/connection-quotas.ts'
import { ServerConnection, type ServerConnectionOptions } from './connection.ts'

export interface AcceptedConnectionOptions extends Omit<ServerConnectionOptions, 'onHeldData'> {
  /** Whether this client ID is exempt from connection_creation_rate. */
  readonly isExempt: (clientId: string) => boolean
}

/** Holds a connection's requests until the connection limits admit it and its listener serves. */
export class AcceptedConnection implements LimitedConnection {
  readonly server: ServerConnection
  readonly remote: Address
  readonly #clock: Clock
  readonly #isExempt: (clientId: string) => boolean
  #isListenerHeld: boolean
  #isAdmitted = false
  /** The timer that closes a connection over its address's connection_creation_rate. */
  #rejection: { readonly timer: Timer; readonly onExempt: () => void } | null = null

  constructor(options: AcceptedConnectionOptions) {
    this.remote = options.connection.remote
    this.#clock = options.clock
    this.#isExempt = options.isExempt
    this.#isListenerHeld = options.isHeld
    this.server = new ServerConnection({
      ...options,
      isHeld: true,
      onHeldData: () => this.#admitIfExempt(),
      onClosed: () => {
        this.#cancelRejection()
        options.onClosed()
      },
    })
  }

  get lastActivityMs(): number {
    return this.server.lastActivityMs
  }

  /** Call when the listener starts to serve requests. */
  serve(): void {
    this.#isListenerHeld = false
    if (this.#isAdmitted) this.server.serve()
  }

  admit(): void {
    this.#isAdmitted = true
    if (!this.#isListenerHeld) this.server.serve()
  }

  reject(reason: string): void {
    this.#clock.steady.after(0, 'acceptor.full', () => this.server.fail(new Error(reason)))
  }

  rejectAfter(delayMs: number, reason: string, onExempt: () => void): void {
    const timer = this.#clock.after(delayMs, 'connection.ip-rate', () => {
      this.#rejection = null
      this.server.fail(new Error(reason))
    })
    this.#rejection = { timer, onExempt }
    this.#admitIfExempt()
  }

  /** Exempt clients may share an address and a listener with others; only a request identifies them. */
  #admitIfExempt(): void {
    if (this.#rejection === null) return
    const { onExempt } = this.#rejection
    const clientId = this.server.peekClientId()
    if (clientId === null || !this.#isExempt(clientId)) return
    this.#cancelRejection()
    onExempt()
  }

  #cancelRejection(): void {
    if (this.#rejection !== null) this.#clock.cancel(this.#rejection.timer)
    this.#rejection = null
  }
}

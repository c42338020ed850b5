// The service's end of a connection to an outside server. Everything here happens in virtual time.
import type { Clock } from '../../../../src/ports/clock.ts'
import type { Address, Connection, ConnectionHandler } from '../../../../src/ports/network.ts'

const LATENCY_MS = 1

interface OutsideConnectionOptions {
  readonly local: Address
  readonly remote: Address
  readonly clock: Clock
  readonly handler: ConnectionHandler
  onWrite(bytes: Buffer): void
  onEnd(): void
}

export class OutsideConnection implements Connection {
  readonly local: Address
  readonly remote: Address
  readonly #options: OutsideConnectionOptions
  readonly #arrived: (Buffer | 'open' | 'close')[] = []
  #state: 'open' | 'closing' | 'closed' = 'open'
  #isPaused = false

  constructor(options: OutsideConnectionOptions) {
    this.local = options.local
    this.remote = options.remote
    this.#options = options
  }

  write(chunks: readonly Uint8Array[]): boolean {
    if (this.#state !== 'open') return false
    this.#options.onWrite(Buffer.concat(chunks))
    return true
  }

  pauseReading(): void {
    this.#isPaused = true
  }

  resumeReading(): void {
    this.#isPaused = false
    if (this.#arrived.length > 0)
      this.#options.clock.after(0, 'outside.resume', () => this.#flush())
  }

  close(): void {
    if (this.#state !== 'open') return
    this.#state = 'closing'
    this.#options.onEnd()
    this.deliver('close')
  }

  destroy(): void {
    this.close()
  }

  deliver(event: Buffer | 'open' | 'close'): void {
    this.#options.clock.after(LATENCY_MS, 'outside.deliver', () => {
      this.#arrived.push(event)
      this.#flush()
    })
  }

  #flush(): void {
    const { handler } = this.#options
    while (this.#state !== 'closed') {
      if (this.#isPaused && this.#state === 'open' && this.#arrived[0] !== 'open') return
      const event = this.#arrived.shift()
      if (event === undefined) return

      if (event === 'close') {
        this.#state = 'closed'
        handler.onClose(null)
      } else if (this.#state === 'open') {
        if (event === 'open') handler.onOpen?.()
        else handler.onData(event)
      }
    }
  }
}

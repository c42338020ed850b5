import type { Clock, Timer } from '../../src/ports/clock.ts'

/** Timers for connector configs whose config provider values have a TTL. */
export class ConfigExpiries {
  readonly #clock: Clock
  readonly #onExpired: (connector: string) => void
  readonly #timers = new Map<string, Timer>()

  constructor(clock: Clock, onExpired: (connector: string) => void) {
    this.#clock = clock
    this.#onExpired = onExpired
  }

  /** Replaces the connector's existing timer. */
  set(connector: string, ttlMs: number): void {
    this.cancel(connector)
    const timer = this.#clock.after(ttlMs, 'connect.reload', () => {
      this.#timers.delete(connector)
      this.#onExpired(connector)
    })
    this.#timers.set(connector, timer)
  }

  cancel(connector: string): void {
    const timer = this.#timers.get(connector)
    if (timer !== undefined) this.#clock.cancel(timer)
    this.#timers.delete(connector)
  }

  close(): void {
    for (const connector of [...this.#timers.keys()]) this.cancel(connector)
  }
}

import type { Lifetime } from '../base/lifetime.ts'
import type { Clock, Timer } from '../ports/clock.ts'

/** A clock whose timers stop when its lifetime ends. */
export class ScopedClock implements Clock {
  readonly steady: ScopedClock
  readonly #inner: Clock
  readonly #lifetime: Lifetime
  readonly #timers = new Set<Timer>()

  constructor(inner: Clock, lifetime: Lifetime) {
    this.#inner = inner
    this.#lifetime = lifetime
    this.steady = inner.steady === inner ? this : new ScopedClock(inner.steady, lifetime)
  }

  monoMs(): number {
    return this.#inner.monoMs()
  }

  clientWallMs(): number {
    return this.#inner.clientWallMs?.() ?? this.wallMs()
  }

  wallMs(): number {
    return this.#inner.wallMs()
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    if (!this.#lifetime.isAlive) return { tag }
    const timer = this.#inner.after(delayMs, tag, () => {
      // On resume, an earlier queued callback may cancel a timer that fired during the pause.
      this.#lifetime.run(() => {
        if (this.#timers.delete(timer)) fn()
      })
    })
    this.#timers.add(timer)
    return timer
  }

  cancel(timer: Timer): void {
    if (this.#timers.delete(timer)) this.#inner.cancel(timer)
  }

  end(): void {
    for (const timer of this.#timers) this.#inner.cancel(timer)
    this.#timers.clear()
    if (this.steady !== this) this.steady.end()
  }
}

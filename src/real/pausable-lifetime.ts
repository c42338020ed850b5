import { Lifetime } from '../base/lifetime.ts'

/** A lifetime that can be paused, as by SIGSTOP. Callbacks queue up and run in order on resume. */
export class PausableLifetime extends Lifetime {
  /** Null unless paused. */
  #held: (() => void)[] | null = null

  get isPaused(): boolean {
    return this.#held !== null
  }

  pause(): void {
    this.#held ??= []
  }

  resume(): void {
    const held = this.#held ?? []
    this.#held = null
    for (const fn of held) this.run(fn)
  }

  override run(fn: () => void): void {
    if (this.#held === null) super.run(fn)
    else this.#held.push(fn)
  }

  override end(): void {
    super.end()
    this.#held = null
  }
}

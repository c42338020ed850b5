/**
 * One incarnation of a node that can be killed without ending its process. Every callback into the
 * node goes through `run`, so a killed incarnation never runs again.
 */
export class Lifetime {
  #isAlive = true

  get isAlive(): boolean {
    return this.#isAlive
  }

  end(): void {
    this.#isAlive = false
  }

  /** Runs `fn` unless the node was killed. Ignores an exception thrown after a kill during `fn`. */
  run(fn: () => void): void {
    if (!this.#isAlive) return
    try {
      fn()
    } catch (error) {
      if (this.#isAlive) throw error
    }
  }
}

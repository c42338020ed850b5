interface Held {
  readonly version: number
  readonly send: () => void
}

/**
 * Holds outgoing requests and responses, in order, until the quorum state version that each depends
 * on is durable. A crash therefore cannot undo a vote or epoch that another node has seen. The
 * number of in-flight requests bounds the queue.
 */
export class Outbox {
  #held: Held[] = []

  add(version: number, send: () => void): void {
    this.#held.push({ version, send })
  }

  release(durableVersion: number): void {
    if (this.#held.length === 0) return
    const held = this.#held
    const firstHeld = held.findIndex(({ version }) => version > durableVersion)
    if (firstHeld === 0) return
    this.#held = firstHeld < 0 ? [] : held.slice(firstHeld)
    const ready = firstHeld < 0 ? held : held.slice(0, firstHeld)
    for (const { send } of ready) send()
  }

  clear(): void {
    this.#held = []
  }
}

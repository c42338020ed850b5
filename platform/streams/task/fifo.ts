/** A queue with constant amortized cost. `Array.shift` copies a large array on every call. */
export class Fifo<T> {
  #incoming: T[] = []
  /** In reverse order. */
  #outgoing: T[] = []

  get size(): number {
    return this.#incoming.length + this.#outgoing.length
  }

  get first(): T | undefined {
    return this.#outgoing.at(-1) ?? this.#incoming[0]
  }

  push(item: T): void {
    this.#incoming.push(item)
  }

  shift(): T | undefined {
    if (this.#outgoing.length === 0) {
      this.#outgoing = this.#incoming.toReversed()
      this.#incoming = []
    }
    return this.#outgoing.pop()
  }
}

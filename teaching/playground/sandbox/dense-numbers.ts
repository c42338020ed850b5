const INITIAL_LENGTH = 1024

type Storage = Uint8Array | Uint16Array | Uint32Array

/** A growing array of small integers, which are initially 0. */
export class DenseNumbers {
  readonly #type: new (length: number) => Storage
  #values: Storage

  constructor(type: new (length: number) => Storage) {
    this.#type = type
    this.#values = new type(INITIAL_LENGTH)
  }

  get(index: number): number {
    return this.#values[index] ?? 0
  }

  set(index: number, value: number): void {
    if (index >= this.#values.length) {
      const grown = new this.#type(2 * index)
      grown.set(this.#values)
      this.#values = grown
    }
    this.#values[index] = value
  }

  add(index: number, amount: number): void {
    this.set(index, this.get(index) + amount)
  }
}

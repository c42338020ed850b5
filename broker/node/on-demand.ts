/** A component that is created on first use, so that its code is not loaded before that. */
export class OnDemand<Component extends { close(): void }> {
  readonly #create: () => Component
  #current: Component | null = null
  #isClosed = false

  constructor(create: () => Component) {
    this.#create = create
  }

  /** Null until the first `get`. Use it for notifications that an unused component would ignore. */
  get current(): Component | null {
    return this.#current
  }

  /** After `close`, returns a closed component. */
  get(): Component {
    if (this.#current !== null) return this.#current
    this.#current = this.#create()
    if (this.#isClosed) this.#current.close()
    return this.#current
  }

  close(): void {
    this.#isClosed = true
    this.#current?.close()
  }
}

import type { SendDone } from './producer-record.ts'

/** The sends between two flushes. */
interface Generation {
  incomplete: number
}

interface Flush {
  /** The flush waits for the sends of this and all earlier generations. */
  readonly generation: Generation
  readonly done: () => void
}

/** Counts the sends that have neither succeeded nor failed, and completes the flushes after them. */
export class IncompleteSends {
  readonly #flushes: Flush[] = []
  #generation: Generation = { incomplete: 0 }
  /** The callback of the generation's last send, and the one that `add` returned for it. */
  #last: { readonly done: SendDone; readonly counting: SendDone } | null = null

  get isFlushing(): boolean {
    return this.#flushes.length > 0
  }

  /** Counts a send, and returns the callback to call instead of `done`. */
  add(done: SendDone): SendDone {
    this.#generation.incomplete += 1
    if (this.#last?.done !== done) this.#last = { done, counting: this.#counting(done) }
    return this.#last.counting
  }

  /** If no send is incomplete, `done` waits for the next call of `completeFlushes`. */
  addFlush(done: () => void): void {
    this.#flushes.push({ generation: this.#generation, done })
    this.#generation = { incomplete: 0 }
    this.#last = null
  }

  completeFlushes(): void {
    const waiting = this.#flushes.findIndex(({ generation }) => generation.incomplete > 0)
    const completed = this.#flushes.splice(0, waiting < 0 ? this.#flushes.length : waiting)
    for (const { done } of completed) done()
  }

  #counting(done: SendDone): SendDone {
    const generation = this.#generation
    return (error, metadata, context) => {
      generation.incomplete -= 1
      if (generation.incomplete === 0) this.completeFlushes()
      done(error, metadata, context)
    }
  }
}

const MAX_CONCURRENT_UPLOADS = 4

/** Bounds the uploads of a task, because each one holds a part of its file in memory. */
export class UploadLimit {
  readonly #waiting: (() => void)[] = []
  #running = 0

  /** After a failure it starts no more uploads, and rejects when the running ones have ended. */
  async map<Item, Result>(
    items: readonly Item[],
    upload: (item: Item) => Promise<Result>,
  ): Promise<Result[]> {
    const results: Result[] = []
    const errors: unknown[] = []
    const run = async (item: Item, index: number): Promise<void> => {
      await this.#acquire()
      try {
        if (errors.length === 0) results[index] = await upload(item)
      } catch (error) {
        errors.push(error)
      }
      this.#release()
    }
    await Promise.all(items.map(run))
    if (errors.length > 0) throw errors[0]
    return results
  }

  async #acquire(): Promise<void> {
    if (this.#running < MAX_CONCURRENT_UPLOADS) this.#running += 1
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
  }

  #release(): void {
    const next = this.#waiting.shift()
    if (next === undefined) this.#running -= 1
    else next()
  }
}

import { assert } from '../base/assert.ts'
import { clonePlainData } from '../base/plain-value.ts'
import type { Store } from '../ports/store.ts'
import { setImmediate } from './system-timers.ts'

export interface MemoryStoreOptions {
  /** Schedules `fn` asynchronously. Default: `setImmediate`. */
  readonly defer?: (fn: () => void) => void
}

/** An in-memory store. Like `MemoryDisk`, it belongs to the cluster and outlives its broker. */
export class MemoryStore implements Store {
  readonly #values: Map<string, unknown>
  readonly #defer: (fn: () => void) => void

  constructor(options: MemoryStoreOptions = {}, values: Iterable<[string, unknown]> = []) {
    this.#values = new Map(values)
    this.#defer = options.defer ?? setImmediate
  }

  clone(): MemoryStore {
    return new MemoryStore({ defer: this.#defer }, this.#values)
  }

  get(key: string): unknown {
    return this.#values.get(key)
  }

  put(key: string, value: unknown): void {
    assert(value !== undefined, `cannot put ${key} without a value`)
    this.#values.set(key, clonePlainData(value))
  }

  delete(key: string): void {
    this.#values.delete(key)
  }

  keys(prefix: string): readonly string[] {
    return [...this.#values.keys()].filter((key) => key.startsWith(prefix)).sort()
  }

  sync(done: (error: Error | null) => void): void {
    this.#defer(() => done(null))
  }

  /** Keeps the values for the broker's next incarnation. */
  close(): void {}
}

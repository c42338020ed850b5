/**
 * A key-value store for small node state: the quorum vote and epoch, recovery points, high
 * watermarks and the offsets of a standalone Connect worker. Values are plain data other than
 * `undefined`, and callers must not modify the result of `get`. A put is visible immediately, and
 * durable once a later `sync` completes.
 */
export interface Store {
  get(key: string): unknown
  put(key: string, value: unknown): void
  delete(key: string): void
  /** Keys that begin with `prefix`, sorted by code unit. */
  keys(prefix: string): readonly string[]
  /** Calls `done` asynchronously when all earlier puts and deletes are durable. */
  sync(done: (error: Error | null) => void): void
  close(): void
}

import type { Duplex } from 'node:stream'
import type { Client, Connection, Submittable } from 'pg'

/**
 * Runs a statement whose output is unbounded, through pg's `Submittable` interface. The socket is
 * paused except while `next` waits, so one network read is buffered at a time.
 */
export abstract class StreamingQuery<Item> implements Submittable {
  readonly #sql: string
  readonly #socket: Duplex
  #items: Item[] = []
  #end: { readonly error: unknown } | null = null
  #wake: (() => void) | null = null

  constructor(client: Client, sql: string) {
    this.#sql = sql
    this.#socket = client.connection.stream
  }

  /** Resolves with at least one item, or with null at the end. */
  async next(): Promise<readonly Item[] | null> {
    if (this.#items.length === 0 && this.#end === null) {
      this.#socket.resume()
      await new Promise<void>((resolve) => void (this.#wake = resolve))
    }
    if (this.#items.length > 0) {
      const items = this.#items
      this.#items = []
      return items
    }
    if (this.#end?.error !== null) throw this.#end?.error
    return null
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<readonly Item[]> {
    for (let items = await this.next(); items !== null; items = await this.next()) yield items
  }

  submit(connection: Connection): void {
    connection.query(this.#sql)
  }

  handleError(error: unknown): void {
    this.#end ??= { error }
    this.#socket.resume()
    this.#wake?.()
  }

  handleReadyForQuery(): void {
    this.handleError(null)
  }

  handleCommandComplete(): void {
    // ReadyForQuery follows.
  }

  handleEmptyQuery(): void {
    // ReadyForQuery follows.
  }

  protected push(item: Item): void {
    if (this.#end !== null || this.#items.push(item) > 1) return
    this.#socket.pause()
    this.#wake?.()
  }
}

/** Streams the rows of a query as arrays of text. */
export class RowQuery extends StreamingQuery<readonly (string | null)[]> {
  columnNames: readonly string[] = []

  handleRowDescription({ fields }: { fields: readonly { name: string }[] }): void {
    this.columnNames = fields.map(({ name }) => name)
  }

  handleDataRow({ fields }: { fields: readonly (string | null)[] }): void {
    this.push(fields)
  }
}

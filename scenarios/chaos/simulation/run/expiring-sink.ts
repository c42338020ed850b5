// Virtual time soon outlasts a TTL. A row that expires with its Redis key has not been lost.
import type { SinkRow } from '../../external/hook-output.ts'

type Rows = readonly SinkRow[]

/** Keeps the rows of a sink whose ID is in the name of a key that has expired. */
export class ExpiringSink {
  readonly #readRows: () => Promise<Rows>
  readonly #kept = new Map<string, Rows>()
  #last: { readonly version: number; readonly rowsById: ReadonlyMap<string, Rows> } | undefined

  constructor(readRows: () => Promise<Rows>) {
    this.#readRows = readRows
  }

  /** `version` changes whenever the service may have changed the sink. */
  async beforeExpiry(key: string, version: number): Promise<void> {
    if (this.#last?.version !== version) {
      // The next `read` reports a failure.
      const rows = await this.#readRows().catch((): Rows => [])
      this.#last = { version, rowsById: Map.groupBy(rows, ({ id }) => id) }
    }

    for (const [id, rows] of this.#last.rowsById) {
      if (key.includes(id)) this.#kept.set(id, rows)
    }
  }

  async read(): Promise<Rows> {
    const rows = await this.#readRows()
    const ids = new Set(rows.map(({ id }) => id))

    return [...rows, ...[...this.#kept].flatMap(([id, kept]) => (ids.has(id) ? [] : kept))]
  }
}

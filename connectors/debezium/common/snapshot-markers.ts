import type { SnapshotMarker } from './envelope.ts'

/** Delays each snapshot row by one, because its marker depends on the row that follows. */
export class SnapshotMarkers<Table, Row> {
  readonly #emit: (table: Table, row: Row, marker: SnapshotMarker) => void
  #held: { readonly table: Table; row: Row } | null = null
  #marker: SnapshotMarker = 'first'

  /** The offset of the row that is marked `last` must say that the snapshot is complete. */
  constructor(emit: (table: Table, row: Row, marker: SnapshotMarker) => void) {
    this.#emit = emit
  }

  add(table: Table, row: Row): void {
    const held = this.#held
    if (held?.table === table) {
      this.#emit(table, held.row, this.#marker)
      this.#marker = 'true'
      held.row = row
      return
    }
    if (held !== null) {
      const marker = this.#marker === 'first' ? 'first' : 'last_in_data_collection'
      this.#emit(held.table, held.row, marker)
      this.#marker = 'first_in_data_collection'
    }
    this.#held = { table, row }
  }

  /** Call this after the last table. */
  end(): void {
    if (this.#held !== null) this.#emit(this.#held.table, this.#held.row, 'last')
    this.#held = null
  }
}

import { isSameColumn, type Table } from '../catalog.ts'

/**
 * Follows the clauses of an ALTER TABLE one at a time, as Debezium does. The server applies them
 * together, so a clause may use a name that only a later clause creates or frees.
 */
export class ClauseOrder {
  hasDependentClauses = false
  readonly #isNewTable: boolean
  /** These sets have lower-case column names. */
  readonly #names: Set<string>
  readonly #usedInAfter = new Set<string>()
  readonly #required = new Set<string>()
  #hasNewKey = false

  constructor({ columns }: Table) {
    this.#isNewTable = columns.length === 0
    this.#names = new Set(columns.map(({ name }) => name.toLowerCase()))
  }

  /** `replaces` is the column's old name, unless the column is new. */
  define(name: string, replaces?: string, after?: string | null): void {
    if (typeof after === 'string') {
      this.hasDependentClauses ||= !this.#names.has(after.toLowerCase())
      this.#usedInAfter.add(after.toLowerCase())
    }

    this.#required.delete(name.toLowerCase())
    if (replaces !== undefined && isSameColumn(name, replaces)) return

    if (replaces !== undefined) this.drop(replaces)
    this.hasDependentClauses ||= this.#names.has(name.toLowerCase())
    this.#names.add(name.toLowerCase())
  }

  drop(name: string): void {
    this.hasDependentClauses ||= this.#usedInAfter.has(name.toLowerCase())
    this.#names.delete(name.toLowerCase())
  }

  addPrimaryKey(columns: readonly string[]): void {
    this.#hasNewKey = true
    for (const name of columns) this.#required.add(name.toLowerCase())
  }

  dropPrimaryKey(): void {
    this.hasDependentClauses ||= this.#hasNewKey
  }

  /** For a key column. In ALTER TABLE, the PRIMARY KEY clause must follow the column's definition. */
  makesRequired(name: string): boolean {
    return this.#isNewTable || this.#required.has(name.toLowerCase())
  }
}

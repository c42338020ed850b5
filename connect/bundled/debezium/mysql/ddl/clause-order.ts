import type { Table } from '../catalog.ts'

/**
 * Follows the clauses of an ALTER TABLE one at a time, as Debezium does. The server applies them
 * together, so a clause may use a name that only a later clause creates or frees.
 */
export class ClauseOrder {
  hasDependentClauses = false
  readonly #names: Set<string>
  readonly #required = new Set<string>()
  #hasNewKey = false

  constructor({ columns }: Table) {
    this.#names = new Set(columns.map(({ name }) => name.toLowerCase()))
  }

  add(name: string, after?: string | null): void {
    if (typeof after === 'string') this.#use(after)
    this.hasDependentClauses ||= this.#names.has(name.toLowerCase())
    this.#names.add(name.toLowerCase())
  }

  drop(name: string): void {
    this.#names.delete(name.toLowerCase())
    this.#required.delete(name.toLowerCase())
  }

  addPrimaryKey(columns: readonly string[]): void {
    this.#hasNewKey = true
    for (const name of columns) {
      this.#use(name)
      this.#required.add(name.toLowerCase())
    }
  }

  dropPrimaryKey(): void {
    this.hasDependentClauses ||= this.#hasNewKey
  }

  /** Whether a PRIMARY KEY clause came after the column's last definition. */
  makesRequired(name: string): boolean {
    return this.#required.has(name.toLowerCase())
  }

  #use(name: string): void {
    this.hasDependentClauses ||= !this.#names.has(name.toLowerCase())
  }
}

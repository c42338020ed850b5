import { javaText } from '../../../connect/api/data/java-text.ts'
import { exactMsOf, Instant } from '../../../connect/api/data/logical.ts'
import { sameSchema } from '../../../connect/api/data/struct.ts'
import type { Value } from '../../../connect/api/data/value.ts'
import type { KeyedChange } from './change-reader.ts'
import type { TargetTable } from './target-tables.ts'

/** The pending writes or deletes of one table, which all have the same schemas. */
export class ChangeBuffer {
  table: TargetTable
  readonly #reduces: boolean
  /** By key if the buffer reduces, and otherwise by position. */
  readonly #changes = new Map<string | number, KeyedChange>()
  #latest: KeyedChange | null = null

  constructor(table: TargetTable, reduces: boolean) {
    this.table = table
    this.#reduces = reduces
  }

  get size(): number {
    return this.#changes.size
  }

  /** Whether one statement can write the change together with the pending ones. */
  accepts({ layout, record }: KeyedChange): boolean {
    if (this.#latest === null) return true
    return (
      this.#latest.layout === layout &&
      sameSchema(this.#latest.record.keySchema, record.keySchema) &&
      sameSchema(this.#latest.record.valueSchema, record.valueSchema)
    )
  }

  add(change: KeyedChange): void {
    this.#latest = change
    this.#changes.set(this.#reduces ? identityOf(change) : this.size, change)
  }

  /** Drops the pending change with the same key. */
  discard(change: KeyedChange): void {
    this.#changes.delete(identityOf(change))
  }

  take(): readonly KeyedChange[] {
    const changes = [...this.#changes.values()]
    this.#changes.clear()
    this.#latest = null
    return changes
  }
}

function identityOf({ key, layout }: KeyedChange): string {
  return JSON.stringify(layout.keys.map(({ name }) => [name, exactText(key?.get(name) ?? null)]))
}

function exactText(value: Value): string | null {
  if (value === null) return null
  if (Buffer.isBuffer(value)) return value.toString('hex')
  return value instanceof Instant ? String(exactMsOf(value)) : javaText(value)
}

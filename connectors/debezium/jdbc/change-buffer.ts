import {
  exactMsOf,
  Instant,
  isList,
  isMap,
  javaText,
  sameSchema,
  Struct,
  type Value,
} from '../../../connect/api/index.ts'
import type { KeyedChange } from './change-reader.ts'
import type { TargetTable } from './target-tables.ts'

/** The pending writes or deletes of one table, which all have the same schemas. */
export class ChangeBuffer {
  table: TargetTable
  readonly #reduces: boolean
  /** The changes by key if `use.reduction.buffer` is set, and otherwise by position. */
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
  return JSON.stringify(layout.keys.map(({ name }) => [name, exactForm(key?.get(name) ?? null)]))
}

/** A key field may be a struct with bytes, such as a VariableScaleDecimal. */
function exactForm(value: Value): unknown {
  if (value === null) return null
  if (Buffer.isBuffer(value)) return value.toString('hex')
  if (value instanceof Instant) return String(exactMsOf(value))
  if (value instanceof Struct)
    return value.schema.fields.map(({ name }) => exactForm(value.get(name)))
  if (isMap(value)) return [...value].map((entry) => entry.map(exactForm))
  return isList(value) ? value.map(exactForm) : javaText(value)
}

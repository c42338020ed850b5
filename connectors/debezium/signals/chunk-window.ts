import { fieldValuesOf, Struct } from '../../../connect/api/index.ts'
import type { UnpositionedRecord } from '../common/change-emitter.ts'
import type { ChunkKey } from './chunk-keys.ts'
import type { Chunk, ChunkRow } from './snapshot-source.ts'

/** MySQL's binlog pads the fraction of a TIMESTAMP with zeros, and its queries do not. */
const PADDED_TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:(\.\d*[1-9])0*|\.0+)Z$/

/**
 * Holds a chunk until the stream has reached its high watermark. A row that changes in the meantime
 * is dropped, because the stream has then delivered a version that is at least as new.
 */
export class ChunkWindow {
  readonly tableId: string
  /** The key of the last row that was read. */
  readonly end: ChunkKey
  /** The number of rows that were read. */
  readonly size: number
  /** Whether the stream has passed the low watermark. */
  isOpen = false
  /** Whether the stream has reached the high watermark. */
  isClosed: () => boolean = () => false
  readonly #chunk: Chunk
  readonly #identities: readonly string[]
  readonly #unchanged: Set<string>

  constructor(tableId: string, chunk: Chunk, end: ChunkKey, size: number) {
    this.tableId = tableId
    this.end = end
    this.size = size
    this.#chunk = chunk
    this.#identities = chunk.rows.map(({ identity }) => identityText(identity))
    this.#unchanged = new Set(this.#identities)
  }

  /** Applies the records of a change to the table. */
  deduplicate(messages: readonly UnpositionedRecord[]): void {
    if (!this.isOpen && this.#chunk.missesTransaction?.() !== true) return
    for (const { key, value } of messages) {
      if (value?.getWithoutDefault('op') === 't') this.#unchanged.clear()
      const images = key === null ? ['before', 'after'].map((name) => value?.get(name)) : [key]
      for (const image of images) {
        if (image instanceof Struct) this.#unchanged.delete(identityText(image))
      }
    }
  }

  unchangedRows(): readonly ChunkRow[] {
    return this.#chunk.rows.filter((_, index) => this.#unchanged.has(this.#identities[index] ?? ''))
  }
}

/** Keeps the last row for each record key, as Debezium does. Without a key, one row remains. */
export function lastRowsByKey(rows: readonly ChunkRow[], hasKey: boolean): readonly ChunkRow[] {
  if (!hasKey) return rows.slice(-1)
  const keys = rows.map(({ identity }, index) => identityText(identity) || index)
  const last = new Map(keys.map((key, index) => [key, index]))
  return rows.filter((_, index) => last.get(keys[index] ?? index) === index)
}

function identityText(identity: Struct | null): string {
  if (identity === null) return ''
  return JSON.stringify(identity, (_, value: unknown) => {
    if (typeof value === 'string') return value.replace(PADDED_TIME, '$1$2Z')
    if (typeof value === 'bigint' || typeof value === 'number') return String(value)
    if (value instanceof Map) return [...value]
    return value instanceof Struct ? fieldValuesOf(value) : value
  })
}

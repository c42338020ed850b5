// Reads a table in key order, for PostgreSQL and MySQL. Only a signal's filter is SQL from the user.
import { ConnectError } from '../../../connect/api/index.ts'
import type { CapturedTable, CapturedRow } from '../common/captured-table.ts'
import type { ChunkKey, KeyPart } from './chunk-keys.ts'
import type { Chunk, TableReader } from './snapshot-source.ts'

export interface KeyColumn {
  /** The quoted name, qualified by the table so that no alias can hide it. */
  readonly sql: string
  readonly kind: KeyPart['kind']
  readonly isOptional: boolean
  /** Selects the value as text that compares as the column sorts. `Bytes` are hexadecimal. */
  readonly selection: string
  literal(text: string): string
}

export interface SqlTable<Raw> {
  /** The quoted name. */
  readonly sql: string
  readonly captured: CapturedTable<Raw>
  readonly key: readonly KeyColumn[]
  /** One expression for each column of the definition. */
  readonly selections: readonly string[]
  /** PostgreSQL sorts nulls last, and uses an index only for a comparison of whole rows. */
  readonly dialect: 'postgresql' | 'mysql'
  /** Each cell of the result is a `Buffer` or a string. */
  select(sql: string): Promise<readonly (readonly (Buffer | string | null)[])[]>
  parse(cells: readonly (Buffer | string | null)[]): CapturedRow<Raw>
  /** From the server's statistics. Zero or less means unknown. */
  estimateRows(): Promise<number>
  /** Resolves when queries see every transaction that the stream has processed. */
  catchUp(): Promise<Chunk['missesTransaction']>
  emit(row: CapturedRow<Raw>): void
}

export class SqlTableReader<Raw> implements TableReader {
  readonly hasRecordKey: boolean
  readonly #table: SqlTable<Raw>
  readonly #filters: readonly string[]

  constructor(table: SqlTable<Raw>, condition: string | null) {
    this.hasRecordKey = table.captured.keySchema !== null
    this.#table = table
    this.#filters = condition === null ? [] : [`(${condition})`]
  }

  accepts(key: ChunkKey): boolean {
    const columns = this.#table.key
    if (key.length !== columns.length) return false
    return key.every((part, index) => part === null || part.kind === columns[index]?.kind)
  }

  async readMaximum(): Promise<ChunkKey | null> {
    const { key } = this.#table
    await this.#table.catchUp()
    const order = key.map(({ sql }) => `${sql} DESC`).join()
    const selections = key.map(({ selection }) => selection)
    const [row] = await this.#select(selections, [], `ORDER BY ${order} LIMIT 1`)
    return row === undefined ? null : this.#keyOf(row)
  }

  async countRows(maximum: ChunkKey): Promise<number> {
    const estimate = this.#filters.length === 0 ? await this.#table.estimateRows() : 0
    if (estimate > 0) return estimate
    const [row] = await this.#select(['COUNT(*)'], [this.#compare('<=', maximum)], '')
    return Number(String(row?.[0]))
  }

  async readChunk(after: ChunkKey | null, maximum: ChunkKey, limit: number): Promise<Chunk> {
    const table = this.#table
    const { key, selections } = table
    const missesTransaction = await table.catchUp()
    const bounds = [this.#compare('<=', maximum)]
    if (after !== null) bounds.push(this.#compare('>', after))
    const results = await this.#select(
      [...selections, ...key.map(({ selection }) => selection)],
      bounds,
      `ORDER BY ${key.map(({ sql }) => sql).join()} LIMIT ${limit}`,
    )
    const rows = results.map((cells) => {
      const row = table.parse(cells.slice(0, selections.length))
      const position = this.#keyOf(cells.slice(selections.length))
      return { position, identity: this.#identityOf(row), emit: () => table.emit(row) }
    })
    const end = rows.at(-1)?.position
    if (end !== undefined && JSON.stringify(end) === JSON.stringify(after)) {
      throw new ConnectError('Its key does not compare as it sorts. Use another surrogate-key.')
    }
    return { rows, missesTransaction }
  }

  #select(
    selections: readonly string[],
    bounds: readonly string[],
    rest: string,
  ): ReturnType<SqlTable<Raw>['select']> {
    // The aliases avoid result names that a driver rejects, such as `__proto__`.
    const list = selections.map((selection, index) => `${selection} AS c${index}`).join()
    const conditions = [...bounds, ...this.#filters]
    const where = conditions.length === 0 ? '' : `WHERE ${conditions.join(' AND ')}`
    return this.#table.select(`SELECT ${list} FROM ${this.#table.sql} ${where} ${rest}`)
  }

  #keyOf(cells: readonly (Buffer | string | null)[]): ChunkKey {
    return this.#table.key.map(({ kind }, index) => {
      const text = cells[index]?.toString()
      return text === undefined ? null : { kind, text }
    })
  }

  /** A conversion that fails here fails again in `emit`, where the settings decide the outcome. */
  #identityOf(row: CapturedRow<Raw>): Chunk['rows'][number]['identity'] {
    const { captured } = this.#table
    try {
      return captured.keyOf(row) ?? captured.valueOf(row)
    } catch {
      return null
    }
  }

  /** Compares the key columns with a key in the order of ORDER BY, in which null has a place. */
  #compare(operator: '>' | '<=', key: ChunkKey): string {
    const { key: columns, dialect } = this.#table
    const parts = columns.map((column, index) => {
      const text = key[index]?.text
      return { ...column, value: text === undefined ? null : column.literal(text) }
    })
    if (
      dialect === 'postgresql' &&
      parts.every((part) => !part.isOptional && part.value !== null)
    ) {
      return `(${parts.map(({ sql }) => sql).join()}) ${operator} (${parts.map(({ value }) => value).join()})`
    }
    const isNullBeyond = (operator === '>') === (dialect === 'postgresql')
    const equal = parts.map(
      ({ sql, value }) => `${sql} ${value === null ? 'IS NULL' : `= ${value}`}`,
    )
    const choices = parts.map(({ sql, value, isOptional }, index) => {
      let beyond = `${sql} ${operator[0]} ${value}`
      if (value === null) beyond = isNullBeyond ? 'FALSE' : `${sql} IS NOT NULL`
      else if (isOptional && isNullBeyond) beyond = `(${beyond} OR ${sql} IS NULL)`
      return [...equal.slice(0, index), beyond].join(' AND ')
    })
    if (operator === '<=') choices.push(equal.join(' AND '))
    return `(${choices.join(' OR ')})`
  }
}

/** Returns the columns that order the chunks. Throws if the surrogate key is not a column. */
export function chunkColumnsOf<Column extends { readonly name: string }>(
  columns: readonly Column[],
  key: readonly { readonly name: string }[],
  surrogateKey: string | null,
): Column[] {
  if (surrogateKey === null) {
    return key.flatMap(({ name }) => columns.filter((column) => column.name === name))
  }
  const column =
    columns.find(({ name }) => name === surrogateKey) ??
    columns.find(({ name }) => name.toLowerCase() === surrogateKey.toLowerCase())
  if (column === undefined) throw new ConnectError(`It has no column "${surrogateKey}".`)
  return [column]
}

/** Formats the data of a watermark row with Debezium's spacing. */
export function watermarkText(data: Readonly<Record<string, string>>): string {
  const entries = Object.entries(data).map((entry) => entry.map((text) => JSON.stringify(text)))
  return `{${entries.map((entry) => entry.join(': ')).join(', ')}}`
}

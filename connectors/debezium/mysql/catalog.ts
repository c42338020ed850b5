import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { ConnectError } from '../../../connect/api/index.ts'
import type { MysqlColumnType } from './column-types.ts'

/** Columns and tables are stored in offsets as JSON, so their property names must not change. */
export interface Column {
  readonly name: string
  readonly type: MysqlColumnType
  /** The type as Debezium's schema change events spell it, such as `INT UNSIGNED`. */
  readonly typeName: string
  readonly isUnsigned: boolean
  readonly isOptional: boolean
  readonly isGenerated: boolean
  readonly length?: number
  readonly scale?: number
  readonly charset?: string
  /** The members of an ENUM or SET. */
  readonly members?: readonly string[]
  /** The members as the DDL has them between their quotes, if that differs from `members`. */
  readonly verbatimMembers?: readonly string[]
  readonly default?: Literal
  readonly comment?: string
  /** The comment from before a CHANGE that did not repeat it. Debezium keeps this comment. */
  readonly formerComment?: string
  /** A primary key column that was redefined without NOT NULL. Debezium makes it optional. */
  readonly lacksNotNull?: boolean
}

export interface Literal {
  /** No DDL has the kind `verbatim`. It is a literal as Debezium reads it. */
  readonly kind: 'text' | 'hex' | 'bits' | 'now' | 'verbatim'
  readonly text: string
  /** The text that Debezium extracts from the DDL, if that differs from `text`. */
  readonly verbatim?: string
}

export interface TableName {
  readonly database: string
  readonly name: string
}

export interface Table extends TableName {
  readonly charset: string
  readonly columns: readonly Column[]
  /** The primary key, or else the first unique index of required columns. */
  readonly key: readonly string[]
  /** Only a primary key makes its columns required. */
  readonly hasPrimaryKey: boolean
  /** An ALTER TABLE had a clause that depends on a later one, which Debezium cannot follow. */
  readonly hadDependentClauses?: boolean
  readonly comment?: string
}

interface Stored {
  readonly databases: readonly (readonly [name: string, charset: string])[]
  readonly tables: readonly Table[]
  readonly unknown?: readonly TableName[]
}

const FORMAT = '1:'
/** An offset is one Kafka record, and the default limit of a record is 1 MiB. */
const MAX_ENCODED_BYTES = 768 * 1024
const MAX_DECODED_BYTES = 256 * 1024 * 1024

/**
 * The table definitions at one binlog position. Every offset carries them, so that they are
 * committed atomically with the position that they belong to.
 */
export class Catalog {
  readonly lowerCaseTableNames: number
  readonly #charsets = new Map<string, string>()
  readonly #tables = new Map<string, Table>()
  readonly #unknown = new Map<string, TableName>()
  #encoded: string | null = null

  /** With `lower_case_table_names` 1 or 2, names ignore case. With 1, they are stored in lower case. */
  constructor(lowerCaseTableNames: number) {
    this.lowerCaseTableNames = lowerCaseTableNames
  }

  get tables(): Table[] {
    return [...this.#tables.values()]
  }

  idOf({ database, name }: TableName): string {
    return this.#fold(`${database}\0${name}`)
  }

  /** Returns the server's spelling of a name from a statement. It determines the table's topic. */
  canonicalNameOf(table: TableName): TableName {
    const { database, name } = this.get(table) ?? table
    if (this.lowerCaseTableNames !== 1) return { database, name }
    return { database: this.#fold(database), name: this.#fold(name) }
  }

  get(name: TableName): Table | undefined {
    return this.#tables.get(this.idOf(name))
  }

  set(table: Table): void {
    this.#tables.set(this.idOf(table), table)
    this.#unknown.delete(this.idOf(table))
    this.#encoded = null
  }

  delete(name: TableName): void {
    const id = this.idOf(name)
    if (this.#tables.delete(id) || this.#unknown.delete(id)) this.#encoded = null
  }

  /** Records that a table may exist, although its definition is not known. */
  markUnknown({ database, name }: TableName): void {
    const table = { database, name }
    if (this.isUnknown(table)) return
    this.#tables.delete(this.idOf(table))
    this.#unknown.set(this.idOf(table), table)
    this.#encoded = null
  }

  isUnknown(name: TableName): boolean {
    return this.#unknown.has(this.idOf(name))
  }

  charsetOf(database: string): string | undefined {
    return this.#charsets.get(this.#fold(database))
  }

  setDatabase(database: string, charset: string): void {
    this.#charsets.set(this.#fold(database), charset)
    this.#encoded = null
  }

  dropDatabase(database: string): void {
    const folded = this.#fold(database)
    for (const table of [...this.tables, ...this.#unknown.values()]) {
      if (this.#fold(table.database) === folded) this.delete(table)
    }
    this.#charsets.delete(folded)
    this.#encoded = null
  }

  /** Includes the tables that pass the first filter whose result is small enough. */
  encode(filters: readonly ((table: TableName) => boolean)[]): string {
    if (this.#encoded !== null) return this.#encoded
    for (const filter of filters) {
      const stored: Stored = {
        databases: [...this.#charsets],
        tables: this.tables.filter(filter),
        unknown: [...this.#unknown.values()].filter(filter),
      }
      const encoded = FORMAT + deflateRawSync(JSON.stringify(stored)).toString('base64')
      if (encoded.length <= MAX_ENCODED_BYTES) return (this.#encoded = encoded)
    }
    throw new ConnectError(
      `The compressed definitions of the captured tables exceed ${MAX_ENCODED_BYTES} bytes, which is the limit for an offset. Split the tables among several connectors with table.include.list.`,
    )
  }

  load(encoded: string): void {
    try {
      if (!encoded.startsWith(FORMAT)) throw new Error('Unknown format')
      const bytes = Buffer.from(encoded.slice(FORMAT.length), 'base64')
      const json = inflateRawSync(bytes, { maxOutputLength: MAX_DECODED_BYTES }).toString()
      const { databases, tables, unknown = [] } = JSON.parse(json) as Stored
      for (const [name, charset] of databases) this.setDatabase(name, charset)
      for (const table of tables) this.set(table)
      for (const table of unknown) this.markUnknown(table)
    } catch (error) {
      throw new ConnectError(
        'The "schema_history" field of the stored offset is invalid. Remove the field to read the table definitions from the server.',
        { cause: error },
      )
    }
  }

  #fold(name: string): string {
    return this.lowerCaseTableNames === 0 ? name : name.toLowerCase()
  }
}

/** Returns the name in the form of `CapturedTable.id`. */
export function qualifiedName({ database, name }: TableName): string {
  return `${database}.${name}`
}

export function emptyTable({ database, name }: TableName, charset: string): Table {
  return { database, name, charset, columns: [], key: [], hasPrimaryKey: false }
}

/** Column names are never case-sensitive. */
export function isSameColumn(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase()
}

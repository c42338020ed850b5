// The interface between the two connectors and each database.
import type { Decimal, SchemaType } from '../../connect/api/index.ts'
import type { SqlCalendar, TemporalType, Timestamp } from './sql-calendar.ts'

/** The scale of a NUMERIC column that declares none, as Oracle reports it. */
export const UNSET_SCALE = -127

/** A value in a result. Exact numbers and dates are text, unless the database stores them otherwise. */
export type Cell = null | boolean | number | bigint | string | Buffer
export type SqlRow = readonly Cell[]
export type Parameter = Cell | Decimal | readonly Parameter[]

export type ValueType = Exclude<SchemaType, 'ARRAY' | 'MAP' | 'STRUCT'> | TemporalType | 'DECIMAL'

export interface TableId {
  /** The schema, or MySQL's database. */
  readonly schema: string | null
  readonly name: string
}

export interface ListedTable extends TableId {
  /** The table's type, as `table.types` spells it. */
  readonly type: string
}

export interface TableColumn {
  readonly name: string
  readonly typeName: string
  readonly isOptional: boolean
  readonly isAutoIncrement: boolean
}

export interface TableDefinition {
  readonly type: string
  readonly columns: readonly TableColumn[]
  /** Only PostgreSQL and MySQL report this. */
  readonly hasForeignKey?: boolean
}

/** How the values of a column, or the elements of an array, are read. */
export interface ColumnMapping {
  /** Only NUMERIC follows `numeric.mapping`. Null if the type has no Connect equivalent. */
  readonly type: ValueType | 'NUMERIC' | null
  /** What `sql.complex.types.enable` reads instead. For an array, it describes the elements. */
  readonly complex?: 'json' | 'hstore' | ColumnMapping
  readonly precision?: number
  readonly scale?: number
  /** How the Java connector reads the column differently. It continues "The column NAME". */
  readonly difference?: string
  /** Like `difference`, for one value. It returns null if the Java connector reads the value alike. */
  readonly differenceOf?: (cell: Exclude<Cell, null>) => string | null
  /** Converts the database's notation for a value to the common one. */
  readonly normalize?: (cell: Exclude<Cell, null>) => Cell
}

export interface ResultColumn extends ColumnMapping {
  readonly name: string
  readonly isOptional: boolean
  /** On PostgreSQL, identifies the table's column. All expressions have the same origin. */
  readonly origin?: string
}

export interface SqlCursor {
  readonly columns: readonly ResultColumn[]
  /** Returns the next batch. An empty batch ends the result and releases the cursor. */
  read(): Promise<readonly SqlRow[]>
}

/** A column that a sink writes to. */
export interface WrittenColumn {
  /** The quoted name. */
  readonly name: string
  readonly type: ValueType
  /** The column's type in the database. */
  readonly typeName: string
  /** Applies casts or a function to the parameter's SQL. Only for PostgreSQL and MySQL. */
  readonly expression?: (parameter: string) => string
}

/** Each row has the keys first, and then the values. */
export interface WriteStatement {
  readonly kind: 'insert' | 'upsert' | 'update' | 'delete'
  /** The quoted and qualified name. */
  readonly table: string
  readonly keys: readonly WrittenColumn[]
  readonly values: readonly WrittenColumn[]
}

export interface WriteBatch {
  readonly statement: WriteStatement
  readonly rows: readonly (readonly Parameter[])[]
}

/** Consecutive batches of one table. */
export type TableBatches = readonly [WriteBatch, ...WriteBatch[]]

export interface NewColumn {
  readonly type: ValueType
  readonly scale: number
  readonly isKey: boolean
  /** The digits after the seconds that a TIMESTAMP must hold. */
  readonly fractionDigits: 3 | 6 | 9
}

/** One connection. It is closed by aborting the signal that was passed to `connect`. */
export interface Session {
  /** The schema of unqualified table names. */
  readonly schema: string | null
  listTables(): Promise<readonly ListedTable[]>
  /** Returns null if the table does not exist. */
  describe(table: TableId): Promise<TableDefinition | null>
  currentTime(): Promise<Timestamp>
  /** The session must not be used for anything else until the cursor has ended. */
  openCursor(sql: string, batchRows: number): Promise<SqlCursor>
  execute(sql: string): Promise<void>
  begin(): Promise<void>
  /** Has the effect of one statement per row, in order. Must be called in a transaction. */
  write(statement: WriteStatement, rows: readonly (readonly Parameter[])[]): Promise<void>
  /** Has the effect of `write` for each batch. */
  writeAll?(batches: TableBatches): Promise<void>
}

/**
 * `transient`: a lost connection, a read-only server, a deadlock or a lock timeout. `data`: the
 * database rejected a row's values.
 */
export type ErrorKind = 'transient' | 'data' | 'other'

/** The methods that are not abstract have the behaviour that several databases share. */
export abstract class Dialect<Target = unknown> {
  /** The setting that filters `TableId.schema`. */
  abstract readonly schemaSetting: 'schema.pattern' | 'catalog.pattern' | null
  abstract readonly hasArrays: boolean
  abstract readonly hasTemporalTypes: boolean
  /** The field is private, so that inspecting a dialect does not print the password. */
  readonly #target: Target
  protected readonly calendar: SqlCalendar

  constructor(target: Target, calendar: SqlCalendar) {
    this.#target = target
    this.calendar = calendar
  }

  protected get target(): Target {
    return this.#target
  }

  abstract connect(closed: AbortSignal): Promise<Session>
  abstract classify(error: unknown): ErrorKind
  abstract quote(name: string): string
  /** Null if the database lacks the level, which is written as in `SET TRANSACTION`. */
  abstract isolationSql(level: string): string | null
  abstract writeTimestamp(value: Timestamp, type: TemporalType, calendar: SqlCalendar): Cell
  abstract columnType(column: NewColumn): string
  abstract defaultLiteral(value: Parameter, type: ValueType): string

  /** The name that the database would store for `name`. */
  storedName(name: string, _isQuoted: boolean): string {
    return name
  }

  readTimestamp(cell: Cell, calendar: SqlCalendar): Timestamp {
    return calendar.parse(String(cell))
  }

  /** Makes a column or an expression comparable with `timestampLiteral`. */
  timestampOperand(sql: string): string {
    return sql
  }

  /** Without the type, MySQL would compare the result of COALESCE as a string. */
  timestampLiteral(value: Timestamp): string {
    return `TIMESTAMP '${String(this.writeTimestamp(value, 'TIMESTAMP', this.calendar))}'`
  }

  addColumnsSql(table: string, definitions: readonly string[]): readonly string[] {
    return [`ALTER TABLE ${table} ADD (${definitions.join(', ')})`]
  }
}

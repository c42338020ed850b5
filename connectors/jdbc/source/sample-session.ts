// Simulates the database in a preview: every table and query has the sample as its only row.
import {
  DataError,
  DATE_NAME,
  Decimal,
  DECIMAL_NAME,
  Instant,
  isStruct,
  TIME_NAME,
  TIMESTAMP_NAME,
  type Assume,
  type PreviewSample,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { isJsonObject, jsonText, type Json } from '../../../src/base/exact-json.ts'
import { UTC } from '../../common/time-zone.ts'
import type { Database } from '../database.ts'
import type { Cell, ColumnMapping, SqlCursor, ResultColumn, TableDefinition } from '../dialect.ts'
import { dateTextOf, timestampOfMs, type TemporalType, type Timestamp } from '../sql-calendar.ts'
import { findColumn, storedNameOf } from '../table-names.ts'
import { queryOf, type SourceValues } from './source-settings.ts'

const ASSUMED_PRECISION = 18
const TEMPORAL_TYPES = new Map<string | null, TemporalType>([
  [DATE_NAME, 'DATE'],
  [TIME_NAME, 'TIME'],
  [TIMESTAMP_NAME, 'TIMESTAMP'],
])

type Filled<Column> = Column & { readonly cell: Cell }

export class SampleSession {
  /** The last statement that was run. */
  sql = ''
  readonly #database: Database
  readonly #quoting: string
  readonly #timestampMs: number
  readonly #isGenerated: boolean
  readonly #mode: string
  readonly #report: Assume | undefined
  /** The columns of a PostgreSQL view have no NOT NULL constraints. */
  readonly #isNullable: boolean
  readonly #columns: Filled<ResultColumn>[] = []
  #autoIncrement: string | null = null

  /** Without a sample, the row has only the columns that are assumed later. */
  constructor(database: Database, values: SourceValues, sample: PreviewSample | null) {
    this.#database = database
    this.#quoting = values['quote.sql.identifiers']
    this.#timestampMs = sample?.timestampMs ?? 0
    this.#isGenerated = sample?.isGenerated === true
    this.#mode = values.mode
    this.#report = sample?.assume
    this.#isNullable =
      database.target.kind === 'postgres' &&
      queryOf(values) === '' &&
      values['table.types'].every((type) => /VIEW$/i.test(type))
    if (sample === null) return

    const {
      value: { value },
      json,
    } = sample
    if (!isStruct(value))
      throw new DataError('The sample of a JDBC source must be an object with the columns of a row')

    for (const { name, schema } of value.schema.fields) {
      const written = isJsonObject(json.value) ? (json.value[name] ?? null) : null
      const column = this.#columnOf(name, schema, value.getWithoutDefault(name), written)
      this.#columns.push({ name, isOptional: schema.isOptional, ...column })
    }
    if (json.key !== null)
      this.#report?.("the sample's key is unused, because a JDBC source emits none")
  }

  /** Adds the column if the sample lacks it. An empty name stands for the auto-increment column. */
  assumeIdColumn(name: string): void {
    const integers = this.#columns.filter(({ type }) => type?.startsWith('INT'))
    const unused = findColumn(this.#columns, 'id') === undefined ? 'id' : 'row_id'
    const guess = (findColumn(integers, 'id') ?? integers[0])?.name
    const role = name === '' ? 'auto-increment' : 'incrementing'
    const isArbitrary = name === '' && guess !== undefined && guess.toLowerCase() !== 'id'

    this.#autoIncrement = this.#assume(
      name || (guess ?? unused),
      role,
      (given) => given ?? { type: 'INT64', cell: '1' },
      isArbitrary ? 'incrementing.column.name is not set' : undefined,
    )
  }

  /** JSON has no timestamps, so a string with a time or a number stands for one. */
  assumeTimestampColumn(name: string): void {
    this.#assume(name, 'timestamp', (given) => {
      if (given === undefined) return this.#temporal('TIMESTAMP', this.#timestampMs)
      if (given.type === 'INT64' || given.type === 'INT32')
        return this.#temporal('TIMESTAMP', Number(given.cell))
      return given.type === 'STRING' ? { type: 'TIMESTAMP', cell: given.cell } : given
    })
  }

  describe(): Promise<TableDefinition> {
    const columns = this.#columns.map(({ name, type, isOptional }) => ({
      name,
      typeName: type ?? '',
      isOptional,
      isAutoIncrement: name === this.#autoIncrement,
    }))
    return Promise.resolve({ type: 'TABLE', columns })
  }

  currentTime(): Promise<Timestamp> {
    return Promise.resolve(timestampOfMs(this.#timestampMs))
  }

  openCursor(sql: string): Promise<SqlCursor> {
    const rows = [this.#columns.map(({ cell }) => cell)]
    this.sql = sql
    return Promise.resolve({ columns: this.#columns, read: () => Promise.resolve(rows.splice(0)) })
  }

  /** Makes a column suit its role, and returns its name. */
  #assume(
    name: string,
    role: string,
    complete: (given?: Filled<ColumnMapping>) => Filled<ColumnMapping>,
    warning?: string,
  ): string {
    const found = findColumn(this.#columns, name)
    const index = found === undefined ? this.#columns.length : this.#columns.indexOf(found)
    const given = this.#isGenerated ? undefined : found
    const stored = given?.name ?? storedNameOf(name, this.#database.dialect, this.#quoting)

    const column = complete(given?.cell === null ? undefined : given)
    this.#columns[index] = { ...column, name: stored, isOptional: this.#isNullable }

    const fact = `${stored} is the ${role} column, of type ${column.type}${this.#isNullable ? '' : ' NOT NULL'}`
    if (given === undefined || given.cell === null) {
      const lack = `the sample has no value for the ${role} column that mode=${this.#mode} needs`
      this.#report?.(`${fact}, with the value ${String(column.cell)}`, lack)
    } else this.#report?.(fact, warning)
    return stored
  }

  #columnOf(name: string, schema: Schema, value: Value, written: Json): Filled<ColumnMapping> {
    const { target } = this.#database
    const temporal = TEMPORAL_TYPES.get(schema.name)
    if (temporal !== undefined) {
      return value instanceof Instant
        ? this.#temporal(temporal, value.epochMs)
        : { type: temporal, cell: null }
    }
    if (schema.name === DECIMAL_NAME) {
      const precision = schema.parameters?.['connect.decimal.precision']
      if (precision === undefined) this.#report?.(`${name} has the precision ${ASSUMED_PRECISION}`)
      return {
        type: target.kind === 'mysql' ? 'DECIMAL' : 'NUMERIC',
        precision: Number(precision ?? ASSUMED_PRECISION),
        scale: Number(schema.parameters?.scale),
        cell: value instanceof Decimal ? value.toString() : null,
      }
    }

    switch (schema.type) {
      case 'STRUCT':
      case 'MAP':
      case 'ARRAY': {
        this.#report?.(`${name} is a JSON column`)
        const cell = value === null ? null : jsonText(written)
        return { type: 'STRING', cell, ...(target.kind === 'postgres' && { complex: 'json' }) }
      }
      case 'BOOLEAN':
        return {
          type: target.kind === 'mysql' ? target.bitType : 'BOOLEAN',
          cell: value === null ? null : Number(value),
        }
      case 'BYTES':
        return { type: 'BYTES', cell: value instanceof Uint8Array ? Buffer.from(value) : null }
      default:
        return { type: schema.type, cell: typeof value === 'object' ? null : String(value) }
    }
  }

  /** The column has no time zone, and holds the value's time in UTC. */
  #temporal(type: TemporalType, epochMs: number): Filled<ColumnMapping> {
    const local = this.#database.calendar.inZone(UTC).localTimeOf(timestampOfMs(epochMs))
    return { type, cell: `${dateTextOf(local)} ${local.time}` }
  }
}

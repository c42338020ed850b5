import { Schema } from '../../../connect/api/data/schema.ts'
import type { Struct } from '../../../connect/api/data/struct.ts'
import { isStruct, type Value } from '../../../connect/api/data/value.ts'
import { DataError } from '../../../connect/api/errors.ts'
import type { Properties } from '../../../connect/api/plugin-types.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { ColumnRules, type ColumnDescription } from './column-rules.ts'
import { envelopeSchema, structOf } from './envelope.ts'
import { keyColumnPatterns, matchesAny, nameFilter, type NameFilter } from './name-filters.ts'
import { adjustFieldName, adjustSchemaName, tableTopic } from './names.ts'
import type { ColumnType } from './semantic-types.ts'
import type { SharedValues } from './shared-settings.ts'

/** A value that the database log omits, such as an unchanged TOAST value. */
export const UNAVAILABLE = Symbol('unavailable')

/** One value for each column of the table's definition, including excluded columns. */
export type Row<Raw> = readonly (Raw | null | undefined | typeof UNAVAILABLE)[]

export interface Column<Raw> extends ColumnDescription {
  /** Null omits the column from records. */
  readonly type: ColumnType<Raw> | null
  readonly isOptional: boolean
  /** Already converted to match the type's schema. Null if there is none. */
  readonly defaultValue: Value
}

export interface TableDefinition<Raw> {
  /** The schema in PostgreSQL and the database in MySQL. */
  readonly namespace: string
  readonly name: string
  readonly columns: readonly Column<Raw>[]
  readonly primaryKey: readonly string[]
}

/** A table's topic and schemas, with converters compiled for its rows. */
export interface CapturedTable<Raw> {
  /** `namespace.name` */
  readonly id: string
  readonly topic: string
  readonly keySchema: Schema | null
  readonly envelopeSchema: Schema
  keyOf(row: Row<Raw>): Struct | null
  valueOf(row: Row<Raw>): Struct
}

/** The tables that an initial or blocking snapshot reads. */
export interface SnapshotSelection {
  includes(tableId: string): boolean
  /** The user's replacement for the query that reads a table. */
  queryOf(tableId: string): string | null
}

interface FieldReader<Raw> {
  readonly name: string
  readonly schema: Schema
  readonly index: number
  readonly type: ColumnType<Raw>
  readonly missing: Value
  readonly description: string
}

/** Applies the table, column, key and naming settings. */
export class TableCompiler {
  readonly #values: SharedValues
  readonly #properties: Properties
  readonly #sourceSchema: Schema
  readonly #warn: (message: string) => void
  readonly #includesTable: NameFilter
  readonly #includesColumn: NameFilter
  readonly #snapshots: NameFilter
  readonly #keyColumns: readonly NameFilter[]
  readonly #rules: ColumnRules
  readonly #warned = new Set<string>()

  constructor(
    values: SharedValues,
    properties: Properties,
    sourceSchema: Schema,
    warn: (message: string) => void,
  ) {
    this.#values = values
    this.#properties = properties
    this.#sourceSchema = sourceSchema
    this.#warn = warn
    this.#includesTable = nameFilter(values['table.include.list'], values['table.exclude.list'])
    this.#includesColumn = nameFilter(values['column.include.list'], values['column.exclude.list'])
    this.#snapshots = nameFilter(values['snapshot.include.collection.list'])
    this.#keyColumns = (keyColumnPatterns(values['message.key.columns']) ?? []).map(matchesAny)
    this.#rules = new ColumnRules(properties)
  }

  /** Applies the table lists only. The connector filters namespaces and system tables. */
  includes(namespace: string, table: string): boolean {
    return this.#includesTable(`${namespace}.${table}`)
  }

  /** Applies `snapshot.include.collection.list` and `snapshot.select.statement.overrides`. */
  get initialSelection(): SnapshotSelection {
    return { includes: this.#snapshots, queryOf: (tableId) => this.#snapshotOverride(tableId) }
  }

  #snapshotOverride(tableId: string): string | null {
    const name = this.#values['snapshot.select.statement.overrides'].find(
      (each) => each.replaceAll(/["`]/g, '') === tableId,
    )
    if (name === undefined) return null
    return this.#properties[`snapshot.select.statement.overrides.${name}`] ?? null
  }

  /** Whether records need the column. A snapshot need not select the others. */
  needsColumn<Raw>(table: TableDefinition<Raw>, column: Column<Raw>): boolean {
    const isIncluded = this.#includesColumn(`${table.namespace}.${table.name}.${column.name}`)
    return column.type !== null && (isIncluded || this.keyColumnsOf(table).includes(column))
  }

  compile<Raw>(table: TableDefinition<Raw>): CapturedTable<Raw> {
    const id = `${table.namespace}.${table.name}`
    const topic = tableTopic(this.#values, table.namespace, table.name)
    const nameOf = (suffix: string): string => adjustSchemaName(this.#values, `${topic}.${suffix}`)
    const keys = this.keyColumnsOf(table).flatMap((column) =>
      this.#reader(table, column, column.type),
    )
    const fields = table.columns.flatMap((column) => {
      if (column.type === null || !this.#includesColumn(`${id}.${column.name}`)) return []
      return this.#reader(table, column, this.#rules.apply(id, column, column.type))
    })
    const structFor = (readers: FieldReader<Raw>[], suffix: string): Schema =>
      new Schema('STRUCT', {
        name: nameOf(suffix),
        optional: suffix === 'Value',
        fields: readers.map(({ name, schema }) => ({ name, schema })),
      })
    const keySchema = keys.length === 0 ? null : structFor(keys, 'Key')
    const valueSchema = structFor(fields, 'Value')
    return {
      id,
      topic,
      keySchema,
      envelopeSchema: envelopeSchema(nameOf('Envelope'), valueSchema, this.#sourceSchema),
      keyOf: (row) => (keySchema === null ? null : this.#read(keySchema, keys, row)),
      valueOf: (row) => this.#read(valueSchema, fields, row),
    }
  }

  /** The columns in `message.key.columns`, or else those of the primary key. */
  keyColumnsOf<Raw>({ namespace, name, columns, primaryKey }: TableDefinition<Raw>): Column<Raw>[] {
    const custom = this.#keyColumns.flatMap((matches) =>
      columns.filter((column) => matches(`${namespace}.${name}.${column.name}`)),
    )
    if (custom.length > 0) return [...new Set(custom)]
    return primaryKey.flatMap((key) => columns.filter((column) => column.name === key))
  }

  #reader<Raw>(
    table: TableDefinition<Raw>,
    column: Column<Raw>,
    type: ColumnType<Raw> | null,
  ): FieldReader<Raw>[] {
    if (type === null) return []
    const { isOptional, defaultValue, comment } = column
    const optional = isOptional || type.schema.isOptional
    const schema = type.schema.with({ optional, defaultValue, doc: comment ?? type.schema.doc })
    const reader = {
      name: adjustFieldName(this.#values, column.name),
      schema,
      index: table.columns.indexOf(column),
      type: schema.type === 'STRUCT' ? withStructSchema(type, schema) : type,
      missing: isOptional ? null : (defaultValue ?? type.zero),
      description: `${table.namespace}.${table.name}.${column.name} of type ${column.typeName}`,
    }
    return [reader]
  }

  #read<Raw>(schema: Schema, readers: readonly FieldReader<Raw>[], row: Row<Raw>): Struct {
    const values: Value[] = []
    for (const reader of readers) {
      const { type } = reader
      const raw = row[reader.index]
      let value: Value
      if (raw === null || raw === undefined) value = reader.missing
      else if (raw === UNAVAILABLE) value = type.placeholder ?? reader.missing
      else value = this.#convert(reader, raw)
      values.push(type.rewrite === undefined ? value : type.rewrite(value))
    }
    return structOf(schema, values)
  }

  #convert<Raw>(reader: FieldReader<Raw>, raw: Raw): Value {
    try {
      return reader.type.convert(raw) ?? reader.missing
    } catch (error) {
      const message = `Cannot convert a value of column ${reader.description}: ${messageOf(error)}`
      const mode = this.#values['event.converting.failure.handling.mode']
      if (mode === 'fail' || !reader.schema.isOptional) throw new DataError(message)
      if (mode === 'warn' && !this.#warned.has(reader.description)) {
        this.#warned.add(reader.description)
        this.#warn(`${message}. Such values become null.`)
      }
      return null
    }
  }
}

/** A struct must have exactly its field's schema, which includes the column's own attributes. */
function withStructSchema<Raw>(type: ColumnType<Raw>, schema: Schema): ColumnType<Raw> {
  const rewrite = (value: Value): Value =>
    isStruct(value)
      ? structOf(
          schema,
          schema.fields.map(({ name }) => value.getWithoutDefault(name)),
        )
      : value
  return { ...type, rewrite }
}

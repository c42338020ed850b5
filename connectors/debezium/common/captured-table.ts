import {
  ConnectError,
  DataError,
  followsJava,
  isStruct,
  rejectDifference,
  Schema,
  type PluginContext,
  type Properties,
  type Struct,
  type Value,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { ColumnRules, type ColumnDescription } from './column-rules.ts'
import { envelopeSchema, structOf } from './envelope.ts'
import { keyColumnPatterns, matchesAny, nameFilter, type NameFilter } from './name-filters.ts'
import { adjustFieldName, adjustSchemaName, tableTopic } from './names.ts'
import { DEBEZIUM } from './java-validation.ts'
import type { ColumnType } from './semantic-types.ts'
import type { SharedValues } from './shared-settings.ts'

/** A value that the database log omits, such as an unchanged TOAST value. */
export const UNAVAILABLE = Symbol('unavailable')

/** One value for each column of the table's definition, including excluded columns. */
export type CapturedRow<Raw> = readonly (Raw | null | undefined | typeof UNAVAILABLE)[]

export interface CapturedColumn<Raw> extends ColumnDescription {
  /** Null omits the column from records. */
  readonly type: ColumnType<Raw> | null
  readonly isOptional: boolean
  /** The column's default, converted to match the type's schema. Null if there is none. */
  readonly defaultValue: Value
}

export interface TableDefinition<Raw> {
  /** The schema in PostgreSQL and the database in MySQL. */
  readonly namespace: string
  readonly name: string
  readonly columns: readonly CapturedColumn<Raw>[]
  readonly primaryKey: readonly string[]
}

/** A table's topic and schemas, with converters compiled for its rows. */
export interface CapturedTable<Raw> {
  /** `namespace.name` */
  readonly id: string
  readonly topic: string
  readonly keySchema: Schema | null
  readonly envelopeSchema: Schema
  readonly definition: TableDefinition<Raw>
  readonly valueFields: readonly FieldReader<Raw>[]
  keyOf(row: CapturedRow<Raw>, isSnapshot?: boolean): Struct | null
  valueOf(row: CapturedRow<Raw>): Struct
}

/** The tables that an initial or blocking snapshot reads. */
export interface SnapshotSelection {
  includes(tableId: string): boolean
  /** The user's replacement for the query that reads a table. */
  queryOf(tableId: string): string | null
}

/** Fills one field from the column at `index`. */
export interface FieldReader<Raw> {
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
  readonly #context: PluginContext
  readonly #includesTable: NameFilter
  readonly #includesColumn: NameFilter
  readonly #snapshots: NameFilter
  readonly #keyColumns: readonly NameFilter[]
  readonly #rules: ColumnRules
  readonly #byEnvelope = new WeakMap<Schema, object>()
  readonly #warned = new Set<string>()

  constructor(
    values: SharedValues,
    properties: Properties,
    sourceSchema: Schema,
    context: PluginContext,
  ) {
    this.#values = values
    this.#properties = properties
    this.#sourceSchema = sourceSchema
    this.#context = context
    this.#includesTable = nameFilter(values['table.include.list'], values['table.exclude.list'])
    this.#includesColumn = nameFilter(values['column.include.list'], values['column.exclude.list'])
    this.#snapshots = nameFilter(values['snapshot.include.collection.list'])
    this.#keyColumns = (keyColumnPatterns(values['message.key.columns']) ?? []).map(matchesAny)
    this.#rules = new ColumnRules(properties, context)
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

  /** Applies the column lists. */
  includesColumn(
    { namespace, name }: Pick<TableDefinition<never>, 'namespace' | 'name'>,
    column: string,
  ): boolean {
    return this.#includesColumn(`${namespace}.${name}.${column}`)
  }

  /** Whether records need the column. A snapshot need not select the others. */
  needsColumn<Raw>(table: TableDefinition<Raw>, column: CapturedColumn<Raw>): boolean {
    const isIncluded = this.includesColumn(table, column.name)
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
    const asSelected = this.#snapshotKeyColumns(table, keys)
    const captured: CapturedTable<Raw> = {
      id,
      topic,
      keySchema,
      envelopeSchema: envelopeSchema(nameOf('Envelope'), valueSchema, this.#sourceSchema),
      definition: table,
      valueFields: fields,
      keyOf: (row, isSnapshot = false) =>
        keySchema === null ? null : this.#read(keySchema, keys, isSnapshot ? asSelected(row) : row),
      valueOf: (row) => this.#read(valueSchema, fields, row),
    }
    this.#byEnvelope.set(captured.envelopeSchema, captured)
    return captured
  }

  /** Finds the table whose change events have this schema. */
  tableOf<Raw>(envelope: Schema): CapturedTable<Raw> | undefined {
    return this.#byEnvelope.get(envelope) as CapturedTable<Raw> | undefined
  }

  /** Debezium's snapshot does not select an excluded column, even if it is part of the key. */
  #snapshotKeyColumns<Raw>(
    table: TableDefinition<Raw>,
    keys: readonly FieldReader<Raw>[],
  ): (row: CapturedRow<Raw>) => CapturedRow<Raw> {
    const isIncluded = table.columns.map(({ name }) => this.includesColumn(table, name))
    const excluded = keys.findLast(({ index }) => isIncluded[index] === false)
    const length = isIncluded.lastIndexOf(true) + 1
    const hasOverride = this.#snapshotOverride(`${table.namespace}.${table.name}`) !== null
    if (excluded === undefined || length === 0 || hasOverride) return (row) => row
    const fails = keys.some(({ index }) => index >= length)
    const outcome = fails
      ? 'fails, because no included column follows it'
      : 'writes null or an empty value'
    const message = `The key of a snapshot row has the value of the excluded column ${excluded.description}. ${DEBEZIUM} does not read the column, and ${outcome}.`
    return (row) => {
      if (fails) rejectDifference(this.#context, message)
      if (!followsJava(this.#context, message)) return row
      return row.map((raw, index) => (isIncluded[index] === true ? raw : null))
    }
  }

  /** The columns in `message.key.columns`, or else those of the primary key. */
  keyColumnsOf<Raw>({
    namespace,
    name,
    columns,
    primaryKey,
  }: TableDefinition<Raw>): CapturedColumn<Raw>[] {
    const custom = this.#keyColumns.flatMap((matches) =>
      columns.filter((column) => matches(`${namespace}.${name}.${column.name}`)),
    )
    if (custom.length > 0) return [...new Set(custom)]
    return primaryKey.flatMap((key) => columns.filter((column) => column.name === key))
  }

  #reader<Raw>(
    table: TableDefinition<Raw>,
    column: CapturedColumn<Raw>,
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

  #read<Raw>(schema: Schema, readers: readonly FieldReader<Raw>[], row: CapturedRow<Raw>): Struct {
    // Unlike `push`, `map` leaves no spare capacity in a record that waits in the queue.
    return structOf(
      schema,
      readers.map((reader) => this.#readField(reader, row[reader.index])),
    )
  }

  #readField<Raw>(reader: FieldReader<Raw>, raw: CapturedRow<Raw>[number]): Value {
    const { type } = reader
    let value: Value
    if (raw === null || raw === undefined) {
      value = type.hasNoZero === true ? this.#substitute(reader, 'missing') : reader.missing
    } else if (raw === UNAVAILABLE) {
      value = type.placeholder ?? this.#substitute(reader, 'unchanged TOAST')
    } else value = this.#convert(reader, raw)
    return type.rewrite === undefined ? value : type.rewrite(value)
  }

  /** Replaces a value that Debezium leaves null, which a required field without a default rejects. */
  #substitute<Raw>({ schema, missing, description }: FieldReader<Raw>, kind: string): Value {
    if (schema.isOptional || schema.defaultValue !== null) return missing
    const subject = `${kind} value of the NOT NULL column ${description}`
    const message = `An empty value replaces each ${subject}. ${DEBEZIUM} fails on such a row.`
    if (!followsJava(this.#context, message)) return missing
    throw new DataError(`As in ${DEBEZIUM}, there is no replacement for the ${subject}`)
  }

  #convert<Raw>(reader: FieldReader<Raw>, raw: Raw): Value {
    try {
      return reader.type.convert(raw) ?? reader.missing
    } catch (error) {
      // Strict mode has rejected a difference, which no handling mode may hide.
      if (error instanceof ConnectError && !(error instanceof DataError)) throw error
      const message = `Cannot convert a value of column ${reader.description}: ${messageOf(error)}`
      const mode = this.#values['event.converting.failure.handling.mode']
      if (mode === 'fail' || !this.#acceptsNull(reader)) throw new DataError(message)
      if (mode === 'warn' && !this.#warned.has(reader.description)) {
        this.#warned.add(reader.description)
        this.#context.warn(`${message}. Such values become null.`)
      }
      return null
    }
  }

  #acceptsNull<Raw>({ schema, description }: FieldReader<Raw>): boolean {
    if (schema.isOptional || schema.defaultValue === null) return schema.isOptional
    const message = `A value of the NOT NULL column ${description} that cannot be converted fails the row. ${DEBEZIUM} writes the column's default.`
    return followsJava(this.#context, message)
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

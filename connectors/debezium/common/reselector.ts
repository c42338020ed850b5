// Debezium's ReselectColumnsPostProcessor, which queries the database for the values that an event lacks.
import {
  ConnectError,
  DataError,
  Decimal,
  isStruct,
  sameValue,
  warnOnce,
  type PluginContext,
  type Properties,
  type SourceRecord,
  type Struct,
  type Value,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { integerOfBytes } from '../../../src/base/numbers.ts'
import type { CapturedTable, FieldReader, TableCompiler } from './captured-table.ts'
import { componentsOf, RESELECT_SETTINGS, type ReselectValues } from './component-settings.ts'
import { nameFilter, type NameFilter } from './name-filters.ts'
import { DEBEZIUM } from './java-validation.ts'

export type KeyValue = string | number | bigint | boolean | Buffer | Decimal | null

export interface RowLookup<Raw> {
  readonly table: CapturedTable<Raw>
  readonly fields: readonly FieldReader<Raw>[]
  /** Each name is a plain identifier. Debezium does not quote it, so the query must not either. */
  readonly key: readonly (readonly [name: string, value: KeyValue])[]
}

/** Reads single rows on a connection of its own. */
export interface RowReader<Raw> {
  /** Returns one value for each field, or null if there is no such row. A `DataError` fails the task. */
  read(lookup: RowLookup<Raw>): Promise<readonly (Raw | null)[] | null>
  /** Closes the connection at once. The next `read` opens another. */
  disconnect(): void
}

interface Processor {
  readonly values: ReselectValues
  readonly selects: NameFilter
}

const IDENTIFIER = /^[\p{L}_][\p{L}\d_$]*$/u

export class Reselector<Raw> {
  readonly #processors: readonly Processor[]
  readonly #tables: TableCompiler
  readonly #reader: RowReader<Raw>
  readonly #context: PluginContext
  #isStopped = false

  constructor(
    properties: Properties,
    tables: TableCompiler,
    reader: RowReader<Raw>,
    context: PluginContext,
  ) {
    this.#processors = componentsOf(properties, 'post.processors').map(({ options }) => {
      const values = RESELECT_SETTINGS.read(options)
      const include = values['reselect.columns.include.list']
      return { values, selects: nameFilter(include, values['reselect.columns.exclude.list']) }
    })
    this.#tables = tables
    this.#reader = reader
    this.#context = context
  }

  /** Completes the new rows of inserts and updates in place. */
  async process(records: readonly SourceRecord[]): Promise<void> {
    for (const processor of this.#processors) {
      for (const { key, value } of records) {
        if (!isStruct(key) || !isStruct(value)) continue
        const table = this.#tables.tableOf<Raw>(value.schema)
        if (table === undefined || value.get('op') === 'r') continue
        const row = value.get('after')
        if (isStruct(row)) await this.#complete(processor, table, key, row)
      }
    }
  }

  stop(): void {
    this.#isStopped = true
    this.#reader.disconnect()
  }

  async #complete(
    { values, selects }: Processor,
    table: CapturedTable<Raw>,
    eventKey: Struct,
    row: Struct,
  ): Promise<void> {
    const fields = table.valueFields.filter(
      (field) => isLacking(values, field, row) && selects(`${table.id}:${field.name}`),
    )
    if (fields.length === 0) return
    if (this.#isStopped) throw new ConnectError('The task has stopped')
    const key = values['reselect.use.event.key']
      ? eventKey.schema.fields.map(({ name }) => [name, eventKey.get(name)] as const)
      : table.definition.primaryKey.map(
          (name) => [name, primaryKeyValue(table, row, name)] as const,
        )
    let found: readonly (Raw | null)[] | null = null
    let problem = 'The row no longer exists'
    try {
      found = await this.#reader.read({ table, fields, key: conditionsOf(key) })
    } catch (error) {
      // An incomplete record must not be written, or it would not be read again after a restart.
      if (this.#isStopped || error instanceof DataError) throw error
      this.#reader.disconnect()
      problem = messageOf(error)
    }
    if (found !== null) return fill(row, fields, found)
    const message = `Cannot reselect the columns of a row in ${table.id}. ${problem}`
    if (values['reselect.error.handling.mode'].toLowerCase() === 'fail') {
      throw new ConnectError(message)
    }
    warnOnce(this.#context, message)
  }
}

function isLacking<Raw>(
  values: ReselectValues,
  { name, type }: FieldReader<Raw>,
  row: Struct,
): boolean {
  const value = row.get(name)
  if (value === null) return values['reselect.null.values']
  const { schema, placeholder } = type
  if (placeholder === undefined || !values['reselect.unavailable.values']) return false
  // Debezium does not recognize its own placeholder for an array of UUIDs.
  const isUuids = schema.type === 'ARRAY' && schema.valueSchema.name === 'io.debezium.data.Uuid'
  return !isUuids && sameValue(value, placeholder)
}

function primaryKeyValue<Raw>({ id }: CapturedTable<Raw>, row: Struct, name: string): Value {
  if (row.schema.field(name) !== null) return row.get(name)
  throw new ConnectError(
    `Cannot reselect the columns of ${id}, because its records have no field for the primary key column ${name}. Set reselect.use.event.key=true.`,
  )
}

/** As in Debezium, the values are those of the record, so a date is a number that matches no row. */
function conditionsOf(key: readonly (readonly [string, Value])[]): RowLookup<never>['key'] {
  if (key.length === 0) throw new ConnectError('The table has no primary key')
  return key.map(([name, value]) => {
    if (!IDENTIFIER.test(name)) {
      throw new ConnectError(`${DEBEZIUM} does not quote the name of the key column ${name}`)
    }
    if (isStruct(value) && value.schema.name === 'io.debezium.data.VariableScaleDecimal') {
      const unscaled = integerOfBytes(value.get('value') as Buffer)
      return [name, new Decimal(unscaled, value.get('scale') as number)]
    }
    const isPlain = value === null || typeof value !== 'object'
    if (isPlain || Buffer.isBuffer(value) || value instanceof Decimal) return [name, value]
    throw new ConnectError(`The type of the key column ${name} cannot be used in a query`)
  })
}

/** As in Debezium, the values are neither masked nor truncated. */
function fill<Raw>(
  row: Struct,
  fields: readonly FieldReader<Raw>[],
  found: readonly (Raw | null)[],
): void {
  for (const [index, { name, type, missing }] of fields.entries()) {
    const raw = found[index] ?? null
    const value = (raw === null ? null : type.convert(raw)) ?? missing
    // For a struct, `rewrite` applies the field's schema.
    row.put(name, isStruct(value) ? (type.rewrite?.(value) ?? value) : value)
  }
}

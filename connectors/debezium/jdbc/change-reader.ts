// Reads Debezium envelopes and flattened records as changes to a table.
import {
  DataError,
  INT32_SCHEMA,
  INT64_SCHEMA,
  sameSchema,
  STRING_SCHEMA,
  Struct,
  structOf,
  structSchema,
  type Field,
  type Schema,
  type SinkRecord,
  type Value,
} from '../../../connect/api/index.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { PASSTHROUGH_STRATEGY, type SinkValues } from './sink-settings.ts'

const COORDINATES = structSchema({
  __connect_topic: STRING_SCHEMA,
  __connect_partition: INT32_SCHEMA,
  __connect_offset: INT64_SCHEMA,
})

export interface SinkChange {
  readonly kind: 'write' | 'delete' | 'truncate'
  readonly record: SinkRecord
  /** The table's name, which may be qualified. */
  readonly table: string
  /** Null for a tombstone, a truncate event and an envelope without the row. */
  readonly row: Struct | null
}

/** The fields that a change writes. Changes with equal schemas share one object. */
export interface RowLayout {
  readonly keys: readonly Field[]
  readonly values: readonly Field[]
}

/** The struct that holds the key fields is null with `primary.key.mode=none`. */
export interface KeyedChange extends SinkChange {
  readonly key: Struct | null
  readonly layout: RowLayout
}

interface CachedLayout {
  readonly keySchema: Schema | null
  readonly rowSchema: Schema | null
  readonly layout: RowLayout
}

/** Its methods throw `DataError` for the records that fail the task of Debezium. */
export class ChangeReader {
  readonly #values: SinkValues
  readonly #keyMode: string
  readonly #cloudEvents: JavaPattern
  readonly #warn: (message: string) => void
  /** The latest layout of each topic's rows, and of its tombstones. */
  readonly #layouts = new Map<string, CachedLayout>()

  constructor(values: SinkValues, warn: (message: string) => void) {
    this.#values = values
    this.#keyMode = values['primary.key.mode'].toLowerCase()
    this.#cloudEvents = new JavaPattern(values['cloud.events.schema.name.pattern'])
    this.#warn = warn
  }

  /** Returns null for a record that is skipped. */
  read(record: SinkRecord): SinkChange | null {
    checkHeaders(record)
    const value = this.#valueOf(record)
    if (record.valueSchema?.name?.includes('SchemaChangeValue') === true) {
      this.#warn(`Skipped the schema change events in the topic ${record.topic}`)
      return null
    }
    const envelope = record.value !== null && value !== null && isEnvelope(value) ? value : null
    const table = this.#tableOf(record.topic, envelope)
    if (table === null) return null
    const operation = envelope?.get('op')
    if (operation === 't') {
      return this.#values['truncate.enabled']
        ? { kind: 'truncate', record, table, row: null }
        : null
    }
    const isDelete = operation === 'd' || record.value === null
    if (isDelete && !this.#values['delete.enabled']) return null
    const row = envelope === null ? value : structIn(envelope, isDelete ? 'before' : 'after')
    if (row === null && record.value !== null) {
      throw new DataError(`The event has no ${isDelete ? 'before' : 'after'} field`)
    }
    return { kind: isDelete ? 'delete' : 'write', record, table, row }
  }

  withKey(change: SinkChange): KeyedChange {
    const key = this.#keyOf(change)
    const { topic } = change.record
    const keySchema = key?.schema ?? null
    const rowSchema = change.row?.schema ?? null
    const slot = rowSchema === null ? ` ${topic}` : topic
    const cached = this.#layouts.get(slot)
    const isCurrent =
      cached !== undefined &&
      sameSchema(cached.keySchema, keySchema) &&
      sameSchema(cached.rowSchema, rowSchema)
    const layout = isCurrent ? cached.layout : this.#layoutOf(topic, keySchema, rowSchema)
    if (!isCurrent) this.#layouts.set(slot, { keySchema, rowSchema, layout })
    return { ...change, key, layout }
  }

  #valueOf({ value, valueSchema }: SinkRecord): Struct | null {
    if (valueSchema === null) {
      if (value === null) return null
      throw new DataError('The value has no schema. With JsonConverter, set schemas.enable=true.')
    }
    if (valueSchema.type !== 'STRUCT') {
      throw new DataError(`The value must be a struct, but it has the type ${valueSchema.type}`)
    }
    const struct = value instanceof Struct ? value : new Struct(valueSchema)
    const isCloudEvent = valueSchema.name !== null && this.#cloudEvents.test(valueSchema.name)
    return isCloudEvent ? structIn(struct, 'data') : struct
  }

  #tableOf(topic: string, envelope: Struct | null): string | null {
    const format = this.#values['collection.name.format']
    if (this.#values['collection.naming.strategy'] === PASSTHROUGH_STRATEGY) {
      return format === '' ? topic : format.replaceAll('${topic}', () => topic)
    }
    const table = format.replaceAll('${topic}', () => topic.replaceAll('.', '_'))
    if (!table.includes('${source.')) return table
    if (envelope === null) {
      this.#warn(`Skipped records in ${topic} that have no source block for collection.name.format`)
      return null
    }
    return table.replaceAll(/\$\{source\.(.*?)\}/g, (_, name: string) => {
      const source = structIn(envelope, 'source')
      const text = source?.schema.field(name) ? source.get(name) : null
      if (typeof text === 'string') return text
      throw new DataError(`collection.name.format needs a string in the field source.${name}`)
    })
  }

  #keyOf({ record, row }: SinkChange): Struct | null {
    switch (this.#keyMode) {
      case 'kafka':
        return structOf(COORDINATES, [record.topic, record.kafkaPartition, record.offset])
      case 'record_value':
        return row
      case 'record_key':
        if (record.key instanceof Struct) return record.key
        throw new DataError(
          'primary.key.mode=record_key needs a key that is a struct with a schema',
        )
      case 'record_header': {
        const { headers } = record
        if (headers.length === 0) throw new DataError('The record has no headers to use as its key')
        const fields = headers.map(({ key, schema }) => ({ name: key, schema: schema as Schema }))
        return structOf(
          COORDINATES.with({ fields }),
          headers.map(({ value }) => value),
        )
      }
      default:
        return null
    }
  }

  #layoutOf(topic: string, keySchema: Schema | null, rowSchema: Schema | null): RowLayout {
    const isListed = (entries: readonly string[], name: string): boolean =>
      entries.some((entry) => [name, `${topic}:${name}`].includes(entry.replace(/\s*:\s*/, ':')))
    const included = this.#values['field.include.list']
    const isWanted = ({ name }: Field): boolean =>
      included.length > 0
        ? isListed(included, name)
        : !isListed(this.#values['field.exclude.list'], name)
    const keyNames = this.#values['primary.key.fields']?.split(',') ?? []
    const isFiltered = this.#keyMode === 'record_key' || this.#keyMode === 'record_value'
    const keys = (keySchema?.fields ?? []).filter(
      (field) =>
        !isFiltered || (keyNames.length > 0 ? keyNames.includes(field.name) : isWanted(field)),
    )
    if (isFiltered && keys.length === 0) {
      this.#warn(
        `The settings select no key field in ${topic}, so an update or a delete affects every row`,
      )
    }
    const values = (rowSchema?.fields ?? []).filter(
      (field) => isWanted(field) && !keys.some(({ name }) => name === field.name),
    )
    return { keys, values }
  }
}

/** A key field takes its default for null, but an optional field of the row does not. */
export function valuesOf({ key, row, layout, kind }: KeyedChange): Value[] {
  const values = layout.keys.map(({ name }) => key?.get(name) ?? null)
  if (kind === 'delete' || row === null) return values
  for (const { name, schema } of layout.values) {
    values.push(schema.isOptional ? row.getWithoutDefault(name) : row.get(name))
  }
  return values
}

function isEnvelope({ schema }: Struct): boolean {
  return schema.name === null ? schema.field('op') !== null : schema.name.endsWith('.Envelope')
}

function structIn(struct: Struct, name: string): Struct | null {
  const value = struct.get(name)
  if (value === null || value instanceof Struct) return value
  throw new DataError(`The field ${name} must be a struct`)
}

/** Debezium makes a struct of every record's headers, whatever the key mode is. */
function checkHeaders({ headers }: SinkRecord): void {
  for (const [index, { key, schema }] of headers.entries()) {
    if (schema === null) throw new DataError(`The header ${key} is null or has no schema`)
    if (key === '' || headers.findIndex((header) => header.key === key) < index) {
      throw new DataError(`The header name "${key}" is empty or occurs twice`)
    }
  }
}

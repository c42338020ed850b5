// Selects the parts of a record that become columns.
import {
  DataError,
  fieldValuesOf,
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  STRING_SCHEMA,
  type Field,
  type Schema,
  type SinkRecord,
  type Struct,
  type Value,
} from '../../../connect/api/index.ts'
import type { SinkValues } from './sink-settings.ts'

const KAFKA_COLUMNS = ['__connect_topic', '__connect_partition', '__connect_offset'] as const
const SCHEMA_HINT =
  'Use a converter that provides schemas, such as JsonConverter with schemas.enable=true.'

export interface RecordField extends Field {
  readonly isKey: boolean
  readonly read: (record: SinkRecord) => Value
}

/** Returns the key fields first, and only those for a tombstone. Throws `DataError`. */
export function fieldsOf(record: SinkRecord, values: SinkValues): readonly RecordField[] {
  const { valueSchema } = record
  if (record.value === null) {
    if (values['delete.enabled']) return keyFieldsOf(record, values)
    throw new DataError(
      'The record is a tombstone. Set delete.enabled=true and pk.mode=record_key, or drop tombstones with a transform.',
    )
  }
  if (valueSchema === null) throw new DataError(`The value has no schema. ${SCHEMA_HINT}`)
  if (valueSchema.type !== 'STRUCT' && valueSchema.type !== 'STRING') {
    throw new DataError(`The value must be a struct or a string, but it is ${valueSchema.type}`)
  }
  const keys = keyFieldsOf(record, values)
  const others = valueFieldsOf(valueSchema, values).filter(
    ({ name }) => !keys.some((key) => key.name === name),
  )
  if (valueSchema.type === 'STRING' && others.length === 0) {
    throw new DataError('string.output.value.column.name is also the name of a key column')
  }
  if (keys.length + others.length === 0) throw new DataError('The record has no fields to write')
  return [...keys, ...others]
}

/** A new table has Kafka's coordinates, the value's fields, and then the other keys by name. */
export function inTableOrder(
  fields: readonly RecordField[],
  record: SinkRecord,
  values: SinkValues,
): RecordField[] {
  const inValue = record.valueSchema?.fields.map(({ name }) => name) ?? []
  const order = [
    ...KAFKA_COLUMNS,
    ...(inValue.length > 0 ? inValue : [values['string.output.value.column.name']]),
  ]
  const rankOf = ({ name }: Field): number =>
    order.includes(name) ? order.indexOf(name) : order.length
  return fields.toSorted((a, b) => rankOf(a) - rankOf(b) || (a.name < b.name ? -1 : 1))
}

function valueFieldsOf(schema: Schema, values: SinkValues): readonly RecordField[] {
  const whitelist = values['fields.whitelist']
  if (schema.type === 'STRING') {
    if (whitelist.length + values['timestamp.fields.list'].length > 0) {
      throw new DataError(
        'fields.whitelist and timestamp.fields.list do not apply to a string value',
      )
    }
    const name = values['string.output.value.column.name']
    return [{ name, schema: optionalSchema('STRING'), isKey: false, read: ({ value }) => value }]
  }
  const replacesNull = values['replace.null.with.default']
  return schema.fields
    .map((field, index): RecordField => {
      const fallback = replacesNull ? field.schema.defaultValue : null
      const read = ({ value }: SinkRecord): Value => {
        const struct = value as Struct
        if (struct.schema === schema) return fieldValuesOf(struct)[index] ?? fallback
        return replacesNull ? struct.get(field.name) : struct.getWithoutDefault(field.name)
      }
      return { ...field, isKey: false, read }
    })
    .filter(({ name }) => whitelist.length === 0 || whitelist.includes(name))
}

function keyFieldsOf(record: SinkRecord, values: SinkValues): readonly RecordField[] {
  const names = [...new Set(values['pk.fields'])]
  switch (values['pk.mode'].toLowerCase()) {
    case 'kafka': {
      const [topic = KAFKA_COLUMNS[0], partition = KAFKA_COLUMNS[1], offset = KAFKA_COLUMNS[2]] =
        names
      return [
        { name: topic, schema: STRING_SCHEMA, isKey: true, read: (each) => each.topic },
        { name: partition, schema: INT32_SCHEMA, isKey: true, read: (each) => each.kafkaPartition },
        { name: offset, schema: INT64_SCHEMA, isKey: true, read: (each) => each.offset },
      ]
    }
    case 'record_key': {
      const schema = record.keySchema
      keyOf(record)
      if (schema === null) throw new DataError(`The key has no schema. ${SCHEMA_HINT}`)
      if (schema.type === 'STRUCT') return structKeyFields(schema, names, 'key', keyOf)
      if (names.length !== 1)
        throw new DataError('pk.fields must name one column for a key that is not a struct')
      return names.map((name) => ({ name, schema, isKey: true, read: keyOf }))
    }
    case 'record_value':
      if (record.valueSchema?.type !== 'STRUCT')
        throw new DataError('pk.mode=record_value requires a struct value')
      return structKeyFields(record.valueSchema, names, 'value', ({ value }) => value)
    default:
      return []
  }
}

function keyOf({ key }: SinkRecord): Value {
  if (key === null) throw new DataError('The record has no key, which pk.mode=record_key requires')
  return key
}

function structKeyFields(
  struct: Schema,
  names: readonly string[],
  part: string,
  partOf: (record: SinkRecord) => Value,
): readonly RecordField[] {
  if (struct.fields.length === 0) throw new DataError(`The ${part} has no fields`)
  return (names.length > 0 ? names : struct.fields.map(({ name }) => name)).map((name) => {
    const field = struct.field(name)
    if (field === null)
      throw new DataError(`The ${part} has no field ${name}, which pk.fields names`)
    return { ...field, isKey: true, read: (record) => (partOf(record) as Struct).get(name) }
  })
}

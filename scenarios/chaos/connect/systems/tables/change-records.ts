// Writes a change as the record that a sink without a source reads, with the sink's own converters.
import {
  dateSchema,
  Decimal,
  decimalSchema,
  Instant,
  INT64_SCHEMA,
  Schema,
  STRING_SCHEMA,
  structOf,
  timeSchema,
  timestampSchema,
  type AsyncConverter,
  type Value,
} from '../../../../../connect/api/index.ts'
import { bundledPlugins } from '../../../../../connectors/index.ts'
import { builtinPlugins } from '../../../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../../../connect/plugins/plugins.ts'
import type { RecordToProduce } from '../../../../../fixture/index.ts'
import { present } from '../../../../../src/base/assert.ts'
import { converterOf } from '../../sample-records.ts'
import { transformsOf, type Settings } from '../settings.ts'
import { ID_HEADER, type LoggedChange } from './change-log.ts'
import type { FlowField, Flow } from './table-flow.ts'
import { MAX_INT32 } from './table-shape.ts'
import type { TableSink } from './table-sink.ts'

const CODES = { insert: 'c', update: 'u', delete: 'd' }

interface Data {
  readonly schema: Schema
  readonly value: Value
}

export class ChangeEncoder {
  readonly #flow: Flow
  readonly #sink: TableSink
  readonly #converters: Readonly<Record<'key' | 'value', AsyncConverter>>
  readonly #keyConverter: string
  /** A converter caches by the identity of a schema. */
  readonly #schemas = new Map<string, Schema>()

  /** Throws `ConfigError` for a converter that Kafkette lacks. */
  constructor(flow: Flow, worker: Settings, registryUrl = '') {
    const { sink } = present(flow.destinations[0], 'the sink').table
    const plugins = new Plugins([...builtinPlugins, ...bundledPlugins])
    const create = (side: 'key' | 'value'): AsyncConverter => {
      const { name, hasSchemas } = converterOf(side, sink.settings, worker)
      const settings = { 'schemas.enable': `${hasSchemas}`, 'schema.registry.url': registryUrl }
      return plugins
        .find(
          ['converter'],
          name === 'ByteArrayConverter' ? 'StringConverter' : name,
          `${side}.converter`,
        )
        .create(settings, side, { strict: false, warn: () => undefined })
    }

    this.#flow = flow
    this.#sink = sink
    this.#converters = { key: create('key'), value: create('value') }
    this.#keyConverter = converterOf('key', sink.settings, worker).name
  }

  async encode(change: LoggedChange): Promise<RecordToProduce> {
    const { header } = this.#flow
    const key = this.#keyOf(change)
    const value = this.#valueOf(change)

    // The header's name gives each table its own subjects in the registry.
    return {
      key: await this.#converters.key.fromConnectData(header, key.schema, key.value),
      value:
        value && (await this.#converters.value.fromConnectData(header, value.schema, value.value)),
      headers: { [ID_HEADER]: change.id, [header]: 'true' },
    }
  }

  close(): void {
    for (const converter of Object.values(this.#converters)) converter.close?.()
  }

  #keyOf({ values, row }: LoggedChange): Data {
    const { keyMode, keyFields, isDebezium, settings } = this.#sink
    const { fields, key, identity } = this.#flow
    const parts = (key.length > 0 ? fields.filter(({ name }) => key.includes(name)) : identity).map(
      (field) => {
        const name = keyFields.find((each) => each.toLowerCase() === field.name.toLowerCase())
        return [name ?? field.name, dataOf(field, values.get(field.name) ?? null)] as const
      },
    )

    const id = { schema: INT64_SCHEMA, value: BigInt(row.changes[0]?.id ?? 0) }
    const single = (keyMode === 'record_key' ? parts[0]?.[1] : undefined) ?? id
    const transforms = transformsOf(settings)
    const extracted = transforms.find(({ type }) => type === 'ExtractField$Key')?.values['field']
    if (extracted !== undefined) return this.#struct('Key', [[extracted, single]])

    if (this.#keyConverter.startsWith('Long'))
      return { schema: INT64_SCHEMA, value: BigInt(single.value as number | bigint) }
    if (this.#keyConverter.startsWith('Integer'))
      return { schema: new Schema('INT32'), value: Number(single.value) }

    const isHoisted = transforms.some(({ type }) => type === 'HoistField$Key')
    const isStruct =
      keyMode === 'record_key' && (isDebezium || keyFields.length !== 1) && !isHoisted
    return isStruct || /Protobuf/.test(this.#keyConverter) ? this.#struct('Key', parts) : single
  }

  /** Null is a tombstone. A change is one record, so a delete is either that or a change event. */
  #valueOf({ operation, values }: LoggedChange): Data | null {
    const { trace, fields, origin } = this.#flow
    const members = fields.flatMap((field) => {
      const name = trace.fields.get(field.name)
      return name === undefined
        ? []
        : [[name, dataOf(field, values.get(field.name) ?? null)] as const]
    })
    const row = this.#struct('Value', members, trace.isEnvelope)
    const isDelete = operation === 'delete'
    if (!trace.isEnvelope) return isDelete ? null : row

    const event = { ...trace, deletes: { hasValue: true, tombstones: 0 } }
    if (isDelete && this.#sink.trace(event).deletes.tombstones === 0) return null

    const text = (value: string): Data => ({ schema: STRING_SCHEMA, value })
    const number = { schema: INT64_SCHEMA, value: 1_704_067_200_000n }
    const times = ['ts_ms', 'ts_us', 'ts_ns'].map((name) => [name, number] as const)
    const source = this.#struct('Source', [
      ...['name', 'connector', 'db', 'schema', 'file'].map(
        (name) => [name, text('chaos')] as const,
      ),
      ...['lsn', 'txId', 'pos'].map((name) => [name, number] as const),
      ...times,
      ['table', text(origin.shape.id.name)],
      ['snapshot', text('false')],
    ])
    return this.#struct('Envelope', [
      ['before', isDelete ? row : { ...row, value: null }],
      ['after', isDelete ? { ...row, value: null } : row],
      ['source', source],
      ['op', text(CODES[operation])],
      ...times,
    ])
  }

  #struct(name: string, members: readonly (readonly [string, Data])[], optional = false): Data {
    const fields = members.map(([field, { schema }]) => ({ name: field, schema }))
    const schema =
      this.#schemas.get(name) ?? new Schema('STRUCT', { name: `chaos.${name}`, optional, fields })
    this.#schemas.set(name, schema)

    return {
      schema,
      value: structOf(
        schema,
        members.map(([, { value }]) => value),
      ),
    }
  }
}

function dataOf({ type, column, isUnique }: FlowField, text: string | null): Data {
  const options = { optional: !column.isRequired && !isUnique }
  const data = (schema: Schema, parse: (text: string) => Value): Data => ({
    schema,
    value: text === null ? null : parse(text),
  })
  const instant = (iso: string): Instant => new Instant(Date.parse(`${iso}Z`))

  switch (type.kind) {
    case 'integer':
      return type.limit > MAX_INT32
        ? data(new Schema('INT64', options), BigInt)
        : data(new Schema('INT32', options), Number)
    case 'decimal':
      return data(decimalSchema(type.scale, options), (each) => {
        const [whole, fraction = ''] = each.split('.')
        return new Decimal(BigInt(`${whole}${fraction.padEnd(type.scale, '0')}`), type.scale)
      })
    case 'float':
      return data(new Schema('FLOAT64', options), Number)
    case 'boolean':
      return data(new Schema('BOOLEAN', options), (each) => each === '1')
    case 'bytes':
      return data(new Schema('BYTES', options), (each) => Buffer.from(each, 'hex'))
    case 'date':
      return data(dateSchema(options), (each) => instant(`${each}T00:00`))
    case 'time':
      return data(timeSchema(options), (each) => instant(`1970-01-01T${each}`))
    case 'timestamp':
      return data(timestampSchema(options), (each) => instant(each.replace(' ', 'T')))
    default:
      return data(new Schema('STRING', options), String)
  }
}

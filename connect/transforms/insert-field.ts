import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { ConnectRecord, PluginContext, SinkRecord, Transform } from '../api/plugin-types.ts'
import { exactInteger } from '../api/data/java-number.ts'
import { capacityOfCopy, sortLikeHashMap } from '../api/data/map-order.ts'
import { setFloatHint } from '../api/data/float-hints.ts'
import { Instant, timestampSchema } from '../api/data/logical.ts'
import { Schema, optionalSchema } from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import type { Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import { editableMap, fieldReader, requireMap, requireStruct } from './requirements.ts'
import { structLike } from './schema-changes.ts'
import { keyValuePlugins, type Side } from './side.ts'
import { REPLACE_NULL } from './transform-settings.ts'

const PURPOSE = 'field insertion'
/** Listed in insertion order. */
const KINDS = ['topic', 'partition', 'offset', 'timestamp', 'static'] as const

const DESCRIPTIONS: Readonly<Record<(typeof KINDS)[number], string>> = {
  topic: 'the topic',
  partition: 'the partition',
  offset: 'the offset (sink connectors only)',
  timestamp: 'the record timestamp',
  static: 'a static value',
}

/** `InsertField`: adds record metadata or a static value as fields. */
export const insertFieldPlugins = keyValuePlugins(
  'InsertField',
  new ConfigDef([
    ...KINDS.map((kind) =>
      setting(`${kind}.field`, 'string', null, {
        documentation: `The field to insert for ${DESCRIPTIONS[kind]}. It is optional unless the name ends in \`!\`.`,
      }),
    ),
    setting('static.value', 'string', null, {
      documentation: 'The value of the field named by static.field.',
    }),
    REPLACE_NULL,
  ]),
  (config, side, context) => new InsertField(config, side, context),
)

interface Insertion {
  readonly kind: (typeof KINDS)[number]
  readonly name: string
  readonly schema: Schema
}

class InsertField implements Transform {
  readonly sharesNoValue: boolean
  readonly #context: PluginContext
  readonly #side: Side
  readonly #insertions: readonly Insertion[]
  readonly #staticValue: string | null
  readonly #read: ReturnType<typeof fieldReader>
  readonly #schemaOf = cacheByIdentity((schema: Schema) =>
    structLike(schema, [...schema.fields, ...this.#insertions]),
  )

  constructor(config: Config, side: Side, context: PluginContext) {
    this.#context = context
    this.#side = side
    this.sharesNoValue = side.name === 'value'
    this.#insertions = KINDS.flatMap((kind) => {
      const text = config.nullableString(`${kind}.field`)
      return text === null ? [] : insertionOf(kind, text)
    })
    if (this.#insertions.length === 0) throw new ConfigError('No field insertion configured')
    this.#staticValue = config.nullableString('static.value')
    const fixed = this.#insertions.find(({ kind }) => kind === 'static')
    if (fixed !== undefined && this.#staticValue === null) {
      throw new ConfigError(
        `Invalid value null for configuration static.value: No value specified for static field: ${fixed.name}`,
      )
    }
    this.#read = fieldReader(config.boolean('replace.null.with.default'))
  }

  apply<R extends ConnectRecord>(record: R, ownsValue = false): R {
    const { schema, value } = this.#side.of(record)
    if (value === null) return record
    if (schema === null) {
      const source = requireMap(value, PURPOSE)
      const map = editableMap(source, ownsValue, this.#context)
      for (const { kind, name, schema: type } of this.#insertions) {
        const inserted = this.#valueOf(kind, record)
        if (inserted !== null) map.set(name, inserted)
        if (inserted !== null) setFloatHint(map, name, kind === 'partition' ? type : null)
      }
      sortLikeHashMap(map, this.#context, capacityOfCopy(source))
      return this.#side.replace(record, null, map)
    }
    const struct = requireStruct(value, schema, PURPOSE)
    const result = new Struct(this.#schemaOf(schema))
    for (const { name } of struct.schema.fields) result.put(name, this.#read(struct, name))
    for (const { kind, name } of this.#insertions) {
      const inserted = this.#valueOf(kind, record)
      if (inserted === null) continue
      result.put(name, kind === 'timestamp' ? new Instant(inserted as number | bigint) : inserted)
    }
    return this.#side.replace(record, result.schema, result)
  }

  #valueOf(kind: Insertion['kind'], record: ConnectRecord): Value {
    switch (kind) {
      case 'topic':
        return record.topic
      case 'partition':
        return record.kafkaPartition
      case 'offset':
        return sinkRecord(record).offset
      case 'timestamp':
        return record.timestampMs === null ? null : exactInteger(record.timestampMs)
      case 'static':
        return this.#staticValue
    }
  }
}

/** `name!` is a required field, `name?` and `name` an optional one. */
function insertionOf(kind: Insertion['kind'], text: string): Insertion {
  const optional = !text.endsWith('!')
  const name = /[!?]$/.test(text) ? text.slice(0, -1) : text
  if (kind === 'timestamp') return { kind, name, schema: timestampSchema({ optional }) }
  const type = { topic: 'STRING', partition: 'INT32', offset: 'INT64', static: 'STRING' } as const
  return { kind, name, schema: optional ? optionalSchema(type[kind]) : new Schema(type[kind]) }
}

function sinkRecord(record: ConnectRecord): SinkRecord {
  if ('offset' in record) return record as SinkRecord
  throw new DataError(
    `Only SinkRecord supported for [${PURPOSE}], found: org.apache.kafka.connect.source.SourceRecord`,
  )
}

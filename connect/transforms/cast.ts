import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { exceedsFloat, reportLoss } from '../../src/base/data-loss.ts'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { ConfigValue } from '../../src/base/config-value.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { parseInteger } from '../../src/base/int64.ts'
import type { ConnectRecord, PluginContext, Transform } from '../api/plugin-types.ts'
import { formatConnectDate } from '../../src/base/dates/calendar.ts'
import { getFloatHint, setFloatHint } from '../api/data/float-hints.ts'
import { capacityOfCopy, sortLikeHashMap } from '../api/data/map-order.ts'
import { isIntegral, javaClassText, inferSchemaType } from '../api/data/java-class.ts'
import { narrowInteger, nearestFloat, parseFloating } from '../api/data/java-number.ts'
import { javaText } from '../api/data/java-text.ts'
import { Decimal, exactMsOf, Instant, logicalTypeOf } from '../api/data/logical.ts'
import {
  FLOAT32_SCHEMA,
  FLOAT64_SCHEMA,
  INT16_SCHEMA,
  INT32_SCHEMA,
  INT8_SCHEMA,
  Schema,
  type SchemaType,
} from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import type { Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import { editableMap, fieldReader, requireMap, requireStruct } from './requirements.ts'
import { structLike } from './schema-changes.ts'
import { keyValuePlugins, type Side } from './side.ts'
import { REPLACE_NULL } from './transform-settings.ts'
import { toAsciiDigits } from '../../src/base/numbers.ts'
import { warnOnce } from '../api/differences.ts'

const PURPOSE = 'cast types'
const OUTPUTS = [
  'INT8',
  'INT16',
  'INT32',
  'INT64',
  'FLOAT32',
  'FLOAT64',
  'BOOLEAN',
  'STRING',
] as const
const INPUTS: readonly SchemaType[] = [...OUTPUTS, 'BYTES']
const ALL_TYPES: ReadonlySet<string> = new Set([...INPUTS, 'ARRAY', 'MAP', 'STRUCT'])
const BITS = { INT8: 8, INT16: 16, INT32: 32, INT64: 64 } as const
const LIMITS = { INT8: 2 ** 7, INT16: 2 ** 15, INT32: 2 ** 31, INT64: 2 ** 63 } as const
const NUMBER_HINTS: Readonly<Partial<Record<Target, Schema>>> = {
  INT8: INT8_SCHEMA,
  INT16: INT16_SCHEMA,
  INT32: INT32_SCHEMA,
  FLOAT32: FLOAT32_SCHEMA,
  FLOAT64: FLOAT64_SCHEMA,
}

type Target = (typeof OUTPUTS)[number]

/** `Cast`: changes the type of the entire key or value, or of selected fields. */
export const castPlugins = keyValuePlugins(
  'Cast',
  new ConfigDef([
    setting('spec', 'list', undefined, {
      importance: 'high',
      documentation:
        'A list of `field:type` pairs, or a single type for the entire key or value. The types are int8, int16, int32, int64, float32, float64, boolean and string. Bytes can only be cast to string.',
      check: validateSpec,
    }),
    REPLACE_NULL,
  ]),
  (config, side, context) => new Cast(config, side, context),
)

class Cast implements Transform {
  readonly sharesNoValue: boolean
  readonly #context: PluginContext
  readonly #side: Side
  readonly #read: ReturnType<typeof fieldReader>
  readonly #valueTarget: Target | null
  readonly #fields: ReadonlyMap<string, Target>
  readonly #schemaOf = cacheByIdentity((schema: Schema) => this.#updateSchema(schema))

  constructor(config: Config, side: Side, context: PluginContext) {
    this.#context = context
    this.#side = side
    this.sharesNoValue = side.name === 'value'
    this.#read = fieldReader(config.boolean('replace.null.with.default'))
    const { valueTarget, fields } = parseSpec(config.list('spec'))
    this.#valueTarget = valueTarget
    this.#fields = sortLikeHashMap(new Map(fields), context)
  }

  apply<R extends ConnectRecord>(record: R, ownsValue = false): R {
    const { schema, value } = this.#side.of(record)
    if (value === null) return record
    if (this.#valueTarget !== null) {
      if (schema !== null && logicalTypeOf(schema)?.isInstance(schema, value) === false) {
        warnOnce(
          this.#context,
          'Cast may fail in Apache Kafka if a value does not match its logical type',
        )
      }
      const changed = schema === null ? null : this.#schemaOf(schema)
      const from = schema ?? getFloatHint(record, this.#side.name)
      const result = this.#side.replace(record, changed, cast(from, value, this.#valueTarget))
      if (schema === null)
        setFloatHint(result, this.#side.name, NUMBER_HINTS[this.#valueTarget] ?? null)
      return result
    }
    if (schema === null) {
      const source = requireMap(value, PURPOSE)
      const map = editableMap(source, ownsValue, this.#context)
      for (const [name, target] of this.#fields) {
        map.set(name, cast(getFloatHint(source, name), source.get(name) ?? null, target))
        setFloatHint(map, name, NUMBER_HINTS[target] ?? null)
      }
      sortLikeHashMap(map, this.#context, capacityOfCopy(source))
      return this.#side.replace(record, null, map)
    }
    const changed = this.#schemaOf(schema)
    const struct = requireStruct(value, schema, PURPOSE)
    const result = new Struct(changed)
    for (const field of struct.schema.fields) {
      const item = this.#read(struct, field.name)
      const target = this.#fields.get(field.name)
      result.put(field.name, target === undefined ? item : cast(field.schema, item, target))
    }
    return this.#side.replace(record, changed, result)
  }

  /** A cast field loses its schema name. A cast key or value keeps it, even for a logical type. */
  #updateSchema(schema: Schema): Schema {
    const { isOptional, defaultValue } = schema
    if (
      defaultValue !== null &&
      (defaultValue instanceof Struct || logicalTypeOf(schema) !== null)
    ) {
      warnOnce(
        this.#context,
        'Cast fails in Apache Kafka if a struct or a bare logical type has a default',
      )
    }
    if (this.#valueTarget !== null) {
      const { name, version, doc, parameters } = schema
      return new Schema(this.#valueTarget, {
        ...{ name, version, doc, parameters, optional: isOptional },
        defaultValue: cast(schema, defaultValue, this.#valueTarget),
      })
    }
    const fields = schema.fields.map((field) => {
      const target = this.#fields.get(field.name)
      if (target === undefined) return field
      const options = {
        optional: field.schema.isOptional,
        defaultValue: cast(field.schema, field.schema.defaultValue, target),
      }
      return { name: field.name, schema: new Schema(target, options) }
    })
    return structLike(schema, fields).with({ optional: isOptional, defaultValue })
  }
}

interface Spec {
  readonly valueTarget: Target | null
  readonly fields: ReadonlyMap<string, Target>
}

function validateSpec(value: ConfigValue): string | null {
  try {
    parseSpec(Array.isArray(value) ? value : [])
    return null
  } catch (error) {
    return messageOf(error)
  }
}

function parseSpec(entries: readonly string[]): Spec {
  if (entries.length === 0) throw new ConfigError('Must specify at least one field to cast.')
  const fields = new Map<string, Target>()
  let valueTarget: Target | null = null
  for (const entry of entries) {
    // Java's String.split drops trailing empty strings.
    const parts = entry.replace(/(?<!:):+$/, '').split(':')
    if (parts.length > 2) {
      const list = `[${entries.join(', ')}]`
      throw new ConfigError(
        `Invalid value ${list} for configuration renames: Invalid rename mapping: ${entry}`,
      )
    }
    const [name = '', type] = parts
    if (type === undefined) valueTarget = targetOf(name.trim())
    else fields.set(name.trim(), targetOf(type.trim()))
  }
  if (valueTarget !== null && entries.length > 1) {
    throw new ConfigError(
      'Cast transformations that specify a type to cast the entire value to may only specify a single cast in their spec',
    )
  }
  return { valueTarget, fields }
}

function targetOf(text: string): Target {
  const type = text.toUpperCase()
  const known = OUTPUTS.find((each) => each === type)
  if (known !== undefined) return known
  if (ALL_TYPES.has(type)) {
    throw new ConfigError(
      `Cast transformation does not support casting to ${type}; supported types are [${OUTPUTS.join(', ')}]`,
    )
  }
  throw new ConfigError(
    `Invalid value java.lang.IllegalArgumentException: No enum constant org.apache.kafka.connect.data.Schema.Type.${type} ` +
      `for configuration Invalid type found in casting spec: ${text}`,
  )
}

function cast(schema: Schema | null, value: Value, target: Target): Value {
  if (value === null) return null
  const type = schema === null ? inferSchemaType(value) : schema.type
  if (type === null) {
    throw new DataError(
      `Cast transformation was passed a value of type ${javaClassText(value, schema)} which is not supported by Connect's data API`,
    )
  }
  if (!INPUTS.includes(type)) {
    throw new DataError(
      `Cast transformation does not support casting from ${type}; supported types are [${INPUTS.join(', ')}]`,
    )
  }
  if (target === 'STRING') return textOf(value, schema)
  const isDate = schema !== null && value instanceof Instant
  const plain = isDate ? (logicalTypeOf(schema)?.toBase(schema, value) ?? value) : value
  const result = numberOf(plain, schema, target)
  if (isOutOfRange(plain, target))
    reportLoss(`a number was out of range for ${target.toLowerCase()}`)
  return result
}

/** A cast is expected to drop precision, but not to overflow. */
function isOutOfRange(value: Value, target: Exclude<Target, 'STRING'>): boolean {
  if (target === 'BOOLEAN' || target === 'FLOAT64') return false
  if (target === 'FLOAT32') return exceedsFloat(toDouble(value))
  if (typeof value === 'string') return false
  const integer = typeof value === 'bigint' ? value : Math.trunc(toDouble(value))
  const limit = LIMITS[target]
  return !(integer >= -limit && integer < limit)
}

function toDouble(value: Value): number {
  return Number(value instanceof Decimal ? `${value.unscaled}e${-value.scale}` : value)
}

function textOf(value: NonNullable<Value>, schema: Schema | null): string {
  if (value instanceof Instant) return formatConnectDate(exactMsOf(value))
  return Buffer.isBuffer(value) ? value.toString('base64') : javaText(value, schema)
}

function numberOf(
  value: Value,
  schema: Schema | null,
  target: Exclude<Target, 'STRING'>,
): number | bigint | boolean {
  if (target === 'BOOLEAN') return booleanOf(value, schema)
  if (typeof value === 'boolean') return value ? 1 : 0
  const isFloat = target === 'FLOAT32' || target === 'FLOAT64'
  if (typeof value === 'string') {
    const parsed = isFloat ? parseFloating(value) : parseInteger(toAsciiDigits(value), BITS[target])
    if (parsed === null) {
      throw new DataError(`Value (${value}) was out of range for requested data type`)
    }
    return target === 'FLOAT32' ? nearestFloat(Number(parsed), value) : parsed
  }
  if (typeof value !== 'number' && typeof value !== 'bigint' && !(value instanceof Decimal)) {
    throw new DataError(`Unexpected type in Cast transformation: ${javaClassText(value, schema)}`)
  }
  if (!isFloat) return narrowInteger(value, isFloatValue(value, schema), BITS[target])
  const number = toDouble(value)
  if (target === 'FLOAT64') return number
  return typeof value === 'number' ? Math.fround(number) : nearestFloat(number, javaText(value))
}

function booleanOf(value: Value, schema: Schema | null): boolean {
  if (typeof value === 'boolean') return value
  if (typeof value === 'string') return value.toLowerCase() === 'true'
  if (typeof value !== 'number' && typeof value !== 'bigint' && !(value instanceof Decimal)) {
    throw new DataError(`Unexpected type in Cast transformation: ${javaClassText(value, schema)}`)
  }
  return Number(narrowInteger(value, isFloatValue(value, schema), 64)) !== 0
}

function isFloatValue(value: number | bigint | Decimal, schema: Schema | null): boolean {
  if (value instanceof Decimal) return false
  if (schema !== null) return schema.type === 'FLOAT32' || schema.type === 'FLOAT64'
  return !isIntegral(value)
}

import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { reportLoss } from '../../src/base/data-loss.ts'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { isInt64, toBigInt64 } from '../../src/base/int64.ts'
import { plainInteger } from '../../src/base/numbers.ts'
import type { ConnectRecord, PluginContext, Transform } from '../api/plugin-types.ts'
import { splitDays } from '../../src/base/dates/calendar.ts'
import type { DatePattern } from '../../src/base/dates/date-pattern.ts'
import { isIntegral, javaClassText, schemaText } from '../api/data/java-class.ts'
import { capacityOfCopy, sortLikeHashMap } from '../api/data/map-order.ts'
import {
  DATE_NAME,
  dateSchema,
  exactMsOf,
  Instant,
  TIME_NAME,
  timeSchema,
  TIMESTAMP_NAME,
  timestampSchema,
} from '../api/data/logical.ts'
import { optionalSchema, Schema } from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import type { Value } from '../api/data/value.ts'
import { ConnectError, DataError } from '../api/errors.ts'
import { editableMap, fieldReader, requireMap, requireStruct } from './requirements.ts'
import { structLike } from './schema-changes.ts'
import { keyValuePlugins, type Side } from './side.ts'
import { compileDatePattern, REPLACE_NULL } from './transform-settings.ts'
import { getNumberHint } from '../api/data/float-hints.ts'
import { warnOfJulianDate } from '../api/data/java-text.ts'
import { rejectDifference, warnOnce } from '../api/differences.ts'

const PURPOSE = 'converting timestamp formats'
const NANOS_PER_UNIT: Readonly<Record<string, bigint>> = {
  seconds: 1_000_000_000n,
  milliseconds: 1_000_000n,
  microseconds: 1000n,
  nanoseconds: 1n,
}
const NANOS_PER_MS = 1_000_000n

type TimestampType = 'string' | 'unix' | 'Date' | 'Time' | 'Timestamp'

/** `TimestampConverter`: converts between strings, Unix time, Date, Time and Timestamp. */
export const timestampConverterPlugins = keyValuePlugins(
  'TimestampConverter',
  new ConfigDef([
    setting('field', 'string', '', {
      importance: 'high',
      documentation: 'The timestamp field. If empty, the entire key or value is converted.',
    }),
    setting('target.type', 'string', undefined, {
      importance: 'high',
      valid: '[string, unix, Date, Time, Timestamp]',
      documentation: 'The target representation: string, unix, Date, Time or Timestamp.',
    }),
    setting('format', 'string', '', {
      documentation: 'The SimpleDateFormat pattern for parsing and formatting string timestamps.',
    }),
    setting('unix.precision', 'string', 'milliseconds', {
      importance: 'low',
      valid: '[nanoseconds, microseconds, milliseconds, seconds]',
      documentation:
        'The unit for reading and writing Unix timestamps. Sub-millisecond precision is lost.',
    }),
    REPLACE_NULL,
  ]),
  (config, side, context) => new TimestampConverter(config, side, context),
)

class TimestampConverter implements Transform {
  readonly sharesNoValue: boolean
  readonly #context: PluginContext
  readonly #side: Side
  readonly #field: string
  readonly #target: TimestampType
  readonly #patternText: string
  readonly #pattern: DatePattern | null
  readonly #nanosPerUnit: bigint
  readonly #read: ReturnType<typeof fieldReader>
  readonly #schemaOf = cacheByIdentity((schema: Schema) => this.#updateSchema(schema))

  constructor(config: Config, side: Side, context: PluginContext) {
    this.#context = context
    this.#side = side
    this.sharesNoValue = side.name === 'value'
    this.#field = config.string('field')
    this.#target = config.string('target.type') as TimestampType
    this.#patternText = config.string('format')
    this.#pattern = patternOf(this.#patternText, this.#target, context)
    this.#nanosPerUnit = NANOS_PER_UNIT[config.string('unix.precision')] ?? NANOS_PER_MS
    this.#read = fieldReader(config.boolean('replace.null.with.default'))
  }

  apply<R extends ConnectRecord>(record: R, ownsValue = false): R {
    const { schema, value } = this.#side.of(record)
    if (schema === null) return this.#applySchemaless(record, value, ownsValue)
    if (this.#field === '') {
      const converted = this.#convert(value, typeFromSchema(schema))
      return this.#side.replace(record, targetSchema(this.#target, schema.isOptional), converted)
    }
    const struct = value === null ? null : requireStruct(value, schema, PURPOSE)
    const changed = this.#schemaOf(schema)
    const result = struct === null ? null : this.#converted(struct, changed)
    return this.#side.replace(record, changed, result)
  }

  #applySchemaless<R extends ConnectRecord>(record: R, value: Value, ownsValue: boolean): R {
    if (value === null) return record
    if (this.#field === '') {
      const converted = this.#convertSchemaless(value, getNumberHint(record, this.#side.name))
      return this.#side.replace(record, null, converted)
    }
    const source = requireMap(value, PURPOSE)
    const item = source.get(this.#field) ?? null
    const converted = this.#convertSchemaless(item, getNumberHint(source, this.#field))
    const map = editableMap(source, ownsValue, this.#context).set(this.#field, converted)
    sortLikeHashMap(map, this.#context, capacityOfCopy(source))
    return this.#side.replace(record, null, map)
  }

  #convertSchemaless(value: Value, hint: Schema | null): Value {
    if (value === null) return null
    const type = inferType(value)
    if (hint !== null && hint.type !== 'INT64') {
      rejectDifference(
        this.#context,
        'A schemaless Unix time that is not an int64 fails in Apache Kafka',
      )
    }
    return this.#convert(value, type)
  }

  #updateSchema(schema: Schema): Schema {
    const fields = schema.fields.map((field) =>
      field.name === this.#field
        ? { name: field.name, schema: targetSchema(this.#target, field.schema.isOptional) }
        : field,
    )
    const changed = structLike(schema, fields).with({ optional: schema.isOptional })
    const { defaultValue } = schema
    return defaultValue instanceof Struct
      ? changed.with({ defaultValue: this.#converted(defaultValue, changed) })
      : changed
  }

  #converted(struct: Struct, changed: Schema): Struct {
    const result = new Struct(changed)
    for (const field of struct.schema.fields) {
      const item = this.#read(struct, field.name)
      const isTarget = field.name === this.#field
      result.put(field.name, isTarget ? this.#convert(item, typeFromSchema(field.schema)) : item)
    }
    return result
  }

  #convert(value: Value, type: TimestampType): Value {
    if (value === null) return null
    const epochMs = this.#epochMsOf(value, type)
    switch (this.#target) {
      case 'string':
        warnOfJulianDate(epochMs, this.#context)
        return this.#pattern?.format(epochMs) ?? null
      case 'unix':
        return convertUnit(epochMs, NANOS_PER_MS, this.#nanosPerUnit)
      case 'Date':
        // Midnight before the smallest int64 wraps around.
        return new Instant(BigInt.asIntN(64, BigInt(epochMs) - BigInt(splitDays(epochMs)[1])))
      case 'Time':
        return new Instant(splitDays(epochMs)[1])
      case 'Timestamp':
        return new Instant(epochMs)
    }
  }

  #epochMsOf(value: NonNullable<Value>, type: TimestampType): number | bigint {
    if (inferType(value) !== (type === 'Date' || type === 'Time' ? 'Timestamp' : type)) {
      rejectDifference(this.#context, 'A time that does not match its schema fails in Apache Kafka')
    }
    if (value instanceof Instant) return exactMsOf(value)
    if (typeof value === 'string') {
      if (this.#pattern === null) {
        throw new DataError(
          `Could not parse timestamp: value (${value}), because format is not set`,
        )
      }
      const parsed = this.#pattern.parse(value, (message) => warnOnce(this.#context, message))
      if (parsed !== null) {
        warnOfJulianDate(parsed, this.#context)
        return parsed
      }
      throw new DataError(
        `Could not parse timestamp: value (${value}) does not match pattern (${this.#patternText})`,
      )
    }
    if (type === 'unix' && (typeof value === 'number' || typeof value === 'bigint')) {
      return convertUnit(value, this.#nanosPerUnit, NANOS_PER_MS)
    }
    throw new DataError(`Expected a timestamp, but found a ${javaClassText(value, null)}`)
  }
}

/** Saturates at the int64 limits, as Java's TimeUnit does. */
function convertUnit(time: number | bigint, fromNanos: bigint, toNanos: bigint): number | bigint {
  const converted = (BigInt(time) * fromNanos) / toNanos
  if (isInt64(converted)) return plainInteger(converted)
  reportLoss('a time was out of range for int64')
  return toBigInt64(time > 0 ? Infinity : -Infinity)
}

function patternOf(
  text: string,
  target: TimestampType,
  context: PluginContext,
): DatePattern | null {
  if (text === '') {
    if (target !== 'string') return null
    throw new ConfigError(
      'TimestampConverter requires format option to be specified when using string timestamps',
    )
  }
  try {
    return compileDatePattern(text, context)
  } catch (error) {
    if (error instanceof ConnectError) throw error
    throw new ConfigError(
      `Invalid value java.lang.IllegalArgumentException: ${messageOf(error)} for configuration ` +
        `TimestampConverter requires a SimpleDateFormat-compatible pattern for string timestamps: ${text}`,
    )
  }
}

function targetSchema(target: TimestampType, optional: boolean): Schema {
  switch (target) {
    case 'string':
      return optional ? optionalSchema('STRING') : new Schema('STRING')
    case 'unix':
      return optional ? optionalSchema('INT64') : new Schema('INT64')
    case 'Date':
      return dateSchema({ optional })
    case 'Time':
      return timeSchema({ optional })
    case 'Timestamp':
      return timestampSchema({ optional })
  }
}

function typeFromSchema(schema: Schema): TimestampType {
  if (schema.name === TIMESTAMP_NAME) return 'Timestamp'
  if (schema.name === DATE_NAME) return 'Date'
  if (schema.name === TIME_NAME) return 'Time'
  if (schema.type === 'STRING') return 'string'
  if (schema.type === 'INT64') return 'unix'
  throw new ConnectError(
    `Schema ${schemaText(schema)} does not correspond to a known timestamp type format`,
  )
}

function inferType(value: NonNullable<Value>): TimestampType {
  if (value instanceof Instant) return 'Timestamp'
  if (typeof value === 'string') return 'string'
  const isNumber = typeof value === 'number' || typeof value === 'bigint'
  if (isNumber && isIntegral(value)) return 'unix'
  throw new DataError(
    `TimestampConverter does not support ${javaClassText(value, null)} objects as timestamps`,
  )
}

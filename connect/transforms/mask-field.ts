import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { ConnectRecord, PluginContext, Transform } from '../api/plugin-types.ts'
import { getNumberHint, setFloatHint } from '../api/data/float-hints.ts'
import { capacityOfCopy, sortLikeHashMap } from '../api/data/map-order.ts'
import { isIntegral, javaClassOf, javaClassText } from '../api/data/java-class.ts'
import { narrowInteger, warnOfLongExponent } from '../api/data/java-number.ts'
import { Decimal, Instant } from '../api/data/logical.ts'
import { FLOAT64_SCHEMA, type Schema } from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import { isList, isMap, type Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import { editableMap, fieldReader, requireMap, requireStruct } from './requirements.ts'
import { keyValuePlugins, type Side } from './side.ts'
import { nonEmpty, readNames, REPLACE_NULL } from './transform-settings.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import { toAsciiDigits } from '../../src/base/numbers.ts'
import { decimalText } from '../api/data/java-text.ts'

const PURPOSE = 'mask fields'
const INTEGER_BITS: Readonly<Record<string, 8 | 16 | 32 | 64>> = {
  'java.lang.Byte': 8,
  'java.lang.Short': 16,
  'java.lang.Integer': 32,
  'java.lang.Long': 64,
}

/** `MaskField`: replaces fields with the empty value of their type, or with a fixed value. */
export const maskFieldPlugins = keyValuePlugins(
  'MaskField',
  new ConfigDef([
    nonEmpty(
      setting('fields', 'list', undefined, {
        importance: 'high',
        documentation: 'The fields to mask.',
      }),
    ),
    setting('replacement', 'string', null, {
      importance: 'low',
      valid: 'non-empty string',
      documentation:
        'The replacement for masked numbers and strings, instead of 0 or an empty string.',
    }),
    REPLACE_NULL,
  ]),
  (config, side, context) => new MaskField(config, side, context),
)

class MaskField implements Transform {
  readonly sharesNoValue: boolean
  readonly #context: PluginContext
  readonly #side: Side
  readonly #fields: ReadonlySet<string>
  readonly #replacement: string | null
  readonly #read: ReturnType<typeof fieldReader>

  constructor(config: Config, side: Side, context: PluginContext) {
    this.#context = context
    this.#side = side
    this.sharesNoValue = side.name === 'value'
    const names = readNames(config, 'fields', context)
    // Kafka adds missing fields in the order of a HashSet.
    this.#fields = context.strict === true ? new Set(namesInHashOrder([...names])) : names
    this.#replacement = config.nullableString('replacement')
    warnOfLongExponent(this.#replacement ?? '', context)
    this.#read = fieldReader(config.boolean('replace.null.with.default'))
  }

  /** Unlike most transforms, this one fails on a null value, as it does in Kafka. */
  apply<R extends ConnectRecord>(record: R, ownsValue = false): R {
    const { schema, value } = this.#side.of(record)
    if (schema === null) {
      const source = requireMap(value, PURPOSE)
      const map = editableMap(source, ownsValue, this.#context)
      for (const name of this.#fields) {
        const item = source.get(name) ?? null
        const isFloat = typeof item === 'number' && !isIntegral(item)
        const hint = getNumberHint(source, name) ?? (isFloat ? FLOAT64_SCHEMA : null)
        map.set(name, this.#masked(item, hint))
        if (hint !== null) setFloatHint(map, name, hint)
      }
      sortLikeHashMap(map, this.#context, capacityOfCopy(source))
      return this.#side.replace(record, null, map)
    }
    const struct = requireStruct(value, schema, PURPOSE)
    const result = new Struct(struct.schema)
    for (const field of struct.schema.fields) {
      const item = this.#read(struct, field.name)
      const isMasked = this.#fields.has(field.name)
      result.put(field.name, isMasked ? this.#masked(item, field.schema) : item)
    }
    return this.#side.replace(record, schema, result)
  }

  #masked(value: Value, schema: Schema | null): Value {
    if (value === null) return null
    return this.#replacement === null
      ? emptyValue(value, schema)
      : replacementValue(value, schema, this.#replacement)
  }
}

function emptyValue(value: NonNullable<Value>, schema: Schema | null): Value {
  if (typeof value === 'string') return ''
  if (typeof value === 'boolean') return false
  if (typeof value === 'number' || typeof value === 'bigint') return 0
  if (value instanceof Decimal) return new Decimal(0n, 0)
  if (value instanceof Instant) return new Instant(0)
  if (isMap(value)) return new Map()
  if (isList(value)) return []
  throw new DataError(`Cannot mask value of type: ${javaClassText(value, schema)}`)
}

/** Narrows the replacement to the field's numeric type, as Kafka's Values class does. */
function replacementValue(value: NonNullable<Value>, schema: Schema | null, text: string): Value {
  if (typeof value === 'string') return text
  const className = javaClassOf(value, schema)
  const isNumber = typeof value === 'number' || typeof value === 'bigint'
  if (!isNumber && !(value instanceof Decimal)) {
    throw new DataError(`Cannot mask value of type class ${className} with custom replacement.`)
  }
  if (value instanceof Decimal) return decimalOf(text, 'number')
  const decimal = decimalOf(text, 'a number')
  const bits = INTEGER_BITS[className]
  if (bits !== undefined) return narrowInteger(decimal, false, bits)
  const number = Number(decimalText(decimal))
  return className === 'java.lang.Float' ? Math.fround(number) : number
}

function decimalOf(text: string, noun: string): Decimal {
  try {
    return Decimal.parse(toAsciiDigits(text))
  } catch {
    throw new DataError(`Unable to convert ${text} (class java.lang.String) to ${noun}`)
  }
}

import { getFloatHint } from '../../../api/data/float-hints.ts'
import { decimalText, javaText } from '../../../api/data/java-text.ts'
import { Decimal, exactMsOf, Instant } from '../../../api/data/logical.ts'
import type { Schema } from '../../../api/data/schema.ts'
import { Struct } from '../../../api/data/struct.ts'
import { isList, isMap, type Value } from '../../../api/data/value.ts'
import { DataError } from '../../../api/errors.ts'
import { JsonWriter, quoted } from '../../../converters/json-writer.ts'
import { setBounded } from '../../../../src/base/bounded-map.ts'
import { createDelimitedFormat, type DelimitedFormat } from './delimited-file.ts'
import type { FormatOptions } from './format-settings.ts'

const MAX_CACHED_KEYS = 1000
const MAX_CACHED_LENGTH = 100
/** Schemaless records repeat their keys. */
const PREFIXES = new Map<Value, string>()

/** One JSON value per line. */
export function createJsonFormat({ decimalFormat, gzipLevel }: FormatOptions): DelimitedFormat {
  const hasNumericDecimals = decimalFormat === 'NUMERIC'
  const writer = new JsonWriter({ hasNumericDecimals, replacesNull: true })
  return createDelimitedFormat('.json', '\n', gzipLevel, (schema, value) =>
    toJson(writer, schema, value),
  )
}

/**
 * The original passes only structs to JsonConverter. Jackson writes all other values, so a map is
 * always an object, a decimal a number, and a date the milliseconds since the epoch.
 */
function toJson(writer: JsonWriter, schema: Schema | null, value: Value): string {
  if (value === null) return 'null'
  if (typeof value !== 'object') return writer.value(schema, value)
  if (isMap(value)) {
    const itemSchema = schema?.type === 'MAP' ? schema.valueSchema : null
    let members = ''
    for (const [key, item] of value) {
      if (key === null) throw new DataError('A map with a null key cannot be written as JSON')
      const hint = typeof item === 'number' ? getFloatHint(value, key) : null
      const text = prefixOf(key) + toJson(writer, itemSchema ?? hint, item)
      members = members === '' ? text : `${members},${text}`
    }
    return `{${members}}`
  }
  if (isList(value)) {
    const itemSchema = schema?.type === 'ARRAY' ? schema.valueSchema : null
    const items = value.map((item, at) =>
      toJson(writer, itemSchema ?? getFloatHint(value, at), item),
    )
    return `[${items.join(',')}]`
  }
  if (value instanceof Struct) return writer.value(schema ?? value.schema, value)
  if (value instanceof Instant) return String(exactMsOf(value))
  return value instanceof Decimal ? decimalText(value) : writer.value(null, value)
}

function prefixOf(key: NonNullable<Value>): string {
  let prefix = PREFIXES.get(key)
  if (prefix !== undefined) return prefix
  prefix = `${quoted(Buffer.isBuffer(key) ? key.toString('base64') : javaText(key))}:`
  const isCached = typeof key === 'string' && key.length <= MAX_CACHED_LENGTH
  return isCached ? setBounded(PREFIXES, key, prefix, MAX_CACHED_KEYS) : prefix
}

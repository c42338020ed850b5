import {
  Decimal,
  decimalText,
  exactMsOf,
  getFloatHint,
  Instant,
  isList,
  isMap,
  javaText,
  Struct,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { JsonOutput, JsonWriter } from '../../../connect/converters/index.ts'
import { UnreportedError } from '../unreported-error.ts'
import { createDelimitedFormat, type DelimitedFormat } from './delimited-file.ts'
import type { FormatOptions } from './format-settings.ts'

export function createJsonFormat({ decimalFormat, gzipLevel }: FormatOptions): DelimitedFormat {
  const hasNumericDecimals = decimalFormat === 'NUMERIC'
  const encoder = new LineEncoder(new JsonWriter({ hasNumericDecimals, replacesNull: true }))
  return createDelimitedFormat('.json', '\n', gzipLevel, (schema, value, floatHint = null) =>
    encoder.encode(schema ?? floatHint, value),
  )
}

/**
 * The Java connector passes only structs to JsonConverter. Jackson writes all other values, so a map is
 * always an object, a decimal a number, and a date the milliseconds since the epoch.
 */
class LineEncoder {
  readonly #writer: JsonWriter
  readonly #output = new JsonOutput()

  constructor(writer: JsonWriter) {
    this.#writer = writer
  }

  encode(schema: Schema | null, value: Value): Buffer | string {
    if (value instanceof Struct) return this.#writer.bytes(schema ?? value.schema, value)
    if (!isMap(value) && !isList(value)) return this.#textOf(schema, value)

    this.#output.begin()
    this.#write(schema, value)
    return this.#output.finish()
  }

  #write(schema: Schema | null, value: Value): void {
    const output = this.#output
    if (typeof value === 'string' && schema === null) output.writeString(value)
    else if (typeof value === 'number') this.#writeNumber(schema, value)
    else if (isMap(value)) this.#writeMap(schema?.type === 'MAP' ? schema : null, value)
    else if (isList(value)) this.#writeList(schema?.type === 'ARRAY' ? schema : null, value)
    else if (value === null || typeof value === 'boolean') output.writeAscii(String(value))
    else output.writeJson(this.#textOf(schema, value))
  }

  #writeNumber(schema: Schema | null, value: number): void {
    if (schema === null && Number.isSafeInteger(value)) return this.#output.writeInteger(value)

    const isDouble = schema === null || schema.type === 'FLOAT64'
    if (isDouble && this.#output.tryWriteDouble(value)) return
    this.#output.writeAscii(this.#writer.value(schema, value))
  }

  #writeMap(schema: Schema | null, map: ReadonlyMap<Value, Value>): void {
    const output = this.#output
    let isFirst = true
    output.writeCharacter('{')
    for (const [key, item] of map) {
      if (!isFirst) output.writeCharacter(',')
      isFirst = false
      output.writeString(typeof key === 'string' ? key : keyText(schema?.keySchema ?? null, key))
      output.writeCharacter(':')

      const hint = typeof item === 'number' ? getFloatHint(map, key) : null
      this.#write(schema?.valueSchema ?? hint, item)
    }
    output.writeCharacter('}')
  }

  #writeList(schema: Schema | null, items: readonly Value[]): void {
    this.#output.writeCharacter('[')
    for (const [index, item] of items.entries()) {
      if (index > 0) this.#output.writeCharacter(',')
      this.#write(schema?.valueSchema ?? getFloatHint(items, index), item)
    }
    this.#output.writeCharacter(']')
  }

  #textOf(schema: Schema | null, value: Value): string {
    if (typeof value !== 'object') return this.#writer.value(schema, value)
    if (value instanceof Struct) return this.#writer.value(schema ?? value.schema, value)
    if (value instanceof Instant) return String(exactMsOf(value))
    return value instanceof Decimal ? decimalText(value) : this.#writer.value(null, value)
  }
}

function keyText(schema: Schema | null, key: Value): string {
  if (key === null) throw new UnreportedError('A map with a null key cannot be written as JSON')
  if (Buffer.isBuffer(key)) return key.toString('base64')

  // The result is null for a time outside the range of a Date.
  const isoTime: string | null = key instanceof Instant ? new Date(key.epochMs).toJSON() : null
  return isoTime?.replace('Z', '+00:00') ?? javaText(key, schema)
}

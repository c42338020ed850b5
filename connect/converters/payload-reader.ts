// The fast path of JsonConverter with schemas. It reads a payload whose fields are in the order of
// its schema, as JsonConverter writes them, straight into Connect data.
import { attempt } from '../../src/base/attempt.ts'
import { logicalTypeOf } from '../api/data/logical.ts'
import type { Schema } from '../api/data/schema.ts'
import { hasBaseType, structOf, validateValue } from '../api/data/struct.ts'
import type { Value } from '../api/data/value.ts'
import {
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COMMA,
  JsonScanner,
  OPEN_BRACE,
  OPEN_BRACKET,
} from './json-scanner.ts'
import { jsonToValue } from './json-value-reader.ts'

/** A shorter payload cannot exceed Jackson's limit on the length of a name. */
const MAX_BYTES = 50_000

/** Returns undefined unless the general path would give the same value, and report nothing. */
type Read = (scanner: JsonScanner) => Value | undefined

export class PayloadReader {
  readonly #read: Read

  constructor(schema: Schema, replacesNull: boolean) {
    this.#read = compile(schema, replacesNull)
  }

  /** Reads from `start` to the envelope's closing brace. Returns undefined for the general path. */
  read(bytes: Buffer, start: number): Value | undefined {
    if (bytes.length - start > MAX_BYTES) return undefined
    const text = bytes.toString(undefined, start)
    if (text.includes('\uFFFD')) return undefined

    const scanner = new JsonScanner(bytes, text, start)
    const value = this.#read(scanner)
    return scanner.accept(CLOSE_BRACE) && scanner.isAtEnd ? value : undefined
  }
}

function compile(schema: Schema, replacesNull: boolean): Read {
  const readScalar = compileScalar(schema, replacesNull)
  if (logicalTypeOf(schema) !== null) return readScalar
  if (schema.type === 'STRUCT') return compileStruct(schema, replacesNull, readScalar)
  if (schema.type !== 'ARRAY') return readScalar

  const readItem = compile(schema.valueSchema, replacesNull)
  return (scanner) =>
    scanner.accept(OPEN_BRACKET) ? readList(scanner, readItem) : readScalar(scanner)
}

/** Also reads the null of any other schema. */
function compileScalar(schema: Schema, replacesNull: boolean): Read {
  const isLogical = logicalTypeOf(schema) !== null
  const isFloat = !isLogical && schema.type === 'FLOAT64'
  const isPlain = !isLogical && schema.type !== 'BYTES'
  const nullValue = readNull(schema, replacesNull)

  return (scanner) => {
    const json = scanner.readScalar()
    if (json === undefined) return undefined
    if (json === null) return nullValue
    if (typeof json === 'number' && scanner.hasFraction && !isFloat) return undefined
    if (isPlain) return schema.type !== 'FLOAT32' && hasBaseType(schema, json) ? json : undefined
    if (!isLogical && typeof json !== 'string') return undefined
    try {
      return jsonToValue(schema, json, replacesNull)
    } catch {
      return undefined
    }
  }
}

function readNull(schema: Schema, replacesNull: boolean): Value | undefined {
  const valid = attempt(() => {
    const value = jsonToValue(schema, null, replacesNull)
    validateValue(schema, value)
    return { value }
  })
  return valid?.value
}

function compileStruct(schema: Schema, replacesNull: boolean, readOther: Read): Read {
  const members = schema.fields.map((field, index) => ({
    prefix: new TextEncoder().encode(`${index === 0 ? '' : ','}${JSON.stringify(field.name)}:`),
    read: compile(field.schema, replacesNull),
  }))

  return (scanner) => {
    if (!scanner.accept(OPEN_BRACE)) return readOther(scanner)
    const values: Value[] = []
    for (const { prefix, read } of members) {
      const value = scanner.acceptBytes(prefix) ? read(scanner) : undefined
      if (value === undefined) return undefined
      values.push(value)
    }
    return scanner.accept(CLOSE_BRACE) ? structOf(schema, values) : undefined
  }
}

function readList(scanner: JsonScanner, readItem: Read): Value | undefined {
  const items: Value[] = []
  if (scanner.accept(CLOSE_BRACKET)) return items

  do {
    const item = readItem(scanner)
    if (item === undefined) return undefined
    items.push(item)
  } while (scanner.accept(COMMA))
  return scanner.accept(CLOSE_BRACKET) ? items : undefined
}

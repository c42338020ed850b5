import { reportLoss, tolerateLoss } from '../../../src/base/data-loss.ts'
import {
  DataError,
  Decimal,
  DECIMAL_NAME,
  Struct,
  type Field,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { jsonToValue, UNDECLARED_FIELD } from '../../../connect/converters/index.ts'
import {
  isArray,
  isJsonMap,
  printDocument,
  toDecimal,
  type JsonObject,
  type JsonValue,
} from '../../../platform/registry/formats/json/index.ts'
import { ExactNumber, type Json } from '../../../src/base/exact-json.ts'
import { findEnumSymbols, isJsonText, isObjectMap, isUnion } from './connect-names.ts'
import type { JsonSettings } from './json-settings.ts'

const INTEGER_BITS: Readonly<Record<string, number>> = { INT8: 8, INT16: 16, INT32: 32, INT64: 64 }
const NON_FINITE = new Set<JsonValue>(['NaN', 'Infinity', '-Infinity'])
const MAX_ADDED_DIGITS = 1000
const NO_MATCH = -Infinity

/** Converts JSON to Connect data. Throws `DataError` for a value of the wrong type or range. */
export class ValueReader {
  readonly #keepsNull: boolean
  /** Defaults are read again for each use, because a struct must have the schema of its field. */
  readonly #defaults = new WeakMap<Schema, JsonValue>()

  constructor(settings: JsonSettings) {
    this.#keepsNull = settings['ignore.default.for.nullables']
  }

  /** JSON Schema allows a default of the wrong type. Connect does not, so it is left out. */
  withDefault(schema: Schema, json: JsonValue): Schema {
    try {
      const result = schema.with({ defaultValue: this.read(schema, json, '/default') })
      this.#defaults.set(result, json)
      return result
    } catch (error) {
      if (error instanceof DataError) return schema
      throw error
    }
  }

  /** `json` is undefined for a missing property. */
  read(schema: Schema, json: JsonValue | undefined, path: string): Value {
    if (json === null || json === undefined) return this.#readNull(schema, json, path)
    if (isUnion(schema)) {
      // Trying a branch must not report data loss, because its result is discarded.
      const [field] = tolerateLoss(() => findBranch(schema, json))
      if (field === null) throw mismatch('a value of one of the union types', json, path)
      return new Struct(schema).put(field.name, this.read(field.schema, json, path))
    }
    if (schema.type === 'STRUCT' && isJsonMap(json)) return this.#readStruct(schema, json, path)
    if (schema.type === 'ARRAY' && isArray(json)) {
      return json.map((item, at) => this.read(schema.valueSchema, item, `${path}/${at}`))
    }
    if (schema.type === 'MAP') return this.#readMap(schema, json, path)
    const value = readPrimitive(schema, json)
    if (value === undefined) throw mismatch(schema.name ?? schema.type, json, path)
    return value
  }

  #readNull(schema: Schema, json: null | undefined, path: string): Value {
    const keepsNull = this.#keepsNull && json === null && schema.isOptional
    const fallback = keepsNull ? undefined : this.#defaults.get(schema)
    if (fallback !== undefined) return this.read(schema, fallback, path)
    if (schema.isOptional) return null
    if (json === null) throw mismatch(schema.type, json, path)
    throw new DataError(
      `The property #${path} is missing. If the schema does not require it, set use.optional.for.nonrequired=true.`,
    )
  }

  #readStruct(schema: Schema, json: JsonObject, path: string): Struct {
    const struct = new Struct(schema)
    for (const { name, schema: inner } of schema.fields) {
      const item = json.get(name)
      // As in Confluent's converter, only the outermost struct can leave a required field unset.
      if (item === undefined && path === '' && inner.defaultValue === null) continue
      struct.put(name, this.read(inner, item, `${path}/${name}`))
    }
    for (const name of json.keys()) if (schema.field(name) === null) reportLoss(UNDECLARED_FIELD)
    return struct
  }

  #readMap(schema: Schema, json: JsonValue, path: string): Value {
    const map = new Map<Value, Value>()
    if (isJsonMap(json) && isObjectMap(schema)) {
      for (const [key, item] of json)
        map.set(key, this.read(schema.valueSchema, item, `${path}/${key}`))
      return map
    }
    if (!isArray(json)) throw mismatch('MAP', json, path)
    for (const [at, entry] of json.entries()) {
      if (!isJsonMap(entry)) throw mismatch('an object with key and value', entry, `${path}/${at}`)
      const key = this.read(schema.keySchema, entry.get('key'), `${path}/${at}/key`)
      map.set(key, this.read(schema.valueSchema, entry.get('value'), `${path}/${at}/value`))
    }
    return map
  }
}

/** Returns undefined if the value has another type or is out of range. */
function readPrimitive(schema: Schema, json: NonNullable<JsonValue>): Value | undefined {
  const { type } = schema
  if (isJsonText(schema)) return printDocument(json)
  if (typeof json === 'boolean') return type === 'BOOLEAN' ? json : undefined
  const isFloat = type === 'FLOAT32' || type === 'FLOAT64'
  if (typeof json === 'string') {
    if (isFloat) return NON_FINITE.has(json) ? Number(json) : undefined
    return type === 'STRING' || type === 'BYTES' ? jsonToValue(schema, json, false) : undefined
  }
  if (!(json instanceof ExactNumber)) return undefined
  if (isFloat) return jsonToValue(schema, json as unknown as Json, false)
  if (schema.name === DECIMAL_NAME) return readDecimal(schema, json)
  const bits = INTEGER_BITS[type]
  const integer = bits === undefined ? null : scaleTo(json, 0)
  if (integer === null || BigInt.asIntN(bits ?? 0, integer) !== integer) return undefined
  return jsonToValue(schema, integer, false)
}

/** Clients write 12.50 as 12.5, so the value gets the schema's scale unless that would round it. */
function readDecimal(schema: Schema, json: ExactNumber): Decimal {
  const scale = Number(schema.parameters?.scale)
  const unscaled = Number.isInteger(scale) ? scaleTo(json, scale) : null
  return unscaled === null ? Decimal.parse(json.text) : new Decimal(unscaled, scale)
}

/** Returns the number times 10^`scale`, or null if that is a fraction or too long. */
function scaleTo(json: ExactNumber, scale: number): bigint | null {
  const { digits, exponent } = toDecimal(json)
  const zeros = digits === 0n ? 0 : exponent + scale
  return zeros < 0 || zeros > MAX_ADDED_DIGITS ? null : digits * 10n ** BigInt(zeros)
}

/** Returns the first branch with the best score, and that score. */
function findBranch(union: Schema, json: JsonValue): readonly [Field | null, number] {
  let best: readonly [Field | null, number] = [null, NO_MATCH]
  for (const field of union.fields) {
    const score = scoreMatch(field.schema, json)
    if (score > best[1]) best = [field, score]
  }
  return best
}

/** Counts the values that a schema would keep, or returns `NO_MATCH` if a type does not fit. */
function scoreMatch(schema: Schema, json: JsonValue | undefined): number {
  if (json === null || json === undefined) {
    return schema.isOptional || schema.defaultValue !== null ? 0 : NO_MATCH
  }
  if (isJsonText(schema)) return 0.5
  if (isUnion(schema)) return findBranch(schema, json)[1]
  const sum = <T>(items: readonly T[], score: (item: T) => number): number =>
    items.reduce((total, item) => total + score(item), 1)
  if (schema.type === 'STRUCT' && isJsonMap(json)) {
    return sum(schema.fields, ({ name, schema: inner }) => scoreMatch(inner, json.get(name)))
  }
  if (schema.type === 'ARRAY' && isArray(json)) {
    return sum(json, (item) => scoreMatch(schema.valueSchema, item))
  }
  if (schema.type === 'MAP') {
    if (!isObjectMap(schema)) return isArray(json) && json.every(isJsonMap) ? 1 : NO_MATCH
    if (!isJsonMap(json)) return NO_MATCH
    return sum([...json.values()], (item) => scoreMatch(schema.valueSchema, item))
  }
  if (findEnumSymbols(schema)?.includes(json as string) === false) return NO_MATCH
  try {
    const value = readPrimitive(schema, json)
    if (value === undefined) return NO_MATCH
    const isInteger = json instanceof ExactNumber && /^-?\d+$/.test(json.text)
    const isRounded =
      isInteger && Number.isInteger(value) && BigInt(Number(value)) !== BigInt(json.text)
    return isRounded ? 0.75 : 1
  } catch (error) {
    if (error instanceof DataError) return NO_MATCH
    throw error
  }
}

function mismatch(expected: string, json: JsonValue, path: string): DataError {
  const found = json instanceof ExactNumber ? json.text : describeType(json)
  return new DataError(`Expected ${expected} at #${path}, found ${found}`)
}

function describeType(json: JsonValue): string {
  if (json === null) return 'null'
  return isArray(json) ? 'an array' : isJsonMap(json) ? 'an object' : `a ${typeof json}`
}

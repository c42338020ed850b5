// Reads output.schema.key and output.schema.value. They use Avro's notation, but a field name may be
// a dotted path, which Avro libraries reject.
import {
  Schema,
  STRING_SCHEMA,
  Struct,
  validateValue,
  type SchemaType,
  type Value,
} from '../../../connect/api/index.ts'
import { ConfigError, messageOf, type ConfigProblemKind } from '../../../src/base/errors.ts'
import {
  isJsonArray,
  isJsonObject,
  jsonText,
  parseExactJson,
  type Json,
} from '../../../src/base/exact-json.ts'

type JsonObject = { readonly [name: string]: Json }

interface Scope {
  readonly namespace: string
  /** The path of the field, for messages. */
  readonly path: readonly string[]
  readonly depth: number
  /** By full name. A record is null while its fields are read. */
  readonly records: Map<string, Schema | null>
}

const MAX_DEPTH = 200
const PRIMITIVES = new Map<string, SchemaType>([
  ['string', 'STRING'],
  ['bytes', 'BYTES'],
  ['int', 'INT32'],
  ['long', 'INT64'],
  ['float', 'FLOAT32'],
  ['double', 'FLOAT64'],
  ['boolean', 'BOOLEAN'],
])

/** Throws `ConfigError`. As in MongoDB's connector, logical types are ignored. */
export function parseAvroSchema(text: string): Schema {
  let json: Json
  try {
    json = parseExactJson(text)
  } catch (error) {
    throw new ConfigError(`Invalid Avro schema. ${messageOf(error)}`)
  }
  if (!isJsonObject(json) || json.type !== 'record')
    throw new ConfigError('Only Record schemas are supported at the top-level.')
  return readType(json, { namespace: '', path: [], depth: 0, records: new Map() })
}

function readType(json: Json | undefined, outer: Scope): Schema {
  const scope = { ...outer, depth: outer.depth + 1 }
  if (scope.depth > MAX_DEPTH) throw new ConfigError(`A schema has at most ${MAX_DEPTH} levels`)
  if (typeof json === 'string') return readName(json, scope)
  if (isJsonArray(json)) {
    const others = json.filter((each) => (isJsonObject(each) ? each.type : each) !== 'null')
    if (json.length !== 2 || others.length !== 1)
      throw invalid(scope, 'A union must consist of null and one other type.')
    return readType(others[0], scope).with({ optional: true })
  }
  if (!isJsonObject(json) || typeof json.type !== 'string')
    throw invalid(scope, 'Expected the name of a type, a union, or an object with a "type".')
  if (json.type === 'record') return readRecord(json, scope)
  if (json.type === 'array')
    return new Schema('ARRAY', { valueSchema: readType(json.items, scope) })
  if (json.type !== 'map') return readName(json.type, scope)
  return new Schema('MAP', { keySchema: STRING_SCHEMA, valueSchema: readType(json.values, scope) })
}

function readName(name: string, scope: Scope): Schema {
  const type = PRIMITIVES.get(name)
  if (type !== undefined) return new Schema(type)
  const qualified = `${scope.namespace}.${name}`
  const record = scope.records.get(scope.records.has(qualified) ? qualified : name)
  if (record === null)
    throw invalid(scope, `The recursive record ${name} is not supported.`, 'unsupported')
  if (record !== undefined) return record
  const advice = name === 'enum' ? ' Use string.' : name === 'fixed' ? ' Use bytes.' : ''
  throw invalid(scope, `Unsupported Avro schema type: '${name}'.${advice}`)
}

function readRecord(json: JsonObject, outer: Scope): Schema {
  if (typeof json.name !== 'string' || !isJsonArray(json.fields))
    throw invalid(outer, 'A record needs a "name" and an array of "fields".')
  const given = typeof json.namespace === 'string' ? json.namespace : outer.namespace
  const name = json.name.includes('.') || given === '' ? json.name : `${given}.${json.name}`
  if (outer.records.has(name)) throw invalid(outer, `The record ${name} is defined twice.`)
  outer.records.set(name, null)
  const namespace = name.slice(0, Math.max(name.lastIndexOf('.'), 0))
  const fields = json.fields.map((field) => {
    if (!isJsonObject(field) || typeof field.name !== 'string')
      throw invalid(outer, 'Each field of a record needs a "name".')
    const scope = { ...outer, namespace, path: [...outer.path, field.name] }
    return {
      name: field.name,
      schema: withDefault(readType(field.type, scope), field.default, scope),
    }
  })
  const schema = new Schema('STRUCT', { name, fields })
  outer.records.set(name, schema)
  return schema
}

/** MongoDB's connector drops the default of a union, and fails on that of an array or a map. */
function withDefault(schema: Schema, json: Json | undefined, scope: Scope): Schema {
  if (json === undefined || schema.isOptional) return schema
  if (schema.type === 'ARRAY' || schema.type === 'MAP')
    throw invalid(scope, 'An array or a map cannot have a default. Use a union with null.')
  try {
    const defaultValue = defaultOf(schema, json)
    validateValue(schema, defaultValue)
    return schema.with({ defaultValue })
  } catch {
    throw invalid(scope, `The default ${jsonText(json)} does not match the type.`)
  }
}

function defaultOf(schema: Schema, json: Json): Value {
  if (schema.type === 'BYTES' && typeof json === 'string') return Buffer.from(json, 'latin1')
  if (schema.type === 'FLOAT32' && typeof json === 'number') return Math.fround(json)
  if (!isJsonObject(json)) return json as Value
  const struct = new Struct(schema)
  for (const field of schema.fields.filter(({ name }) => Object.hasOwn(json, name)))
    struct.put(field.name, defaultOf(field.schema, json[field.name] ?? null))
  return struct
}

function invalid({ path }: Scope, message: string, kind?: ConfigProblemKind): ConfigError {
  return new ConfigError(
    path.length === 0 ? message : `Field '${path.join('.')}' is invalid. ${message}`,
    { kind },
  )
}

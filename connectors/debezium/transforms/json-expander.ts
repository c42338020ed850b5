import {
  DataError,
  followsJava,
  optionalSchema,
  rejectDifference,
  Schema,
  Struct,
  type PluginContext,
  type Value,
} from '../../../connect/api/index.ts'
import {
  ExactNumber,
  isJsonArray,
  isJsonObject,
  parseExactJson,
  type Json,
} from '../../../src/base/exact-json.ts'
import { findJsonLimitViolation } from '../../../src/base/json-limits.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'
import { adjustFieldName } from '../common/avro-names.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import type { EventRouterValues } from './event-router-settings.ts'

/** An inferred type. BYTES stands for a value that has only been seen as null. */
type Shape =
  | 'STRING'
  | 'BOOLEAN'
  | 'INT32'
  | 'INT64'
  | 'FLOAT64'
  | 'BYTES'
  | { readonly items: Shape }
  | { readonly members: readonly (readonly [string, Shape])[]; readonly isRequired?: true }

const EMPTY_ARRAY: Shape = { items: 'STRING' }
/** Building a struct validates its descendants, so the cost grows with the square of the depth. */
const MAX_DEPTH = 100
const MAX_CACHED_SCHEMAS = 256
/** A string, and the colon that makes it a member name. It matches unterminated strings too. */
const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"?(\s*:)?/gs
/** JavaScript moves integer keys to the front of an object. With a prefix, no key is an integer. */
const NAME_PREFIX = '_'
const DIFFERENCES = {
  renamed: `JSON expansion keeps the value of a member that field.name.adjustment.mode renames. ${DEBEZIUM} loses it.`,
  nested: `JSON expansion merges the nested types of all items in an array. ${DEBEZIUM} takes them from one item, and loses the members that only other items have.`,
  trailing: `An outbox payload with text after its JSON object is not expanded. ${DEBEZIUM} discards that text.`,
  deep: `An outbox payload with more than ${MAX_DEPTH} levels is not expanded. ${DEBEZIUM} expands it.`,
}

/** Converts JSON text to a struct with an inferred schema (`table.expand.json.payload`). */
export class JsonExpander {
  readonly #values: EventRouterValues
  readonly #context: PluginContext
  readonly #nullShape: Shape | null
  readonly #emptyArrayShape: Shape | null
  readonly #schemas = new Map<string, Schema>()

  constructor(values: EventRouterValues, context: PluginContext) {
    const keeps = (kind: 'null' | 'empty.array'): boolean =>
      values[`table.json.payload.${kind}.behavior`].toLowerCase() !== 'ignore'
    this.#values = values
    this.#context = context
    this.#nullShape = keeps('null') ? 'BYTES' : null
    this.#emptyArrayShape = keeps('empty.array') ? EMPTY_ARRAY : null
  }

  /** Throws `DataError`, whose message quotes no value, if the payload cannot be expanded. */
  expand(payload: Value): Struct {
    const json = parseObject(payload, this.#context)
    const shape = this.#shapeOf(json, 0) ?? { members: [] }
    const key = JSON.stringify(shape)
    const name = this.#values['table.field.event.payload']
    const schema =
      this.#schemas.get(key) ??
      setBounded(this.#schemas, key, this.#schemaOf(shape, name), MAX_CACHED_SCHEMAS)
    return this.#valueOf(json, schema) as Struct
  }

  /** Returns null for a value that is omitted. */
  #shapeOf(json: Json, depth: number): Shape | null {
    if (depth > MAX_DEPTH) {
      rejectDifference(this.#context, DIFFERENCES.deep)
      throw new DataError(`The payload has more than ${MAX_DEPTH} levels.`)
    }
    if (json === null) return this.#nullShape
    if (isJsonArray(json))
      return json.length === 0 ? this.#emptyArrayShape : this.#arrayShapeOf(json, depth)
    if (!isJsonObject(json)) return scalarShapeOf(json)
    const members = Object.entries(json).flatMap(([name, member]) => {
      const shape = this.#shapeOf(member, depth + 1)
      return shape === null ? [] : [[name, shape] as const]
    })
    return { members }
  }

  #arrayShapeOf(array: readonly Json[], depth: number): Shape {
    const shapes = array.flatMap((item) => (item === null ? [] : [this.#shapeOf(item, depth + 1)]))
    let items = shapes.reduce(merge, this.#nullShape)
    if (typeof items === 'object' && shapes.length > 1) {
      const inDebezium = shapes.reduce(mergeOneLevel)
      const differs = JSON.stringify(inDebezium) !== JSON.stringify(items)
      if (differs && followsJava(this.#context, DIFFERENCES.nested)) items = inDebezium
    }
    if (items === null) throw new DataError('The type of the items in an array is unknown.')
    if (typeof items === 'string' || 'items' in items) return { items }
    // Debezium's schema for objects that differ is not optional.
    const isUniform = new Set(shapes.map((shape) => JSON.stringify(shape))).size === 1
    return { items: isUniform ? items : { ...items, isRequired: true } }
  }

  #schemaOf(shape: Shape, name: string | null): Schema {
    if (typeof shape === 'string') return optionalSchema(shape)
    if ('items' in shape) {
      // As in Debezium, the structs in an array of arrays have no name.
      const isNested = typeof shape.items === 'object' && 'items' in shape.items
      const valueSchema = this.#schemaOf(shape.items, isNested ? null : name)
      return new Schema('ARRAY', { optional: true, valueSchema })
    }
    const fields = shape.members.map(([member, inner]) => {
      const field = this.#fieldName(member)
      if (field === '') throw new DataError('A member has an empty name.')
      return {
        name: field,
        schema: this.#schemaOf(inner, name === null ? field : `${name}.${field}`),
      }
    })
    const firsts = [...Map.groupBy(fields, (field) => field.name).values()].flatMap((same) =>
      same.slice(0, 1),
    )
    const collides = firsts.length < fields.length
    const kept = collides && followsJava(this.#context, DIFFERENCES.renamed) ? firsts : fields
    return new Schema('STRUCT', { optional: shape.isRequired !== true, name, fields: kept })
  }

  #valueOf(json: Json, schema: Schema): Value {
    if (json instanceof ExactNumber) return Number(json.text)
    if (isJsonArray(json)) return json.map((item) => this.#valueOf(item, schema.valueSchema))
    // The integer -0 is 0.
    if (!isJsonObject(json)) return json === 0 ? 0 : json
    const struct = new Struct(schema)
    for (const [name, member] of Object.entries(json)) {
      const field = member === null ? null : schema.field(this.#fieldName(name))
      if (field === null) continue
      const isRenamed = field.name !== name.slice(NAME_PREFIX.length)
      if (isRenamed && followsJava(this.#context, DIFFERENCES.renamed)) continue
      struct.put(field.name, this.#valueOf(member, field.schema))
    }
    return struct
  }

  #fieldName(member: string): string {
    const mode = this.#values['field.name.adjustment.mode']
    return adjustFieldName(member.slice(NAME_PREFIX.length), mode)
  }
}

function parseObject(payload: Value, context: PluginContext): Json {
  if (typeof payload !== 'string') throw new DataError('The payload column is not a string.')
  if (!payload.startsWith('{')) throw new DataError('The payload does not start with "{".')
  const violation = findJsonLimitViolation(payload)
  if (violation !== null) throw new DataError(violation)
  const whole = parseOrNull(payload)
  if (whole !== null) return whole
  const first = parseOrNull(payload.slice(0, endOfFirstObject(payload)))
  if (first !== null && followsJava(context, DIFFERENCES.trailing)) return first
  throw new DataError('The payload is not valid JSON.')
}

function parseOrNull(json: string): Json {
  try {
    const prefixed = json.replaceAll(JSON_STRING, (text, colon: string | undefined) =>
      colon === undefined ? text : `"${NAME_PREFIX}${text.slice(1)}`,
    )
    return parseExactJson(prefixed, true)
  } catch {
    return null
  }
}

/** Returns 0 if the object is not closed. */
function endOfFirstObject(text: string): number {
  const outline = text.replaceAll(JSON_STRING, (string) => ' '.repeat(string.length))
  let depth = 0
  for (const { 0: brace, index } of outline.matchAll(/[{}]/g)) {
    depth += brace === '{' ? 1 : -1
    if (depth === 0) return index + 1
  }
  return 0
}

function scalarShapeOf(json: Json): Shape {
  if (typeof json === 'string') return 'STRING'
  if (typeof json === 'boolean') return 'BOOLEAN'
  if (typeof json === 'number') return (json | 0) === json ? 'INT32' : 'INT64'
  if (typeof json !== 'bigint') return 'FLOAT64'
  if (BigInt.asIntN(64, json) === json) return 'INT64'
  throw new DataError('An integer does not fit in 64 bits.')
}

/** Debezium's `merge`: only objects combine, and each member keeps its first known type. */
function mergeOneLevel(left: Shape | null, right: Shape | null): Shape | null {
  if (!isObjectShape(left) || !isObjectShape(right)) return left
  const members = new Map(left.members)
  for (const [name, shape] of right.members) {
    if ((members.get(name) ?? 'BYTES') === 'BYTES') members.set(name, shape)
  }
  return { ...left, members: [...members] }
}

function isObjectShape(shape: Shape | null): shape is Extract<Shape, { members: unknown }> {
  return shape !== null && typeof shape === 'object' && 'members' in shape
}

/** Returns the type of an array that has items of both types. */
function merge(left: Shape | null, right: Shape | null): Shape | null {
  if (left === null || left === 'BYTES') return right ?? left
  if (right === null || right === 'BYTES' || left === right) return left
  if (typeof left === 'object' && typeof right === 'object') {
    if ('items' in left && 'items' in right) {
      if (left === EMPTY_ARRAY || right === EMPTY_ARRAY) return left === EMPTY_ARRAY ? right : left
      return { items: merge(left.items, right.items) ?? left.items }
    }
    if ('members' in left && 'members' in right) {
      const members = new Map(left.members)
      for (const [name, shape] of right.members) {
        members.set(name, merge(members.get(name) ?? null, shape) ?? shape)
      }
      return { ...left, members: [...members] }
    }
  }
  throw new DataError('The items of an array have different types.')
}

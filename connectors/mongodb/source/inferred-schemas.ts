// Derives a document's schema for output.schema.infer.value.
import {
  DataError,
  decimalSchema,
  optionalSchema,
  Schema,
  timestampSchema,
} from '../../../connect/api/index.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'
import { BSON_TYPE, rawFields, type RawValue } from '../../databases/bson/raw-bson.ts'
import { decimalOf } from './connect-values.ts'

type Scalar = 'BOOLEAN' | 'INT32' | 'INT64' | 'FLOAT64' | 'BYTES' | 'STRING' | 'timestamp'
type Member = readonly [name: string, shape: Shape]
/** A number is the scale of a decimal. Null is a null value, whose type other array items decide. */
type Shape = Scalar | number | null | { readonly items: Shape } | { readonly fields: Member[] }

const ROOT_NAME = 'default'
const MAX_CACHED_SCHEMAS = 1000
const SCALARS = new Map<number, Scalar>([
  [BSON_TYPE.boolean, 'BOOLEAN'],
  [BSON_TYPE.int32, 'INT32'],
  [BSON_TYPE.int64, 'INT64'],
  [BSON_TYPE.double, 'FLOAT64'],
  [BSON_TYPE.binary, 'BYTES'],
  [BSON_TYPE.dateTime, 'timestamp'],
  [BSON_TYPE.timestamp, 'timestamp'],
])

/** Documents of one shape share a `Schema` object, because converters cache by identity. */
export class SchemaInference {
  readonly #schemas = new Map<string, Schema>()

  schemaOf(document: RawValue): Schema {
    const shape = shapeOf(document)
    const key = JSON.stringify(shape)
    const cached = this.#schemas.get(key)
    if (cached !== undefined) return cached
    const schema = toSchema(shape, ROOT_NAME).with({ optional: false })
    return setBounded(this.#schemas, key, schema, MAX_CACHED_SCHEMAS)
  }
}

function shapeOf(value: RawValue): Shape {
  switch (value.type) {
    case BSON_TYPE.null:
      return null
    case BSON_TYPE.decimal128:
      return decimalOf(value).scale
    case BSON_TYPE.array:
      return { items: [...rawFields(value.bytes).values()].map(shapeOf).reduce(merge, null) }
    case BSON_TYPE.document:
      return { fields: [...rawFields(value.bytes)].map(([name, item]) => [name, shapeOf(item)]) }
    default:
      return SCALARS.get(value.type) ?? 'STRING'
  }
}

/** Combines the items of an array. Items of different types become strings. */
function merge(first: Shape, second: Shape): Shape {
  if (first === null || second === null || first === second) return first ?? second
  if (typeof first !== 'object' || typeof second !== 'object') return 'STRING'
  if ('items' in first && 'items' in second) return { items: merge(first.items, second.items) }
  if ('items' in first || 'items' in second) return 'STRING'
  const fields = new Map(first.fields)
  for (const [name, shape] of second.fields)
    fields.set(name, merge(fields.get(name) ?? null, shape))
  return { fields: [...fields] }
}

/** A struct or an array is named after its path. */
function toSchema(shape: Shape, path: string): Schema {
  if (shape === 'timestamp') return timestampSchema({ optional: true })
  if (shape === null || typeof shape === 'string') return optionalSchema(shape ?? 'STRING')
  if (typeof shape === 'number') return decimalSchema(shape, { optional: true })
  if ('items' in shape)
    return new Schema('ARRAY', {
      name: path,
      optional: true,
      valueSchema: toSchema(shape.items, path),
    })
  if (shape.fields.some(([name]) => name === ''))
    throw new DataError('A schema cannot have a field with an empty name')
  const fields = shape.fields.toSorted(compareMembers).map(([name, member]) => ({
    name,
    schema: toSchema(member, path === ROOT_NAME || name === '_id' ? name : `${path}_${name}`),
  }))
  return new Schema('STRUCT', { name: path, optional: true, fields })
}

function compareMembers([first]: Member, [second]: Member): number {
  return first === '_id' || (second !== '_id' && first < second) ? -1 : 1
}

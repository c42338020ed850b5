// Converts BSON documents to structs with inferred schemas. It accepts the documents that Debezium
// accepts and no others, so that a document which would fail a production task fails here too.
import {
  DataError,
  Instant,
  optionalSchema,
  Schema,
  Struct,
  structOf,
  structSchema,
  timestampSchema,
  type Field,
  type Value,
} from '../../../../connect/api/index.ts'
import { setBounded } from '../../../../src/base/bounded-map.ts'
import { plainInteger } from '../../../../src/base/numbers.ts'
import {
  encodeValue,
  isDocument,
  type BsonDocument,
  type BsonValue,
} from '../../../databases/bson/bson-values.ts'
import { decimal128Text } from '../../../databases/bson/decimal128.ts'
import {
  BSON_TYPE,
  dataOf,
  RawValue,
  textOf,
  typeNameOf,
} from '../../../databases/bson/raw-bson.ts'
import { adjustFieldName } from '../../common/avro-names.ts'

type Scalar = readonly [Schema, Value]

const STRING = optionalSchema('STRING')
const TIMESTAMP = timestampSchema({ optional: true })
const REGEX = structSchema(
  { regex: STRING, options: STRING },
  { name: 'io.debezium.mongodb.regex', optional: true },
)
const MAX_CACHED_SCHEMAS = 256

/** All methods throw `DataError`, whose message names the field and quotes no value. */
export class DocumentConverter {
  readonly #arraysAsStructs: boolean
  readonly #nameMode: string
  readonly #schemas = new Map<string, Schema>()

  /** The arguments are the values of `array.encoding` and `field.name.adjustment.mode`. */
  constructor(arrayEncoding = 'array', nameMode = 'none') {
    this.#arraysAsStructs = arrayEncoding.toLowerCase() === 'document'
    this.#nameMode = nameMode.toLowerCase()
  }

  /** Documents of the same shape get the same schema object. `extra` fields are left unset. */
  convert(document: BsonDocument, name: string | null, extra: readonly Field[] = []): Struct {
    this.checkArrays(document, '')
    const fields = [...this.#fieldsOf(document, String(name), false), ...extra]
    const inferred = new Schema('STRUCT', { name, fields })
    const key = JSON.stringify(signatureOf(inferred))
    const schema =
      this.#schemas.get(key) ?? setBounded(this.#schemas, key, inferred, MAX_CACHED_SCHEMAS)
    return this.#structOf(document, schema)
  }

  /** Debezium checks the documents of every array, even of one that it does not convert. */
  checkArrays(value: BsonValue, field: string): void {
    if (this.#arraysAsStructs) return
    if (isDocument(value)) for (const [name, inner] of value) this.checkArrays(inner, name)
    if (!Array.isArray(value)) return
    mergeDocuments(value, field)
    for (const item of value) this.checkArrays(item, field)
  }

  #fieldsOf(document: BsonDocument, parent: string, isItem: boolean): Field[] {
    const fields = new Map<string, Field>()
    for (const [given, value] of document) {
      const name = this.#adjust(given)
      if (fields.has(name) || (!isItem && isUndefined(value))) continue
      const schema = isItem
        ? this.#itemFieldSchema(value, parent, name)
        : this.#schemaOf(value, parent, name)
      fields.set(name, { name, schema })
    }
    return [...fields.values()]
  }

  #schemaOf(value: BsonValue, parent: string, field: string): Schema {
    const name = `${parent}.${field}`
    if (isDocument(value)) {
      return optionalStruct(value.size === 0 ? null : name, this.#fieldsOf(value, name, false))
    }
    if (!Array.isArray(value)) return isRegex(value) ? REGEX : scalarSchema(value, field)
    if (!this.#arraysAsStructs) return this.#arraySchema(value, name, field)
    if (value.length === 0 || !parent.endsWith(field)) return this.#itemsSchema(value, name, field)
    throw unsupported(field, `is an array whose name is also the end of "${parent}"`)
  }

  /** The first kind of item decides: arrays, then documents, then the other types. */
  #arraySchema(items: readonly BsonValue[], name: string, field: string): Schema {
    if (items.length === 0) return optionalArray(STRING)
    for (const inner of items) {
      if (!Array.isArray(inner)) continue
      if (inner.some(Array.isArray)) throw unsupported(field, 'has three levels of arrays')
      const item = this.#itemSchema(inner, null, field)
      if (item !== null) return optionalArray(optionalArray(item))
    }
    const item = this.#itemSchema(items, name, field)
    if (item === null) throw unsupported(field, 'has only empty documents or arrays')
    return optionalArray(item)
  }

  #itemSchema(items: readonly BsonValue[], name: string | null, field: string): Schema | null {
    const merged = mergeDocuments(items, field)
    if (merged.size > 0) return optionalStruct(name, this.#fieldsOf(merged, String(name), false))
    const schemas = new Set(items.filter(isScalar).map((item) => scalarSchema(item, field)))
    if (schemas.size > 1) throw mixedItems(field)
    return [...schemas][0] ?? null
  }

  /** For `array.encoding=document`. The fields are `_0`, `_1` and so on. */
  #itemsSchema(items: readonly BsonValue[], name: string, field: string): Schema {
    const arrays = items.filter((item) => Array.isArray(item)).filter(({ length }) => length > 0)
    const kinds = [items.filter(isScalar), items.filter(isDocument), arrays]
    const [kind = [], ...others] = kinds.filter(({ length }) => length > 0)
    if (others.length > 0) throw unsupported(field, 'mixes documents, arrays and other values')
    if (!arrays.flat().every(isScalar))
      throw unsupported(field, 'has arrays of arrays or documents')
    const distinct = new Set(arrays.map((item) => encodeValue(item).bytes.toString('latin1')))
    if (distinct.size < arrays.length) throw unsupported(field, 'has two equal arrays')
    const schemaOf = (item: BsonValue, itemName: string): Schema => {
      if (Array.isArray(item)) return this.#itemsSchema(item, itemName, field)
      if (!isDocument(item)) return scalarSchema(item, field)
      if (item.size === 0) throw unsupported(field, 'has an empty document')
      return optionalStruct(itemName, this.#fieldsOf(item, itemName, true))
    }
    const fields = kind.map((item, at) => ({
      name: `_${at}`,
      schema: schemaOf(item, `${name}._${at}`),
    }))
    return optionalStruct(name, fields)
  }

  /** With `array.encoding=document`, the fields of a document in an array have their own rules. */
  #itemFieldSchema(value: BsonValue, parent: string, field: string): Schema {
    const name = `${parent}.${field}`
    if (isScalar(value)) return scalarSchema(value, field)
    if (isEmpty(value)) return optionalStruct(this.#adjust(name), [])
    return Array.isArray(value)
      ? this.#itemsSchema(value, name, field)
      : this.#schemaOf(value, parent, field)
  }

  #structOf(entries: Iterable<readonly [string, BsonValue]>, schema: Schema): Struct {
    const struct = new Struct(schema)
    for (const [given, value] of entries) {
      // Avro cannot describe an array without items, so an empty one stays null.
      const isOmitted = this.#nameMode !== 'none' && Array.isArray(value) && value.length === 0
      if (isOmitted || isUndefined(value)) continue
      const name = this.#adjust(given)
      const field = schema.field(name)
      if (field === null) throw unsupported(given, "is not in the schema of its array's items")
      struct.put(name, this.#valueOf(value, field.schema, given))
    }
    return struct
  }

  #valueOf(value: BsonValue, schema: Schema, field: string): Value {
    if (isRegex(value) && schema === REGEX) {
      return structOf(REGEX, value.bytes.toString().split('\0', 2))
    }
    if (isScalar(value)) {
      const [found, converted] = scalarOf(value) ?? [null, null]
      if (value === null || found === schema) return converted
      throw mixedItems(field)
    }
    const isStruct = isDocument(value) || this.#arraysAsStructs
    if (schema.type !== (isStruct ? 'STRUCT' : 'ARRAY')) throw mixedItems(field)
    if (isDocument(value)) return this.#structOf(value, schema)
    if (isStruct)
      return this.#structOf(
        value.map((item, at) => [`_${at}`, item] as const),
        schema,
      )
    // Debezium drops the empty arrays of an array, and has null for an item of an unknown type.
    return value
      .filter((item) => !Array.isArray(item) || item.length > 0)
      .map((item) => (isScalar(item) && scalarOf(item) === null ? null : item))
      .map((item) => this.#valueOf(item, schema.valueSchema, field))
  }

  #adjust(name: string): string {
    return adjustFieldName(name, this.#nameMode)
  }
}

/** Returns the fields of an array's documents, each with its last value. Nothing deeper is merged. */
function mergeDocuments(items: readonly BsonValue[], array: string): BsonDocument {
  const merged: BsonDocument = new Map()
  const kinds = new Map<string, Set<Schema | boolean>>()
  for (const item of items) {
    for (const [name, value] of isDocument(item) ? item : []) {
      const kind = isScalar(value) ? scalarSchema(value, name) : isDocument(value)
      const seen = (kinds.get(name) ?? new Set()).add(kind)
      if (seen.size > 1 && (!isDocument(value) || value.size === 0)) {
        throw unsupported(
          name,
          `has different types in the items of "${array}" (null counts as a string)`,
        )
      }
      kinds.set(name, seen)
      merged.set(name, value)
    }
  }
  return merged
}

function scalarSchema(value: BsonValue, field: string): Schema {
  const [schema] = scalarOf(value) ?? []
  if (schema !== undefined) return schema
  throw unsupported(field, `has a value of the BSON type ${typeNameOf(encodeValue(value).type)}`)
}

function scalarOf(value: BsonValue): Scalar | null {
  if (value === null || typeof value === 'string') return [STRING, value]
  if (typeof value === 'boolean') return [optionalSchema('BOOLEAN'), value]
  if (typeof value === 'number') return [optionalSchema('FLOAT64'), value]
  if (typeof value === 'bigint') return [optionalSchema('INT64'), plainInteger(value)]
  if (!(value instanceof RawValue)) return null
  const { type, bytes } = value
  switch (type) {
    case BSON_TYPE.int32:
      return [optionalSchema('INT32'), bytes.readInt32LE()]
    case BSON_TYPE.objectId:
      return [STRING, bytes.toString('hex')]
    case BSON_TYPE.decimal128:
      return [STRING, decimal128Text(bytes)]
    case BSON_TYPE.javascript:
      return [STRING, textOf(value)]
    case BSON_TYPE.binary:
      return [optionalSchema('BYTES'), dataOf(value)]
    case BSON_TYPE.dateTime:
      return [TIMESTAMP, new Instant(bytes.readBigInt64LE())]
    case BSON_TYPE.timestamp:
      return [TIMESTAMP, new Instant(bytes.readInt32LE(4) * 1000)]
    default:
      return null
  }
}

function isScalar(value: BsonValue): value is Exclude<BsonValue, BsonDocument | BsonValue[]> {
  return !isDocument(value) && !Array.isArray(value)
}

function isEmpty(value: BsonDocument | readonly BsonValue[]): boolean {
  return ('size' in value ? value.size : value.length) === 0
}

function isRegex(value: BsonValue): value is RawValue & { readonly type: typeof BSON_TYPE.regex } {
  return value instanceof RawValue && value.type === BSON_TYPE.regex
}

function isUndefined(value: BsonValue): boolean {
  return value instanceof RawValue && value.type === BSON_TYPE.undefined
}

function optionalStruct(name: string | null, fields: readonly Field[]): Schema {
  return new Schema('STRUCT', { name, fields, optional: true })
}

function optionalArray(valueSchema: Schema): Schema {
  return new Schema('ARRAY', { valueSchema, optional: true })
}

function signatureOf(schema: Schema): unknown {
  const fields = schema.fields.map((field) => [field.name, signatureOf(field.schema)])
  return [
    schema.type,
    schema.name,
    schema.type === 'ARRAY' ? signatureOf(schema.valueSchema) : fields,
  ]
}

function mixedItems(field: string): DataError {
  return unsupported(field, 'has values of different types in one array (null counts as a string)')
}

function unsupported(field: string, problem: string): DataError {
  return new DataError(`Debezium cannot convert this document: the field "${field}" ${problem}`)
}

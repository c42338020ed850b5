import {
  DataError,
  logicalTypeOf,
  Schema,
  STRING_SCHEMA,
  Struct,
  structOf,
  type SchemaOptions,
  type SchemaType,
  type Value,
} from '../../../connect/api/index.ts'
import {
  BinaryReader,
  branchName,
  encodeDefault,
  isNamed,
  mismatch,
  readItems,
  ValueError,
  within,
  type ArrayType,
  type AvroField,
  type AvroType,
  type BranchType,
  type RecordType,
  type UnionType,
} from '../../../platform/registry/formats/avro/index.ts'
import { MAX_VALUE_DEPTH } from '../../../platform/registry/formats/schema-format.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import type { Json } from '../../../src/base/exact-json.ts'
import type { AvroSettings } from './avro-settings.ts'
import { attributesOf, declaredParameters } from './connect-attributes.ts'
import { MAP_ENTRY_NAME, PARAMETERS, UNION_NAME } from './conventions.ts'

/** A Connect schema is a tree, so every use of a named type counts, with its parameters. */
const MAX_SCHEMA_SIZE = 20_000

const SCALAR_TYPES = {
  boolean: 'BOOLEAN',
  long: 'INT64',
  float: 'FLOAT32',
  double: 'FLOAT64',
  bytes: 'BYTES',
  string: 'STRING',
} as const

type Read = (reader: BinaryReader) => Value

export interface CompiledReader {
  readonly schema: Schema
  /** Throws `ValueError`, or `DeeperValueError`. */
  readonly read: Read
}

/** A value recurses further than its Connect schema was unrolled. */
export class DeeperValueError extends Error {}

/** A Connect type without its attributes. `bind` needs the final schema to create structs. */
interface Shape {
  readonly type: SchemaType
  readonly options?: SchemaOptions
  readonly bind: (schema: Schema) => Read
}

/** The context in which a type is used. */
interface Usage {
  readonly isOptional?: boolean
  readonly version?: number | null
  readonly field?: AvroField
}

/** Compiles an Avro type into a Connect schema, and closures that read its values from bytes. */
export class ReaderCompiler {
  readonly #settings: AvroSettings
  readonly #levels: number
  /** How many times each record encloses the type that is being compiled. */
  readonly #enclosing = new Map<RecordType, number>()
  #size = 0
  #depth = 0
  #unions = 0

  /** A recursive record is unrolled `levels` times, and then ends in a struct without fields. */
  constructor(settings: AvroSettings, levels: number) {
    this.#settings = settings
    this.#levels = levels
  }

  /** Throws `DataError`. */
  compile(type: AvroType, usage: Usage = {}): CompiledReader {
    this.#depth += 1
    this.#grow(1)
    const flattened = type.type === 'union' ? this.#flatten(type, usage) : null
    const compiled = flattened ?? this.#finish(type, this.#shape(type), usage)
    this.#depth -= 1
    return compiled
  }

  #grow(size: number): void {
    this.#size += size
    if (this.#size > MAX_SCHEMA_SIZE || this.#depth > MAX_VALUE_DEPTH) {
      throw new DataError(
        `The Connect schema for this Avro data would have more than ${MAX_SCHEMA_SIZE} parts or ${MAX_VALUE_DEPTH} levels`,
      )
    }
  }

  /** A union of one type, with or without null, is that type. Confluent drops its default. */
  #flatten({ branches }: UnionType, usage: Usage): CompiledReader | null {
    const [only, other] = branches.filter((branch) => branch.type !== 'null')
    if (only === undefined || other !== undefined) return null
    if (branches.length === 1 && !this.#settings['flatten.singleton.unions']) return null
    const { schema, read } = this.compile(only, {
      ...usage,
      isOptional: branches.length === 2,
      field: usage.field && { ...usage.field, defaultValue: undefined },
    })
    const isPresent = branches.map((branch) => branch === only)
    return { schema, read: (reader) => (reader.choice(isPresent) ? read(reader) : null) }
  }

  #finish(type: AvroType, shape: Shape, usage: Usage): CompiledReader {
    const { field, isOptional = false } = usage
    const hasMetadata = this.#settings['connect.meta.data']
    const discards = this.#settings['discard.type.doc.default']
    const attributes = attributesOf(type, this.#settings)
    const connectDefault = type.properties.get('connect.default')
    const isFieldDefault = field?.defaultValue !== undefined && connectDefault === undefined
    const parameters = [
      ...Object.entries(shape.options?.parameters ?? {}),
      ...attributes.parameters,
      ...(isFieldDefault && hasMetadata && !discards ? [[PARAMETERS.isFieldDefault, 'true']] : []),
      ...(field !== undefined && hasMetadata ? declaredParameters(field.properties) : []),
    ]
    this.#grow((parameters.length + type.properties.size) / 10)
    let schema = new Schema(shape.type, {
      name: attributes.name,
      optional: isOptional,
      version: attributes.version ?? usage.version,
      doc: (discards ? field?.doc : null) ?? attributes.doc,
      ...shape.options,
      parameters: parameters.length === 0 ? null : Object.fromEntries(parameters),
    })
    const json = field?.defaultValue === undefined ? connectDefault : field.defaultValue
    if (json !== undefined && json !== null) {
      schema = schema.with({ defaultValue: this.#default(type, json, bindLogical(shape, schema)) })
    }
    return { schema, read: bindLogical(shape, schema) }
  }

  /** As in Confluent's converter, an invalid default is ignored. */
  #default(type: AvroType, json: Json, read: Read): Value {
    let bytes: Buffer | null = null
    let value: Value = null
    try {
      bytes = encodeDefault(type, json)
      value = read(new BinaryReader(bytes, 0))
    } catch (error) {
      if (!(error instanceof KafketteError || error instanceof DeeperValueError)) throw error
    }
    // An invalid default can also be expensive to check, so it counts against the size limit.
    this.#grow(bytes === null ? 500 : bytes.length / 10)
    return value
  }

  #shape(type: AvroType): Shape {
    switch (type.type) {
      case 'null':
        throw new DataError('Connect has no null type; Avro null is supported only in a union')
      case 'int':
        return intShape(type.properties.get('connect.type'))
      case 'enum':
        return { type: 'STRING', bind: () => (reader) => reader.choice(type.symbols) }
      case 'fixed':
        return { type: 'BYTES', bind: () => (reader) => reader.fixed(type.size) }
      case 'array':
        return this.#array(type)
      case 'map':
        return mapShape({ schema: STRING_SCHEMA, read: READERS.string }, this.compile(type.values))
      case 'record':
        return this.#record(type)
      case 'union':
        return this.#union(type)
      default: {
        const read = READERS[type.type]
        return { type: SCALAR_TYPES[type.type], bind: () => read }
      }
    }
  }

  #array({ items }: ArrayType): Shape {
    const isEntry =
      items.type === 'record' &&
      (items.fullName === MAP_ENTRY_NAME ||
        items.properties.get('connect.internal.type') === 'MapEntry')
    if (isEntry) {
      const [key, value, extra] = items.fields.values()
      if (key?.name === 'key' && value?.name === 'value' && extra === undefined) {
        return mapShape(this.compile(key.type), this.compile(value.type))
      }
      throw new DataError(`The map entry ${items.fullName} must have the fields key and value`)
    }
    const { schema, read } = this.compile(items)
    const options = { valueSchema: schema }
    return { type: 'ARRAY', options, bind: () => (reader) => readItems(reader, read) }
  }

  #record(type: RecordType): Shape {
    const level = this.#enclosing.get(type) ?? 0
    if (level === this.#levels) return { type: 'STRUCT', bind: () => rejectDeeperValue }
    this.#enclosing.set(type, level + 1)
    const members = [...type.fields.values()].map((field) => ({
      name: field.name,
      ...this.compile(field.type, { field }),
    }))
    this.#enclosing.set(type, level)
    const bind = (schema: Schema) => (reader: BinaryReader) => {
      const values: Value[] = []
      reader.enter(members.length)
      for (const { name, read } of members) {
        try {
          values.push(read(reader))
        } catch (error) {
          throw within(name, error)
        }
      }
      reader.leave()
      return structOf(schema, values)
    }
    const fields = members.map(({ name, schema }) => ({ name, schema }))
    return { type: 'STRUCT', options: { fields }, bind }
  }

  #union({ branches }: UnionType): Shape {
    const isGeneralized = this.#settings['generalized.sum.type.support']
    const name = isGeneralized ? `connect_union_${this.#unions++}` : UNION_NAME
    const members = branches.map((branch, index) =>
      branch.type === 'null'
        ? null
        : { name: this.#memberName(branch, index), ...this.compile(branch, { isOptional: true }) },
    )
    const fields = members
      .filter((each) => each !== null)
      .map(({ name, schema }) => ({ name, schema }))
    if (new Set(fields.map((field) => field.name)).size < fields.length) {
      throw new DataError(
        'Two types in a union have the same short name; set enhanced.avro.schema.support=true',
      )
    }
    const parameters = isGeneralized ? { [PARAMETERS.generalizedUnion]: name } : null
    const bind = (schema: Schema) => (reader: BinaryReader) => {
      const member = reader.choice(members)
      return member && new Struct(schema).put(member.name, member.read(reader))
    }
    const options = { name, fields, parameters, optional: members.includes(null) }
    return { type: 'STRUCT', options, bind }
  }

  #memberName(branch: BranchType, index: number): string {
    if (this.#settings['generalized.sum.type.support']) return `connect_union_field_${index}`
    const isShort = isNamed(branch) && !this.#settings['enhanced.avro.schema.support']
    return isShort ? branch.name : branchName(branch)
  }
}

const READERS: Readonly<Record<keyof typeof SCALAR_TYPES, Read>> = {
  boolean: (reader) => reader.boolean(),
  long: (reader) => reader.long(),
  float: (reader) => reader.float(),
  double: (reader) => reader.double(),
  bytes: (reader) => reader.bytes(),
  string: (reader) => reader.string(),
}

function rejectDeeperValue(): never {
  throw new DeeperValueError()
}

function intShape(connectType: Json | undefined): Shape {
  if (connectType !== 'int8' && connectType !== 'int16') {
    return { type: 'INT32', bind: () => (reader) => reader.int() }
  }
  const type = connectType === 'int8' ? 'INT8' : 'INT16'
  const limit = connectType === 'int8' ? 2 ** 7 : 2 ** 15
  const read: Read = (reader) => {
    const value = reader.int()
    if (value < -limit || value >= limit) throw mismatch(type, value)
    return value
  }
  return { type, bind: () => read }
}

function mapShape(key: CompiledReader, value: CompiledReader): Shape {
  const readEntry = (reader: BinaryReader) => [key.read(reader), value.read(reader)] as const
  return {
    type: 'MAP',
    options: { keySchema: key.schema, valueSchema: value.schema },
    bind: () => (reader) => new Map(readItems(reader, readEntry)),
  }
}

function bindLogical(shape: Shape, schema: Schema): Read {
  const read = shape.bind(schema)
  const logical = logicalTypeOf(schema)
  if (logical === null) return read
  return (reader) => {
    try {
      return logical.fromBase(schema, read(reader))
    } catch (error) {
      throw error instanceof DataError ? new ValueError(error.message) : error
    }
  }
}

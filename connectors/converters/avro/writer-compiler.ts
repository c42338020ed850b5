import {
  DataError,
  DECIMAL_NAME,
  fieldValuesOf,
  isList,
  isMap,
  logicalTypeOf,
  sameSchema,
  schemaText,
  Struct,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import {
  branchName,
  encodeDefault,
  isNamed,
  isPromotable,
  mismatch,
  signExtend,
  ValueError,
  within,
  type AvroField,
  type AvroType,
  type BinaryWriter,
  type BranchType,
  type RecordType,
} from '../../../platform/registry/formats/avro/index.ts'
import { isInt64 } from '../../../src/base/int64.ts'
import type { AvroSettings } from './avro-settings.ts'
import {
  AVRO_TYPES,
  isUnionStruct,
  LOGICAL_NAMES,
  logicalNameOf,
  PARAMETERS,
  scrubFullName,
  scrubName,
} from './conventions.ts'

/** Throws `ValueError`. */
export type WriteAvro = (writer: BinaryWriter, value: Value) => void

interface SourceField {
  readonly schema: Schema
  readonly index: number
}

interface FieldWriter {
  readonly name: string
  /** The struct's field. Null if it lacks one, so that `write` writes Avro's default. */
  readonly index: number | null
  readonly replacement: Value
  readonly write: WriteAvro
}

/** Compiles a Connect schema and an Avro type into closures that write Connect values as bytes. */
export class WriterCompiler {
  readonly #settings: AvroSettings
  /** The cache also keeps failures, so that trying the branches of nested unions stays polynomial. */
  readonly #compiled = new Map<Schema, Map<BranchType, WriteAvro | ValueError>>()

  constructor(settings: AvroSettings) {
    this.#settings = settings
  }

  /** Throws `ValueError` if the type cannot hold the schema's values. */
  compile(schema: Schema, type: AvroType): WriteAvro {
    const nullIndex = branchesOf(type).findIndex((branch) => branch.type === 'null')
    const writeNull: WriteAvro = (writer) => {
      if (!schema.isOptional || nullIndex === -1) throw new ValueError('a required value is null')
      if (type.type === 'union') writer.long(nullIndex)
    }
    const write = isUnionStruct(schema)
      ? this.#unionStruct(schema, type, writeNull)
      : this.#branch(schema, type, new Set())
    return (writer, value) => (value === null ? writeNull(writer, null) : write(writer, value))
  }

  #unionStruct(schema: Schema, type: AvroType, writeNull: WriteAvro): WriteAvro {
    const used = new Set<BranchType>()
    const members = schema.fields.map((field) => ({
      name: field.name,
      replacement: this.#replacement(field.schema),
      write: this.#branch(field.schema, type, used),
    }))
    return (writer, value) => {
      const struct = checkStruct(schema, value)
      // A member that is set takes precedence over the default of an earlier one.
      for (const { name, write } of members) {
        const member = struct.getWithoutDefault(name)
        if (member !== null) return write(writer, member)
      }
      const fallback = members.find(({ replacement }) => replacement !== null)
      return (fallback?.write ?? writeNull)(writer, fallback?.replacement ?? null)
    }
  }

  /** Selects the closest branch that can hold the schema's values, preferring unused ones. */
  #branch(schema: Schema, type: AvroType, used: Set<BranchType>): WriteAvro {
    const ranked = branchesOf(type)
      .map((branch, index) => ({ branch, index, rank: this.#rank(schema, branch, used) }))
      .filter(({ rank }) => rank > 0)
      .sort((a, b) => b.rank - a.rank)
    let failure: ValueError | null = null
    for (const { branch, index } of ranked) {
      const write = this.#cached(schema, branch)
      if (write instanceof ValueError) failure ??= write
      else {
        used.add(branch)
        if (type.type !== 'union') return write
        return (writer, value) => {
          writer.long(index)
          write(writer, value)
        }
      }
    }
    const names = branchesOf(type).map(branchName).join(' or ')
    throw failure?.copy() ?? new ValueError(`${schemaText(schema)} cannot be written as ${names}`)
  }

  /** Returns 0 if the branch has an unsuitable type. */
  #rank(schema: Schema, branch: BranchType, used: ReadonlySet<BranchType>): number {
    const natural = AVRO_TYPES[schema.type]
    const isAlternative =
      isPromotable(natural, branch.type) ||
      (natural === 'string' && branch.type === 'enum') ||
      (natural === 'bytes' && branch.type === 'fixed') ||
      (natural === 'map' && branch.type === 'array')
    if (natural !== branch.type && !isAlternative) return 0
    const { parameters } = schema
    const name =
      parameters?.[PARAMETERS.generalizedEnum] ?? parameters?.[PARAMETERS.enum] ?? schema.name ?? ''
    const isFixed = parameters?.[PARAMETERS.fixedSize] !== undefined
    const hasName =
      isNamed(branch) &&
      branch.fullName === scrubFullName(name, this.#settings) &&
      (branch.type !== 'fixed' || isFixed)
    const hasFields =
      branch.type === 'record' &&
      branch.fields.size === schema.fields.length &&
      schema.fields.every((field) => branch.fields.has(scrubName(field.name, this.#settings)))
    const hasType = isFixed ? branch.type === 'fixed' : natural === branch.type
    // The criteria are ordered from most to least important.
    const criteria = [!used.has(branch), hasName, hasFields, hasType, branch.type !== 'float']
    return criteria.reduce((rank, isMet) => 2 * rank + Number(isMet), 1)
  }

  #cached(schema: Schema, type: BranchType): WriteAvro | ValueError {
    const byType = this.#compiled.get(schema) ?? new Map<BranchType, WriteAvro | ValueError>()
    let result = byType.get(type)
    try {
      result ??= this.#required(schema, type)
    } catch (error) {
      if (!(error instanceof ValueError)) throw error
      result = error
    }
    this.#compiled.set(schema, byType.set(type, result))
    return result
  }

  #required(schema: Schema, type: BranchType): WriteAvro {
    if (type.type === 'record') return this.#struct(schema, type)
    if (type.type !== 'array' && type.type !== 'map') return compileScalar(schema, type)
    if (schema.type === 'ARRAY' && type.type === 'array') {
      return listWriter(this.compile(schema.valueSchema, type.items))
    }
    if (type.type === 'map') {
      const writeKey = this.compile(schema.keySchema, { type: 'string', properties: new Map() })
      return mapWriter(writeKey, this.compile(schema.valueSchema, type.values))
    }
    const [key, value, extra] = type.items.type === 'record' ? type.items.fields.values() : []
    if (key?.name !== 'key' || value?.name !== 'value' || extra !== undefined) {
      throw new ValueError('a map cannot be written as an array without key and value fields')
    }
    return mapWriter(
      this.compile(schema.keySchema, key.type),
      this.compile(schema.valueSchema, value.type),
    )
  }

  #struct(schema: Schema, type: RecordType): WriteAvro {
    const sources = new Map(
      schema.fields.map((each, index) => [
        scrubName(each.name, this.#settings),
        { schema: each.schema, index },
      ]),
    )
    const fields = [...type.fields.values()].map((field) => {
      try {
        return this.#field(field, sources)
      } catch (error) {
        throw within(field.name, error)
      }
    })
    return (writer, value) => {
      const values = fieldValuesOf(checkStruct(schema, value))
      for (const { name, index, replacement, write } of fields) {
        try {
          write(writer, index === null ? null : (values[index] ?? replacement))
        } catch (error) {
          throw within(name, error)
        }
      }
    }
  }

  #field(field: AvroField, sources: ReadonlyMap<string, SourceField>): FieldWriter {
    const { name, type, aliases, defaultValue } = field
    const [source] = [name, ...aliases].flatMap((each) => sources.get(each) ?? [])
    if (source !== undefined) {
      const write = this.compile(source.schema, type)
      return { name, index: source.index, replacement: this.#replacement(source.schema), write }
    }
    const bytes = defaultValue === undefined ? null : encodeDefault(type, defaultValue)
    const missing = 'the struct lacks this field, which has no default'
    // An empty struct ends an unrolled recursive record, and normally has no value.
    if (bytes === null && sources.size > 0) throw new ValueError(missing)
    const write: WriteAvro = (writer) => {
      if (bytes === null) throw new ValueError(missing)
      writer.fixed(bytes)
    }
    return { name, index: null, replacement: null, write }
  }

  /** The value to write for a field that is null. */
  #replacement({ isOptional, defaultValue }: Schema): Value {
    return isOptional && this.#settings['ignore.default.for.nullables'] ? null : defaultValue
  }
}

function branchesOf(type: AvroType): readonly BranchType[] {
  return type.type === 'union' ? type.branches : [type]
}

function checkStruct(schema: Schema, value: Value): Struct {
  if (!(value instanceof Struct)) throw mismatch('a Struct', value)
  if (sameSchema(value.schema, schema)) return value
  // A struct that is a default cannot have the schema that contains it.
  const bare = { defaultValue: null, optional: false }
  if (sameSchema(value.schema.with(bare), schema.with(bare))) return value
  throw new ValueError(`the struct does not have the declared schema, ${schemaText(schema)}`)
}

function listWriter(writeItem: WriteAvro): WriteAvro {
  return (writer, value) => {
    if (!isList(value)) throw mismatch('an array', value)
    writer.block(value.length)
    let index = 0
    try {
      for (; index < value.length; index += 1) writeItem(writer, value[index] ?? null)
    } catch (error) {
      throw within(index, error)
    }
    writer.long(0)
  }
}

function mapWriter(writeKey: WriteAvro, writeValue: WriteAvro): WriteAvro {
  return (writer, value) => {
    if (!isMap(value)) throw mismatch('a Map', value)
    writer.block(value.size)
    let index = 0
    for (const [key, item] of value) {
      try {
        writeKey(writer, key)
        writeValue(writer, item)
      } catch (error) {
        throw within(typeof key === 'string' ? key : index, error)
      }
      index += 1
    }
    writer.long(0)
  }
}

function compileScalar(schema: Schema, type: BranchType): WriteAvro {
  const write = compileBase(schema, type)
  const logical = logicalTypeOf(schema)
  if (logical === null) return write
  if (type.type === 'string') throw new ValueError('a decimal cannot be written as string')
  // Another unit or scale would silently change the value.
  const target = logicalNameOf(type)
  if (target !== null && target !== LOGICAL_NAMES.get(schema.name)) {
    throw new ValueError(`${schemaText(schema)} cannot be written as ${target}`)
  }
  const scale = Number(schema.parameters?.scale)
  if (target === 'decimal' && scale !== (type.properties.get('scale') ?? 0)) {
    throw new ValueError(`a decimal with scale ${scale} cannot be written with another scale`)
  }
  return (writer, value) => {
    let base: Value
    try {
      base = logical.toBase(schema, value)
    } catch (error) {
      throw error instanceof DataError ? new ValueError(error.message) : error
    }
    write(writer, base)
  }
}

function compileBase(schema: Schema, type: BranchType): WriteAvro {
  switch (schema.type) {
    case 'BOOLEAN':
      return (writer, value) => {
        if (typeof value !== 'boolean') throw mismatch('BOOLEAN', value)
        writer.boolean(value)
      }
    case 'STRING':
      return (writer, value) => {
        if (typeof value !== 'string') throw mismatch('STRING', value)
        if (type.type !== 'enum') return writer.string(value)
        const index = type.indexes.get(value)
        if (index === undefined) throw mismatch(`a symbol of ${type.fullName}`, value)
        writer.long(index)
      }
    case 'BYTES':
      return (writer, value) => {
        if (!Buffer.isBuffer(value)) throw mismatch('BYTES', value)
        if (type.type !== 'fixed') return writer.bytes(value)
        const bytes = schema.name === DECIMAL_NAME ? signExtend(value, type.size) : value
        if (bytes.length !== type.size) throw mismatch(`${type.size} bytes`, bytes)
        writer.fixed(bytes)
      }
    default:
      return compileNumber(schema, type)
  }
}

function compileNumber({ type: expected }: Schema, { type }: BranchType): WriteAvro {
  const isValid = NUMBER_CHECKS[expected] ?? ((value: Value) => typeof value === 'number')
  return (writer, value) => {
    if (!isValid(value)) throw mismatch(expected, value)
    if (type === 'double') writer.double(Number(value))
    else if (type === 'float') writer.float(Number(value))
    else writer.long(value as number | bigint)
  }
}

const NUMBER_CHECKS: Readonly<Partial<Record<Schema['type'], (value: Value) => boolean>>> = {
  INT8: (value) => typeof value === 'number' && (value << 24) >> 24 === value,
  INT16: (value) => typeof value === 'number' && (value << 16) >> 16 === value,
  INT32: (value) => typeof value === 'number' && (value | 0) === value,
  INT64: (value) => (typeof value === 'bigint' ? isInt64(value) : Number.isSafeInteger(value)),
}

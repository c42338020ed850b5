import {
  DataError,
  DECIMAL_NAME,
  isList,
  isMap,
  logicalTypeOf,
  sameSchema,
  Struct,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { exactDouble, qualify, signExtend } from '../../../platform/registry/formats/avro/index.ts'
import { avsc } from '../../../platform/registry/formats/avro/avsc.ts'
import type { Json } from '../../../src/base/exact-json.ts'
import { shortenFloat } from '../../../src/base/numbers.ts'
import { checkSchemaDepth } from '../../../platform/registry/formats/schema-format.ts'
import { findEnum, type ConnectEnum } from '../shared-conventions.ts'
import type { AvroSettings } from './avro-settings.ts'
import {
  AVRO_TYPES,
  DEFAULT_NAME,
  DEFAULT_PRECISION,
  isAvroMap,
  isUnionStruct,
  LOGICAL_NAMES,
  MAP_ENTRY_NAME,
  PARAMETERS,
  scrubFullName,
  scrubName,
} from './conventions.ts'

type Attributes = Record<string, Json>

/** The other converters give these names to different structs. */
const FOREIGN_UNION = /^io\.confluent\.connect\.(?:json\.OneOf$|protobuf\.Union\.)/

export interface NameRule {
  isValid(name: string): boolean
  /** The advice for an invalid name of a field or a type. */
  readonly fix: string
}

const REGISTRY_NAMES: NameRule = {
  isValid: (name) => avsc().isValidName(name),
  fix: 'rename it or set scrub.invalid.names=true',
}

/** Translates one Connect schema into the JSON of an Avro schema, like Confluent's AvroData. */
export class AvroSchemaBuilder {
  readonly #settings: AvroSettings
  readonly #names: NameRule
  /** The first schema that was given each name. */
  readonly #defined = new Map<string, Schema>()

  constructor(settings: AvroSettings, names: NameRule = REGISTRY_NAMES) {
    this.#settings = settings
    this.#names = names
  }

  build(schema: Schema, depth = 0): Json {
    checkSchemaDepth(depth)
    const branches = isUnionStruct(schema)
      ? schema.fields.map((field) => this.#required(field.schema, depth + 1))
      : [this.#required(schema, depth)]
    if (!schema.isOptional) return isUnionStruct(schema) ? branches : (branches[0] ?? null)
    // Before Avro 1.12, a default had to match the first branch.
    return schema.defaultValue === null ? ['null', ...branches] : [...branches, 'null']
  }

  #required(schema: Schema, depth: number): Json {
    const type = this.#base(schema, depth + 1)
    if (typeof type === 'string') return type
    const parameters = Object.entries(schema.parameters ?? {})
    const logicalType = LOGICAL_NAMES.get(schema.name)
    return {
      ...type,
      ...(schema.name === DECIMAL_NAME && {
        scale: integerParameter(schema, 'scale', 0),
        precision: integerParameter(schema, PARAMETERS.precision, DEFAULT_PRECISION),
      }),
      ...(this.#settings['connect.meta.data'] && this.#metadata(schema)),
      ...(logicalType !== undefined && { logicalType }),
      ...Object.fromEntries(parameters.filter(([key]) => key.startsWith('avro'))),
    }
  }

  /** Returns a name if the type is already defined. */
  #base(schema: Schema, depth: number): Attributes | string {
    if (schema.type === 'STRUCT') return this.#record(schema, depth)
    if (schema.type === 'ARRAY') {
      return { type: 'array', items: this.build(schema.valueSchema, depth) }
    }
    if (schema.type === 'MAP') {
      return isAvroMap(schema, this.#settings)
        ? { type: 'map', values: this.build(schema.valueSchema, depth) }
        : { type: 'array', items: this.#mapEntry(schema, depth) }
    }
    const enumeration = this.#enumOf(schema)
    if (enumeration !== null) return this.#enum(schema, enumeration)
    const size = fixedSizeOf(schema)
    if (size === null) return { type: AVRO_TYPES[schema.type] }
    // All decimals have the same name, whatever their size and scale.
    const name = schema.name === DECIMAL_NAME ? this.#number(DECIMAL_NAME, schema) : schema.name
    return this.#define(name ?? '', schema, () => ({ type: 'fixed', size }))
  }

  #record(schema: Schema, depth: number): Attributes | string {
    const discards = this.#settings['discard.type.doc.default']
    const parameters = schema.parameters ?? {}
    const given = schema.name ?? DEFAULT_NAME
    const isUnique = schema.name !== null && !FOREIGN_UNION.test(given)
    return this.#define(isUnique ? given : this.#number(given, schema), schema, () => ({
      type: 'record',
      doc: parameters[discards ? PARAMETERS.legacyRecordDoc : PARAMETERS.recordDoc] ?? null,
      fields: schema.fields.map(({ name, schema }) =>
        this.#field(name, schema, parameters[PARAMETERS.fieldDoc + name] ?? null, depth),
      ),
    }))
  }

  #mapEntry(schema: Schema, depth: number): Json {
    const name = this.#number(schema.name ?? MAP_ENTRY_NAME, schema)
    return this.#define(name, schema, () => ({
      type: 'record',
      fields: [
        this.#field('key', schema.keySchema, null, depth),
        this.#field('value', schema.valueSchema, null, depth),
      ],
      ...(name !== MAP_ENTRY_NAME && { 'connect.internal.type': 'MapEntry' }),
    }))
  }

  #field(name: string, schema: Schema, doc: string | null, depth: number): Json {
    const field: Attributes = { name: checkName(scrubName(name, this.#settings), this.#names) }
    const isRepeated = this.#defined.has(scrubFullName(schema.name ?? '', this.#settings))
    field.type = this.build(schema, depth)
    field.doc = this.#settings['discard.type.doc.default'] ? schema.doc : doc
    if (schema.defaultValue !== null || schema.isOptional) {
      field.default = this.#default(schema, schema.defaultValue)
    }
    // A second use of a named type is only a reference, so its field carries the parameters.
    const isReference = isRepeated && (schema.type !== 'BYTES' || fixedSizeOf(schema) !== null)
    const hasParameters = isReference && this.#settings['connect.meta.data']
    return hasParameters ? { ...field, ...this.#parameters(schema) } : field
  }

  /** Returns null unless the schema is written as an enum. */
  #enumOf(schema: Schema): ConnectEnum | null {
    const isEnabled =
      this.#settings['enhanced.avro.schema.support'] ||
      this.#settings['generalized.sum.type.support']
    const found = schema.type === 'STRING' && isEnabled ? findEnum(schema, PARAMETERS.enum) : null
    return found?.name === '' ? null : found
  }

  #enum(schema: Schema, { name: fullName, symbols }: ConnectEnum): Attributes | string {
    const parameters = schema.parameters ?? {}
    const { name } = qualify(schema.name ?? fullName)
    const discards = this.#settings['discard.type.doc.default']
    return this.#define(fullName, schema, () => ({
      type: 'enum',
      doc: parameters[discards ? PARAMETERS.legacyEnumDoc : PARAMETERS.enumDoc + name] ?? null,
      symbols: symbols.map(([symbol]) => checkName(symbol, this.#names, 'rename the enum symbol')),
      default: discards ? null : (parameters[PARAMETERS.enumDefault + name] ?? null),
    }))
  }

  #define(connectName: string, schema: Schema, describe: () => Attributes): Attributes | string {
    const { name, namespace, fullName } = qualify(scrubFullName(connectName, this.#settings))
    const known = this.#defined.get(fullName)
    if (known === undefined) {
      this.#defined.set(fullName, schema)
      return { name: checkName(name, this.#names), namespace, ...describe() }
    }
    if (this.#isSameType(known, schema)) return namespace === '' ? `.${name}` : fullName
    throw new DataError(`Two different schemas are named ${fullName}, but Avro names are unique`)
  }

  /** Whether the values of `schema` keep their meaning in the Avro type of `known`. */
  #isSameType(known: Schema, schema: Schema): boolean {
    if (known.type !== schema.type) return false
    if (schema.type === 'ARRAY' || schema.type === 'MAP') {
      const hasKeys = schema.type === 'ARRAY' || this.#isSameType(known.keySchema, schema.keySchema)
      return hasKeys && this.#isSameType(known.valueSchema, schema.valueSchema)
    }
    if (schema.type !== 'STRUCT') {
      const isSameUnit = logicalTypeOf(known) === logicalTypeOf(schema)
      return isSameUnit && fixedSizeOf(known) === fixedSizeOf(schema)
    }
    // A struct without fields stands for the enclosing record of that name.
    if (schema.fields.length === 0) return true
    const enclosing = this.#defined.get(scrubFullName(known.name ?? '', this.#settings))
    const { fields } = known.fields.length === 0 ? (enclosing ?? known) : known
    return (
      fields.length === schema.fields.length &&
      fields.every((field) => {
        const other = schema.field(field.name)
        return other !== null && this.#isSameType(field.schema, other.schema)
      })
    )
  }

  /** Returns `base`, `base2` and so on for different schemas. */
  #number(base: string, schema: Schema): string {
    const required = schema.with({ optional: false })
    for (let count = 1; ; count += 1) {
      const name = count === 1 ? base : `${base}${count}`
      const known = this.#defined.get(scrubFullName(name, this.#settings))
      if (known === undefined) return name
      const isCandidate = known.fields[0]?.name === schema.fields[0]?.name
      if (isCandidate && sameSchema(known.with({ optional: false }), required)) return name
    }
  }

  #metadata(schema: Schema): Attributes {
    const { doc, version, defaultValue, name, type } = schema
    const isFieldDefault =
      schema.parameters?.[PARAMETERS.isFieldDefault] !== undefined &&
      !this.#settings['discard.type.doc.default']
    const hasDefault = defaultValue !== null && !isFieldDefault
    return {
      ...(doc !== null && { 'connect.doc': doc }),
      ...(version !== null && { 'connect.version': version }),
      ...this.#parameters(schema),
      ...(hasDefault && { 'connect.default': this.#default(schema, defaultValue) }),
      ...(name !== null && { 'connect.name': name }),
      ...((type === 'INT8' || type === 'INT16') && { 'connect.type': type.toLowerCase() }),
    }
  }

  #parameters({ parameters }: Schema): Attributes {
    const entries = Object.entries(parameters ?? {}).filter(
      ([key]) => key !== PARAMETERS.isFieldDefault || this.#settings['discard.type.doc.default'],
    )
    return entries.length === 0 ? {} : { 'connect.parameters': Object.fromEntries(entries) }
  }

  #default(schema: Schema, logicalValue: Value): Json {
    if (logicalValue === null) return null
    const value = logicalTypeOf(schema)?.toBase(schema, logicalValue) ?? logicalValue
    if (Buffer.isBuffer(value)) {
      const size = schema.name === DECIMAL_NAME ? fixedSizeOf(schema) : null
      return (size === null ? value : signExtend(value, size)).toString('latin1')
    }
    if (typeof value === 'number' && schema.type === 'FLOAT64') return exactDouble(value)
    if (typeof value === 'number' && schema.type === 'FLOAT32') {
      return exactDouble(shortenFloat(value))
    }
    if (typeof value !== 'object') return value
    if (isList(value)) return value.map((item) => this.#default(schema.valueSchema, item))
    if (isMap(value)) {
      const entries = [...value].map(([key, item]) => ({
        key: this.#default(schema.keySchema, key),
        value: this.#default(schema.valueSchema, item),
      }))
      if (!isAvroMap(schema, this.#settings)) return entries
      return Object.fromEntries(entries.map(({ key, value }) => [key as string, value]))
    }
    if (!(value instanceof Struct)) throw new DataError(`Invalid default for ${schema.type}`)
    const members = schema.fields.map(
      ({ name, schema }) =>
        [scrubName(name, this.#settings), this.#default(schema, value.get(name))] as const,
    )
    if (!isUnionStruct(schema)) return Object.fromEntries(members)
    return members.find(([, member]) => member !== null)?.[1] ?? null
  }
}

function fixedSizeOf(schema: Schema): number | null {
  if (schema.type !== 'BYTES' || schema.name === null) return null
  return integerParameter(schema, PARAMETERS.fixedSize, null)
}

function integerParameter<Absent>(schema: Schema, key: string, absent: Absent): number | Absent {
  const text = schema.parameters?.[key]
  if (text === undefined) return absent
  if (/^-?\d{1,10}$/.test(text)) return Number(text)
  throw new DataError(`The schema parameter ${key} is "${text}", expected an integer`)
}

function checkName(name: string, rule: NameRule, fix: string = rule.fix): string {
  if (rule.isValid(name)) return name
  throw new DataError(`"${name}" is not a valid Avro name; ${fix}`)
}

// Generates proto3 text for a Connect schema.
import {
  DataError,
  DECIMAL_NAME,
  type Field,
  type Schema,
  type SchemaType,
} from '../../../connect/api/index.ts'
import {
  defaultJsonName,
  isScalarType,
  MAX_FIELD_NUMBER,
  parseProto,
  printProto,
  quote,
  WRAPPERS,
} from '../../../platform/registry/formats/protobuf/index.ts'
import { checkSchemaDepth } from '../../../platform/registry/formats/schema-format.ts'
import { PRECISION } from '../shared-conventions.ts'
import {
  CONNECT_TYPE,
  enumOf,
  protobufName,
  simpleName,
  TAG,
  TYPE,
  unionNameOf,
  WRAPPER,
  WRAPPER_PACKAGE,
  type EnumParameters,
} from './connect-names.ts'
import { logicalMessageOf } from './logical-types.ts'
import type { ProtobufSettings } from './protobuf-settings.ts'

/** The Protobuf types that the `Type` parameter can select. The first is the default. */
const SCALARS: Partial<Record<SchemaType, readonly string[]>> = {
  INT8: ['int32'],
  INT16: ['int32'],
  INT32: ['int32', 'sint32', 'sfixed32'],
  INT64: ['int64', 'sint64', 'sfixed64', 'uint64', 'fixed64', 'uint32', 'fixed32'],
  FLOAT32: ['float'],
  FLOAT64: ['double'],
  BOOLEAN: ['bool'],
  STRING: ['string'],
  BYTES: ['bytes'],
}
/** Words that cannot start a field declaration as the name of its type. */
const KEYWORDS = new Set(
  'message enum extend option optional required repeated reserved extensions oneof group map'.split(
    ' ',
  ),
)

export function generateSchemaText(schema: Schema, settings: ProtobufSettings): string {
  return printProto(parseProto(new SchemaGenerator(settings).generate(schema)))
}

/** The names, tags and nested types of one message. */
class MessageScope {
  readonly names: Set<string>
  readonly jsonNames = new Set<string>()
  /** The name of each nested type, by its requested name and its body. */
  readonly types = new Map<string, string>()
  readonly declarations: string[] = []
  readonly depth: number
  readonly #tags = new Map<number, Field>()
  #nextTag = 1

  constructor(names: Iterable<string>, depth: number) {
    checkSchemaDepth(depth)
    this.names = new Set(names)
    this.depth = depth
  }

  /** Keeps the tag in a field's parameters. After a Flatten, several fields can have the same one. */
  reserveTag(field: Field): void {
    const tag = Number(field.schema.parameters?.[TAG])
    if (isValidTag(tag) && !this.#tags.has(tag)) this.#tags.set(tag, field)
  }

  takeTag(field: Field): number {
    const tag = Number(field.schema.parameters?.[TAG])
    if (this.#tags.get(tag) === field) return tag
    while (this.#tags.has(this.#nextTag) || !isValidTag(this.#nextTag)) this.#nextTag += 1
    return this.#nextTag++
  }

  /** Adds `suffix`, and then a number, until the name is unused. */
  takeName(wanted: string, suffix: string): string {
    let name = KEYWORDS.has(wanted) || isScalarType(wanted) ? wanted + suffix : wanted
    const [stem, ending] = wanted.endsWith('Entry')
      ? [wanted.slice(0, -5), 'Entry']
      : [wanted + suffix, '']
    for (let count = 1; this.names.has(name); count += 1)
      name = `${stem}${count > 1 ? count : ''}${ending}`
    this.names.add(name)
    return name
  }

  declareMessage(wanted: string, body: string): string {
    const key = `${wanted} ${body}`
    const known = this.types.get(key)
    if (known !== undefined) return known
    const name = this.takeName(wanted, 'Message')
    this.types.set(key, name)
    this.declarations.push(`message ${name} { ${body} }`)
    return name
  }
}

function isValidTag(tag: number): boolean {
  return (
    Number.isInteger(tag) && tag >= 1 && tag <= MAX_FIELD_NUMBER && (tag < 19_000 || tag > 19_999)
  )
}

class SchemaGenerator {
  readonly #settings: ProtobufSettings
  readonly #imports = new Set<string>()
  #unnamedCount = 0

  constructor(settings: ProtobufSettings) {
    this.#settings = settings
  }

  generate(schema: Schema): string {
    const isStruct = schema.type === 'STRUCT'
    const fullName = isStruct
      ? this.#nameOf(schema)
      : `${WRAPPER_PACKAGE}.${wrapperNameOf(schema) ?? 'Value'}`
    const parts = fullName.split('.').map((part) => protobufName(part, this.#settings))
    const name = parts.pop()
    const fields = isStruct
      ? schema.fields
      : [{ name: 'value', schema: schema.with({ optional: false }) }]
    const body = this.#messageBody(fields, 1)
    return [
      'syntax = "proto3";',
      parts.length === 0 ? '' : `package ${parts.join('.')};`,
      ...[...this.#imports].sort().map((path) => `import "${path}";`),
      `message ${name} { ${body} }`,
    ].join('\n')
  }

  #nameOf({ name }: Schema): string {
    return name === null || name === '' ? `ConnectDefault${(this.#unnamedCount += 1)}` : name
  }

  #messageBody(fields: readonly Field[], depth: number): string {
    const nameOf = ({ name }: Field): string => protobufName(name, this.#settings)
    const scope = new MessageScope(fields.map(nameOf), depth)
    if (scope.names.size < fields.length) {
      throw new DataError(
        `Two fields have the same name after scrubbing: ${fields.map(nameOf).join(', ')}`,
      )
    }
    const oneofs = new Set<Field>()
    for (const field of fields) {
      const members = unionNameOf(field.schema) === null ? [] : field.schema.fields
      // A union that Protobuf cannot express as a oneof becomes a nested message.
      const fits = (member: Field): boolean =>
        !isRepeated(member.schema) && !scope.names.has(nameOf(member))
      if (members.length === 0 || !members.every(fits)) continue
      oneofs.add(field)
      for (const member of members) scope.names.add(nameOf(member))
    }
    for (const field of oneofs) scope.names.delete(nameOf(field))
    const declared = fields.flatMap((field) => (oneofs.has(field) ? field.schema.fields : [field]))
    for (const field of declared) scope.reserveTag(field)
    for (const field of declared) scope.jsonNames.add(nameOf(field))
    const lines = fields.map((field) => {
      if (!oneofs.has(field)) return this.#declareField(scope, field, false)
      const name = scope.takeName(
        protobufName(simpleName(unionNameOf(field.schema) ?? ''), this.#settings),
        '_oneof',
      )
      return `oneof ${name} { ${field.schema.fields.map((member) => this.#declareField(scope, member, true)).join(' ')} }`
    })
    return [...lines, ...scope.declarations].join('\n')
  }

  #declareField(scope: MessageScope, field: Field, isInOneof: boolean): string {
    const { schema } = field
    const name = protobufName(field.name, this.#settings)
    const item = schema.type === 'ARRAY' ? schema.valueSchema : schema
    if (schema.type === 'ARRAY' && isRepeated(item)) {
      throw new DataError(
        `Protobuf has no array of ${item.type}; wrap the items of field ${name} in a struct`,
      )
    }
    const hasLabel = !isInOneof && schema.isOptional && this.#settings['optional.for.nullables']
    const label = isRepeated(schema) ? 'repeated ' : hasLabel ? 'optional ' : ''
    const tag = scope.takeTag(field)
    const type = this.#typeOf(scope, item, isInOneof)
    const options = this.#metaOptions(item)
    // The fields a_b and aB would have the same JSON name, which proto3 forbids.
    const jsonName = defaultJsonName(name)
    if (jsonName !== name && scope.jsonNames.has(jsonName)) options.push(`json_name = "${name}"`)
    scope.jsonNames.add(jsonName)
    return `${label}${type} ${name} = ${tag}${options.length === 0 ? '' : ` [${options.join(', ')}]`};`
  }

  #metaOptions({ type, name, parameters }: Schema): string[] {
    const entries = Object.entries({
      [CONNECT_TYPE]: type === 'INT8' || type === 'INT16' ? type.toLowerCase() : undefined,
      ...(name === DECIMAL_NAME
        ? { precision: parameters?.[PRECISION], scale: parameters?.scale }
        : {}),
    }).flatMap(([key, value]) =>
      value === undefined ? [] : `{ key: "${key}", value: ${quote(value)} }`,
    )
    if (entries.length === 0) return []
    this.#imports.add('confluent/meta.proto')
    return [`(confluent.field_meta) = { params: [${entries.join(', ')}] }`]
  }

  #typeOf(scope: MessageScope, schema: Schema, isInOneof: boolean): string {
    const logical = logicalMessageOf(schema)
    if (logical !== null) {
      this.#imports.add(logical.path)
      return `.${logical.fullName}`
    }
    const enumeration = enumOf(schema)
    if (enumeration !== null) return this.#declareEnum(scope, enumeration)
    if (schema.type === 'STRUCT' || schema.type === 'MAP') {
      const name = protobufName(simpleName(this.#nameOf(schema)), this.#settings)
      if (schema.type === 'STRUCT') {
        const body = this.#messageBody(schema.fields, scope.depth + 1)
        // A repeated field of this message would be read as a map.
        const isEntry = name.endsWith('Entry') && hasEntryFields(schema)
        return scope.declareMessage(isEntry ? `${name}Message` : name, body)
      }
      const fields = [
        { name: 'key', schema: schema.keySchema },
        { name: 'value', schema: schema.valueSchema },
      ]
      return scope.declareMessage(
        `${defaultJsonName(`_${name}`).replace(/^(?![A-Z])/, 'X')}Entry`,
        this.#messageBody(fields, scope.depth + 1),
      )
    }
    // A oneof can distinguish null from a value without a wrapper.
    const isNullable = schema.isOptional && (!isInOneof || schema.parameters?.[WRAPPER] === 'true')
    if (!isNullable || !this.#settings['wrapper.for.nullables']) return scalarOf(schema)
    this.#imports.add('google/protobuf/wrappers.proto')
    return `.google.protobuf.${wrapperNameOf(schema)}`
  }

  #declareEnum(scope: MessageScope, { name: fullName, numbers }: EnumParameters): string {
    const wanted = protobufName(simpleName(fullName), this.#settings)
    const values = [...numbers].map(([name, number]) => ({
      name: protobufName(name, this.#settings),
      number,
    }))
    if (values.some(({ number }) => (number | 0) !== number)) {
      throw new DataError(`The parameters of the enum ${wanted} must give an int32 for each symbol`)
    }
    // A proto3 enum starts with 0.
    if (values.every(({ number }) => number !== 0))
      values.push({ name: `${wanted}_UNSPECIFIED`, number: 0 })
    values.sort((a, b) => Number(b.number === 0) - Number(a.number === 0))
    const hasAliases = new Set(values.map(({ number }) => number)).size < values.length
    const lines = values.map(({ name, number }) => `${name} = ${number};`).join(' ')
    const body = `${hasAliases ? 'option allow_alias = true; ' : ''}${lines}`
    const known = scope.types.get(`${wanted} ${body}`)
    if (known !== undefined) return known
    // Enum values are siblings of their enum, so a clashing one needs a message of its own.
    if (values.some(({ name }) => scope.names.has(name))) {
      const inner = new MessageScope(
        values.map(({ name }) => name),
        scope.depth + 1,
      ).takeName(wanted, 'Enum')
      return `${scope.declareMessage(`${wanted}Scope`, `enum ${inner} { ${body} }`)}.${inner}`
    }
    for (const { name } of values) scope.names.add(name)
    const name = scope.takeName(wanted, 'Enum')
    scope.types.set(`${wanted} ${body}`, name)
    scope.declarations.push(`enum ${name} { ${body} }`)
    return name
  }
}

function isRepeated({ type }: Schema): boolean {
  return type === 'ARRAY' || type === 'MAP'
}

function hasEntryFields(struct: Schema): boolean {
  return (
    struct.fields.length === 2 && struct.field('key') !== null && struct.field('value') !== null
  )
}

function scalarOf({ type, parameters }: Schema): string {
  const candidates = SCALARS[type] ?? []
  return candidates.find((name) => name === parameters?.[TYPE]) ?? candidates[0] ?? ''
}

/** The name of the wrapper message for a primitive, such as `Int32Value`. */
export function wrapperNameOf(schema: Schema): string | undefined {
  if (logicalMessageOf(schema) !== null) return undefined
  return WRAPPERS.get(
    scalarOf(schema)
      .replace(/^s(?:int|fixed)/, 'int')
      .replace(/^fixed/, 'uint'),
  )
}

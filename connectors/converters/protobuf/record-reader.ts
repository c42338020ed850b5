// Derives the Connect schema of a message, together with the function that converts its values.
import { reportLoss } from '../../../src/base/data-loss.ts'
import {
  DataError,
  Schema,
  Struct,
  type Field as ConnectField,
  type SchemaType,
  type Value,
} from '../../../connect/api/index.ts'
import {
  encodeMessage,
  fieldParameters,
  isWrapperName,
  messageOf,
  valueOrDefault,
  type Enum,
  type ProtoField,
  type FieldBudget,
  type ProtoMessage,
  type Oneof,
  type ScalarType,
  type WireMessage,
  type WireValue,
} from '../../../platform/registry/formats/protobuf/index.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import { checkSchemaDepth } from '../../../platform/registry/formats/schema-format.ts'
import { GENERALIZED_ENUM, GENERALIZED_UNION } from '../shared-conventions.ts'
import {
  CONNECT_TYPE,
  ENUM,
  RECURSIVE_MESSAGE,
  TAG,
  TYPE,
  UNION_PREFIX,
  WRAPPER,
} from './connect-names.ts'
import { findLogicalMessage } from './logical-types.ts'
import { entryFieldsOf, wrappedFieldOf } from './message-shapes.ts'
import type { ProtobufSettings } from './protobuf-settings.ts'

/** A Connect schema repeats a message wherever it is used, so it can grow exponentially. */
const MAX_FIELDS = 50_000

const CONNECT_TYPES: Partial<Record<ScalarType, SchemaType>> = {
  int32: 'INT32',
  sint32: 'INT32',
  sfixed32: 'INT32',
  float: 'FLOAT32',
  double: 'FLOAT64',
  bool: 'BOOLEAN',
  string: 'STRING',
  bytes: 'BYTES',
}

type Read = (value: WireValue, budget: FieldBudget) => Value

export interface ProtoReading {
  readonly schema: Schema
  readonly read: Read
}

/** A struct needs its final schema, so the function is created after the schema's last change. */
interface Draft {
  readonly schema: Schema
  readonly bind: (schema: Schema) => Read
}

/** A field of a struct. `read` takes the enclosing message. */
type Member = ConnectField & ProtoReading

export function compileReading(
  message: ProtoMessage,
  version: number | null,
  settings: ProtobufSettings,
): ProtoReading {
  const { schema, bind } = new ReadingCompiler(settings).compileRoot(message)
  return finish({ schema: schema.with({ version: schema.version ?? version }), bind })
}

function finish({ schema, bind }: Draft): ProtoReading {
  return { schema, read: bind(schema) }
}

class ReadingCompiler {
  readonly #settings: ProtobufSettings
  readonly #enclosing: ProtoMessage[] = []
  readonly #enumSchemas = new Map<Enum, Schema>()
  #fieldCount = 0

  constructor(settings: ProtobufSettings) {
    this.#settings = settings
  }

  compileRoot(message: ProtoMessage): Draft {
    const wrapped = this.#settings['wrapper.for.raw.primitives'] ? wrappedFieldOf(message) : null
    if (wrapped === null) return this.#compileStruct(message)
    return unwrap(wrapped, this.#compileValue(wrapped))
  }

  #nameOf({ name, fullName }: Pick<ProtoMessage, 'name' | 'fullName'>): string {
    return this.#settings['enhanced.protobuf.schema.support'] ? fullName : name
  }

  #count(fields: number): void {
    this.#fieldCount += fields
    if (this.#fieldCount > MAX_FIELDS) {
      throw new DataError(`The Connect schema would have more than ${MAX_FIELDS} fields`)
    }
  }

  #inside<Result>(message: ProtoMessage, compile: () => Result): Result {
    checkSchemaDepth(this.#enclosing.push(message))
    this.#count(message.fields.length)
    const result = compile()
    this.#enclosing.pop()
    return result
  }

  #compileStruct(message: ProtoMessage): Draft {
    const members = this.#inside(message, () => [
      ...message.oneofs.flatMap((oneof, index) => this.#compileOneof(message, oneof, index)),
      ...message.fields
        .filter(({ oneof }) => oneof === null)
        .map((field) => this.#compileMember(message, field)),
    ])
    return structOf(members, this.#nameOf(message))
  }

  #compileOneof(message: ProtoMessage, oneof: Oneof, index: number): Member[] {
    const settings = this.#settings
    const members = oneof.fields.map((field) => this.#compileMember(message, field))
    if (settings['flatten.unions']) return members
    const isGeneralized = settings['generalized.sum.type.support']
    const name = this.#nameOf({ name: oneof.name, fullName: `${message.fullName}.${oneof.name}` })
    const draft = structOf(members, isGeneralized ? oneof.name : UNION_PREFIX + name)
    const parameters = isGeneralized ? { [GENERALIZED_UNION]: oneof.name } : null
    const { schema, read } = finish({
      ...draft,
      schema: draft.schema.with({ optional: true, parameters }),
    })
    return [
      {
        name: settings['generate.index.for.unions'] ? `${oneof.name}_${index}` : oneof.name,
        schema,
        read: (values, budget) =>
          oneof.fields.some(({ number }) => (values as WireMessage).has(number))
            ? read(values, budget)
            : null,
      },
    ]
  }

  #compileMember(message: ProtoMessage, field: ProtoField): Member {
    const { schema, read } = this.#compileField(field)
    const isProto2Scalar = message.file.syntax !== 'proto3' && messageOf(field) === null
    // A date of all zeros is not a date.
    const hasDefault =
      (this.#settings['generate.struct.for.nulls'] &&
        messageOf(field)?.fullName !== 'google.type.Date') ||
      (isProto2Scalar && !this.#settings['optional.for.proto2'])
    const isNullable =
      field.oneof !== null || (field.hasPresence && !hasDefault && schema.isOptional)
    return {
      name: field.name,
      schema,
      read: (values, budget) =>
        isNullable && !(values as WireMessage).has(field.number)
          ? null
          : read(valueOrDefault(values as WireMessage, field), budget),
    }
  }

  #compileField(field: ProtoField): ProtoReading {
    const settings = this.#settings
    const { schema, bind } = this.#compileValue(field)
    const usesWrappers = settings['wrapper.for.nullables']
    const optional =
      typeof field.type === 'object' ||
      field.oneof !== null ||
      field.label === 'repeated' ||
      field.label === 'optional' ||
      !(usesWrappers || settings['optional.for.nullables'])
    const isWrapped =
      usesWrappers && field.oneof !== null && isWrapperName(messageOf(field)?.fullName ?? '')
    const parameters = {
      ...schema.parameters,
      ...(isWrapped ? { [WRAPPER]: 'true' } : {}),
      [TAG]: String(field.number),
    }
    return finish({ schema: schema.with({ optional, parameters }), bind })
  }

  #compileValue(field: ProtoField): Draft {
    const entry = messageOf(field)
    const entryFields = entryFieldsOf(field)
    if (entry !== null && entryFields !== null && !this.#enclosing.includes(entry)) {
      return this.#compileMap(entry, ...entryFields)
    }
    const draft = this.#compileItem(field)
    if (field.label !== 'repeated') return draft
    const item = finish({ ...draft, schema: draft.schema.with({ optional: true }) })
    return {
      schema: new Schema('ARRAY', { valueSchema: item.schema }),
      bind: () => (items, budget) =>
        (items as WireValue[]).map((value) => item.read(value, budget)),
    }
  }

  #compileMap(entry: ProtoMessage, keyField: ProtoField, valueField: ProtoField): Draft {
    const compile = (field: ProtoField): ProtoReading => {
      if (entry.mapEntry === null) return this.#compileMember(entry, field)
      // The key and value of a real map are never null.
      const { schema, read } = this.#compileField(field)
      return {
        schema,
        read: (values, budget) => read(valueOrDefault(values as WireMessage, field), budget),
      }
    }
    const [key, value] = this.#inside(
      entry,
      () => [compile(keyField), compile(valueField)] as const,
    )
    const name = this.#nameOf(entry).replace(/(\w*)Entry$/, (_match, stem: string) =>
      stem.replaceAll(/(?<=.)[A-Z]/g, '_$&').toLowerCase(),
    )
    return {
      schema: new Schema('MAP', { name, keySchema: key.schema, valueSchema: value.schema }),
      bind: () => (entries, budget) => {
        const items = entries as WireValue[]
        const map = new Map(items.map((item) => [key.read(item, budget), value.read(item, budget)]))
        // In a real map, the last entry for a key wins.
        if (entry.mapEntry !== null || map.size === items.length) return map
        throw new DataError(
          `Two ${entry.fullName} messages have the same key, but a list of them is read as a map`,
        )
      },
    }
  }

  #compileItem(field: ProtoField): Draft {
    const { type } = field
    if (typeof type === 'string') return compileScalar(type, field)
    if (type.kind === 'enum') return this.#compileEnum(type)
    const logical = findLogicalMessage(type.fullName)
    if (logical !== null) {
      return {
        schema: logical.createSchema(fieldParameters(field)),
        bind: (schema) => (values) => logical.read(values as WireMessage, schema),
      }
    }
    const wrapped =
      this.#settings['wrapper.for.nullables'] && isWrapperName(type.fullName)
        ? wrappedFieldOf(type)
        : null
    if (typeof wrapped?.type === 'string')
      return unwrap(wrapped, compileScalar(wrapped.type, field))
    if (!this.#enclosing.includes(type)) return this.#compileStruct(type)
    // A Connect schema cannot contain itself, so the message stays encoded.
    return {
      schema: new Schema('BYTES', { parameters: { [RECURSIVE_MESSAGE]: type.fullName } }),
      bind: () => (values) => encodeMessage(type, values as WireMessage),
    }
  }

  #compileEnum(type: Enum): Draft {
    const isInteger = this.#settings['int.for.enums']
    const key = this.#settings['generalized.sum.type.support'] ? GENERALIZED_ENUM : ENUM
    const schema =
      this.#enumSchemas.get(type) ??
      new Schema(isInteger ? 'INT32' : 'STRING', {
        name: this.#nameOf(type),
        parameters: Object.fromEntries([
          [key, type.name],
          ...type.values.map(({ name, number }) => [`${key}.${name}`, String(number)] as const),
        ]),
      })
    this.#enumSchemas.set(type, schema)
    // Every field gets a copy of the parameters, which costs far less than a field each.
    this.#count(type.values.length / 20)
    const toName = (number: number): string =>
      type.namesByNumber.get(number) ?? `UNKNOWN_ENUM_VALUE_${type.name}_${number}`
    return {
      schema,
      bind: () => (number) => (isInteger ? Number(number) : toName(Number(number))),
    }
  }
}

function unwrap(wrapped: ProtoField, { schema, bind }: Draft): Draft {
  return {
    schema,
    bind(finalSchema) {
      const read = bind(finalSchema)
      return (values, budget) => read(valueOrDefault(values as WireMessage, wrapped), budget)
    },
  }
}

function structOf(members: readonly Member[], name: string): Draft {
  const fields = members.map((member) => ({ name: member.name, schema: member.schema }))
  return {
    schema: new Schema('STRUCT', { name, fields }),
    bind: (schema) => (values, budget) => {
      budget.spend(members.length)
      const struct = new Struct(schema)
      for (const member of members) {
        const value = member.read(values, budget)
        if (value !== null) struct.put(member.name, value)
      }
      return struct
    },
  }
}

function compileScalar(type: ScalarType, field: ProtoField): Draft {
  const narrow =
    CONNECT_TYPES[type] === 'INT32' ? fieldParameters(field).get(CONNECT_TYPE) : undefined
  if (narrow === 'int8' || narrow === 'int16') {
    const limit = narrow === 'int8' ? 2 ** 7 : 2 ** 15
    const read = (value: number): number => {
      if (value >= -limit && value < limit) return value
      throw new DataError(`Expected an ${narrow} in ${field.fullName} but found ${value}`)
    }
    return {
      schema: new Schema(narrow === 'int8' ? 'INT8' : 'INT16'),
      bind: () => (value) => read(value as number),
    }
  }
  const isImplied = !/^(?:uint|s?fixed|sint)/.test(type)
  return {
    schema: new Schema(CONNECT_TYPES[type] ?? 'INT64', {
      parameters: isImplied ? null : { [TYPE]: type },
    }),
    // Connect has no unsigned types. As in Java, a uint64 keeps its 64 bits.
    bind: () => (value) => {
      if (typeof value !== 'bigint') return value
      const signed = BigInt.asIntN(64, value)
      if (signed !== value) reportLoss('a uint64 of 2^63 or more was read as a negative int64')
      return plainInteger(signed)
    },
  }
}

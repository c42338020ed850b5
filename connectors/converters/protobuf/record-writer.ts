// Converts Connect values to the fields of a message, which are matched by name.
import {
  DataError,
  isList,
  isMap,
  logicalTypeOf,
  Struct,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import {
  checkPresence,
  decodeMessage,
  invalidValue,
  messageOf,
  requireScalar,
  type Enum,
  type ProtoField,
  type ProtoMessage,
  type WireMessage,
  type WireValue,
} from '../../../platform/registry/formats/protobuf/index.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import { RECURSIVE_MESSAGE, scrubName, TYPE, unionNameOf } from './connect-names.ts'
import { logicalMessageOf } from './logical-types.ts'
import { entryFieldsOf, wrappedFieldOf } from './message-shapes.ts'
import type { ProtobufSettings } from './protobuf-settings.ts'

/** The value must not be null. */
type Write = (value: Value) => WireValue
/** Stores a value that is not null in the enclosing message. */
type Assign = (value: Value, values: WireMessage) => void

/** Throws `DataError` if a field of the schema cannot be stored in the field with its name. */
export function compileWriting(
  schema: Schema,
  message: ProtoMessage,
  settings: ProtobufSettings,
): (value: Value) => WireMessage {
  return new WritingCompiler(settings).compileMessage(schema, message, message.name)
}

function mismatch(schema: Schema, path: string, target: string): DataError {
  const name = schema.name === null ? '' : ` (${schema.name})`
  return new DataError(
    `Cannot write a Connect ${schema.type}${name} to ${path}, which has the type ${target}`,
  )
}

class WritingCompiler {
  readonly #settings: ProtobufSettings

  constructor(settings: ProtobufSettings) {
    this.#settings = settings
  }

  compileMessage(
    schema: Schema,
    message: ProtoMessage,
    path: string,
  ): (value: Value) => WireMessage {
    const logical = logicalMessageOf(schema)
    if (logical?.fullName === message.fullName) {
      return (value) => {
        if (logicalTypeOf(schema)?.isInstance(schema, value) === true)
          return logical.write(value, schema)
        throw invalidValue(path, logical.connectName, value)
      }
    }
    if (schema.type === 'STRUCT') {
      const assign = this.#compileFields(schema, message, path)
      return (value) => {
        const values: WireMessage = new Map()
        assign(value, values)
        checkPresence(message, values, path)
        return values
      }
    }
    if (schema.parameters?.[RECURSIVE_MESSAGE] === message.fullName) {
      return (value) => {
        if (Buffer.isBuffer(value)) return decodeMessage(message, value)
        throw invalidValue(path, 'bytes', value)
      }
    }
    const wrapped = wrappedFieldOf(message)
    // Wrappers of wrappers could form a cycle.
    const inner = wrapped === null ? null : messageOf(wrapped)
    if (
      wrapped === null ||
      (inner !== null && wrappedFieldOf(inner) !== null && wrapped.label !== 'repeated')
    )
      throw mismatch(schema, path, message.fullName)
    const write = this.#compileField(schema, wrapped, path)
    return (value) => new Map([[wrapped.number, write(value)]])
  }

  #compileFields(schema: Schema, message: ProtoMessage, path: string): Assign {
    const members = schema.fields.map(({ name, schema: inner }) => ({
      name,
      isRequired: !inner.isOptional,
      assign: this.#compileMember(name, inner, message, path),
    }))
    const ignoresDefaults = this.#settings['ignore.default.for.nullables']
    return (struct, values) => {
      if (!(struct instanceof Struct)) throw invalidValue(path, 'a Struct', struct)
      for (const { name, isRequired, assign } of members) {
        const value =
          ignoresDefaults && !isRequired ? struct.getWithoutDefault(name) : struct.get(name)
        if (value !== null) assign(value, values)
        else if (isRequired) throw new DataError(`The required field ${path}.${name} is null`)
      }
    }
  }

  #compileMember(name: string, schema: Schema, message: ProtoMessage, path: string): Assign {
    const field =
      message.fieldsByName.get(scrubName(name, this.#settings)) ?? message.fieldsByName.get(name)
    if (field !== undefined) {
      const write = this.#compileField(schema, field, `${path}.${name}`)
      return (value, values) => values.set(field.number, write(value))
    }
    // The members of a oneof are fields of the enclosing message.
    if (unionNameOf(schema) !== null) return this.#compileFields(schema, message, path)
    return () => {
      throw new DataError(
        `The field ${name} has a value, but ${message.fullName} has no such field`,
      )
    }
  }

  #compileField(schema: Schema, field: ProtoField, path: string): Write {
    const entryFields = schema.type === 'MAP' ? entryFieldsOf(field) : null
    if (entryFields !== null) return this.#compileMap(schema, entryFields, path)
    const isRepeated = field.label === 'repeated'
    if (schema.type === 'MAP' || isRepeated !== (schema.type === 'ARRAY')) {
      throw mismatch(schema, path, `${isRepeated ? 'repeated ' : ''}${field.typeName}`)
    }
    if (!isRepeated) return this.#compileItem(schema, field, path)
    const write = this.#compileItem(schema.valueSchema, field, `${path}[]`)
    return (items) => {
      if (!isList(items)) throw invalidValue(path, 'an array', items)
      return items.map((item) => {
        if (item === null)
          throw new DataError(`${path} contains null, which a repeated field cannot hold`)
        return write(item)
      })
    }
  }

  #compileMap(
    schema: Schema,
    [keyField, valueField]: readonly [ProtoField, ProtoField],
    path: string,
  ): Write {
    const writeKey = this.#compileField(schema.keySchema, keyField, `${path}.key`)
    const writeValue = this.#compileField(schema.valueSchema, valueField, `${path}.value`)
    return (map) => {
      if (!isMap(map)) throw invalidValue(path, 'a Map', map)
      return Array.from(map, ([key, value]) => {
        const entry: WireMessage = new Map()
        if (key !== null) entry.set(keyField.number, writeKey(key))
        if (value !== null) entry.set(valueField.number, writeValue(value))
        return entry
      })
    }
  }

  #compileItem(schema: Schema, field: ProtoField, path: string): Write {
    const { type } = field
    if (typeof type === 'object' && type.kind === 'message')
      return this.compileMessage(schema, type, path)
    if (logicalMessageOf(schema) !== null || ['STRUCT', 'ARRAY', 'MAP'].includes(schema.type)) {
      throw mismatch(schema, path, field.typeName)
    }
    if (typeof type === 'object')
      return (value) => requireScalar(field, this.#toEnumValue(type, value), path)
    const isUnsigned = (name: string | undefined): boolean =>
      name === 'uint64' || name === 'fixed64'
    if (!isUnsigned(type) || !isUnsigned(schema.parameters?.[TYPE])) {
      return (value) => requireScalar(field, value, path)
    }
    // The reader represents the upper half of the range as negative numbers.
    const signed: ProtoField = { ...field, type: 'int64' }
    return (value) =>
      plainInteger(
        BigInt.asUintN(64, BigInt(requireScalar(signed, value, path) as number | bigint)),
      )
  }

  #toEnumValue({ numbersByName }: Enum, value: Value): Value {
    if (typeof value !== 'string') return value
    const known = numbersByName.get(value) ?? numbersByName.get(scrubName(value, this.#settings))
    if (known !== undefined) return known
    const unknown = /^UNKNOWN_ENUM_VALUE_\w+_(-?\d+)$/.exec(value)
    return unknown === null ? value : Number(unknown[1])
  }
}

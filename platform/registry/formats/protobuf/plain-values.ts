// Converts between messages and plain JavaScript values. The converters of protobufjs are
// generated code, and coerce invalid values instead of rejecting them.
import { types } from 'node:util'
import {
  exceedsFloat,
  reportLoss,
  reportRoundedInteger,
  ROUNDED_NUMBER,
} from '../../../../src/base/data-loss.ts'
import { InvalidDataError } from '../schema-format.ts'
import {
  excerpt,
  mapFieldsOf,
  messageOf,
  type ProtoField,
  type ProtoMessage,
  type Oneof,
} from './model.ts'
import { nameOrValue, toScalar, type Scalar } from './scalars.ts'
import { checkValueDepth, valueOrDefault, type WireMessage, type WireValue } from './wire-codec.ts'

export function invalidValue(path: string, expected: string, value: unknown): InvalidDataError {
  return new InvalidDataError(
    `Invalid value at ${path}: expected ${expected} but found ${describe(value)}`,
  )
}

function describe(value: unknown): string {
  if (typeof value === 'string') return excerpt(value)
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  if (ArrayBuffer.isView(value)) return 'bytes'
  return Array.isArray(value) ? 'an array' : types.isDate(value) ? 'a Date' : 'an object'
}

/** Throws `InvalidDataError` unless the value fits a scalar or enum field. */
export function requireScalar({ type }: ProtoField, value: unknown, path: string): Scalar {
  const scalar = toScalar(type, value)
  if (type === 'float' || type === 'double') reportRoundedInteger(value, type)
  if (type === 'float' && typeof scalar === 'number' && exceedsFloat(scalar))
    reportLoss(ROUNDED_NUMBER)
  if (scalar !== null) return scalar
  throw invalidValue(path, typeof type === 'string' ? type : `a value of ${type.fullName}`, value)
}

/** Throws `InvalidDataError` if a required field is missing or a oneof has two values. */
export function checkPresence(message: ProtoMessage, values: WireMessage, path: string): void {
  let members: Map<Oneof, string> | undefined
  for (const { name, number, label, oneof } of message.fields) {
    if (label === 'required' && !values.has(number)) {
      throw new InvalidDataError(`The required field ${path}.${name} is missing`)
    }
    if (oneof === null || !values.has(number)) continue
    const other = (members ??= new Map()).get(oneof)
    if (other !== undefined) {
      throw new InvalidDataError(`The oneof ${path}.${oneof.name} has both ${other} and ${name}`)
    }
    members.set(oneof, name)
  }
}

/** Validates plain values. The JSON mapping overrides the parts in which it differs. */
export class ValueReader {
  readMessage(message: ProtoMessage, input: unknown, path: string, depth: number): WireMessage {
    checkValueDepth(depth)
    const values: WireMessage = new Map()
    for (const [name, value] of entriesOf(input, path)) {
      const field = this.findField(message, String(name))
      if (field === undefined) {
        throw new InvalidDataError(
          `Unknown field ${excerpt(String(name))} at ${path} (${message.fullName})`,
        )
      }
      if (values.has(field.number)) throw new InvalidDataError(`${path}.${field.name} is set twice`)
      if (this.isUnset(field, value)) continue
      values.set(field.number, this.readField(field, value, `${path}.${field.name}`, depth))
    }
    checkPresence(message, values, path)
    return values
  }

  protected findField(message: ProtoMessage, name: string): ProtoField | undefined {
    return message.fieldsByName.get(name)
  }

  protected isUnset(_field: ProtoField, value: unknown): boolean {
    return value === null || value === undefined
  }

  protected readScalar(field: ProtoField, value: unknown, path: string): Scalar {
    return requireScalar(field, value, path)
  }

  protected readField(field: ProtoField, input: unknown, path: string, depth: number): WireValue {
    const map = mapFieldsOf(field)
    if (map !== null) {
      return entriesOf(input, path).map(([key, value]): WireMessage => {
        const at = `${path}[${describe(key)}]`
        return new Map([
          [1, requireScalar(map[0], parseKey(map[0], key), at)],
          [2, this.#readItem(map[1], value, at, depth + 1)],
        ])
      })
    }
    if (field.label !== 'repeated') return this.#readItem(field, input, path, depth)
    if (!Array.isArray(input)) throw invalidValue(path, 'an array', input)
    return Array.from(input, (item, index) =>
      this.#readItem(field, item, `${path}[${index}]`, depth),
    )
  }

  #readItem(field: ProtoField, input: unknown, path: string, depth: number): WireValue {
    const message = messageOf(field)
    if (message === null) return this.readScalar(field, input, path)
    return this.readMessage(message, input, path, depth + 1)
  }
}

export const PLAIN_READER = new ValueReader()

export function entriesOf(input: unknown, path: string): readonly (readonly [unknown, unknown])[] {
  if (types.isMap(input)) return [...input]
  if (Object.prototype.toString.call(input) !== '[object Object]') {
    throw invalidValue(path, 'an object', input)
  }
  return Object.entries(input as object)
}

/** The keys of an object are strings, whatever the key type of the map is. */
function parseKey({ type }: ProtoField, key: unknown): unknown {
  if (typeof key !== 'string' || type === 'string') return key
  if (key === 'true' || key === 'false') return key === 'true'
  return /^-?\d{1,20}$/.test(key) ? BigInt(key) : key
}

/** Fills in the defaults of fields without presence, and leaves other unset fields out. */
export function toPlain(message: ProtoMessage, values: WireMessage): unknown {
  const fields = message.fields.filter((field) => !field.hasPresence || values.has(field.number))
  // Unlike an assignment, this keeps a field named __proto__ as data.
  return Object.fromEntries(
    fields.map((field) => [
      field.name,
      convertField(field, valueOrDefault(values, field), toPlainItem),
    ]),
  )
}

function toPlainItem(field: ProtoField, value: WireValue): unknown {
  const message = messageOf(field)
  return message === null
    ? nameOrValue(field.type, value as Scalar)
    : toPlain(message, value as WireMessage)
}

/** Converts a map field to an object, a repeated field to an array, and each item with `convert`. */
export function convertField(
  field: ProtoField,
  value: WireValue,
  convert: (field: ProtoField, item: WireValue) => unknown,
): unknown {
  if (!Array.isArray(value)) return convert(field, value)
  const map = mapFieldsOf(field)
  if (map === null) return value.map((item) => convert(field, item))
  return Object.fromEntries(
    (value as WireMessage[]).map((entry) => [
      valueOrDefault(entry, map[0]),
      convert(map[1], valueOrDefault(entry, map[1])),
    ]),
  )
}

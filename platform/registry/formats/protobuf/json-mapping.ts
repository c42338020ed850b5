// Protobuf's JSON mapping, with the choices of Confluent's console tools. The mapping of protobufjs
// needs its generated codecs. That of @bufbuild/protobuf prints other text for floats and proto2
// defaults, and its decoder has no limit on the number of fields.
import { cacheByIdentity } from '../../../../src/base/cache-by-identity.ts'
import { printRecordJson } from '../../../../src/base/record-json.ts'
import { parseExactJson } from '../../../../src/base/exact-json.ts'
import { findJsonLimitViolation } from '../../../../src/base/json-limits.ts'
import { shortenFloat } from '../../../../src/base/numbers.ts'
import { checkNumberRange } from '../number-range.ts'
import { InvalidDataError } from '../schema-format.ts'
import { isWrapperName } from './builtin-sources.ts'
import { STRING_FORMS } from './json-strings.ts'
import type { Linker } from './linker.ts'
import {
  excerpt,
  fieldOf,
  isBuiltin,
  messageOf,
  type ProtoField,
  type ProtoMessage,
} from './model.ts'
import { convertField, entriesOf, invalidValue, ValueReader } from './plain-values.ts'
import { nameOrValue, type Scalar } from './scalars.ts'
import {
  checkValueDepth,
  decodeMessage,
  encodeMessage,
  FieldBudget,
  valueOrDefault,
  type WireMessage,
  type WireValue,
} from './wire-codec.ts'

const ANY = 'google.protobuf.Any'
const VALUE = 'google.protobuf.Value'
const NULL_VALUE = 'google.protobuf.NullValue'
/** The field of google.protobuf.Value for each JavaScript type. */
const VALUE_FIELDS: Readonly<Record<string, number>> = {
  number: 2,
  bigint: 2,
  string: 3,
  boolean: 4,
  object: 5,
}
const NUMBER = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/

/** Throws `InvalidDataError`. */
export function parseJsonMessage(types: Linker, message: ProtoMessage, text: string): WireMessage {
  const violation = findJsonLimitViolation(text)
  if (violation !== null) throw new InvalidDataError(`Invalid JSON: ${violation}`)
  let json: unknown
  try {
    json = parseExactJson(text)
  } catch (error) {
    throw new InvalidDataError(`Invalid JSON: ${(error as Error).message}`, { cause: error })
  }
  checkNumberRange(text)
  return new JsonReader(types).readMessage(message, json, message.name, 0)
}

/** Throws `InvalidDataError`. */
export function printJsonMessage(types: Linker, message: ProtoMessage, bytes: Buffer): string {
  return printRecordJson(new JsonWriter(types).decode(message, bytes, 0))
}

/** See `ParsedSchema.skim`. Throws `InvalidDataError`. */
export function skimMessage(types: Linker, message: ProtoMessage, bytes: Buffer): string {
  return new JsonWriter(types).skim(message, decodeMessage(message, bytes, new FieldBudget(), true))
}

/** Whether the JSON of a message is that of its only field. */
function isTransparent({ fullName }: ProtoMessage): boolean {
  return (
    isWrapperName(fullName) ||
    fullName === 'google.protobuf.Struct' ||
    fullName === 'google.protobuf.ListValue'
  )
}

/** Whether an Any holds the message under `value`, because it has no ordinary fields in JSON. */
function isSpecial(message: ProtoMessage): boolean {
  const { fullName } = message
  return (
    isTransparent(message) || STRING_FORMS.has(fullName) || fullName === ANY || fullName === VALUE
  )
}

const isAmbiguous = cacheByIdentity(
  ({ fields }: ProtoMessage) =>
    new Set(fields.map(({ jsonName }) => jsonName)).size < fields.length,
)

/** If two fields share a JSON name, the message uses its field names, so that no value is lost. */
function jsonKeyOf(message: ProtoMessage, field: ProtoField): string {
  return isAmbiguous(message) ? field.name : field.jsonName
}

function hasType({ type }: ProtoField, fullName: string): boolean {
  return typeof type === 'object' && type.fullName === fullName
}

function resolveTypeUrl(types: Linker, url: string): ProtoMessage {
  const message = types.findMessage(url.slice(url.lastIndexOf('/') + 1))
  if (message !== null) return message
  throw new InvalidDataError(
    `The type ${excerpt(url)} of an Any is not in the schema or its imports`,
  )
}

class JsonReader extends ValueReader {
  readonly #types: Linker
  readonly #fieldsByJsonName = new Map<ProtoMessage, ReadonlyMap<string, ProtoField>>()

  constructor(types: Linker) {
    super()
    this.#types = types
  }

  override readMessage(
    message: ProtoMessage,
    input: unknown,
    path: string,
    depth: number,
  ): WireMessage {
    checkValueDepth(depth)
    const readAs = (number: number): WireMessage =>
      new Map([[number, this.readField(fieldOf(message, number), input, path, depth)]])
    if (isTransparent(message)) return readAs(1)
    if (message.fullName === VALUE) {
      return readAs(
        input === null ? 1 : Array.isArray(input) ? 6 : (VALUE_FIELDS[typeof input] ?? 1),
      )
    }
    if (message.fullName === ANY)
      return super.readMessage(message, this.#packAny(input, path, depth), path, depth)
    const form = STRING_FORMS.get(message.fullName)
    if (form === undefined) return super.readMessage(message, input, path, depth)
    const values = typeof input === 'string' ? form.parse(input) : null
    if (values === null) throw invalidValue(path, `a string such as "${form.example}"`, input)
    return values
  }

  protected override findField(message: ProtoMessage, name: string): ProtoField | undefined {
    const fields =
      this.#fieldsByJsonName.get(message) ??
      new Map(message.fields.map((field) => [jsonKeyOf(message, field), field]))
    this.#fieldsByJsonName.set(message, fields)
    return fields.get(name) ?? super.findField(message, name)
  }

  protected override isUnset(field: ProtoField, value: unknown): boolean {
    const acceptsNull =
      field.label !== 'repeated' && (hasType(field, VALUE) || hasType(field, NULL_VALUE))
    return !acceptsNull && super.isUnset(field, value)
  }

  protected override readScalar(field: ProtoField, value: unknown, path: string): Scalar {
    if (value === null && hasType(field, NULL_VALUE)) return 0
    return super.readScalar(
      field,
      typeof value === 'string' ? parseString(field, value) : value,
      path,
    )
  }

  #packAny(input: unknown, path: string, depth: number): object {
    const members = new Map(entriesOf(input, path))
    if (members.size === 0) return {}
    const url = members.get('@type')
    if (typeof url !== 'string') throw invalidValue(`${path}.@type`, 'a type URL', url)
    members.delete('@type')
    const message = resolveTypeUrl(this.#types, url)
    const content = isSpecial(message) ? members.get('value') : members
    return {
      type_url: url,
      value: encodeMessage(message, this.readMessage(message, content, path, depth + 1)),
    }
  }
}

/** Any scalar may be written as a string. Returns the text itself if it does not fit the type. */
function parseString({ type }: ProtoField, text: string): unknown {
  if (type === 'string') return text
  if (type === 'bytes') return /^[\w+/-]*={0,2}$/.test(text) ? Buffer.from(text, 'base64') : text
  if (type === 'bool') return text === 'true' || text === 'false' ? text === 'true' : text
  if (/^-?\d{1,20}$/.test(text)) return BigInt(text)
  const isNumber =
    NUMBER.test(text) || (typeof type === 'string' && /^(?:NaN|-?Infinity)$/.test(text))
  return isNumber ? Number(text) : text
}

const namesAndDefaults = new WeakMap<ProtoMessage, string>()

class JsonWriter {
  readonly #types: Linker
  readonly #budget = new FieldBudget()

  constructor(types: Linker) {
    this.#types = types
  }

  decode(message: ProtoMessage, bytes: Buffer, depth: number): unknown {
    return this.#writeMessage(message, decodeMessage(message, bytes, this.#budget), depth)
  }

  skim(message: ProtoMessage, values: WireMessage): string {
    if (isBuiltin(message)) return printRecordJson(this.#writeMessage(message, values, 0))

    let text = namesAndDefaults.get(message) ?? this.#skimDefaults(message)
    for (const [number, value] of values) {
      text += ` ${this.#skimValue(fieldOf(message, number), value)}`
    }
    return text
  }

  #skimDefaults(message: ProtoMessage): string {
    const words = message.fields.flatMap((field) => {
      // Only a map shows an absent message, and the default of a recursive one has no end.
      const hasDefault = message.mapEntry !== null || messageOf(field) === null
      const value = hasDefault ? valueOrDefault(new Map(), field) : []
      return [jsonKeyOf(message, field), this.#skimValue(field, value)]
    })

    const text = words.join(' ')
    namesAndDefaults.set(message, text)
    return text
  }

  #skimValue(field: ProtoField, value: WireValue): string {
    if (Array.isArray(value)) return value.map((item) => this.#skimValue(field, item)).join()

    const message = messageOf(field)
    if (message !== null) return this.skim(message, value as WireMessage)
    return Object.is(value, -0) ? '-0' : String(this.#writeItem(field, value, 0))
  }

  #writeMessage(message: ProtoMessage, values: WireMessage, depth: number): unknown {
    checkValueDepth(depth)
    const write = (field: ProtoField): unknown =>
      convertField(field, valueOrDefault(values, field), (inner, item) =>
        this.#writeItem(inner, item, depth),
      )
    if (isTransparent(message)) return write(fieldOf(message, 1))
    if (message.fullName === VALUE) return write(fieldOf(message, [...values.keys()][0] ?? 1))
    if (message.fullName === ANY) return this.#writeAny(values, depth)
    const text = STRING_FORMS.get(message.fullName)?.format(values)
    if (text === null) throw new InvalidDataError(`A ${message.fullName} is out of range`)
    if (text !== undefined) return text
    // Java's printer includes the defaults of proto2 optional fields as well.
    const showsDefault = (field: ProtoField): boolean =>
      !field.hasPresence ||
      ((message.file.syntax ?? 'proto2') === 'proto2' &&
        field.oneof === null &&
        messageOf(field) === null)
    const fields = message.fields
      .filter((field) => values.has(field.number) || showsDefault(field))
      .sort((a, b) => a.number - b.number)
    return Object.fromEntries(fields.map((field) => [jsonKeyOf(message, field), write(field)]))
  }

  #writeItem(field: ProtoField, value: WireValue, depth: number): unknown {
    const { type } = field
    const message = messageOf(field)
    if (message !== null) return this.#writeMessage(message, value as WireMessage, depth + 1)
    if (typeof type === 'object')
      return type.fullName === NULL_VALUE ? null : nameOrValue(type, value as number)
    if (type === 'bytes') return (value as Buffer).toString('base64')
    if (type.endsWith('64') || (typeof value === 'number' && !Number.isFinite(value)))
      return (value as number | bigint).toString()
    return type === 'float' ? shortenFloat(value as number) : value
  }

  #writeAny(values: WireMessage, depth: number): unknown {
    const [url, bytes = Buffer.alloc(0)] = [values.get(1), values.get(2)]
    if (typeof url !== 'string' || !Buffer.isBuffer(bytes)) return {}
    const message = resolveTypeUrl(this.#types, url)
    const content = this.decode(message, bytes, depth + 1) as object
    return { '@type': url, ...(isSpecial(message) ? { value: content } : content) }
  }
}

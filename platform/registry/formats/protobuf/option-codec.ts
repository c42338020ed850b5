// Converts between options as written and the messages, such as FieldOptions, that descriptors hold.
// The descriptor extension of protobufjs drops custom options, such as Confluent's.
import { checkSchemaDepth } from '../schema-format.ts'
import { builtinFile, DESCRIPTOR_PATH, META_PATH } from './builtin-files.ts'
import {
  allMessages,
  mapFieldsOf,
  messageOf,
  type ProtoField,
  type ProtoMessage,
  type Option,
  type OptionValue,
  type ProtoFile,
} from './model.ts'
import { parseLiteral, toLiteral, type Scalar } from './scalars.ts'
import {
  decodeMessage,
  encodeMessage,
  valueOrDefault,
  type WireMessage,
  type WireValue,
} from './wire-codec.ts'

export type OptionKind =
  | 'File'
  | 'Message'
  | 'Field'
  | 'Oneof'
  | 'ExtensionRange'
  | 'Enum'
  | 'EnumValue'
  | 'Service'
  | 'Method'

/** Knows the standard options, Confluent's, and the custom options that `files` declare. */
export class OptionCodec {
  readonly #files: readonly ProtoFile[]
  readonly #types = new Map<OptionKind, ProtoMessage>()

  constructor(files: Iterable<ProtoFile> = []) {
    this.#files = [...files]
  }

  /**
   * Returns the encoded options, and those that are unknown or have an invalid value. Confluent's
   * registry accepts those too. `scope` is the full name from which option names are resolved.
   */
  encode(
    kind: OptionKind,
    options: readonly Option[],
    scope: string,
  ): { bytes: Buffer; unknown: Option[] } {
    const parts: Buffer[] = []
    const unknown: Option[] = []
    for (const option of options) {
      const type = this.#typeOf(kind)
      const values: WireMessage = new Map()
      // Concatenating encoded messages merges them.
      if (assignOption(type, values, option, scope)) parts.push(encodeMessage(type, values))
      else unknown.push(option)
    }
    return { bytes: Buffer.concat(parts), unknown }
  }

  /** Returns the known options, sorted by name. Throws `InvalidDataError`. */
  decode(kind: OptionKind, bytes: Buffer | undefined): Option[] {
    if (bytes === undefined || bytes.length === 0) return []
    const type = this.#typeOf(kind)
    return toMembers(type, decodeMessage(type, bytes), 1).flatMap(({ name, value }) =>
      (value.kind === 'list' ? value.items : [value]).map((item) => ({ name, value: item })),
    )
  }

  /** The options message, with each extension as a field named `(full.name)`. */
  #typeOf(kind: OptionKind): ProtoMessage {
    const known = this.#types.get(kind)
    if (known !== undefined) return known
    const base = builtinFile(DESCRIPTOR_PATH).messages.find(
      ({ name }) => name === `${kind}Options`,
    ) as ProtoMessage
    const extensions = [builtinFile(META_PATH), ...this.#files]
      .flatMap((file) => [file, ...allMessages(file)])
      .flatMap((container) => container.extends)
      .flatMap(({ extendee, fields }) => (extendee?.fullName === base.fullName ? fields : []))
      .map((field) => ({ ...field, name: `(${field.fullName})` }))
    // The other standard options that are messages are internal to protoc.
    const standard = base.fields.filter(
      (field) => messageOf(field) === null || field.name === 'features',
    )
    const fieldsByNumber = new Map(
      [...standard, ...extensions].map((field) => [field.number, field]),
    )
    const fieldsByName = new Map([...fieldsByNumber.values()].map((field) => [field.name, field]))
    const type = { ...base, fieldsByNumber, fieldsByName }
    this.#types.set(kind, type)
    return type
  }
}

let confluentOptions: OptionCodec | undefined

/** The `params` of a field's `(confluent.field_meta)` option. */
export function fieldParameters({ options, fullName }: ProtoField): ReadonlyMap<string, string> {
  const codec = (confluentOptions ??= new OptionCodec())
  const meta = codec
    .decode('Field', codec.encode('Field', options, fullName).bytes)
    .find(({ name }) => name === '(confluent.field_meta)')
  const params = memberOf(meta?.value, 'params')
  const entries = params?.kind === 'list' ? params.items : params === undefined ? [] : [params]
  const textOf = (entry: OptionValue, name: string): string => {
    const value = memberOf(entry, name)
    return value?.kind === 'string' ? value.bytes.toString() : ''
  }
  return new Map(entries.map((entry) => [textOf(entry, 'key'), textOf(entry, 'value')]))
}

function memberOf(value: OptionValue | undefined, name: string): OptionValue | undefined {
  return value?.kind === 'message'
    ? value.members.find((member) => member.name === name)?.value
    : undefined
}

function assignOption(
  type: ProtoMessage,
  values: WireMessage,
  option: Option,
  scope: string,
): boolean {
  const [first = '', ...members] = option.name.match(/\([^)]*\)|[^.()]+/g) ?? []
  checkSchemaDepth(members.length)
  // `(a).b = 1` is short for `(a) = { b: 1 }`.
  const value = members.reduceRight<OptionValue>(
    (inner, name) => ({ kind: 'message', members: [{ name, value: inner }] }),
    option.value,
  )
  return assignField(values, resolveOption(type, first, scope), value)
}

function resolveOption(
  { fieldsByName }: ProtoMessage,
  name: string,
  scope: string,
): ProtoField | undefined {
  if (name.startsWith('(.')) return fieldsByName.get(`(${name.slice(2)}`)
  for (
    let end = name.startsWith('(') ? scope.length : 0;
    end > 0;
    end = scope.lastIndexOf('.', end - 1)
  ) {
    const field = fieldsByName.get(`(${scope.slice(0, end)}.${name.slice(1)}`)
    if (field !== undefined) return field
  }
  return fieldsByName.get(name)
}

function assignField(
  values: WireMessage,
  field: ProtoField | undefined,
  literal: OptionValue,
): boolean {
  if (field === undefined) return false
  const isRepeated = field.label === 'repeated'
  for (const item of isRepeated && literal.kind === 'list' ? literal.items : [literal]) {
    const value = toWireValue(field, item)
    if (value === null) return false
    const items = values.get(field.number)
    if (Array.isArray(items)) items.push(value)
    else values.set(field.number, isRepeated ? [value] : value)
  }
  return true
}

function toWireValue(field: ProtoField, literal: OptionValue): WireValue | null {
  const type = messageOf(field)
  if (type === null) return parseLiteral(field.type, literal)
  if (literal.kind !== 'message') return null
  const values: WireMessage = new Map()
  const isValid = literal.members.every(({ name, value }) =>
    assignField(values, type.fieldsByName.get(name), value),
  )
  return isValid ? values : null
}

function toMembers(type: ProtoMessage, values: WireMessage, depth: number): Option[] {
  checkSchemaDepth(depth)
  const members = [...values].map(([number, value]): Option => {
    const field = type.fieldsByNumber.get(number) as ProtoField
    const items = Array.isArray(value) ? value : [value]
    const key = mapFieldsOf(field)?.[0]
    if (key !== undefined) {
      const keyOf = (entry: WireValue): string =>
        (valueOrDefault(entry as WireMessage, key) as Scalar).toString()
      items.sort((a, b) => compareText(keyOf(a), keyOf(b)))
    }
    const literals = items.map((item): OptionValue => {
      const inner = messageOf(field)
      if (inner === null) return toLiteral(field.type, item as Scalar)
      return { kind: 'message', members: toMembers(inner, item as WireMessage, depth + 1) }
    })
    const [only] = literals
    return {
      name: field.name,
      value: literals.length === 1 && only ? only : { kind: 'list', items: literals },
    }
  })
  return members.sort((a, b) => compareText(a.name, b.name))
}

export function compareText(a: string, b: string): number {
  return a < b ? -1 : Number(a > b)
}

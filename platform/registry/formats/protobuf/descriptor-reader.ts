// Converts a FileDescriptorProto to the model. The descriptor extension of protobufjs drops custom
// options, and would need a second adapter for its reflection objects.
import { checkSchemaDepth, InvalidSchemaError } from '../schema-format.ts'
import {
  fileDescriptorType,
  LABEL_NUMBERS,
  TYPE_NUMBERS,
  VISIBILITIES,
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  type MessageDescriptor,
  type ReservingDescriptor,
  type ServiceDescriptor,
} from './descriptor-types.ts'
import { EDITIONS } from './features.ts'
import { unescapeBytes } from './literals.ts'
import {
  createEnum,
  createField,
  createFile,
  createMessage,
  defaultJsonName,
  excerpt,
  findFlag,
  SCALAR_TYPES,
  type ProtoContainer,
  type Enum,
  type ProtoField,
  type Label,
  type ProtoMessage,
  type Oneof,
  type OptionValue,
  type ProtoFile,
  type Reserved,
  type ProtoService,
} from './model.ts'
import type { OptionCodec } from './option-codec.ts'
import { toPlain } from './plain-values.ts'
import { toLiteral } from './scalars.ts'
import { decodeMessage } from './wire-codec.ts'

const SCALAR_NAMES = new Map<number | undefined, string>(
  Object.entries(SCALAR_TYPES).map(([name, number]) => [number, name]),
)

/** Reads a FileDescriptorProto. Throws `InvalidDataError` or `InvalidSchemaError`. */
export function readDescriptor(bytes: Buffer, options: OptionCodec): ProtoFile {
  const type = fileDescriptorType()
  const descriptor = toPlain(type, decodeMessage(type, bytes)) as FileDescriptor
  return new DescriptorReader(options).readFile(descriptor)
}

class DescriptorReader {
  readonly #file = createFile()
  readonly #options: OptionCodec

  constructor(options: OptionCodec) {
    this.#options = options
  }

  readFile(descriptor: FileDescriptor): ProtoFile {
    const file = this.#file
    file.syntax = readSyntax(descriptor)
    file.fullName = descriptor.package ?? ''
    const publicIndexes = new Set(descriptor.public_dependency)
    for (const [index, path] of descriptor.dependency.entries()) {
      file.imports.push({ path, modifier: publicIndexes.has(index) ? 'public' : null })
    }
    for (const path of descriptor.option_dependency) file.imports.push({ path, modifier: 'option' })
    for (const option of this.#options.decode('File', descriptor.options)) file.options.push(option)
    for (const message of descriptor.message_type) file.messages.push(this.#readMessage(message, 1))
    for (const service of descriptor.service) file.services.push(this.#readService(service))
    this.#readEnumsAndExtensions(file, descriptor)
    markGroups(file, [])
    return file
  }

  #readEnumsAndExtensions(
    parent: ProtoContainer,
    descriptor: FileDescriptor | MessageDescriptor,
  ): void {
    for (const type of descriptor.enum_type) parent.enums.push(this.#readEnum(type))
    for (const [typeName, group] of Map.groupBy(
      descriptor.extension,
      (field) => field.extendee ?? '',
    )) {
      const fields = group.map((field) => this.#readField(field, null))
      parent.extends.push({ typeName, fields, extendee: null })
    }
  }

  #readMessage(descriptor: MessageDescriptor, depth: number): ProtoMessage {
    checkSchemaDepth(depth)
    const oneofs = descriptor.oneof_decl.map(({ name = '', options }): Oneof => {
      return { name, fields: [], options: this.#options.decode('Oneof', options) }
    })
    const fields = descriptor.field.map((field) => {
      // A proto3 optional field has a oneof of its own, which the text does not show.
      if (field.oneof_index === undefined || field.proto3_optional === true)
        return this.#readField(field, null)
      const oneof = oneofs[field.oneof_index]
      if (oneof !== undefined && field.label !== LABEL_NUMBERS.repeated)
        return this.#readField(field, oneof)
      throw new InvalidSchemaError(`Field ${excerpt(field.name ?? '')} has an invalid oneof_index`)
    })
    const message: ProtoMessage = {
      ...createMessage(descriptor.name ?? '', this.#file),
      visibility: VISIBILITIES[descriptor.visibility ?? 0] ?? null,
      fields,
      oneofs: oneofs.filter((oneof) => oneof.fields.length > 0),
      options: this.#options.decode('Message', descriptor.options),
      messages: descriptor.nested_type.map((nested) => this.#readMessage(nested, depth + 1)),
      reserved: readReserved(descriptor, 1),
      extensionRanges: descriptor.extension_range.map(({ start = 0, end = 0, options }) => ({
        ranges: [[start, end - 1]],
        options: this.#options.decode('ExtensionRange', options),
      })),
    }
    this.#readEnumsAndExtensions(message, descriptor)
    markGroups(message, fields)
    return message
  }

  #readField(descriptor: FieldDescriptor, oneof: Oneof | null): ProtoField {
    const { name = '', number = 0, type, json_name: jsonName, default_value: text } = descriptor
    const isGroup = type === TYPE_NUMBERS.group
    const fullName = SCALAR_NAMES.get(type) ?? descriptor.type_name ?? ''
    const typeName = isGroup ? fullName.slice(fullName.lastIndexOf('.') + 1) : fullName
    const options = this.#options.decode('Field', descriptor.options)
    if (text !== undefined) options.push({ name: 'default', value: readDefault(typeName, text) })
    if (jsonName !== undefined && jsonName !== '' && jsonName !== defaultJsonName(name)) {
      options.push({ name: 'json_name', value: toLiteral('string', jsonName) })
    }
    const label = oneof === null ? this.#readLabel(descriptor) : null
    return createField({ name, number, label, typeName, oneof, options, isGroup })
  }

  #readLabel({ label, proto3_optional: isOptional }: FieldDescriptor): Label | null {
    if (label === LABEL_NUMBERS.repeated) return 'repeated'
    if (label === LABEL_NUMBERS.required) return 'required'
    return isOptional === true || this.#file.syntax !== 'proto3' ? 'optional' : null
  }

  #readEnum(descriptor: EnumDescriptor): Enum {
    return {
      ...createEnum(descriptor.name ?? '', this.#file),
      visibility: VISIBILITIES[descriptor.visibility ?? 0] ?? null,
      options: this.#options.decode('Enum', descriptor.options),
      reserved: readReserved(descriptor, 0),
      values: descriptor.value.map(({ name = '', number = 0, options }) => {
        return { name, number, options: this.#options.decode('EnumValue', options) }
      }),
    }
  }

  #readService({ name = '', options, method: methods }: ServiceDescriptor): ProtoService {
    return {
      name,
      options: this.#options.decode('Service', options),
      methods: methods.map((method) => ({
        name: method.name ?? '',
        request: {
          typeName: method.input_type ?? '',
          isStream: method.client_streaming === true,
          fullName: '',
        },
        response: {
          typeName: method.output_type ?? '',
          isStream: method.server_streaming === true,
          fullName: '',
        },
        options: this.#options.decode('Method', method.options),
      })),
    }
  }
}

function readSyntax({ syntax = '', edition }: FileDescriptor): ProtoFile['syntax'] {
  if (syntax === '' || syntax === 'proto2' || syntax === 'proto3') return syntax || 'proto2'
  const found = syntax === 'editions' ? String(edition).replace('EDITION_', '') : syntax
  const known = EDITIONS.find((each) => each === found)
  if (known !== undefined) return known
  throw new InvalidSchemaError(
    `Expected proto2, proto3 or edition ${EDITIONS.join(' or ')} but found ${excerpt(found)}`,
  )
}

/** Marks the message of each group, which the text declares inside its field. */
function markGroups(parent: ProtoContainer, fields: readonly ProtoField[]): void {
  const messages = new Map(parent.messages.map((message) => [message.name, message]))
  for (const field of [...fields, ...parent.extends.flatMap((extend) => extend.fields)]) {
    if (!field.isGroup) continue
    const group = messages.get(field.typeName)
    if (group?.name.toLowerCase() !== field.name) {
      throw new InvalidSchemaError(
        `The group ${excerpt(field.name)} needs a message of that name next to it`,
      )
    }
    group.isGroup = true
    field.type = group
  }
  // The stored text puts groups last, which must not change the index of a record's message.
  const first = parent.messages.findIndex(({ isGroup }) => isGroup)
  const moved = parent.messages.findLastIndex(
    ({ isGroup, options }) => !isGroup && findFlag(options, 'map_entry') !== true,
  )
  if (first === -1 || moved < first) return
  const [message, group] = [moved, first].map((at) => excerpt(parent.messages[at]?.name ?? ''))
  throw new InvalidSchemaError(
    `The message ${message} follows the group ${group} in a descriptor; declare it before the group`,
  )
}

/** The end of a range is exclusive in a message (`endOffset` 1) and inclusive in an enum. */
function readReserved(descriptor: ReservingDescriptor, endOffset: number): Reserved[] {
  return [
    ...descriptor.reserved_range.map(({ start = 0, end = 0 }): Reserved => [
      [start, end - endOffset],
    ]),
    ...descriptor.reserved_name.map((name) => [name]),
  ]
}

function readDefault(typeName: string, text: string): OptionValue {
  if (typeName === 'string') return toLiteral('string', text)
  const bytes = typeName === 'bytes' ? unescapeBytes(text) : null
  return bytes === null ? { kind: 'word', text } : { kind: 'string', bytes }
}

// Converts the model to a FileDescriptorProto. The descriptor extension of protobufjs writes one
// file for each package, and drops custom options.
import {
  fileDescriptorType,
  LABEL_NUMBERS,
  TYPE_NUMBERS,
  VISIBILITIES,
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  type MessageDescriptor,
  type NamedDescriptor,
  type ReservingDescriptor,
  type ServiceDescriptor,
} from './descriptor-types.ts'
import { isEdition } from './features.ts'
import { escapeBytes } from './literals.ts'
import {
  findOption,
  MAX_ENUM_NUMBER,
  SCALAR_TYPES,
  visibleFiles,
  type ProtoContainer,
  type Enum,
  type ProtoField,
  type ProtoMessage,
  type Option,
  type ProtoFile,
  type Reserved,
  type ProtoService,
} from './model.ts'
import { OptionCodec, type OptionKind } from './option-codec.ts'
import { PLAIN_READER } from './plain-values.ts'
import { defaultOf, toLiteral } from './scalars.ts'
import { encodeMessage } from './wire-codec.ts'

const MAP_ENTRY: Option = { name: 'map_entry', value: { kind: 'word', text: 'true' } }

/** Encodes a FileDescriptorProto as protoc would. */
export function writeDescriptor(file: ProtoFile): Buffer {
  const type = fileDescriptorType()
  const descriptor = new DescriptorWriter(file).describeFile()
  return encodeMessage(type, PLAIN_READER.readMessage(type, descriptor, type.name, 0))
}

class DescriptorWriter {
  readonly #file: ProtoFile
  readonly #codec: OptionCodec
  readonly #isProto3: boolean

  constructor(file: ProtoFile) {
    this.#file = file
    this.#codec = new OptionCodec(visibleFiles(file))
    this.#isProto3 = file.syntax === 'proto3'
  }

  describeFile(): FileDescriptor {
    const file = this.#file
    // A client could not load a descriptor that depends on a missing file.
    const imports = file.imports.filter((_, index) => file.dependencies[index] !== null)
    const pathsWith = (...modifiers: (string | null)[]): ReadonlySet<string> =>
      new Set(imports.flatMap(({ path, modifier }) => (modifiers.includes(modifier) ? [path] : [])))
    const paths = [...pathsWith(null, 'public')]
    const publicPaths = pathsWith('public')
    return {
      // The registry does not know the name of a file. Confluent's uses this one.
      name: 'default',
      package: file.fullName === '' ? undefined : file.fullName,
      dependency: paths,
      option_dependency: [...pathsWith('option')],
      public_dependency: paths.flatMap((path, index) => (publicPaths.has(path) ? [index] : [])),
      message_type: file.messages.map((message) => this.#describeMessage(message)),
      enum_type: file.enums.map((type) => this.#describeEnum(type)),
      service: file.services.map((service) => this.#describeService(service)),
      extension: this.#describeExtensions(file),
      options: this.#encode('File', file.options, file),
      syntax: this.#isProto3 ? 'proto3' : undefined,
      ...(isEdition(file) && { syntax: 'editions', edition: `EDITION_${file.syntax}` }),
    }
  }

  #encode(
    kind: OptionKind,
    options: readonly Option[],
    scope: { fullName: string },
  ): Buffer | undefined {
    const { bytes } = this.#codec.encode(kind, options, scope.fullName)
    return bytes.length === 0 ? undefined : bytes
  }

  #describeMessage(message: ProtoMessage): MessageDescriptor {
    // Descriptor pools reject an empty oneof.
    const declared = message.oneofs.filter(({ fields }) => fields.length > 0)
    const oneofs: NamedDescriptor[] = declared.map(({ name, options }) => {
      return { name, options: this.#encode('Oneof', options, message) }
    })
    const oneofIndexes = new Map(declared.map((oneof, index) => [oneof, index]))
    const members = [...message.fields, ...message.oneofs, ...message.messages, ...message.enums]
    const names = new Set(members.map(({ name }) => name))
    const fields = message.fields.map((field): FieldDescriptor => {
      const descriptor = this.#describeField(field)
      if (field.oneof !== null) return { ...descriptor, oneof_index: oneofIndexes.get(field.oneof) }
      if (descriptor.proto3_optional !== true) return descriptor
      let name = field.name.startsWith('_') ? field.name : `_${field.name}`
      while (names.has(name)) name = `X${name}`
      names.add(name)
      return { ...descriptor, oneof_index: oneofs.push({ name }) - 1 }
    })
    return {
      name: message.name,
      visibility: VISIBILITIES.indexOf(message.visibility) || undefined,
      field: fields,
      oneof_decl: oneofs,
      nested_type: message.messages.map((nested) => this.#describeMessage(nested)),
      enum_type: message.enums.map((type) => this.#describeEnum(type)),
      extension: this.#describeExtensions(message),
      extension_range: message.extensionRanges.flatMap(({ ranges, options }) => {
        const encoded = this.#encode('ExtensionRange', options, message)
        return ranges.map(([start, end]) => ({
          start,
          end: Math.min(end + 1, MAX_ENUM_NUMBER),
          options: encoded,
        }))
      }),
      options: this.#encode(
        'Message',
        message.mapEntry === 'implicit' ? [MAP_ENTRY] : message.options,
        message,
      ),
      ...describeReserved(message.reserved, 1),
    }
  }

  #describeExtensions(container: ProtoContainer): FieldDescriptor[] {
    return container.extends.flatMap(({ extendee, fields }) =>
      fields.map((field) => ({
        ...this.#describeField(field),
        extendee: `.${extendee?.fullName}`,
      })),
    )
  }

  #describeField(field: ProtoField): FieldDescriptor {
    const { name, number, label, type, options } = field
    // Confluent's converter writes defaults into proto3 files, but descriptor pools reject them.
    const hasDefault = !this.#isProto3 && findOption(options, 'default') !== null
    const isImplied = label === null || (label === 'required' && isEdition(this.#file))
    return {
      name,
      number,
      label: LABEL_NUMBERS[isImplied ? 'optional' : label],
      type:
        typeof type === 'string'
          ? SCALAR_TYPES[type]
          : TYPE_NUMBERS[field.isGroup ? 'group' : type.kind],
      type_name: typeof type === 'string' ? undefined : `.${type.fullName}`,
      default_value: hasDefault ? describeDefault(field) : undefined,
      json_name: field.jsonName,
      proto3_optional: this.#isProto3 && label === 'optional' ? true : undefined,
      options: this.#encode('Field', options, field),
    }
  }

  #describeEnum(type: Enum): EnumDescriptor {
    return {
      name: type.name,
      visibility: VISIBILITIES.indexOf(type.visibility) || undefined,
      value: type.values.map(({ name, number, options }) => {
        return { name, number, options: this.#encode('EnumValue', options, type) }
      }),
      options: this.#encode('Enum', type.options, type),
      ...describeReserved(type.reserved, 0),
    }
  }

  #describeService(service: ProtoService): ServiceDescriptor {
    return {
      name: service.name,
      options: this.#encode('Service', service.options, this.#file),
      method: service.methods.map(({ name, request, response, options }) => ({
        name,
        input_type: `.${request.fullName}`,
        output_type: `.${response.fullName}`,
        client_streaming: request.isStream || undefined,
        server_streaming: response.isStream || undefined,
        options: this.#encode('Method', options, this.#file),
      })),
    }
  }
}

function describeReserved(statements: readonly Reserved[], endOffset: number): ReservingDescriptor {
  const items = statements.flat()
  return {
    reserved_name: items.filter((item) => typeof item === 'string'),
    reserved_range: items
      .filter((item) => typeof item !== 'string')
      .map(([start, end]) => ({ start, end: Math.min(end + endOffset, MAX_ENUM_NUMBER) })),
  }
}

function describeDefault(field: ProtoField): string {
  const value = defaultOf(field)
  if (typeof value === 'object') return escapeBytes(value, true)
  const literal = toLiteral(field.type, value)
  return literal.kind === 'word' ? literal.text : String(value)
}

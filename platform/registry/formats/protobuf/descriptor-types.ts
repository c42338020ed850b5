// FileDescriptorProto as a plain value. Options stay encoded, because their extensions depend on
// the file's imports.
import { DESCRIPTOR_PATH, linkBuiltinText } from './builtin-files.ts'
import { BUILTIN_SOURCES } from './builtin-sources.ts'
import type { ProtoMessage } from './model.ts'

export interface NamedDescriptor {
  readonly name?: string
  readonly options?: Buffer
}

export interface RangeDescriptor {
  readonly start?: number
  readonly end?: number
  readonly options?: Buffer
}

export interface ReservingDescriptor extends NamedDescriptor {
  readonly visibility?: number
  readonly reserved_range: readonly RangeDescriptor[]
  readonly reserved_name: readonly string[]
}

export interface FieldDescriptor extends NamedDescriptor {
  readonly extendee?: string
  readonly number?: number
  readonly label?: number
  readonly type?: number
  readonly type_name?: string
  readonly default_value?: string
  readonly oneof_index?: number
  readonly json_name?: string
  readonly proto3_optional?: boolean
}

export interface EnumDescriptor extends ReservingDescriptor {
  readonly value: readonly (NamedDescriptor & { readonly number?: number })[]
}

export interface MessageDescriptor extends ReservingDescriptor {
  readonly field: readonly FieldDescriptor[]
  readonly nested_type: readonly MessageDescriptor[]
  readonly enum_type: readonly EnumDescriptor[]
  readonly extension_range: readonly RangeDescriptor[]
  readonly extension: readonly FieldDescriptor[]
  readonly oneof_decl: readonly NamedDescriptor[]
}

export interface ServiceDescriptor extends NamedDescriptor {
  readonly method: readonly (NamedDescriptor & {
    readonly input_type?: string
    readonly output_type?: string
    readonly client_streaming?: boolean
    readonly server_streaming?: boolean
  })[]
}

export interface FileDescriptor extends NamedDescriptor {
  readonly package?: string
  readonly dependency: readonly string[]
  readonly option_dependency: readonly string[]
  readonly public_dependency: readonly number[]
  readonly message_type: readonly MessageDescriptor[]
  readonly enum_type: readonly EnumDescriptor[]
  readonly service: readonly ServiceDescriptor[]
  readonly extension: readonly FieldDescriptor[]
  readonly syntax?: string
  /** Such as `EDITION_2023`, or the number of an unknown edition. */
  readonly edition?: string | number
}

export const LABEL_NUMBERS = { optional: 1, required: 2, repeated: 3 } as const
export const TYPE_NUMBERS = { group: 10, message: 11, enum: 14 } as const
/** In the order of `SymbolVisibility`. */
export const VISIBILITIES = [null, 'local', 'export'] as const

let fileDescriptor: ProtoMessage | undefined

export function fileDescriptorType(): ProtoMessage {
  fileDescriptor ??= linkBuiltinText(
    (BUILTIN_SOURCES.get(DESCRIPTOR_PATH) as string)
      .replaceAll(/\w+Options options/g, 'bytes options')
      .replaceAll(/(?:Label|Type|SymbolVisibility) (label|type|visibility) =/g, 'int32 $1 ='),
  ).messages.find(({ name }) => name === 'FileDescriptorProto') as ProtoMessage
  return fileDescriptor
}

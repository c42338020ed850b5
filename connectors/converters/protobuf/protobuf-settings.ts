import type { SettingOptions, ValuesOf } from '../../../connect/api/index.ts'

/** The settings of Confluent's ProtobufData and Protobuf serializer. */
export const PROTOBUF_SETTINGS = {
  'enhanced.protobuf.schema.support': {
    type: 'boolean',
    default: false,
    documentation: 'Whether Connect schemas get the full names of messages, with their packages.',
  },
  'generalized.sum.type.support': {
    type: 'boolean',
    default: false,
    documentation: 'Whether enums and oneofs get the schema parameters that all formats share.',
  },
  'scrub.invalid.names': {
    type: 'boolean',
    default: false,
    documentation: 'Whether characters that Protobuf does not allow in names are replaced.',
  },
  'int.for.enums': {
    type: 'boolean',
    default: false,
    documentation: 'Whether enums are read as INT32 instead of STRING.',
  },
  'optional.for.nullables': {
    type: 'boolean',
    default: false,
    documentation: 'Whether optional Connect fields correspond to fields with the optional label.',
  },
  'optional.for.proto2': {
    type: 'boolean',
    default: true,
    documentation: 'Whether an unset proto2 optional field is read as null instead of its default.',
  },
  'wrapper.for.nullables': {
    type: 'boolean',
    default: false,
    documentation: 'Whether optional primitives correspond to wrappers such as StringValue.',
  },
  'wrapper.for.raw.primitives': {
    type: 'boolean',
    default: true,
    documentation: 'Whether a record that is a wrapper message is read as its value.',
  },
  'generate.struct.for.nulls': {
    type: 'boolean',
    default: false,
    documentation: 'Whether an unset message or optional field is read as its default value.',
  },
  'generate.index.for.unions': {
    type: 'boolean',
    default: true,
    documentation: 'Whether the field name of a oneof ends in its index, as in payment_0.',
  },
  'flatten.unions': {
    type: 'boolean',
    default: false,
    documentation: 'Whether the members of a oneof are read as fields of the enclosing struct.',
  },
  'ignore.default.for.nullables': {
    type: 'boolean',
    default: false,
    documentation: 'Whether a null field is left unset instead of written with its default value.',
  },
  'skip.known.types': {
    type: 'boolean',
    default: true,
    documentation: 'Whether built-in files are imported without registering them as references.',
  },
} as const satisfies Record<string, SettingOptions>

export type ProtobufSettings = ValuesOf<typeof PROTOBUF_SETTINGS>

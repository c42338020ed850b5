// Protobuf schemas and their binary encoding.
export { BUILTIN_SOURCES, isWrapperName, WRAPPERS } from './builtin-sources.ts'
export { quote } from './literals.ts'
export { encodeIndexes, findMessage, selectMessage, splitPayload } from './message-indexes.ts'
export {
  defaultJsonName,
  excerpt,
  isIdentifier,
  isScalarType,
  mapFieldsOf,
  MAX_FIELD_NUMBER,
  messageOf,
  type Enum,
  type ProtoField,
  type ProtoMessage,
  type Oneof,
  type ScalarType,
} from './model.ts'
export { fieldParameters } from './option-codec.ts'
export { checkPresence, invalidValue, requireScalar } from './plain-values.ts'
export { parseProto } from './proto-parser.ts'
export { printProto } from './proto-printer.ts'
export { parseProtobufSchema, protoFileOf } from './protobuf-schema.ts'
export {
  decodeMessage,
  encodeMessage,
  FieldBudget,
  valueOrDefault,
  type WireMessage,
  type WireValue,
} from './wire-codec.ts'

// Avro types and their binary encoding. avro-schema.ts is separate, because it loads avsc.
export {
  branchName,
  decimalOf,
  isNamed,
  isPromotable,
  qualify,
  type ArrayType,
  type AvroField,
  type AvroType,
  type BranchType,
  type DecimalType,
  type EnumType,
  type FixedType,
  type MapType,
  type PrimitiveType,
  type AvroAttributes,
  type RecordType,
  type UnionType,
} from './avro-type.ts'
export { BinaryReader } from './binary-reader.ts'
export { BinaryWriter } from './binary-writer.ts'
export { encodeDecimal, signExtend } from './decimals.ts'
export { exactDouble, floatingValue, printJson } from './java-json.ts'
export { readItems, readJson, readPlain } from './value-decoder.ts'
export { encodeDefault, encodeValue } from './value-encoder.ts'
export { mismatch, ValueError, within } from './value-error.ts'

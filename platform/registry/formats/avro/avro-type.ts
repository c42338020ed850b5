import type { Json } from '../../../../src/base/exact-json.ts'

export const PRIMITIVES = [
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
] as const

/** The attributes that Avro does not reserve, such as `logicalType`, in their original order. */
export type AvroAttributes = ReadonlyMap<string, Json>

export interface PrimitiveType {
  readonly type: (typeof PRIMITIVES)[number]
  readonly properties: AvroAttributes
}

export interface ArrayType {
  readonly type: 'array'
  readonly items: AvroType
  readonly properties: AvroAttributes
}

export interface MapType {
  readonly type: 'map'
  readonly values: AvroType
  readonly properties: AvroAttributes
}

export interface UnionType {
  readonly type: 'union'
  readonly branches: readonly BranchType[]
  readonly properties: AvroAttributes
}

export interface Name {
  readonly name: string
  /** Empty for the null namespace. */
  readonly namespace: string
  readonly fullName: string
}

export interface Definition extends Name {
  readonly doc: string | null
  /** Full names. */
  readonly aliases: ReadonlySet<string>
  readonly properties: AvroAttributes
}

export interface RecordType extends Definition {
  readonly type: 'record'
  readonly isError: boolean
  /** By name, in order. The fields of a recursive record lead back to this object. */
  readonly fields: ReadonlyMap<string, AvroField>
}

export interface EnumType extends Definition {
  readonly type: 'enum'
  readonly symbols: readonly string[]
  readonly indexes: ReadonlyMap<string, number>
  readonly defaultSymbol: string | null
}

export interface FixedType extends Definition {
  readonly type: 'fixed'
  readonly size: number
}

export interface AvroField {
  readonly name: string
  readonly type: AvroType
  readonly doc: string | null
  /** Undefined if the field has no default. */
  readonly defaultValue: Json | undefined
  readonly order: string
  readonly aliases: readonly string[]
  readonly properties: AvroAttributes
}

export type NamedType = RecordType | EnumType | FixedType
export type BranchType = PrimitiveType | ArrayType | MapType | NamedType
export type AvroType = BranchType | UnionType

export interface DecimalType {
  readonly precision: number
  readonly scale: number
}

/** The writer's types that each reader's type can be promoted from. */
const PROMOTIONS: Readonly<Partial<Record<AvroType['type'], readonly string[]>>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
}

export function isPromotable(from: AvroType['type'], to: AvroType['type']): boolean {
  return PROMOTIONS[to]?.includes(from) === true
}

export function isNamed(type: AvroType): type is NamedType {
  return type.type === 'record' || type.type === 'enum' || type.type === 'fixed'
}

/** The name that identifies a type within a union. */
export function branchName(type: AvroType): string {
  return isNamed(type) ? type.fullName : type.type
}

/** Splits a name at its last dot. A name without a dot is in the `enclosing` namespace. */
export function qualify(text: string, enclosing = ''): Name {
  const dot = text.lastIndexOf('.')
  const name = text.slice(dot + 1)
  const namespace = dot === -1 ? enclosing : text.slice(0, dot)
  return { name, namespace, fullName: namespace === '' ? name : `${namespace}.${name}` }
}

/** Returns null unless the type is a valid decimal. Avro ignores an invalid logical type. */
export function decimalOf(type: AvroType): DecimalType | null {
  if (type.type !== 'bytes' && type.type !== 'fixed') return null
  if (type.properties.get('logicalType') !== 'decimal') return null
  const precision = type.properties.get('precision')
  const scale = type.properties.get('scale') ?? 0
  if (typeof precision !== 'number' || typeof scale !== 'number') return null
  const maxPrecision = type.type === 'fixed' ? Math.log10(2) * (8 * type.size - 1) : Infinity
  const isValid = precision > 0 && precision <= maxPrecision && scale >= 0 && scale <= precision
  return isValid ? { precision, scale } : null
}

// The parts of avsc that are used: its schema parser, name rules and primitive encoders.
import { lazyPackage } from '../../../../src/base/lazy-package.ts'
import { PRIMITIVES, type PrimitiveType } from './avro-type.ts'

/** A cursor in a buffer. It does not grow the buffer. */
export interface Tap {
  buf: Buffer
  pos: number
  writeBoolean(value: boolean): void
  /** Exact below 2^52. */
  writeLong(value: number): void
  writeFloat(value: number): void
  writeDouble(value: number): void
  writeString(value: string): void
}

export interface AvscField {
  readonly name: string
  readonly type: AvscType
  readonly order: string
}

/** `name` is a full name. avsc freezes a type when it is complete. */
export type AvscType =
  | { readonly typeName: PrimitiveType['type'] }
  | { readonly typeName: 'array'; readonly itemsType: AvscType }
  | { readonly typeName: 'map'; readonly valuesType: AvscType }
  | { readonly typeName: 'union:wrapped'; readonly types: readonly AvscType[] }
  | {
      readonly typeName: 'record' | 'error'
      readonly name: string
      readonly fields: readonly AvscField[]
    }
  | { readonly typeName: 'enum'; readonly name: string }
  | { readonly typeName: 'fixed'; readonly name: string; readonly size: number }

export interface AvscOptions {
  /** The named types and the primitives, by full name. */
  readonly registry: Record<string, AvscType | undefined>
  /** avsc updates this as it enters and leaves records. */
  readonly namespace?: string
  readonly wrapUnions: true
  readonly omitRecordMethods: true
  /** Called for every type. If it returns undefined, avsc parses the type. */
  readonly typeHook: (schema: never, options: AvscOptions) => AvscType | undefined
}

interface AvscTypes {
  readonly Type: { forSchema(schema: unknown, options: AvscOptions): AvscType }
}

interface AvscUtils {
  readonly Tap: new (buffer: Buffer) => Tap
  isValidName(name: string): boolean
}

export const avscTypes = lazyPackage<AvscTypes>('avsc/lib/types.js')
export const avsc = lazyPackage<AvscUtils>('avsc/lib/utils.js')

// Hides from avsc the names that Java accepts and avsc does not. avsc reads `a.string` as a primitive
// type, and finds `toString` in the objects that it uses as sets. An invalid name is left as it is,
// for avsc to reject.
const PREFIX = '__hex'
const ESCAPED = /\b__hex((?:[\da-f]{4})*)\b/g
const NAMESPACE = /^(?:[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*)?$/
const RESERVED = new Set([...PRIMITIVES, ...Object.getOwnPropertyNames(Object.prototype)])

/** With `allowsInvalid`, any name becomes a valid one. */
export function escapeName(name: string, allowsInvalid: boolean): string {
  const isSpecial = RESERVED.has(name) || name.startsWith(PREFIX)
  return (avsc().isValidName(name) ? isSpecial : allowsInvalid) ? toHex(name) : name
}

/** With `allowsInvalid`, any namespace becomes a valid one. */
export function escapeNamespace(namespace: string, allowsInvalid: boolean): string {
  const isValid = NAMESPACE.test(namespace)
  return (isValid ? namespace.includes(PREFIX) : allowsInvalid) ? toHex(namespace) : namespace
}

/** Restores the names in a full name or in a message. */
export function unescapeNames(text: string): string {
  return text.replace(ESCAPED, (_, hex: string) => Buffer.from(hex, 'hex').toString('utf16le'))
}

function toHex(name: string): string {
  return PREFIX + Buffer.from(name, 'utf16le').toString('hex')
}

// The parts of avsc that are used: its schema parser, name rules and primitive encoders.
import { lazyPackage } from '../../../src/base/lazy-package.ts'
import type { PrimitiveType } from './avro-type.ts'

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
  | { readonly typeName: 'enum'; readonly name: string; readonly symbols: readonly string[] }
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

// The names and schema parameters with which Confluent's converter describes Protobuf types.
import { DataError, type Schema } from '../../../connect/api/index.ts'
import { excerpt, isIdentifier } from '../../../platform/registry/formats/protobuf/index.ts'
import { findEnum, GENERALIZED_UNION, scrub } from '../shared-conventions.ts'
import type { ProtobufSettings } from './protobuf-settings.ts'

const NAMESPACE = 'io.confluent.connect.protobuf'
export const TAG = `${NAMESPACE}.Tag`
export const TYPE = `${NAMESPACE}.Type`
export const ENUM = `${NAMESPACE}.Enum`
export const UNION_PREFIX = `${NAMESPACE}.Union.`
export const WRAPPER = `${NAMESPACE}.Wrapper`
/** A parameter of `(confluent.field_meta)`, which marks an int32 as `int8` or `int16`. */
export const CONNECT_TYPE = 'connect.type'
/** Marks BYTES that hold an encoded message, and gives its full name. */
export const RECURSIVE_MESSAGE = 'kafkette.protobuf.Message'
/**
 * The package of the message around a value that is not a struct. Confluent registers
 * google/protobuf/wrappers.proto instead, whose names clash with those in Python's descriptor pool.
 */
export const WRAPPER_PACKAGE = 'kafkette.wrappers'

export interface EnumParameters {
  readonly name: string
  readonly numbers: ReadonlyMap<string, number>
}

export function enumOf(schema: Schema): EnumParameters | null {
  const found = schema.type === 'STRING' || schema.type === 'INT32' ? findEnum(schema, ENUM) : null
  if (found === null || found.name === '') return null
  const numbers = new Map(found.symbols.map(([symbol, text]) => [symbol, Number(text)]))
  return { name: found.name, numbers }
}

/** Returns null unless the schema is a struct that stands for a oneof. */
export function unionNameOf({ type, name, parameters }: Schema): string | null {
  if (type !== 'STRUCT') return null
  return parameters?.[GENERALIZED_UNION] ?? (name?.startsWith(UNION_PREFIX) === true ? name : null)
}

export function simpleName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1)
}

export function scrubName(name: string, settings: ProtobufSettings): string {
  return settings['scrub.invalid.names'] ? scrub(name, /^[\d_]/) : name
}

/** Throws `DataError` if the name is invalid even after scrubbing. */
export function protobufName(name: string, settings: ProtobufSettings): string {
  const scrubbed = scrubName(name, settings)
  if (isIdentifier(scrubbed)) return scrubbed
  const hint = name === '' ? '' : '; rename it or set scrub.invalid.names=true'
  throw new DataError(`${excerpt(name)} is not a valid Protobuf name${hint}`)
}

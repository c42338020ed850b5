import { createCodec } from '#codecs'
import { WireError } from '../base/errors.ts'
import type { Field } from './field.ts'
import { Reader } from './reader.ts'
import type { Codec } from './schema-compiler.ts'
import { Writer } from './writer.ts'

export type { Field }

/** The schema of a message. `T` has the fields of all versions. */
export interface MessageSchema<T> {
  readonly name: string
  /** The API key or record type, or -1 if the message has neither. */
  readonly apiKey: number
  /** The versions of Kafka 4. */
  readonly validVersions: readonly [min: number, max: number]
  /** The oldest version with a codec, including those that Kafka 4 removed (KIP-896). */
  readonly oldestVersion: number
  /** The first version with compact types and tagged fields, or `Infinity` if there is none. */
  readonly flexibleFrom: number
  readonly fields: readonly Field[]
  /** Indexed by version and compiled on first use. */
  readonly codecs: (Codec | undefined)[]
  /** Never set. It exists only to carry the type parameter. */
  readonly of?: T
}

export type ListenerKind = 'broker' | 'controller'

export interface Api<Req, Res> {
  readonly key: number
  readonly name: string
  readonly request: MessageSchema<Req>
  readonly response: MessageSchema<Res>
  /** Whether the latest version is hidden unless unstable versions are enabled. */
  readonly latestVersionUnstable: boolean
  readonly listeners: readonly ListenerKind[]
  /** Whether brokers forward the request to the active controller. */
  readonly isForwarded: boolean
  /** Whether the request requires the CLUSTER_ACTION permission. */
  readonly isClusterAction: boolean
}

/** An encoder's input, in which any field may be omitted to get its default. */
export type Input<T> = T extends Buffer
  ? Buffer
  : T extends readonly (infer Element)[]
    ? readonly Input<Element>[]
    : T extends object
      ? { readonly [Name in keyof T]?: Input<T[Name]> }
      : T

type MessageTable = Omit<MessageSchema<unknown>, 'codecs' | 'apiKey' | 'oldestVersion' | 'of'> & {
  readonly oldestVersion?: number
  readonly apiKey?: number
}

export function defineMessage<T>(table: MessageTable): MessageSchema<T> {
  return { apiKey: -1, oldestVersion: table.validVersions[0], ...table, codecs: [] }
}

export function isFlexible(schema: MessageSchema<unknown>, version: number): boolean {
  return version >= schema.flexibleFrom
}

function isValidVersion(schema: MessageSchema<unknown>, version: number): boolean {
  return version >= schema.oldestVersion && version <= schema.validVersions[1]
}

/**
 * Encodes a message body. Throws `WireError` for an unknown version, an out-of-range value, or a
 * non-default value in a non-ignorable field that the version lacks.
 */
export function encodeMessage<T>(
  schema: MessageSchema<T>,
  version: number,
  value: NoInfer<Input<T>>,
  writer: Writer,
): void {
  const codec = schema.codecs[version] ?? compile(schema, version)
  try {
    codec.encode(writer, value)
  } catch (error) {
    throw withContext(error, schema, version)
  }
}

export function encodeToBuffer<T>(
  schema: MessageSchema<T>,
  version: number,
  value: NoInfer<Input<T>>,
): Buffer {
  const writer = new Writer()
  encodeMessage(schema, version, value, writer)
  return writer.toBuffer()
}

/** Encodes a message body after an int16, which is its version or its record type. */
export function encodePrefixed<T>(
  schema: MessageSchema<T>,
  prefix: number,
  version: number,
  value: NoInfer<Input<T>>,
): Buffer {
  const writer = new Writer()
  writer.int16(prefix)
  encodeMessage(schema, version, value, writer)
  return writer.toBuffer()
}

/**
 * Decodes a message body and leaves any trailing bytes unread. Fields that the version lacks get
 * their defaults, and byte fields share memory with the reader's buffer. Throws `WireError`.
 */
export function decodeMessage<T>(schema: MessageSchema<T>, version: number, reader: Reader): T {
  const codec = schema.codecs[version] ?? compile(schema, version)
  try {
    return codec.decode(reader) as T
  } catch (error) {
    throw withContext(error, schema, version)
  }
}

/**
 * Decodes a message that starts with its version. Newer versions only append fields, so they are
 * read as the latest known version. Throws `WireError`.
 */
export function decodeVersioned<T>(schema: MessageSchema<T>, bytes: Buffer): T {
  const reader = new Reader(bytes)
  const version = reader.int16()
  if (version < 0) throw new WireError(`invalid ${schema.name} version ${version}`)
  return decodeMessage(schema, Math.min(version, schema.validVersions[1]), reader)
}

export function decodeFromBuffer<T>(
  schema: MessageSchema<T>,
  version: number,
  buffer: Buffer,
  position = 0,
): T {
  return decodeMessage(schema, version, new Reader(buffer, position))
}

function compile(schema: MessageSchema<unknown>, version: number): Codec {
  if (!Number.isInteger(version) || !isValidVersion(schema, version)) {
    const [, max] = schema.validVersions
    throw new WireError(
      `${schema.name} has no version ${version}, only ${schema.oldestVersion} to ${max}`,
    )
  }
  const codec = createCodec(schema, version, isFlexible(schema, version))
  schema.codecs[version] = codec
  return codec
}

function withContext(error: unknown, schema: MessageSchema<unknown>, version: number): unknown {
  if (!(error instanceof WireError)) return error
  return new WireError(`${schema.name} v${version}: ${error.message}`)
}

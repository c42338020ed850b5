import { KafketteError } from '../../../src/base/errors.ts'

export type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF'

export const SCHEMA_TYPES: readonly SchemaType[] = ['JSON', 'PROTOBUF', 'AVRO']

/** The largest schema text, in UTF-8 bytes. It leaves room for escaping in a 1 MiB record. */
export const MAX_SCHEMA_BYTES = 1_000_000
/** The deepest nesting of types in a schema. */
export const MAX_SCHEMA_DEPTH = 100
/** The deepest nesting of a value, which a recursive schema does not bound. */
export const MAX_VALUE_DEPTH = 500

/** Names another registered schema that a schema imports. */
export interface SchemaReference {
  /** An Avro type name, a JSON Schema `$ref` URL or a Protobuf import path. */
  readonly name: string
  readonly subject: string
  readonly version: number
}

/** The text of a referenced schema, under the name by which it is imported. */
export interface ImportedSchema {
  readonly name: string
  readonly text: string
}

/** One reason why a reader's schema cannot read a writer's data. */
export interface Incompatibility {
  /** Confluent's name for the difference, such as `READER_FIELD_MISSING_DEFAULT_VALUE`. */
  readonly errorType: string
  readonly description: string
  readonly additionalInfo?: string
}

export interface CompatibilityOptions {
  /** What descriptions call the reader's schema. The writer's schema is the other one. */
  readonly reader: 'new' | 'old'
  /** `compatibilityPolicy=LENIENT`, which affects only JSON Schema. */
  readonly isLenient?: boolean
}

export interface EncodeOptions {
  /** The Protobuf message to write. Default: the first one in the file. */
  readonly message?: string
}

/**
 * A valid schema with its references resolved. A payload is what follows the schema ID in a record,
 * so a Protobuf payload starts with its message indexes.
 */
export interface ParsedSchema {
  readonly type: SchemaType
  /** The full name of the Avro type or first Protobuf message, or the JSON Schema's title. */
  readonly name: string | null
  /** The text that the registry stores, compares and returns. */
  readonly canonicalText: string
  /** The text for `normalize=true`. Equivalent schemas have the same one. */
  normalizedText(): string
  /** The text with the referenced types inlined, which only Avro has. Throws `InvalidSchemaError`. */
  resolvedText?(isNormalized: boolean): string
  /** The text for `format=serialized`, which only Protobuf has: a base64 FileDescriptorProto. */
  serializedText?(): string
  /**
   * Returns the reasons why this schema cannot read data that was written with `writer`, which has
   * the same type. Throws `InvalidSchemaError` if the comparison exceeds its work limit.
   */
  findIncompatibilities(
    writer: ParsedSchema,
    options: CompatibilityOptions,
  ): readonly Incompatibility[]
  /** Serializes a plain JavaScript value. Throws `InvalidDataError`. */
  encode(value: unknown, options?: EncodeOptions): Buffer
  /** The inverse of `encode`. A 64-bit integer outside the safe range is a `bigint`. */
  decode(payload: Buffer): unknown
  /** Serializes the format's JSON encoding, which the console tools use. Throws like `encode`. */
  encodeJson(text: string, options?: EncodeOptions): Buffer
  /** The inverse of `encodeJson`. Returns one line. */
  decodeJson(payload: Buffer): string
  /**
   * A cheap substitute for `decodeJson`, for searches. It has at least the names and values of that
   * text, in any order, except for the strings that the payload stores verbatim.
   */
  skim(payload: Buffer): string
  /** The full name of a payload's message, which only Protobuf has. */
  messageName?(payload: Buffer): string
}

export interface ParseOptions {
  /** All direct and indirect references, each after the schemas that it imports. */
  readonly imports?: readonly ImportedSchema[]
  /** Applies the checks that only a new schema must pass, such as valid Avro defaults. */
  readonly isNew?: boolean
}

/** Throws `InvalidSchemaError`. It never performs I/O, whatever the schema refers to. */
export type ParseSchema = (text: string, options?: ParseOptions) => ParsedSchema

/** A schema is malformed, has an unresolved reference or exceeds a limit. */
export class InvalidSchemaError extends KafketteError {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('INVALID_SCHEMA', message, options)
  }
}

/** A value or a payload does not match its schema. */
export class InvalidDataError extends KafketteError {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('INVALID_DATA', message, options)
  }
}

export function checkSchemaDepth(depth: number): void {
  if (depth > MAX_SCHEMA_DEPTH) {
    throw new InvalidSchemaError(`The schema is nested more than ${MAX_SCHEMA_DEPTH} levels deep`)
  }
}

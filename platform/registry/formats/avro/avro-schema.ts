import { assert } from '../../../../src/base/assert.ts'
import { setBounded } from '../../../../src/base/bounded-map.ts'
import { parseExactJson } from '../../../../src/base/exact-json.ts'
import { findJsonLimitViolation } from '../../../../src/base/json-limits.ts'
import { checkNumberRange } from '../number-range.ts'
import {
  InvalidDataError,
  InvalidSchemaError,
  type CompatibilityOptions,
  type ImportedSchema,
  type Incompatibility,
  type ParsedSchema,
  type ParseOptions,
} from '../schema-format.ts'
import { isNamed, type AvroType } from './avro-type.ts'
import { BinaryReader } from './binary-reader.ts'
import { BinaryWriter } from './binary-writer.ts'
import { findIncompatibilities } from './compatibility.ts'
import { DefaultChecker } from './default-checker.ts'
import { TypeParser } from './type-parser.ts'
import { printCanonical, printNormalized } from './type-printer.ts'
import { readJson, readPlain } from './value-decoder.ts'
import { encodeValue } from './value-encoder.ts'

const MAX_RECENT_SCHEMAS = 64
const MAX_RECENT_CHARS = 20_000
/** A converter, its registry and the converters that read the topic all parse the same text. */
const recent = new Map<string, ParsedSchema>()

/** Throws `InvalidSchemaError`. */
export function parseAvroSchema(text: string, options: ParseOptions = {}): ParsedSchema {
  const { imports = [], isNew = false } = options
  if (imports.length > 0 || text.length > MAX_RECENT_CHARS) return parse(text, imports, isNew)

  const key = `${isNew} ${text}`
  return recent.get(key) ?? setBounded(recent, key, parse(text, imports, isNew), MAX_RECENT_SCHEMAS)
}

function parse(text: string, imports: readonly ImportedSchema[], isNew: boolean): ParsedSchema {
  const parser = new TypeParser(isNew)
  const imported = imports.map((each) => parseImport(parser, each)).filter(isNamed)
  const root = parser.parse(text)
  const defaults = new DefaultChecker()
  if (isNew) for (const record of parser.records) defaults.checkFields(record)
  return new AvroSchema(
    root,
    imported.map(({ fullName }) => fullName),
  )
}

/** The type tree of a schema that `parseAvroSchema` returned. */
export function rootTypeOf(schema: ParsedSchema): AvroType {
  assert(schema instanceof AvroSchema, `expected an Avro schema, found ${schema.type}`)
  return schema.root
}

/** Confluent's serializers omit the length if the whole schema is `bytes`. This restores it. */
export function openPayload(root: AvroType, bytes: Buffer, offset: number): BinaryReader {
  if (root.type !== 'bytes') return new BinaryReader(bytes, offset)
  const writer = new BinaryWriter()
  writer.bytes(bytes.subarray(offset))
  return new BinaryReader(writer.copy(), 0)
}

/** The inverse of `openPayload`. */
export function toPayload(root: AvroType, encoded: Buffer): Buffer {
  return root.type === 'bytes' ? new BinaryReader(encoded, 0).bytes() : encoded
}

function parseImport(parser: TypeParser, { name, text }: ImportedSchema): AvroType {
  try {
    return parser.parse(text)
  } catch (cause) {
    if (!(cause instanceof InvalidSchemaError)) throw cause
    throw new InvalidSchemaError(`Invalid reference ${name}: ${cause.message}`, { cause })
  }
}

class AvroSchema implements ParsedSchema {
  readonly type = 'AVRO'
  readonly name: string | null
  readonly canonicalText: string
  readonly root: AvroType
  readonly #imported: readonly string[]

  constructor(root: AvroType, imported: readonly string[]) {
    this.name = isNamed(root) ? root.fullName : null
    this.canonicalText = printCanonical(root, imported)
    this.root = root
    this.#imported = imported
  }

  normalizedText(): string {
    return printNormalized(this.root, this.#imported)
  }

  resolvedText(isNormalized: boolean): string {
    return (isNormalized ? printNormalized : printCanonical)(this.root, [])
  }

  findIncompatibilities(
    writer: ParsedSchema,
    options: CompatibilityOptions,
  ): readonly Incompatibility[] {
    return findIncompatibilities(this.root, rootTypeOf(writer), options)
  }

  encode(value: unknown): Buffer {
    return toPayload(this.root, encodeValue(this.root, value, 'plain'))
  }

  decode(payload: Buffer): unknown {
    const reader = openPayload(this.root, payload, 0)
    return reader.finish(readPlain(this.root, reader))
  }

  encodeJson(text: string): Buffer {
    const value = parseJsonValue(text)
    checkNumberRange(text)
    return toPayload(this.root, encodeValue(this.root, value, 'json'))
  }

  decodeJson(payload: Buffer): string {
    const reader = openPayload(this.root, payload, 0)
    return reader.finish(readJson(this.root, reader))
  }

  skim(payload: Buffer): string {
    return readJson(this.root, openPayload(this.root, payload, 0), true)
  }
}

/** Throws `InvalidDataError`. */
export function parseJsonValue(text: string): unknown {
  const violation = findJsonLimitViolation(text)
  if (violation !== null) throw new InvalidDataError(violation)
  try {
    return parseExactJson(text.replace(/^\uFEFF/, ''))
  } catch (cause) {
    // The parser's message quotes the text, which may contain secrets.
    throw new InvalidDataError('The value is not valid JSON', { cause })
  }
}

import assert from 'node:assert/strict'
import type {
  CompatibilityOptions,
  Incompatibility,
  ParsedSchema,
  ParseSchema,
} from '../schema-format.ts'
import { describeDifference } from './differences.ts'
import {
  parseDocument,
  parseValue,
  payloadText,
  printDocument,
  toDocument,
  type JsonValue,
} from './json-document.ts'
import { findDifferences } from './schema-diff.ts'
import { loadSchema } from './schema-loader.ts'
import type { SchemaNode } from './schema-node.ts'
import { ValueValidator } from './value-validator.ts'

const BACKSLASH = 0x5c
const ESCAPES = /(?:\\u....|\\.)+/g

export const parseJsonSchema: ParseSchema = (text, options) =>
  new JsonSchema(loadSchema(text, options?.imports ?? []))

/** Returns the resolved form of a schema whose type is `JSON`. */
export function rootOf(schema: ParsedSchema): SchemaNode {
  assert(schema instanceof JsonSchema, `Expected a JSON schema, found ${schema.type}`)
  return schema.root
}

class JsonSchema implements ParsedSchema {
  readonly type = 'JSON'
  readonly name: string | null
  readonly canonicalText: string
  readonly root: SchemaNode
  #validator: ValueValidator | null = null

  constructor(root: SchemaNode) {
    const title = root.annotation('title')
    this.name = typeof title === 'string' ? title : null
    this.canonicalText = printDocument(root.source)
    this.root = root
  }

  normalizedText(): string {
    return printDocument(this.root.source, 'sorted')
  }

  findIncompatibilities(
    writer: ParsedSchema,
    options: CompatibilityOptions,
  ): readonly Incompatibility[] {
    const differences = findDifferences(rootOf(writer), this.root, options.isLenient ?? false)
    return differences.map((difference) => describeDifference(difference, options))
  }

  encode(value: unknown): Buffer {
    return this.#serialize(toDocument(value))
  }

  decode(payload: Buffer): unknown {
    return parseValue(this.decodeJson(payload))
  }

  encodeJson(text: string): Buffer {
    return this.#serialize(parseDocument(text))
  }

  decodeJson(payload: Buffer): string {
    return printDocument(parseDocument(payloadText(payload)))
  }

  skim(payload: Buffer): string {
    if (!payload.includes(BACKSLASH)) return ''
    return payload.toString().replaceAll(ESCAPES, (text) => JSON.parse(`"${text}"`) as string)
  }

  #serialize(value: JsonValue): Buffer {
    const text = printDocument(value)
    this.#validator ??= new ValueValidator(this.root)
    this.#validator.validate(value, text.length)
    return Buffer.from(text)
  }
}

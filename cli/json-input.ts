import { messageOf } from '../src/base/errors.ts'
import type { TopicPartition } from '../src/base/topic-partition.ts'
import { ToolError } from './tool-errors.ts'

const INT_MAX = 0x7fff_ffff
const MAX_SHOWN_LENGTH = 200
const MAPPING = 'com.fasterxml.jackson.databind.JsonMappingException'

/** A JSON value from a user's file. Accessors throw `ToolError` with Kafka's messages. */
export class JsonInput {
  readonly #value: unknown

  constructor(value: unknown) {
    this.#value = value
  }

  get(name: string): JsonInput | null {
    const fields = this.#fields()
    return Object.hasOwn(fields, name) ? new JsonInput(fields[name]) : null
  }

  /** Like `get`, but throws if the field is missing. */
  field(name: string): JsonInput {
    const found = this.get(name)
    if (found === null) throw new ToolError(`No such field exists: \`${name}\``, MAPPING)
    return found
  }

  array(): readonly JsonInput[] {
    if (!Array.isArray(this.#value)) throw this.#unexpected('JSON array')
    return this.#value.map((item) => new JsonInput(item))
  }

  string(): string {
    if (typeof this.#value !== 'string') throw this.#unexpected('`String` value')
    return this.#value
  }

  int(): number {
    const value = this.#value
    const isInt = typeof value === 'number' && Number.isInteger(value) && Math.abs(value) <= INT_MAX
    if (!isInt) throw this.#unexpected('`Integer` value')
    return value
  }

  long(): number {
    const value = this.#value
    if (typeof value !== 'number' || !Number.isInteger(value)) {
      throw this.#unexpected('`Long` value')
    }
    return value
  }

  topicPartition(): TopicPartition {
    return { topic: this.field('topic').string(), partition: this.field('partition').int() }
  }

  #fields(): Readonly<Record<string, unknown>> {
    const value = this.#value
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw this.#unexpected('JSON object')
    }
    return value as Readonly<Record<string, unknown>>
  }

  #unexpected(wanted: string): ToolError {
    return new ToolError(`Expected ${wanted}, received ${preview(this.#value)}`, MAPPING)
  }
}

function preview(value: unknown): string {
  try {
    const text = JSON.stringify(value)
    return text.length > MAX_SHOWN_LENGTH ? `${text.slice(0, MAX_SHOWN_LENGTH)}...` : text
  } catch {
    // JSON.parse accepts any depth, but JSON.stringify overflows the stack.
    return 'a deeply nested value'
  }
}

/** For invalid JSON, throws a `ToolError` with `message`, caused by the syntax error. */
export function parseJson(text: string, message: string): JsonInput {
  try {
    return new JsonInput(JSON.parse(text))
  } catch (error) {
    const cause = new ToolError(messageOf(error).replaceAll(/\s+/g, ' '))
    throw new ToolError(message, undefined, { cause })
  }
}

/** Throws `ToolError` unless `version` is 1 or absent. */
export function checkJsonVersion(input: JsonInput): void {
  const version = input.get('version')?.int() ?? 1
  if (version !== 1) throw new ToolError(`Not supported version field value ${version}`)
}

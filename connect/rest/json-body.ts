import type { RawConfigValues } from '../../src/base/config-validation.ts'
import { messageOf } from '../../src/base/errors.ts'
import { ExactNumber } from '../../src/base/exact-json.ts'
import { findJsonLimitViolation } from '../../src/base/json-limits.ts'
import type { SourceMap } from '../api/plugin-types.ts'
import { RequestError } from '../api/errors.ts'
import type { ConnectorOffset } from '../store/offset-records.ts'

const ENTITIES = 'org.apache.kafka.connect.runtime.rest.entities'
const STRING_MAP = 'java.util.LinkedHashMap<java.lang.String,java.lang.String>'
const ANY_MAP = 'java.util.LinkedHashMap<java.lang.String,java.lang.Object>'

/** Numbers keep their text, because Kafka Connect coerces `1.50` to a string unchanged. */
type Json =
  | null
  | boolean
  | string
  | ExactNumber
  | readonly Json[]
  | { readonly [name: string]: Json }

export interface CreateRequest {
  readonly name: string | null
  readonly config: RawConfigValues | null
  readonly initialState: string | null
}

/**
 * Parses a request body as Jackson does in Kafka Connect. Numbers and booleans are coerced to
 * strings, and any other mismatch is a 500 with Jackson's message, minus the source location.
 * Methods throw `RequestError`, and those that can return null do so for an empty or `null` body.
 */
export class JsonBody {
  readonly #text: string

  constructor(text: string) {
    this.#text = text.replace(/^\uFEFF/, '')
  }

  stringMap(): RawConfigValues | null {
    const json = this.#parse()
    return json === null ? null : stringMapOf(json, '')
  }

  createRequest(): CreateRequest | null {
    const json = this.#parse()
    if (json === null) return null
    const type = `${ENTITIES}.CreateConnectorRequest`
    const input = objectOf(json, type, type, '')
    rejectUnknownFields(input, type, ['config', 'name', 'initial_state'])
    const at = (name: string): string => `${type}["${name}"]`
    const { name = null, config = null, initial_state: state = null } = input
    return {
      name: stringOf(name, at('name')),
      config: config === null ? null : stringMapOf(config, at('config')),
      initialState: stringOf(state, at('initial_state')),
    }
  }

  /** `offsets` is null if the field is missing. */
  offsets(): { readonly offsets: readonly SubmittedOffset[] | null } | null {
    const json = this.#parse()
    if (json === null) return null
    const type = `${ENTITIES}.ConnectorOffsets`
    const input = objectOf(json, type, type, '')
    rejectUnknownFields(input, type, ['offsets'])
    const { offsets = null } = input
    if (offsets === null) return { offsets: null }
    const at = `${type}["offsets"]`
    if (!isArray(offsets))
      throw mismatch(`java.util.ArrayList<${ENTITIES}.ConnectorOffset>`, offsets, at)
    return {
      offsets: offsets.map((offset, index) =>
        offsetOf(offset, `${at}->java.util.ArrayList[${index}]`),
      ),
    }
  }

  /** Task configs that another worker sends. */
  taskConfigs(): readonly Readonly<Record<string, string>>[] {
    const json = this.#parse()
    if (!isArray(json)) throw mismatch(`java.util.ArrayList<${STRING_MAP}>`, json, '')
    return json.map((config, index) => {
      const input = stringMapOf(config, `java.util.ArrayList[${index}]`)
      return Object.fromEntries(Object.entries(input).map(([name, value]) => [name, value ?? '']))
    })
  }

  #parse(): Json {
    if (this.#text === '') return null
    const violation = findJsonLimitViolation(this.#text)
    if (violation !== null) throw new RequestError(500, violation)
    try {
      return JSON.parse(this.#text, withSource) as Json
    } catch (error) {
      throw new RequestError(500, `The request body is not valid JSON: ${messageOf(error)}`)
    }
  }
}

/** An offset as submitted. The herder decides whether a null partition is valid. */
export interface SubmittedOffset {
  readonly partition: SourceMap | null
  readonly offset: SourceMap | null
}

export function connectorOffsets(input: readonly SubmittedOffset[]): readonly ConnectorOffset[] {
  return input as readonly ConnectorOffset[]
}

function withSource(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === 'number' ? new ExactNumber(context?.source ?? String(value)) : value
}

function offsetOf(json: Json, at: string): SubmittedOffset {
  const type = `${ENTITIES}.ConnectorOffset`
  if (json === null) return { partition: null, offset: null }
  const input = objectOf(json, type, type, at)
  rejectUnknownFields(input, type, ['partition', 'offset'], at)
  const { partition = null, offset = null } = input
  return {
    partition: anyMapOf(partition, `${at}->${type}["partition"]`),
    offset: anyMapOf(offset, `${at}->${type}["offset"]`),
  }
}

function anyMapOf(json: Json, at: string): SourceMap | null {
  if (json === null) return null
  const entries = Object.entries(objectOf(json, 'java.util.LinkedHashMap', ANY_MAP, at))
  // Nested values are rejected later, when the offsets are altered.
  return Object.fromEntries(entries.map(([name, value]) => [name, plain(value)])) as SourceMap
}

function plain(json: Json): unknown {
  if (!(json instanceof ExactNumber)) return json
  const number = Number(json.text)
  const isInteger = /^-?\d+$/.test(json.text)
  return isInteger && !Number.isSafeInteger(number) ? BigInt(json.text) : number
}

function stringMapOf(json: Json, at: string): RawConfigValues {
  const entries = Object.entries(objectOf(json, 'java.util.LinkedHashMap', STRING_MAP, at))
  const prefix = at === '' ? '' : `${at}->`
  return Object.fromEntries(
    entries.map(([name, value]) => [
      name,
      stringOf(value, `${prefix}java.util.LinkedHashMap["${name}"]`),
    ]),
  )
}

function stringOf(json: Json, at: string): string | null {
  if (json === null || typeof json === 'string') return json
  if (typeof json === 'boolean') return String(json)
  if (json instanceof ExactNumber) return json.text
  throw mismatch('java.lang.String', json, at)
}

function objectOf(
  json: Json,
  type: string,
  fullType: string,
  at: string,
): { readonly [name: string]: Json } {
  if (json === null || isArray(json)) throw mismatch(fullType, json, at)
  if (typeof json === 'object' && !(json instanceof ExactNumber)) return json
  const input =
    typeof json === 'string'
      ? `String-argument constructor/factory method to deserialize from String value ('${json}')`
      : scalarText(json)
  throw mappingError(
    `Cannot construct instance of \`${type}\` (although at least one Creator exists): no ${input}`,
    at,
  )
}

function scalarText(json: boolean | ExactNumber): string {
  if (typeof json === 'boolean') {
    return `boolean/Boolean-argument constructor/factory method to deserialize from boolean value (${json})`
  }
  const kind = /^-?\d+$/.test(json.text) ? 'int/Int' : 'double/Double'
  return `${kind}-argument constructor/factory method to deserialize from Number value (${json.text})`
}

function rejectUnknownFields(
  input: { readonly [name: string]: Json },
  type: string,
  known: readonly string[],
  at = '',
): void {
  const other = Object.keys(input).find((name) => !known.includes(name))
  if (other === undefined) return
  const names = known.map((name) => `"${name}"`).join(', ')
  const count = known.length === 1 ? 'one known property' : `${known.length} known properties`
  const text = `Unrecognized field "${other}" (class ${type}), not marked as ignorable (${count}: ${names})`
  throw mappingError(text, `${at === '' ? '' : `${at}->`}${type}["${other}"]`)
}

function mismatch(type: string, json: Json, at: string): RequestError {
  const kind = isArray(json) ? 'Array' : 'Object'
  const token = `JsonToken.START_${kind.toUpperCase()}`
  return mappingError(
    `Cannot deserialize value of type \`${type}\` from ${kind} value (token \`${token}\`)`,
    at,
  )
}

function mappingError(text: string, at: string): RequestError {
  return new RequestError(500, at === '' ? text : `${text} (through reference chain: ${at})`)
}

function isArray(json: Json): json is readonly Json[] {
  return Array.isArray(json)
}

/** Java's NullPointerException response to a missing body, which scripts may depend on. */
export function missingBody(call: string, name: string): RequestError {
  return new RequestError(500, `Cannot invoke "${call}" because "${name}" is null`)
}

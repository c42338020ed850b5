// Tests a record against a condition. It reads JSON by position, so that 64-bit integers stay exact.
import { findEnvelopePayload, isJsonContainer, membersOf, type JsonMember } from './json-outline.ts'
import type { Comparison, Condition, Operator } from './parse-condition.ts'
import { excerptOf } from './record-search.ts'
import type { Payload, RecordMatch } from './records.ts'

const NUMBER = /^[+-]?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i
const MAX_HIGHLIGHTED = 160
const INTEGER = /^[+-]?\d{1,40}$/

/** A key or value. With a schema, the text is the decoded JSON. */
export type PartText = Pick<Payload, 'text' | 'schema'>

export interface RecordTexts {
  /** Called only for the parts that the condition needs, and once for each. */
  part(name: 'key' | 'value'): PartText | null
  /** The last header of this name. */
  header(name: string): string | null
}

/** A piece of JSON, and its position in the text of its key or value. */
type Span = Pick<JsonMember, 'text' | 'start'>

interface Field {
  /** Without quotes and escapes. Null if the field is null or missing. */
  readonly text: string | null
  readonly excerpt: () => RecordMatch
}

/** Returns the first field of the comparisons that hold, or null if the record does not match. */
export function matchCondition(condition: Condition, record: RecordTexts): RecordMatch | null {
  const parts = new Map<string, PartText | null>()
  const partOf = (name: 'key' | 'value'): PartText | null => {
    if (!parts.has(name)) parts.set(name, record.part(name))
    return parts.get(name) ?? null
  }

  const fieldOf = ({ path }: Comparison): Field => {
    const [first, ...rest] = path
    if (first === 'key' || first === 'value') return findField(first, partOf(first), rest)
    if (first !== 'headers' || rest.length === 0) return findField('value', partOf('value'), path)

    const name = rest.join('.')
    const text = record.header(name)
    return { text, excerpt: () => highlightAll('header', `${name}: ${text}`) }
  }

  for (const comparisons of condition) {
    const fields: Field[] = []
    for (const comparison of comparisons) {
      const field = fieldOf(comparison)
      if (!holds(field.text, comparison)) break
      fields.push(field)
    }
    if (fields.length === comparisons.length) return fields[0]?.excerpt() ?? null
  }
  return null
}

function findField(
  part: 'key' | 'value',
  content: PartText | null,
  path: readonly string[],
): Field {
  const text = content?.text ?? null
  const span = content && findSpan(content, path)
  if (text === null || span === null) {
    return {
      text: path.length === 0 ? text : null,
      excerpt: () =>
        path.length === 0
          ? highlightAll(part, text ?? 'null')
          : excerptOf(part, text ?? 'null', 0, 0),
    }
  }

  const end = span.start + Math.min(span.text.length, MAX_HIGHLIGHTED)
  return {
    text: span.text === 'null' ? null : unquote(span.text),
    excerpt: () => excerptOf(part, text, span.start, end),
  }
}

/** Null if the field is missing, or if the text is not JSON. */
function findSpan({ text, schema }: PartText, path: readonly string[]): Span | null {
  if (schema === undefined && !isJsonContainer(text)) return null

  const isAvro = schema?.type === 'AVRO'
  let span: Span | null = { text, start: 0 }
  for (const name of path) {
    span = findChild(span, name, isAvro)
    if (span === null) return null
  }

  const branch = isAvro ? findUnionBranch(span, membersOf(span.text)) : null
  return branch ?? span
}

/** Also looks inside a JsonConverter envelope, and inside an Avro union. */
function findChild(parent: Span, name: string, isAvro: boolean): Span | null {
  const members = membersOf(parent.text)
  const own = findNamed(parent, members, name)
  if (own !== null) return own

  const isEnvelope = findEnvelopePayload(members) !== undefined
  const inner = isEnvelope
    ? findNamed(parent, members, 'payload')
    : isAvro
      ? findUnionBranch(parent, members)
      : null
  return inner && findNamed(inner, membersOf(inner.text), name)
}

/** The name of an array's item is its index. */
function findNamed(parent: Span, members: readonly JsonMember[], name: string): Span | null {
  const member = members.findLast(
    (each, index) => (each.name === null ? String(index) : unquote(each.name)) === name,
  )
  return member === undefined ? null : { text: member.text, start: parent.start + member.start }
}

/** Avro's JSON encoding wraps the value of a union in an object, such as `{"long": 450}`. */
function findUnionBranch(parent: Span, [only, other]: readonly JsonMember[]): Span | null {
  if (only === undefined || only.name === null || other !== undefined) return null
  return { text: only.text, start: parent.start + only.start }
}

function unquote(json: string): string {
  if (!json.startsWith('"')) return json
  return json.includes('\\') ? (JSON.parse(json) as string) : json.slice(1, -1)
}

function highlightAll(part: RecordMatch['part'], text: string): RecordMatch {
  return excerptOf(part, text, 0, Math.min(text.length, MAX_HIGHLIGHTED))
}

/** As in SQL, a null or missing field satisfies no comparison with a number or with text. */
function holds(field: string | null, { operator, value, isQuoted }: Comparison): boolean {
  if (operator === 'contains') return field?.toLowerCase().includes(value.toLowerCase()) ?? false
  if (value === 'null' && !isQuoted) return operator === (field === null ? '=' : '!=')
  if (field === null) return false
  if (isQuoted || !NUMBER.test(value)) return compare(field, operator, value)

  // Headers, keys and Protobuf's 64-bit integers have their numbers as text.
  if (!NUMBER.test(field)) return operator === '!='
  return INTEGER.test(field) && INTEGER.test(value)
    ? compare(BigInt(field), operator, BigInt(value))
    : compare(Number(field), operator, Number(value))
}

function compare<T extends string | number | bigint>(
  a: T,
  operator: Exclude<Operator, 'contains'>,
  b: T,
): boolean {
  switch (operator) {
    case '=':
      return a === b
    case '!=':
      return a !== b
    case '<':
      return a < b
    case '<=':
      return a <= b
    case '>':
      return a > b
    case '>=':
      return a >= b
  }
}

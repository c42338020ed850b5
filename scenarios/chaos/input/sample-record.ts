// Turns a real record into a template, by finding its ID and varying it within its format.
import type { RecordToProduce } from '../../../fixture/index.ts'
import { attempt } from '../../../src/base/attempt.ts'
import type { RecordMatch } from '../scenario.ts'
import { NUMERIC_ID } from './input-records.ts'
import { keepNumbers } from './records-file.ts'

const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i
/** Matches a long token, such as an ObjectId or a ULID. */
const TOKEN = /^(?=.*[a-z])(?=.*\d)[\da-z]{16,}$/i
const ID_NAME = /(?:^|[._-])(?:id|uuid|key)$|[a-z](?:Id|ID|Uuid|Key|Number|_number)$/
/** Matches a short code, such as a part number. */
const CODE = /^[a-z][\w-]*\d{3}[\w-]*$/i
const EVENT_NAMES = ['event', 'message', 'idempotency', 'correlation', 'request']
/** A shorter ID could equal an unrelated field, such as a quantity. */
const DISTINCTIVE_CHARS = 6

export interface SampleField {
  readonly place: RecordMatch
  readonly text: string
}

export interface Template {
  readonly record: RecordToProduce
  /** The places that vary, starting with the chosen one. */
  readonly places: readonly RecordMatch[]
}

/** Returns null if the record has no field that looks like an ID, or none at `match`. */
export function toTemplate(
  sample: RecordToProduce,
  topic: string,
  match?: RecordMatch,
): Template | null {
  const fields = listFields(sample)
  const own = findOwnIds(fields, topic)
  const hasOwn = own.some(({ place }) => place.startsWith('json:'))
  const chosen =
    match === undefined
      ? hasOwn
        ? own[0]
        : (guessId(fields) ?? own[0])
      : fields.find(({ place }) => place === match)
  if (chosen === undefined) return null

  const ids = [chosen, ...own]
  const places = new Set(ids.map(({ place }) => place))
  const record = mapFields(sample, ({ place, text }) => {
    const id = ids.find((each) =>
      each.text.length >= DISTINCTIVE_CHARS
        ? text.includes(each.text)
        : text === each.text && (place === each.place || /^key$|^header:.*id$/i.test(place)),
    )
    if (id === undefined) return undefined

    places.add(place)
    return text.replaceAll(id.text, () => vary(id.text))
  })
  return { record, places: [...places] }
}

/** The strings and the integers of a record. */
export function listFields(record: RecordToProduce): readonly SampleField[] {
  const fields: SampleField[] = []
  mapFields(record, (field) => void fields.push(field))
  return fields
}

export function looksLikeId({ place, text }: SampleField): boolean {
  return ID_NAME.test(place) || UUID.test(text)
}

/**
 * Returns the event's ID and its subject's ID, because a service may deduplicate by one and store by
 * the other. Beside a message ID, "event" may be a domain object, such as a concert.
 */
function findOwnIds(fields: readonly SampleField[], topic: string): readonly SampleField[] {
  const subjects = topic.toLowerCase().match(/[a-z]{3,}?(?=s?(?![a-z]))/g) ?? []
  const hasMessageId = fields.some(({ place }) => /^json:message_?id$/i.test(place))
  const events = EVENT_NAMES.filter((name) => name !== 'event' || !hasMessageId)
  const owner = [...events, ...subjects].join('|')
  const own = new RegExp(
    `^json:(?:(?:data|payload|after|${owner})\\.)*(?:${owner})?_?(?:id|uuid|key)$`,
    'i',
  )
  const ownHeader = new RegExp(
    `^header:(?:x-|ce[_-])?(?:${EVENT_NAMES.join('|')})?[_-]?(?:id|key)$`,
    'i',
  )

  return [own, ownHeader].flatMap((pattern) => fields.filter(({ place }) => pattern.test(place)))
}

/** Other IDs may refer to existing rows, so one varies only if the record has nothing better. */
function guessId(fields: readonly SampleField[]): SampleField | undefined {
  const inValue = fields.filter(({ place }) => place.startsWith('json:'))
  const key = fields.find(({ place }) => place === 'key')
  const candidates = inValue.filter(looksLikeId)

  return (
    candidates.find(({ text }) => text === key?.text) ??
    candidates[0] ??
    key ??
    inValue.find(({ text }) => CODE.test(text))
  )
}

function vary(id: string): string {
  if (UUID.test(id)) return `${id.slice(0, -12)}{id:12}`
  // The letter separates the ID from any digits before it.
  if (TOKEN.test(id)) return `${id.slice(0, -13)}${/[a-z]/.test(id) ? 'a' : 'A'}{id:12}`
  return /\d/.test(id) ? id.replace(/\d+(?=\D*$)/, '{id}') : id.replace(/(?=@)|$/, '-{id}')
}

/** Copies a record. `replace` may return a new text for a string or an integer in it. */
function mapFields(
  record: RecordToProduce,
  replace: (field: SampleField) => string | undefined,
): RecordToProduce {
  const visit = (value: unknown, place: string, prefix: string): unknown => {
    const text = typeof value === 'string' ? value : integerText(value)
    if (text !== null) {
      const varied = replace({ place: place as RecordMatch, text })
      return varied === '{id}' && typeof value !== 'string' ? NUMERIC_ID : (varied ?? value)
    }
    if (
      typeof value !== 'object' ||
      value === null ||
      ArrayBuffer.isView(value) ||
      'rawJSON' in value
    )
      return value

    const entries = Object.entries(value).map(
      ([name, each]) => [name, visit(each, prefix + name, `${prefix}${name}.`)] as const,
    )
    return Array.isArray(value) ? entries.map(([, each]) => each) : Object.fromEntries(entries)
  }

  // A part without a schema is text, which may be JSON.
  const visitPart = (part: unknown, place: string, prefix: string): unknown => {
    const isJson = typeof part === 'string' && /^\s*[[{]/.test(part)
    const json = isJson ? attempt((): unknown => JSON.parse(part, keepNumbers)) : null
    if (json === null) return visit(part, place, prefix)
    return JSON.stringify(visit(json, place, prefix)).replaceAll(`"${NUMERIC_ID}"`, '{id}')
  }

  return {
    ...record,
    key: visitPart(record.key, 'key', 'key.'),
    value: visitPart(record.value, 'value', 'json:'),
    headers: visit(record.headers, '', 'header:'),
  } as RecordToProduce
}

function integerText(value: unknown): string | null {
  const isNumber = typeof value === 'number' || typeof value === 'bigint'
  const text = isNumber ? String(value) : (value as { rawJSON?: unknown } | null)?.rawJSON
  return /^(\d+)(?:\.0+)?$/.exec(typeof text === 'string' ? text : '')?.[1] ?? null
}

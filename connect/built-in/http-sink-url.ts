import type { SinkRecord } from '../api/plugin-types.ts'
import { formattingSchema } from '../api/data/float-hints.ts'
import { javaText } from '../api/data/java-text.ts'
import { DataError } from '../api/errors.ts'

const PLACEHOLDER = /\$\{(topic|key)\}/g
/** Scheme and authority, path, query. A fragment is never sent. */
const URL_PARTS = /^(https?:[/\\]*[^/\\?#]*)([^?#]*)([^#]*)/
/** URL parsers resolve these segments even when the dots are percent-encoded. */
const DOT_SEGMENT = /^(?:\.|%2e){1,2}$/i

/** Explains why `http.api.url` is unusable, without quoting it; null if it is valid. */
export function findTemplateProblem(template: string): string | null {
  const url = URL.parse(template.replaceAll(PLACEHOLDER, 'x'))
  const authority = URL_PARTS.exec(template)?.[1]
  if (url === null || authority === undefined) return 'expected a URL with http or https'
  if (url.username !== '' || url.password !== '') {
    return 'the URL must not contain credentials; set an Authorization header in "headers" instead'
  }
  return authority.slice(authority.lastIndexOf('.') + 1).includes('${key}')
    ? 'the host name must not end in ${key}, because a record could then choose the server'
    : null
}

/** Fills in the placeholders. Throws `DataError` if the URL would address another resource. */
export function expandUrl(template: string, record: SinkRecord): string {
  const [, authority = '', path = '', query = ''] = URL_PARTS.exec(template) ?? []
  const url = [
    expand(authority, record, (text, name) => name === 'topic' || /^[\w-]+$/.test(text)),
    path.replaceAll(/[^/\\]+/g, (segment) => expandSegment(segment, record)),
    // A DELETE with an empty filter may match the whole collection.
    expand(query, record, (text) => text !== '' || record.value !== null),
  ].join('')
  if (URL.canParse(url)) return url
  throw new DataError("The record's key or topic does not form a valid host name in http.api.url")
}

/** The fixed parts of the template's path, without trailing slashes. */
export function listPathLiterals(template: string): readonly string[] {
  const path = URL_PARTS.exec(template)?.[2] ?? ''
  return path
    .replaceAll(PLACEHOLDER, '?')
    .split('?')
    .map((literal) => literal.replace(/\/$/, ''))
}

function expandSegment(segment: string, record: SinkRecord): string {
  const expanded = expand(segment, record, (text) => text !== '')
  if (expanded === segment || !DOT_SEGMENT.test(expanded)) return expanded
  throw new DataError(
    `The path segment ${segment} of http.api.url must not expand to "${expanded}"`,
  )
}

function expand(
  part: string,
  record: SinkRecord,
  isAllowed: (text: string, name: string) => boolean,
): string {
  return part.replaceAll(PLACEHOLDER, (placeholder, name: string) => {
    const source = name === 'topic' ? record.topic : (record.key ?? '')
    const text = javaText(source, formattingSchema(record, 'key'))
    if (text.isWellFormed() && isAllowed(text, name)) {
      return Buffer.isBuffer(source) ? encodeBytes(source) : encodeURIComponent(text)
    }
    const problem = text === '' ? 'is null or empty' : 'contains characters that are invalid there'
    throw new DataError(
      `Cannot expand ${placeholder} in http.api.url: the record's ${name} ${problem}`,
    )
  })
}

/** Decoding as UTF-8 first would give different binary keys the same URL. */
function encodeBytes(bytes: Buffer): string {
  return Array.from(bytes, (byte) =>
    byte < 0x80
      ? encodeURIComponent(String.fromCharCode(byte))
      : `%${byte.toString(16).toUpperCase()}`,
  ).join('')
}

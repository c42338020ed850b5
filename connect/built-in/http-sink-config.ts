import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigValue } from '../../src/base/config-value.ts'
import { findTemplateProblem } from './http-sink-url.ts'

const HTTP = { group: 'HTTP', width: 'medium' } as const
const BATCHES = { group: 'Batches', width: 'short' } as const
const RETRIES = { group: 'Retries', width: 'short' } as const

/** The setting names follow other HTTP sink connectors. */
export const HTTP_SINK_CONFIG = new ConfigDef([
  setting('http.api.url', 'string', undefined, {
    importance: 'high',
    valid: 'non-empty string',
    ...HTTP,
    order: 1,
    displayName: 'URL',
    documentation: 'The target URL. It may contain the placeholders ${topic} and ${key}.',
    check: urlProblem,
  }),
  setting('request.method', 'string', 'POST', {
    importance: 'high',
    valid: '(case insensitive) [POST, PUT, PATCH]',
    ...HTTP,
    order: 2,
    displayName: 'Method',
    documentation: 'POST, PUT or PATCH.',
  }),
  setting('headers', 'password', '', {
    importance: 'high',
    ...HTTP,
    order: 3,
    displayName: 'Headers',
    documentation: 'Headers to add to every request, as `name:value` pairs separated by `|`.',
    check: headersProblem,
  }),
  setting('request.body.format', 'string', 'json', {
    valid: '[json, string]',
    ...HTTP,
    order: 4,
    displayName: 'Body',
    documentation:
      '`json` sends values as JSON, and batches as arrays. `string` sends values as text, separated by newlines.',
  }),
  setting('behavior.on.null.values', 'string', 'ignore', {
    importance: 'low',
    valid: '[ignore, delete, fail]',
    ...HTTP,
    order: 5,
    displayName: 'Null values',
    documentation:
      'How to handle tombstones. `delete` sends a DELETE request to the URL, which should contain ${key}.',
  }),
  setting('batch.max.size', 'int', 1, {
    importance: 'high',
    valid: '[1,...]',
    ...BATCHES,
    order: 1,
    displayName: 'Records per request',
    documentation:
      'The maximum number of records per request. With 1, a JSON value is not wrapped in an array.',
  }),
  setting('max.retries', 'int', 10, {
    valid: '[0,...]',
    ...RETRIES,
    order: 1,
    displayName: 'Retries',
    documentation:
      'The maximum number of retries after a network error, a timeout or a retriable HTTP status.',
  }),
  setting('retry.backoff.ms', 'long', 3000, {
    valid: '[0,...]',
    ...RETRIES,
    order: 2,
    displayName: 'Backoff',
    documentation:
      'The delay before the first retry, in milliseconds. It doubles with each retry, up to one minute.',
  }),
  setting('http.request.timeout.ms', 'long', 30_000, {
    importance: 'low',
    valid: '[1,...]',
    ...RETRIES,
    order: 3,
    displayName: 'Timeout',
    documentation: 'The maximum time to wait for a response, in milliseconds.',
  }),
])

/** Parses `name:value|other:value`. */
export function headersOf(config: Config): Readonly<Record<string, string>> {
  const pairs = config.string('headers').split('|')
  return Object.fromEntries(pairs.filter((pair) => pair.trim() !== '').map(headerOf))
}

function headerOf(pair: string): readonly [string, string] {
  const colon = pair.indexOf(':')
  return [pair.slice(0, colon).trim(), pair.slice(colon + 1).trim()]
}

function urlProblem(value: ConfigValue): string | null {
  const problem = value === null ? null : findTemplateProblem(String(value))
  return problem === null ? null : invalidValue('http.api.url', '[hidden]', problem)
}

/** Never quotes a header, because it may hold a secret. */
function headersProblem(value: ConfigValue): string | null {
  const pairs = String(value)
    .split('|')
    .filter((pair) => pair.trim() !== '')
  for (const [index, pair] of pairs.entries()) {
    const problem = findHeaderProblem(pair)
    if (problem !== null)
      return invalidValue('headers', '[hidden]', `header ${index + 1} ${problem}`)
  }
  return null
}

function findHeaderProblem(pair: string): string | null {
  const [name, value] = headerOf(pair)
  if (!pair.includes(':') || !/^[\w!#$%&'*+.^`~-]+$/.test(name))
    return 'is not of the form name:value'
  return /[^\t -~\x80-\xff]/.test(value)
    ? 'contains a line break, a control character or a character outside Latin-1'
    : null
}

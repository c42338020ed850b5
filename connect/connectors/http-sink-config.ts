import { ConfigDef, type Config } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigValue } from '../../src/base/config-value.ts'
import { setting } from '../api/plugin-facts.ts'
import { findTemplateProblem } from './http-sink-url.ts'

const HTTP = { group: 'HTTP', width: 'medium' } as const
const BATCHES = { group: 'Batches', width: 'short' } as const
const RETRIES = { group: 'Retries', width: 'short' } as const

/** The setting names follow other HTTP sink connectors. */
export const HTTP_SINK_CONFIG = new ConfigDef([
  {
    ...setting('http.api.url', 'string', undefined, 'high', 'non-empty string', {
      ...HTTP,
      order: 1,
      displayName: 'URL',
      documentation: 'Where the records go. ${topic} and ${key} stand for those of a record.',
    }),
    check: urlProblem,
  },
  setting('request.method', 'string', 'POST', 'high', '(case insensitive) [POST, PUT, PATCH]', {
    ...HTTP,
    order: 2,
    displayName: 'Method',
    documentation: 'POST, PUT or PATCH.',
  }),
  {
    ...setting('headers', 'password', '', 'high', null, {
      ...HTTP,
      order: 3,
      displayName: 'Headers',
      documentation: 'Headers of every request, as `name:value`, with `|` between them.',
    }),
    check: headersProblem,
  },
  setting('request.body.format', 'string', 'json', 'medium', '[json, string]', {
    ...HTTP,
    order: 4,
    displayName: 'Body',
    documentation:
      'json: values as JSON, several as a list. string: the text of each value, several with line ends between them.',
  }),
  setting('behavior.on.null.values', 'string', 'ignore', 'low', '[ignore, delete, fail]', {
    ...HTTP,
    order: 5,
    displayName: 'Null values',
    documentation:
      'What happens with tombstones. delete: a DELETE to the URL, which should have ${key}.',
  }),
  setting('batch.max.size', 'int', 1, 'high', '[1,...]', {
    ...BATCHES,
    order: 1,
    displayName: 'Records a request',
    documentation: 'How many records one request has at most. 1: each record alone, not in a list.',
  }),
  setting('max.retries', 'int', 10, 'medium', '[0,...]', {
    ...RETRIES,
    order: 1,
    displayName: 'Retries',
    documentation:
      'How often a request is sent again when the server cannot be reached or is busy.',
  }),
  setting('retry.backoff.ms', 'long', 3000, 'medium', '[0,...]', {
    ...RETRIES,
    order: 2,
    displayName: 'Backoff',
    documentation: 'The wait before the first retry. It doubles each time, up to a minute.',
  }),
  setting('http.request.timeout.ms', 'long', 30_000, 'low', '[1,...]', {
    ...RETRIES,
    order: 3,
    displayName: 'Timeout',
    documentation: 'How long an answer may take.',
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

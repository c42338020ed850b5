import type { CheckResult } from '../../../src/base/config-def.ts'
import {
  ConnectorSettings,
  regexProblem,
  strictModeProblem,
  type PluginMode,
  type SettingProblem,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { invalidValue, type ConfigValue } from '../../../src/base/config-value.ts'
import {
  CONNECTION_SETTINGS,
  complexTypeWarnings,
  connectionProblems,
  CREDENTIALS_PROVIDER,
  JAVA_DEFINITION,
} from '../connection-settings.ts'
import { SettingDifferences } from '../setting-differences.ts'

const MODES = ['bulk', 'incrementing', 'timestamp', 'timestamp+incrementing']
const NAME_FILTERS = ['table.whitelist', 'table.blacklist'] as const
const PATTERN_FILTERS = ['table.include.list', 'table.exclude.list'] as const

const SETTINGS = {
  ...CONNECTION_SETTINGS,
  mode: {
    type: 'string',
    importance: 'high',
    check: (value: ConfigValue): CheckResult =>
      value === null || MODES.includes(String(value))
        ? null
        : {
            kind: 'unknown-choice',
            message: invalidValue(
              'mode',
              String(value),
              `String must be one of: ${MODES.join(', ')}`,
            ),
          },
    documentation:
      'How rows are selected: bulk, incrementing, timestamp or timestamp+incrementing.',
  },
  'topic.prefix': {
    type: 'string',
    default: '',
    importance: 'high',
    check: (value: ConfigValue) =>
      /^[\w.-]{0,249}$/.test(String(value))
        ? null
        : invalidValue(
            'topic.prefix',
            String(value),
            'Expected at most 249 letters, digits, dots, underscores and hyphens',
          ),
    documentation: "The text before the table's name in each topic, or the topic of a query.",
  },
  'table.whitelist': {
    type: 'list',
    default: [],
    documentation: 'The names of the tables to copy.',
  },
  'table.blacklist': {
    type: 'list',
    default: [],
    documentation: 'The names of the tables to omit.',
  },
  'table.include.list': {
    type: 'list',
    default: [],
    check: (value: ConfigValue) =>
      listProblem(value, (item) => regexProblem('table.include.list', item)),
    documentation: 'Patterns for the qualified names of the tables to copy.',
  },
  'table.exclude.list': {
    type: 'list',
    default: [],
    check: (value: ConfigValue) =>
      listProblem(value, (item) => regexProblem('table.exclude.list', item)),
    documentation: 'Patterns for the qualified names of included tables to omit.',
  },
  'table.types': {
    type: 'list',
    default: ['TABLE'],
    documentation: 'The kinds of table to copy, such as TABLE, VIEW and PARTITIONED TABLE.',
  },
  'schema.pattern': {
    type: 'string',
    default: null,
    documentation: 'A LIKE pattern for the PostgreSQL or Oracle schemas to search for tables.',
  },
  'catalog.pattern': {
    type: 'string',
    default: null,
    documentation: 'A LIKE pattern for the MySQL databases to search for tables.',
  },
  'table.poll.interval.ms': {
    type: 'long',
    default: 60_000,
    valid: '[1,...]',
    documentation: 'The interval between checks for new and dropped tables.',
  },
  query: {
    type: 'string',
    default: '',
    documentation: 'A query to run instead of copying tables.',
  },
  'query.masked': {
    type: 'password',
    default: '',
    documentation: 'Like query, but the text is kept out of logs and error messages.',
  },
  'query.suffix': { type: 'string', default: '', documentation: 'SQL to append to every query.' },
  'query.retry.attempts': {
    type: 'int',
    default: -1,
    documentation: 'The consecutive failures of a query that fail the task, or -1 for no limit.',
  },
  'incrementing.column.name': {
    type: 'string',
    default: '',
    documentation: 'A strictly increasing column. By default it is the auto-increment column.',
  },
  'incrementing.column.mapping': {
    type: 'list',
    default: [],
    check: (value: ConfigValue) =>
      listProblem(value, (item) => mappingProblem('incrementing.column.mapping', item, 'COLUMN')),
    documentation: 'The incrementing column of each table, as PATTERN:COLUMN.',
  },
  'timestamp.column.name': {
    type: 'list',
    default: [],
    documentation: 'The columns with the modification time. The first non-null value counts.',
  },
  'timestamp.columns.mapping': {
    type: 'list',
    default: [],
    check: (value: ConfigValue) =>
      listProblem(value, (item) =>
        mappingProblem('timestamp.columns.mapping', item, '[COLUMN|COLUMN]'),
      ),
    documentation: 'The timestamp columns of each table, as PATTERN:[COLUMN|COLUMN].',
  },
  'timestamp.initial': {
    type: 'long',
    default: null,
    documentation: 'The epoch milliseconds to start after if there is no offset, or -1 for now.',
  },
  'timestamp.delay.interval.ms': {
    type: 'long',
    default: 0,
    documentation:
      'How old a timestamp must be before its row is read, to let transactions commit.',
  },
  'timestamp.granularity': {
    type: 'string',
    default: 'connect_logical',
    valid:
      '(case insensitive) [connect_logical, micros_long, micros_string, micros_iso_datetime_string, nanos_long, nanos_string, nanos_iso_datetime_string]',
    documentation: 'The representation of timestamps. connect_logical keeps only milliseconds.',
  },
  'sql.complex.types.enable': {
    type: 'boolean',
    default: false,
    documentation: "Whether PostgreSQL's arrays are read, and JSON columns get a logical type.",
  },
  'hstore.handling.mode': {
    type: 'string',
    default: 'none',
    valid: '(case insensitive) [none, map, json]',
    documentation: 'With sql.complex.types.enable, how hstore columns are read. none omits them.',
  },
  'validate.non.null': {
    type: 'boolean',
    default: true,
    documentation: 'Whether the incrementing column and one timestamp column must be NOT NULL.',
  },
  'numeric.mapping': {
    type: 'string',
    default: null,
    valid: '(case insensitive) [none, precision_only, best_fit, best_fit_eager_double]',
    documentation: 'Which NUMERIC columns become integers or doubles instead of decimals.',
  },
  'numeric.precision.mapping': {
    type: 'boolean',
    default: false,
    documentation: 'An older way to write numeric.mapping=precision_only.',
  },
  'poll.interval.ms': {
    type: 'int',
    default: 5000,
    valid: '[0,...]',
    documentation: "The delay between the end of a table's query and the start of its next one.",
  },
  'batch.max.rows': {
    type: 'int',
    default: 1000,
    valid: '[1,...]',
    documentation: 'The number of rows to fetch at a time.',
  },
  'transaction.isolation.mode': {
    type: 'string',
    default: 'DEFAULT',
    valid: '[DEFAULT, READ_UNCOMMITTED, READ_COMMITTED, REPEATABLE_READ, SERIALIZABLE]',
    documentation: 'The isolation level of the queries.',
  },
} as const

export type SourceValues = ValuesOf<typeof SETTINGS>

const differences = new SettingDifferences('source')

export const sourceSettings = new ConnectorSettings({
  ...JAVA_DEFINITION,
  removed: { ...JAVA_DEFINITION.removed, 'hstore.handling.mode': null },
  settings: SETTINGS,
  families: ['connection.*'],
  ineffective: [
    { names: 'max.buffer.size poll.linger.ms', reason: 'A task buffers only one batch of rows.' },
    {
      names: 'table.monitoring.startup.polling.limit.ms',
      reason: 'The connector assigns the tables to tasks as soon as it has listed them.',
    },
  ],
  unsupported: [CREDENTIALS_PROVIDER],
  check: (values, properties, mode) => [
    ...connectionProblems(values, properties),
    ...combinationProblems(values, mode),
    ...differences.problems(values, properties, mode),
  ],
  rejectedByJava: (values, properties) => [
    ...(queryOf(values) === '' ? tableSelectionProblems(values) : queryProblems(values)),
    ...differences.rejected(values, properties),
  ],
  warn: (values, properties) => [
    ...(values['hstore.handling.mode'].toLowerCase() !== 'none' &&
    !values['sql.complex.types.enable']
      ? ['hstore.handling.mode has no effect without sql.complex.types.enable=true']
      : complexTypeWarnings(values)),
    ...differences.warnings(values, properties),
  ],
})

/** Empty if the connector copies tables. */
export function queryOf(values: SourceValues): string {
  return values[querySettingOf(values)]
}

export function querySettingOf(values: SourceValues): 'query' | 'query.masked' {
  return values['query.masked'] === '' ? 'query' : 'query.masked'
}

/** Splits `PATTERN:COLUMN` or `PATTERN:[COLUMN|COLUMN]`. */
export function parseMapping(text: string): { pattern: string; columns: readonly string[] } {
  const colon = text.lastIndexOf(':')
  const list = text.slice(colon + 1).trim()
  const columns = list.startsWith('[') && list.endsWith(']') ? list.slice(1, -1).split('|') : [list]
  const pattern = text.slice(0, Math.max(colon, 0)).trim()
  return { pattern, columns: columns.map((column) => column.trim()) }
}

function listProblem(value: ConfigValue, check: (item: string) => CheckResult): CheckResult {
  const items = typeof value === 'object' && value !== null ? value : []
  return items.map(check).find((problem) => problem !== null) ?? null
}

function mappingProblem(name: string, text: string, form: string): CheckResult {
  const { pattern, columns } = parseMapping(text)
  const isValid =
    pattern !== '' && !columns.includes('') && text.endsWith(']') === form.endsWith(']')
  return isValid
    ? regexProblem(name, pattern)
    : invalidValue(name, text, `Expected PATTERN:${form}`)
}

function queryProblems(values: SourceValues): readonly SettingProblem[] {
  const name = querySettingOf(values)
  const message = `${name} must start with SELECT. Move a WITH clause into a subquery.`
  return /^\s*(?:SELECT\b|\$\{)/i.test(values[name]) ? [] : [{ name, message }]
}

/** Confluent's source has an older and a newer group of settings, and needs exactly one of them. */
function tableSelectionProblems(values: SourceValues): readonly SettingProblem[] {
  const isSet = (name: keyof SourceValues): boolean => String(values[name]) !== ''
  const older = (
    [...NAME_FILTERS, 'incrementing.column.name', 'timestamp.column.name'] as const
  ).find(isSet)
  const newer = (
    [...PATTERN_FILTERS, 'incrementing.column.mapping', 'timestamp.columns.mapping'] as const
  ).find(isSet)
  if (newer === undefined) {
    const message = 'table.include.list or table.whitelist is required.'
    return older === undefined ? [{ name: 'table.include.list', message }] : []
  }
  if (older !== undefined)
    return [{ name: older, message: `${older} cannot be combined with ${newer}.` }]
  const name = 'incrementing.column.mapping'
  const message = `${name} is required with ${newer} and mode=${values.mode}.`
  return values.mode.includes('incrementing') && !isSet(name) ? [{ name, message }] : []
}

function combinationProblems(values: SourceValues, mode: PluginMode): SettingProblem[] {
  const problems: SettingProblem[] = []
  const isSet = (name: keyof SourceValues): boolean => String(values[name]) !== ''
  const add = (name: string, problem: string): void =>
    void problems.push({ name, message: `${name} ${problem}.` })
  const hasQuery = queryOf(values) !== ''
  if (isSet('query') && isSet('query.masked')) add('query', 'cannot be combined with query.masked')
  if (hasQuery && !isSet('topic.prefix')) add('topic.prefix', 'must name the topic of the query')
  for (const name of [...NAME_FILTERS, ...PATTERN_FILTERS].filter(isSet)) {
    if (hasQuery) add(name, 'cannot be combined with a query')
  }
  for (const name of NAME_FILTERS.filter(isSet)) {
    if (PATTERN_FILTERS.some(isSet))
      add(name, `cannot be combined with ${PATTERN_FILTERS.join(' or ')}`)
  }
  if (isSet('table.exclude.list') && !isSet('table.include.list')) {
    add('table.exclude.list', 'requires table.include.list')
  }
  for (const [kind, name, mapping] of [
    ['incrementing', 'incrementing.column.name', 'incrementing.column.mapping'],
    ['timestamp', 'timestamp.column.name', 'timestamp.columns.mapping'],
  ] as const) {
    const isUsed = values.mode.includes(kind)
    // A table's incrementing column can be detected.
    const isRequired = isUsed && (hasQuery || (kind === 'timestamp' && !isSet(mapping)))
    if (isRequired && !isSet(name)) {
      const message = `${name} is required with mode=${values.mode}.`
      const isUnchecked = kind === 'timestamp' && (hasQuery || !values['validate.non.null'])
      const difference = strictModeProblem(
        `${message} Confluent's JDBC source runs, but ignores timestamps.`,
      )
      problems.push({ name, message: isUnchecked && mode.strict === true ? difference : message })
    }

    if (!isSet(mapping) || hasQuery) continue
    if (!isUsed) add(mapping, `cannot be combined with mode=${values.mode}`)
    else if (isSet(name)) add(mapping, `cannot be combined with ${name}`)
  }
  return problems
}

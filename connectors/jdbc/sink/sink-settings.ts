import {
  ConnectorSettings,
  strictModeProblem,
  type PluginMode,
  type SettingProblem,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import {
  complexTypeWarnings,
  CONNECTION_SETTINGS,
  connectionProblems,
  CREDENTIALS_PROVIDER,
  JAVA_DEFINITION,
} from '../connection-settings.ts'
import { SettingDifferences } from '../setting-differences.ts'

const SETTINGS = {
  ...CONNECTION_SETTINGS,
  'insert.mode': {
    type: 'string',
    default: 'insert',
    valid: '(case insensitive) [insert, upsert, update]',
    importance: 'high',
    documentation: 'The statement that writes a record.',
  },
  'pk.mode': {
    type: 'string',
    default: 'none',
    valid: '(case insensitive) [none, kafka, record_key, record_value]',
    importance: 'high',
    documentation: 'The source of the primary key. kafka uses the topic, partition and offset.',
  },
  'pk.fields': {
    type: 'list',
    default: [],
    documentation: 'The key fields, or the column names for a primitive key or for pk.mode=kafka.',
  },
  'delete.enabled': {
    type: 'boolean',
    default: false,
    documentation: 'Whether a record with a null value deletes its row.',
  },
  'table.name.format': {
    type: 'string',
    default: '${topic}',
    valid: 'non-empty string',
    documentation: "The destination table, in which ${topic} stands for the record's topic.",
  },
  'table.types': {
    type: 'list',
    default: ['TABLE'],
    valid: '(case insensitive) [TABLE, PARTITIONED TABLE, VIEW]',
    documentation: 'The kinds of table that the connector may write to.',
  },
  'auto.create': {
    type: 'boolean',
    default: false,
    documentation: "Whether a missing table is created from the record's schema.",
  },
  'auto.evolve': {
    type: 'boolean',
    default: false,
    documentation: 'Whether columns are added for new fields that are optional or have a default.',
  },
  'fields.whitelist': {
    type: 'list',
    default: [],
    documentation: 'The value fields to write besides the key. By default all are written.',
  },
  'sql.complex.types.enable': {
    type: 'boolean',
    default: false,
    documentation:
      "Whether PostgreSQL gets hstore for maps of strings, and jsonb for the source's JSON type.",
  },
  'replace.null.with.default': {
    type: 'boolean',
    default: true,
    documentation: "Whether a null field is written as its schema's default.",
  },
  'string.output.value.column.name': {
    type: 'string',
    default: 'record_value',
    valid: 'non-empty string',
    documentation: 'The column for a value that is a string instead of a struct.',
  },
  'date.timezone': {
    type: 'string',
    default: 'DB_TIMEZONE',
    valid: '(case insensitive) [DB_TIMEZONE, UTC]',
    documentation: 'The time zone in which a Date field is converted to a calendar date.',
  },
  'timestamp.fields.list': {
    type: 'list',
    default: [],
    documentation: 'The INT64 and string fields that hold a time since the epoch.',
  },
  'timestamp.precision.mode': {
    type: 'string',
    default: 'microseconds',
    valid: '(case insensitive) [microseconds, nanoseconds]',
    documentation: 'The unit of the fields in timestamp.fields.list.',
  },
  'batch.size': {
    type: 'int',
    default: 3000,
    valid: '[0,...]',
    documentation: 'The maximum number of rows that are sent to the database at a time.',
  },
  'max.retries': {
    type: 'int',
    default: 10,
    valid: '[0,...]',
    documentation: 'How many times a failed transaction is retried.',
  },
  'retry.backoff.ms': {
    type: 'int',
    default: 3000,
    valid: '[0,...]',
    documentation: 'The delay before each retry.',
  },
  'trim.sensitive.log': {
    type: 'boolean',
    default: false,
    documentation: "Whether the database's error messages, which may quote values, are hidden.",
  },
} as const

export type SinkValues = ValuesOf<typeof SETTINGS>

const differences = new SettingDifferences('sink')

export const sinkSettings = new ConnectorSettings({
  ...JAVA_DEFINITION,
  settings: SETTINGS,
  families: ['connection.*'],
  ineffective: [{ names: 'mssql.use.merge.holdlock', reason: 'It applies only to SQL Server.' }],
  unsupported: [CREDENTIALS_PROVIDER],
  check: (values, properties, mode) => [
    ...connectionProblems(values, properties),
    ...keyProblems(values, mode),
    ...differences.problems(values, properties, mode),
  ],
  rejectedByJava: (values, properties) => differences.rejected(values, properties),
  warn: (values, properties) => [
    ...complexTypeWarnings(values),
    ...differences.warnings(values, properties),
  ],
})

function keyProblems(values: SinkValues, mode: PluginMode): readonly SettingProblem[] {
  const keyMode = values['pk.mode'].toLowerCase()
  const insertMode = values['insert.mode'].toLowerCase()
  const problems: SettingProblem[] = []
  if (values['delete.enabled'] && keyMode !== 'record_key') {
    problems.push({
      name: 'delete.enabled',
      message: 'delete.enabled requires pk.mode=record_key.',
    })
  }
  if (insertMode !== 'insert' && keyMode === 'none') {
    const message = `insert.mode=${insertMode} requires a pk.mode other than none.`
    const differs = mode.strict === true && insertMode === 'update'
    const difference = strictModeProblem(
      `${message} Confluent's JDBC sink overwrites every row of the table.`,
    )
    problems.push({ name: 'insert.mode', message: differs ? difference : message })
  }
  if (keyMode === 'kafka' && ![0, 3].includes(values['pk.fields'].length)) {
    const message = 'With pk.mode=kafka, pk.fields must be empty or name three columns.'
    problems.push({ name: 'pk.fields', message })
  }
  return problems
}

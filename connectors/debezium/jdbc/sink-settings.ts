import {
  choiceSetting,
  ConnectorSettings,
  regexProblem,
  type Properties,
  type SettingProblem,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { invalidValue } from '../../../src/base/config-value.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { findTimeZone } from '../../common/time-zone.ts'
import { CONNECTION_SETTINGS, type ConnectionValues } from '../../jdbc/connection-settings.ts'
import { parseJdbcUrl } from '../../jdbc/jdbc-url.ts'

export const PASSTHROUGH_STRATEGY = 'io.debezium.sink.naming.PassthroughCollectionNamingStrategy'

const SCHEME = /^jdbc:(postgresql|mysql|mariadb):/
/** Hibernate's settings for logging and pooling, and two that Debezium overrides or sets. */
const HARMLESS_HIBERNATE =
  'hibernate.agroal.* hibernate.c3p0.* hibernate.hikari.* hibernate.show_sql hibernate.format_sql hibernate.hbm2ddl.auto'

const SETTINGS = {
  'connection.url': {
    type: 'string',
    importance: 'high',
    documentation: 'The JDBC URL of a PostgreSQL, MySQL or MariaDB database.',
  },
  'connection.username': {
    type: 'string',
    valid: 'non-empty string',
    importance: 'high',
    documentation: 'The database user.',
  },
  'connection.password': CONNECTION_SETTINGS['connection.password'],
  'connection.restart.on.errors': {
    type: 'boolean',
    default: false,
    documentation: 'Whether a lost connection is retried. Otherwise it fails the task.',
  },
  'flush.max.retries': {
    type: 'int',
    default: 5,
    valid: '[0,...]',
    documentation: 'How many times a transaction is retried after a retriable error.',
  },
  'flush.retry.delay.ms': {
    type: 'long',
    default: 1000,
    valid: '[0,...]',
    documentation: 'The delay before each retry.',
  },
  'query.timeout.ms': {
    ...CONNECTION_SETTINGS['query.timeout.ms'],
    documentation:
      "The timeout of each statement or batch. 0 disables it. Default: the URL's socket timeout, or else 10 minutes. Specific to Kafkette.",
  },
  'insert.mode': choiceSetting(['insert', 'upsert', 'update'], 'The statement that writes a row.'),
  'primary.key.mode': choiceSetting(
    ['none', 'kafka', 'record_key', 'record_value', 'record_header'],
    'The source of the primary key. kafka uses the topic, partition and offset.',
  ),
  'primary.key.fields': {
    type: 'string',
    default: null,
    documentation: 'The key fields for record_key and record_value, separated by commas only.',
  },
  'delete.enabled': {
    type: 'boolean',
    default: false,
    documentation: 'Whether delete events and tombstones delete their row.',
  },
  'truncate.enabled': {
    type: 'boolean',
    default: false,
    documentation: 'Whether truncate events truncate their table.',
  },
  'schema.evolution': choiceSetting(
    ['none', 'basic'],
    'With basic, missing tables are created and missing columns are added.',
  ),
  'collection.name.format': {
    type: 'string',
    default: '${topic}',
    documentation:
      "The table. ${topic} stands for the topic, and ${source.FIELD} for a field of the event's source block.",
  },
  'collection.naming.strategy': choiceSetting(
    [
      'io.debezium.sink.naming.DefaultCollectionNamingStrategy',
      'io.debezium.connector.jdbc.naming.DefaultTableNamingStrategy',
      PASSTHROUGH_STRATEGY,
    ],
    'The default strategies replace the dots in a topic by underscores.',
  ),
  'quote.identifiers': {
    type: 'boolean',
    default: false,
    documentation: 'Whether names are quoted. Otherwise columns are named in lower case.',
  },
  'field.include.list': {
    type: 'list',
    default: [],
    documentation: 'The only fields to write, each as FIELD or TOPIC:FIELD.',
  },
  'field.exclude.list': {
    type: 'list',
    default: [],
    documentation: 'The fields to omit, each as FIELD or TOPIC:FIELD.',
  },
  'batch.size': {
    type: 'int',
    default: 500,
    documentation: 'The maximum number of rows in a transaction.',
  },
  'use.reduction.buffer': {
    type: 'boolean',
    default: false,
    documentation: 'Whether only the last change of each key in a batch is written.',
  },
  'use.time.zone': {
    type: 'string',
    default: 'UTC',
    check: (value: unknown) =>
      findTimeZone(String(value)) === null
        ? invalidValue('use.time.zone', String(value), 'Invalid time zone identifier')
        : null,
    documentation: 'A local time that does not exist in this zone is moved past the gap.',
  },
  'dialect.postgres.postgis.schema': {
    type: 'string',
    default: 'public',
    documentation: "The schema of PostGIS's types and functions.",
  },
  'cloud.events.schema.name.pattern': {
    type: 'string',
    default: '.*CloudEvents\\.Envelope$',
    check: (value: unknown) => regexProblem('cloud.events.schema.name.pattern', String(value)),
    documentation: 'Matches the schema names of values whose data field holds the event.',
  },
  'hibernate.dialect': {
    type: 'string',
    default: null,
    documentation: "Hibernate's dialect class. By default it follows from the URL.",
  },
} as const

export type SinkValues = ValuesOf<typeof SETTINGS>

export const debeziumJdbcSettings = new ConnectorSettings({
  javaPlugin: "Debezium's JDBC sink 3.6.0",
  settings: SETTINGS,
  removed: { 'query.timeout.ms': null },
  families: ['hibernate.*'],
  renamed: {
    'table.name.format': 'collection.name.format',
    'table.naming.strategy': 'collection.naming.strategy',
    'database.time_zone': 'use.time.zone',
  },
  ineffective: [
    { names: 'connection.provider connection.pool.*', reason: 'A task has one connection.' },
    { names: HARMLESS_HIBERNATE, reason: 'The connector does not use Hibernate.' },
    {
      names: 'collection.table.format',
      inJava: 'ignored',
      reason: "Debezium's JDBC sink does not read it either.",
    },
    { names: 'dialect.sqlserver.*', reason: 'It applies only to SQL Server.', accepted: ['false'] },
    { names: 'openlineage.*', reason: 'No lineage events are sent.', accepted: ['false'] },
  ],
  unsupported: [
    {
      names: 'column.naming.strategy',
      reason: 'Naming strategies are Java classes. Rename the fields with a transform instead.',
      accepted: [
        'io.debezium.connector.jdbc.naming.DefaultColumnNamingStrategy',
        'io.debezium.sink.naming.DefaultColumnNamingStrategy',
      ],
    },
    {
      names: 'dialect.postgres.unnest.insert.enabled',
      reason: "With it, Debezium's JDBC sink converts values differently.",
      accepted: ['false'],
    },
  ],
  check: (values, properties) => [
    ...connectionProblems(values),
    ...modeProblems(values, properties),
    ...hibernateProblems(properties),
  ],
  warn: settingWarnings,
})

/** Returns null if the URL or `hibernate.dialect` names another database. */
export function flavorOf(values: SinkValues): 'postgresql' | 'mysql' | 'mariadb' | null {
  const [, scheme] = SCHEME.exec(values['connection.url']) ?? []
  const dialect = values['hibernate.dialect'] ?? `org.hibernate.dialect.${scheme}Dialect`
  const [, name] = /^org\.hibernate\.dialect\.(\w+)Dialect$/.exec(dialect) ?? []
  const flavor = name?.toLowerCase()
  if (scheme === 'postgresql') return flavor === scheme ? scheme : null
  return scheme !== undefined && (flavor === 'mysql' || flavor === 'mariadb') ? flavor : null
}

export function connectionValuesOf(values: SinkValues): ConnectionValues {
  return {
    ...values,
    'connection.user': values['connection.username'],
    'connection.attempts': 1,
    'connection.backoff.ms': 0,
    'dialect.name': '',
    'db.timezone': connectionZoneOf(values),
    'date.calendar.system': 'PROLEPTIC_GREGORIAN',
    'quote.sql.identifiers': 'ALWAYS',
  }
}

/** The zone in which MySQL's driver writes instants. Throws `ConfigError` for an invalid URL. */
function connectionZoneOf(values: SinkValues): string {
  const target = parseJdbcUrl(values['connection.url'], [], 'UTC')
  const zone = (target.kind === 'mysql' ? target.timeZone : null) ?? 'UTC'
  if (zone === 'LOCAL' || findTimeZone(zone) !== null) return zone
  throw new ConfigError('The connection parameter connectionTimeZone must be LOCAL or a time zone.')
}

function connectionProblems(values: SinkValues): SettingProblem[] {
  if (!SCHEME.test(values['connection.url'])) {
    const message = 'connection.url must start with jdbc:postgresql:, jdbc:mysql: or jdbc:mariadb:.'
    return [{ name: 'connection.url', message }]
  }
  try {
    connectionZoneOf(values)
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return [{ name: 'connection.url', kind: error.kind, message: error.message }]
  }
  if (flavorOf(values) !== null) return []
  const message =
    'hibernate.dialect must be PostgreSQLDialect, MySQLDialect or MariaDBDialect from org.hibernate.dialect, and match connection.url.'
  return [{ name: 'hibernate.dialect', message }]
}

/** Debezium reports these problems only when its task starts. */
function modeProblems(values: SinkValues, properties: Properties): SettingProblem[] {
  const problems: SettingProblem[] = []
  if (values['insert.mode'].toLowerCase() === 'upsert' && !('primary.key.mode' in properties)) {
    problems.push({ name: 'insert.mode', message: 'insert.mode=upsert requires primary.key.mode.' })
  }
  const keyMode = properties['primary.key.mode']?.trim().toLowerCase()
  if (values['delete.enabled'] && keyMode !== undefined && keyMode !== 'record_key') {
    const message = 'delete.enabled requires primary.key.mode=record_key.'
    problems.push({ name: 'delete.enabled', message })
  }
  if (values['field.include.list'].length > 0 && values['field.exclude.list'].length > 0) {
    const message = 'field.include.list and field.exclude.list cannot be combined.'
    problems.push({ name: 'field.include.list', message })
  }
  return problems
}

function settingWarnings(values: SinkValues): string[] {
  const warnings: string[] = []
  if (/\s/.test(values['primary.key.fields'] ?? '')) {
    warnings.push('primary.key.fields contains white space, which counts as part of a name')
  }
  if (values['primary.key.mode'].toLowerCase() !== 'none') return warnings
  if (values['delete.enabled']) {
    warnings.push('Without primary.key.mode, delete.enabled deletes every row for each delete')
  }
  if (values['insert.mode'].toLowerCase() === 'update') {
    warnings.push(
      'With primary.key.mode=none, insert.mode=update updates every row for each record',
    )
  }
  return warnings
}

function hibernateProblems(properties: Properties): SettingProblem[] {
  const harmless = HARMLESS_HIBERNATE.replaceAll('*', '').split(' ')
  return Object.keys(properties)
    .filter((name) => name.startsWith('hibernate.') && !Object.hasOwn(SETTINGS, name))
    .filter((name) => !harmless.some((prefix) => name.startsWith(prefix)))
    .map((name) => ({
      name,
      kind: 'unsupported',
      message: `${name} is not supported. The connector does not use Hibernate.`,
    }))
}

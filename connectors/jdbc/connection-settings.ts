// The settings that the source and the sink share.
import type {
  MissingSettings,
  Properties,
  SettingProblem,
  ValuesOf,
} from '../../connect/api/index.ts'
import { invalidValue } from '../../src/base/config-value.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { parseJdbcUrl, type JdbcTarget } from './jdbc-url.ts'
import { findTimeZone } from '../common/time-zone.ts'

const PREFIX = 'connection.'
const DIALECT_NAMES = {
  postgres: 'PostgreSqlDatabaseDialect',
  mysql: 'MySqlDatabaseDialect',
  sqlite: 'SqliteDatabaseDialect',
  oracle: 'OracleDatabaseDialect',
} as const

export const CONNECTION_SETTINGS = {
  'connection.url': {
    type: 'string',
    importance: 'high',
    documentation: 'The JDBC URL of a PostgreSQL, MySQL, MariaDB, SQLite or Oracle database.',
  },
  'connection.user': { type: 'string', default: null, documentation: 'The database user.' },
  'connection.password': { type: 'password', default: null, documentation: "The user's password." },
  'connection.attempts': {
    type: 'int',
    default: 3,
    valid: '[1,...]',
    documentation: 'How many times a task tries to connect to an unavailable server.',
  },
  'connection.backoff.ms': {
    type: 'long',
    default: 10_000,
    valid: '[0,...]',
    documentation: 'The delay between connection attempts.',
  },
  'query.timeout.ms': {
    type: 'int',
    default: null,
    check: (value: unknown) =>
      Number(value) < 0
        ? invalidValue('query.timeout.ms', String(value), 'Value must be at least 0')
        : null,
    documentation:
      "The timeout of each statement, batch or fetch. 0 disables it. Default: the URL's socket timeout, or else 10 minutes; none for SQLite. Specific to Kafkette.",
  },
  'dialect.name': {
    type: 'string',
    default: '',
    documentation: 'The SQL dialect. If it is set, it must be the dialect of the URL.',
  },
  'db.timezone': {
    type: 'string',
    default: 'UTC',
    check: (value: unknown) =>
      findTimeZone(String(value)) === null
        ? invalidValue('db.timezone', String(value), 'Invalid time zone identifier')
        : null,
    documentation: 'The time zone of columns that have none, such as Europe/Paris or +02:00.',
  },
  'date.calendar.system': {
    type: 'string',
    default: 'LEGACY',
    valid: '(case insensitive) [LEGACY, PROLEPTIC_GREGORIAN]',
    documentation: 'LEGACY treats dates before 15 October 1582 as Julian, like java.sql.Date.',
  },
  'quote.sql.identifiers': {
    type: 'string',
    default: 'ALWAYS',
    valid: '(case insensitive) [always, never]',
    documentation: 'With never, names get the case that the database gives to unquoted names.',
  },
} as const

export type ConnectionValues = ValuesOf<typeof CONNECTION_SETTINGS>

/** The part of the settings definition that the source and the sink share. */
export const JAVA_DEFINITION = {
  javaPlugin: "Confluent's JDBC connector 10.9.7",
  // Confluent merged the complex types, and reverted them before this release.
  removed: { 'query.timeout.ms': null, 'sql.complex.types.enable': null },
}

export const CREDENTIALS_PROVIDER: MissingSettings = {
  names: 'jdbc.credentials.provider.*',
  reason: 'Credentials providers are Java classes. Use a config provider instead.',
  accepted: ['io.confluent.connect.jdbc.util.DefaultJdbcCredentialsProvider'],
}

/** Other settings under `connection.` are driver properties, like the URL's parameters. */
export function targetOf(values: ConnectionValues, properties: Properties): JdbcTarget {
  const isLogin = (name: string): boolean => /^connection\.(?:user|password)$/.test(name)
  const driverProperties = Object.entries(properties)
    .filter(([name]) => name.startsWith(PREFIX))
    .filter(([name]) => isLogin(name) || !Object.hasOwn(CONNECTION_SETTINGS, name))
    .map(([name, value]) => [name.slice(PREFIX.length), value.trim()] as const)
  return parseJdbcUrl(values['connection.url'], driverProperties, values['db.timezone'])
}

export function complexTypeWarnings(
  values: Readonly<{ 'connection.url': string; 'sql.complex.types.enable': boolean }>,
): string[] {
  const applies = values['connection.url'].startsWith('jdbc:postgresql:')
  if (applies || !values['sql.complex.types.enable']) return []
  return ['sql.complex.types.enable has no effect, because it applies only to PostgreSQL']
}

export function connectionProblems(
  values: ConnectionValues,
  properties: Properties,
): SettingProblem[] {
  try {
    const expected = DIALECT_NAMES[targetOf(values, properties).kind]
    if (['', expected].includes(values['dialect.name'])) return []
    const message = `dialect.name must be empty or ${expected} for this connection.url.`
    return [{ name: 'dialect.name', message }]
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return [{ name: 'connection.url', kind: error.kind, message: error.message }]
  }
}

import {
  choiceSetting,
  ConnectorSettings,
  type Properties,
  type SettingProblem,
  type SettingTable,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { COMPONENT_SETTINGS, ComponentSettings } from '../common/component-settings.ts'
import { GUARDRAIL_SETTINGS } from '../common/guardrail.ts'
import {
  brokenRules,
  className,
  integerFrom,
  matching,
  oneOf,
  DEBEZIUM,
  SHARED_RULES,
} from '../common/java-validation.ts'
import {
  patternsSetting,
  SHARED_FAMILIES,
  SHARED_INEFFECTIVE,
  SHARED_REMOVED,
  SHARED_RENAMED,
  SHARED_SETTINGS,
  SHARED_UNSUPPORTED,
  sharedProblems,
} from '../common/shared-settings.ts'
import { MYSQL_CONVERTERS } from './converter-settings.ts'
import { READ_ONLY_SETTING, signalProblems, signalWarnings } from '../signals/signal-settings.ts'

const SETTINGS = {
  ...SHARED_SETTINGS,
  ...READ_ONLY_SETTING,
  ...COMPONENT_SETTINGS,
  ...GUARDRAIL_SETTINGS,
  'database.port': {
    type: 'int',
    default: 3306,
    valid: '[1,...,65535]',
    documentation: 'The port of the database server.',
  },
  'database.server.id': {
    type: 'long',
    default: null,
    importance: 'high',
    check: (value: unknown): string | null =>
      value === null || (Number(value) >= 1 && Number(value) < 2 ** 32)
        ? null
        : 'database.server.id must be between 1 and 4294967295',
    documentation:
      "The connector's replica ID, which must be unique among the server's replicas. By default it is random, but strict mode requires it.",
  },
  'database.include.list': patternsSetting('Patterns for the databases to capture.'),
  'database.exclude.list': patternsSetting('Patterns for the databases to ignore.'),
  'table.ignore.builtin': {
    type: 'boolean',
    default: true,
    documentation: "Whether to ignore the tables of the server's own databases.",
  },
  'database.initial.statements': {
    type: 'string',
    default: '',
    documentation:
      'Statements to run on each new connection, separated by semicolons. ;; is a literal semicolon.',
  },
  'database.ssl.mode': choiceSetting(
    ['preferred', 'disabled', 'required', 'verify_ca', 'verify_identity'],
    "Whether to use TLS, and how to verify the server's certificate.",
  ),
  'database.ssl.keystore': {
    type: 'string',
    default: '',
    documentation: "A JKS, PKCS12 or PEM file with the client's key and certificate.",
  },
  'database.ssl.keystore.password': {
    type: 'password',
    default: '',
    documentation: 'The password of the key store and its key.',
  },
  'database.ssl.truststore': {
    type: 'string',
    default: '',
    documentation: 'A JKS, PKCS12 or PEM file with the trusted certificates.',
  },
  'database.ssl.truststore.password': {
    type: 'password',
    default: '',
    documentation: 'The password of the trust store.',
  },
  'database.allowPublicKeyRetrieval': {
    type: 'boolean',
    default: false,
    documentation:
      "Whether a login without TLS may request the server's RSA key to encrypt the password.",
  },
  'connect.timeout.ms': {
    type: 'int',
    default: 30_000,
    valid: '[1,...]',
    documentation: 'The timeout for connecting and logging in.',
  },
  'connect.keep.alive.interval.ms': {
    type: 'int',
    default: 60_000,
    valid: '[10,...]',
    documentation:
      'The connector reconnects if the binlog connection is silent for this long. It requests heartbeats at half this interval.',
  },
  'binlog.net.write.timeout': {
    type: 'int',
    default: 0,
    valid: '[0,...]',
    documentation:
      'How many seconds the server waits for a connector that has paused reading. 0 means one day.',
  },
  'snapshot.mode': choiceSetting(
    [
      'initial',
      'initial_only',
      'always',
      'when_needed',
      'no_data',
      'schema_only',
      'recovery',
      'schema_only_recovery',
      'never',
    ],
    'When to take a snapshot, and whether it includes rows.',
  ),
  'snapshot.locking.mode': choiceSetting(
    ['minimal', 'extended', 'none'],
    'Whether a snapshot blocks writes while it reads table definitions, until it ends, or never.',
  ),
  'time.precision.mode': choiceSetting(
    ['adaptive_time_microseconds', 'connect', 'isostring', 'microseconds', 'nanoseconds'],
    'The representation of DATE, TIME and DATETIME columns.',
  ),
  'bigint.unsigned.handling.mode': choiceSetting(
    ['long', 'precise'],
    'Whether BIGINT UNSIGNED is an INT64, in which values from 2^63 are negative, or a Decimal.',
  ),
  'enable.time.adjuster': {
    type: 'boolean',
    default: true,
    documentation: 'Whether the years 0 to 99 become 1970 to 2069.',
  },
  'include.schema.changes': {
    type: 'boolean',
    default: true,
    documentation: 'Whether to write DDL statements to the topic named by topic.prefix.',
  },
  'include.query': {
    type: 'boolean',
    default: false,
    documentation: 'Whether source.query has the statement of a change, if the server logs it.',
  },
  'schema.history.internal.kafka.topic': {
    type: 'string',
    default: '',
    documentation: 'Debezium requires it, and so does strict mode. The history is in the offsets.',
  },
  'schema.history.internal.kafka.bootstrap.servers': {
    type: 'string',
    default: '',
    documentation: 'Debezium requires it, and so does strict mode. It is never contacted.',
  },
  'schema.history.internal.store.only.captured.tables.ddl': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to keep and publish the definitions of captured tables only.',
  },
  'schema.history.internal.store.only.captured.databases.ddl': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to keep and publish the definitions in captured databases only.',
  },
  'inconsistent.schema.handling.mode': choiceSetting(
    ['fail', 'warn', 'skip', 'ignore'],
    'Whether rows whose table definition cannot be determined fail the task or are skipped.',
  ),
  'gtid.ignore.on.recovery': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to resume from the file and position even if the server has GTIDs.',
  },
} as const satisfies SettingTable

export type MysqlValues = ValuesOf<typeof SETTINGS>

const COMPONENTS = new ComponentSettings(MYSQL_CONVERTERS)
const HISTORY = 'schema.history.internal'
const RULES = [
  ...SHARED_RULES,
  matching('snapshot.mode', /^(?!\s*(?:never|schema_only)\s*$)/i, 'a current mode such as no_data'),
  matching('snapshot.mode', /^(?!\s*schema_only_recovery)/i, 'the newer name recovery'),
  className('database.jdbc.driver'),
  matching('event.deserialization.failure.handling.mode', /\S/, 'a value'),
  integerFrom(
    `binlog.buffer.size connect.keep.alive.max.reconnect.attempts min.row.count.to.stream.results`,
    0,
  ),
  integerFrom('binlog.net.read.timeout', 0, Infinity),
  oneOf(
    `connect.keep.alive use.nongraceful.disconnect gtid.source.filter.dml.events
    resolve.create.table.like.schema ${HISTORY}.skip.unparseable.ddl
    snapshot.mode.configuration.based.snapshot.data snapshot.mode.configuration.based.start.stream
    snapshot.mode.configuration.based.snapshot.on.data.error`,
    'true false',
  ),
  oneOf(`${HISTORY}.memory.optimization`, 'off on shared'),
  matching('tasks.max', /^\s*1\s*$/, 'exactly one task'),
]

const OLDER_NAMES = {
  ...SHARED_RENAMED,
  'database.whitelist': 'database.include.list',
  'database.blacklist': 'database.exclude.list',
  'database.history.store.only.captured.tables.ddl':
    'schema.history.internal.store.only.captured.tables.ddl',
  'database.history.store.only.monitored.tables.ddl':
    'schema.history.internal.store.only.captured.tables.ddl',
} as const

export const mysqlSettings: ConnectorSettings<typeof SETTINGS> = new ConnectorSettings({
  javaPlugin: DEBEZIUM,
  settings: SETTINGS,
  families: SHARED_FAMILIES,
  declares: (name, properties) => COMPONENTS.declares(name, properties),
  renamed: OLDER_NAMES,
  removed: { ...OLDER_NAMES, ...SHARED_REMOVED },
  ineffective: [
    ...SHARED_INEFFECTIVE,
    {
      names: '*.skip.unparseable.ddl ddl.parser.type resolve.create.table.like.schema',
      reason: 'The connector reads a definition from the server if it cannot derive it from DDL.',
    },
    {
      names:
        'schema.history.internal schema.history.internal.* database.history database.history.*',
      reason: 'The connector stores table definitions in its offsets.',
    },
    {
      names: 'database.connectionTimeZone database.forceConnectionTimeZoneToSession',
      reason: `TIMESTAMP columns are always read in UTC. ${DEBEZIUM} shifts them in a snapshot unless the connection's time zone is the server's.`,
    },
    {
      names: 'database.serverTimezone',
      reason: `TIMESTAMP columns are always read in UTC, and ${DEBEZIUM} reads only database.connectionTimeZone.`,
    },
    {
      names: `database.jdbc.driver database.protocol
        database.characterEncoding database.useUnicode database.server.id.offset connect.keep.alive
        connect.keep.alive.max.reconnect.attempts
        use.nongraceful.disconnect binlog.net.read.timeout min.row.count.to.stream.results
        gtid.source.filter.dml.events gtid.new.channel.position`,
      reason: 'It tunes the Java implementation.',
    },
  ],
  unsupported: [
    ...SHARED_UNSUPPORTED,
    {
      names: 'gtid.source.includes gtid.source.excludes',
      reason: 'Filtering by GTID source is not implemented.',
    },
    {
      names: 'binlog.buffer.size',
      accepted: ['0'],
      reason: 'The connector does not buffer transactions.',
    },
    {
      names: 'event.deserialization.failure.handling.mode',
      accepted: ['fail'],
      reason: 'A damaged binlog event always fails the task.',
    },
    {
      names: 'snapshot.mode.configuration.based.*',
      accepted: ['false'],
      reason: 'Use one of the other snapshot modes.',
    },
    {
      names: `database.useSSL database.requireSSL database.sslMode database.verifyServerCertificate
        database.*CertificateKeyStore* driver.*`,
      accepted: ['false'],
      reason: 'It configures the JDBC driver. For TLS, use the database.ssl settings.',
    },
  ],
  check: (values, properties) => [
    ...sharedProblems(values, properties, ['database']),
    ...signalProblems(values),
    ...COMPONENTS.problems(properties),
  ],
  rejectedByJava: (_values, properties) => rejectedByJava(properties),
  warn: (values, properties) => [...signalWarnings(values), ...COMPONENTS.warnings(properties)],
})

/** Debezium validates the settings of its schema history only when the task starts. */
function rejectedByJava(properties: Properties): SettingProblem[] {
  const usesTopic = (properties[HISTORY] ?? 'KafkaSchemaHistory')
    .trim()
    .endsWith('KafkaSchemaHistory')
  const history = usesTopic ? [`${HISTORY}.kafka.topic`, `${HISTORY}.kafka.bootstrap.servers`] : []
  const missing = ['database.server.id', ...history]
    .filter((name) => (properties[name] ?? '').trim() === '')
    .map((name) => ({
      name,
      message: `${name} is required.`,
    }))
  return [...missing, ...brokenRules(RULES, properties)]
}

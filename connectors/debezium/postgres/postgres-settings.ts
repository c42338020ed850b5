import type { CheckResult } from '../../../src/base/config-def.ts'
import {
  choiceSetting,
  ConnectorSettings,
  type SettingProblem,
  type SettingTable,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { invalidValue, type ConfigValue } from '../../../src/base/config-value.ts'
import { COMPONENT_SETTINGS, ComponentSettings } from '../common/component-settings.ts'
import { patternListProblem, splitPatterns } from '../common/name-filters.ts'
import {
  brokenRules,
  integerFrom,
  matching,
  oneOf,
  DEBEZIUM,
  SHARED_RULES,
} from '../common/java-validation.ts'
import { GUARDRAIL_SETTINGS } from '../common/guardrail.ts'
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
import { READ_ONLY_SETTING, signalProblems, signalWarnings } from '../signals/signal-settings.ts'

export interface IdentityRule {
  readonly tablePattern: string
  /** `DEFAULT`, `FULL`, `NOTHING` or `INDEX`. */
  readonly identity: string
  readonly index: string | null
}

// Debezium adds no comments to PostgreSQL's schemas.
const { 'include.schema.comments': _, ...IMPLEMENTED_SHARED_SETTINGS } = SHARED_SETTINGS

const SETTINGS = {
  ...IMPLEMENTED_SHARED_SETTINGS,
  ...READ_ONLY_SETTING,
  ...COMPONENT_SETTINGS,
  ...GUARDRAIL_SETTINGS,
  'database.port': {
    type: 'int',
    default: 5432,
    valid: '[1,...,65535]',
    documentation: 'The port of the database server.',
  },
  'database.dbname': {
    type: 'string',
    importance: 'high',
    valid: 'non-empty string',
    documentation: 'The database to capture.',
  },
  'database.sslmode': choiceSetting(
    ['prefer', 'disable', 'allow', 'require', 'verify-ca', 'verify-full'],
    'Whether to use TLS and how to verify the server.',
  ),
  'database.sslrootcert': {
    type: 'string',
    default: '',
    documentation: 'The PEM or DER file with the trusted certificates. verify-ca requires it.',
  },
  'database.sslcert': {
    type: 'string',
    default: '',
    documentation: 'The PEM or DER file with the client certificate.',
  },
  'database.sslkey': {
    type: 'string',
    default: '',
    documentation:
      'The PEM or PKCS #8 DER file with the client key, or a .p12 or .pfx file with the key and the certificate.',
  },
  'database.sslpassword': {
    type: 'password',
    default: '',
    documentation: 'The password of the client key.',
  },
  'database.initial.statements': {
    type: 'string',
    default: '',
    documentation:
      'Statements to run on the connection for snapshots and queries, separated by semicolons. Two semicolons stand for one.',
  },
  'plugin.name': choiceSetting(
    ['decoderbufs', 'pgoutput'],
    'The logical decoding plugin. The connector uses pgoutput in either case, and strict mode requires it.',
  ),
  'slot.name': {
    type: 'string',
    default: 'debezium',
    documentation:
      'The replication slot, which is created if necessary. Each connector needs its own.',
    check: (value: ConfigValue): string | null =>
      /^[a-z\d_]{1,63}$/.test(String(value))
        ? null
        : invalidValue(
            'slot.name',
            String(value),
            'Expected up to 63 lower-case letters, digits and underscores',
          ),
  },
  'slot.drop.on.stop': {
    type: 'boolean',
    default: false,
    documentation:
      'Whether to drop the slot when the task stops. Changes made before the next start are lost.',
  },
  'slot.failover': {
    type: 'boolean',
    default: false,
    documentation: 'Whether a new slot is synchronized to standbys, on PostgreSQL 17 and later.',
  },
  'slot.max.retries': {
    type: 'int',
    default: 6,
    valid: '[0,...]',
    documentation: 'Multiplied by slot.retry.delay.ms, how long to wait for a slot that is in use.',
  },
  'slot.retry.delay.ms': {
    type: 'long',
    default: 10_000,
    valid: '[0,...]',
    documentation: 'See slot.max.retries.',
  },
  'offset.mismatch.strategy': choiceSetting(
    ['no_validation', 'trust_offset', 'trust_slot', 'trust_greater_lsn'],
    'If the slot is ahead of the stored offset, trust_offset fails the task and the others continue from the slot. snapshot.mode=when_needed takes a snapshot instead.',
  ),
  'lsn.flush.mode': choiceSetting(
    ['connector', 'manual', 'connector_and_driver'],
    'With manual, the connector never advances the slot.',
  ),
  'flush.lsn.source': {
    type: 'boolean',
    default: true,
    documentation: 'false is the older form of lsn.flush.mode=manual.',
  },
  'status.update.interval.ms': {
    type: 'int',
    default: 10_000,
    valid: '[1,...]',
    documentation: 'The longest interval between status updates to the server.',
  },
  'publication.name': {
    type: 'string',
    default: 'dbz_publication',
    valid: 'non-empty string',
    documentation: 'The publication to stream.',
  },
  'publication.autocreate.mode': choiceSetting(
    ['all_tables', 'filtered', 'no_tables', 'disabled'],
    'The tables of the publication that is created if there is none. filtered also updates an existing one.',
  ),
  'publish.via.partition.root': {
    type: 'boolean',
    default: false,
    documentation:
      'Whether a new publication reports changes under the name of the partitioned table.',
  },
  'replica.identity.autoset.values': {
    type: 'string',
    default: '',
    documentation: 'Sets the replica identity of captured tables: pattern:FULL,pattern:INDEX name.',
    check: (value: ConfigValue): CheckResult => {
      const rules = identityRules(String(value))
      if (rules !== null) return patternListProblem(String(value))
      return invalidValue(
        'replica.identity.autoset.values',
        String(value),
        'Expected a table pattern, a colon, and DEFAULT, FULL, NOTHING or INDEX name',
      )
    },
  },
  'schema.include.list': patternsSetting('Patterns for the schemas to capture.'),
  'schema.exclude.list': patternsSetting('Patterns for the schemas to ignore.'),
  'message.prefix.include.list': patternsSetting(
    'Patterns for the prefixes of the logical decoding messages to capture.',
  ),
  'message.prefix.exclude.list': patternsSetting(
    'Patterns for the prefixes of the logical decoding messages to ignore.',
  ),
  'snapshot.mode': choiceSetting(
    [
      'initial',
      'always',
      'initial_only',
      'no_data',
      'when_needed',
      'configuration_based',
      'never',
      'exported',
    ],
    'When to take a snapshot. never is an older name of no_data, and exported of initial.',
  ),
  'snapshot.mode.configuration.based.snapshot.data': {
    type: 'boolean',
    default: false,
    documentation: 'Whether configuration_based takes an initial snapshot.',
  },
  'snapshot.mode.configuration.based.start.stream': {
    type: 'boolean',
    default: false,
    documentation: 'Whether configuration_based streams changes.',
  },
  'snapshot.mode.configuration.based.snapshot.on.data.error': {
    type: 'boolean',
    default: false,
    documentation:
      'Whether configuration_based takes a snapshot when changes after the stored offset are unavailable.',
  },
  'snapshot.locking.mode': choiceSetting(
    ['none', 'shared'],
    'With shared, a snapshot first locks all of its tables against schema changes.',
  ),
  'snapshot.isolation.mode': choiceSetting(
    ['serializable', 'repeatable_read', 'read_committed', 'read_uncommitted'],
    'The isolation level of a snapshot without a new slot. Unless in strict mode, it is always REPEATABLE READ.',
  ),
  'time.precision.mode': choiceSetting(
    [
      'adaptive',
      'adaptive_time_microseconds',
      'connect',
      'isostring',
      'microseconds',
      'nanoseconds',
    ],
    'The representation of dates, times and timestamps without a zone.',
  ),
  'interval.handling.mode': choiceSetting(
    ['numeric', 'string'],
    'Whether intervals are microseconds or ISO 8601 strings.',
  ),
  'hstore.handling.mode': choiceSetting(['json', 'map'], 'The representation of hstore columns.'),
  'money.fraction.digits': {
    type: 'short',
    default: 2,
    valid: '[0,...]',
    documentation: 'The scale of money columns with decimal.handling.mode=precise.',
  },
  'include.unknown.datatypes': {
    type: 'boolean',
    default: false,
    documentation: 'Whether columns of other types are included, as the bytes of their text form.',
  },
} as const satisfies SettingTable

export type PostgresValues = ValuesOf<typeof SETTINGS>

const COMPONENTS = new ComponentSettings()
const RULES = [
  ...SHARED_RULES,
  matching('snapshot.mode', /^(?!\s*never)/i, 'the newer name no_data'),
  matching('snapshot.mode', /^(?!\s*exported)/i, 'the newer name initial'),
  matching('replica.identity.autoset.values xmin.fetch.interval.ms', /\S/, 'a value'),
  {
    names: 'database.include.list database.exclude.list',
    accepts: (text: string) => patternListProblem(text) === null,
    expected: 'valid regular expressions',
  },
  integerFrom('lsn.flush.timeout.ms', 1),
  integerFrom('slot.retry.delay.ms', 0),
  oneOf('database.tcpKeepAlive', 'true false'),
  oneOf('lsn.flush.timeout.action', 'fail warn ignore'),
  oneOf('schema.refresh.mode', 'columns_diff columns_diff_exclude_unchanged_toast'),
]

const OLDER_NAMES = {
  ...SHARED_RENAMED,
  'schema.whitelist': 'schema.include.list',
  'schema.blacklist': 'schema.exclude.list',
  'slot.drop_on_stop': 'slot.drop.on.stop',
} as const

export const POSTGRES_SETTINGS = new ConnectorSettings({
  javaPlugin: DEBEZIUM,
  settings: SETTINGS,
  families: SHARED_FAMILIES,
  declares: (name, properties) => COMPONENTS.declares(name, properties),
  renamed: OLDER_NAMES,
  removed: { ...OLDER_NAMES, ...SHARED_REMOVED },
  ineffective: [
    ...SHARED_INEFFECTIVE,
    {
      names: `database.history database.history.* schema.history.internal.* include.schema.changes
        database.whitelist database.blacklist database.include.list database.exclude.list
        database.server.id table.ignore.builtin schema.refresh.mode include.schema.comments
        snapshot.mode.configuration.based.snapshot.schema
        snapshot.mode.configuration.based.snapshot.on.schema.error`,
      inJava: 'ignored',
      reason: 'It does not apply to PostgreSQL with pgoutput.',
    },
    {
      names: 'truncate.handling.mode',
      accepted: ['skip'],
      inJava: 'removed',
      reason: 'Debezium has removed it. Use skipped.operations=none.',
    },
    {
      names: 'database.tcpKeepAlive lsn.flush.timeout.ms lsn.flush.timeout.action',
      reason: 'The connector always uses TCP keepalive, and confirming an LSN never blocks.',
    },
  ],
  unsupported: [
    ...SHARED_UNSUPPORTED,
    { names: 'slot.stream.params', reason: 'The connector chooses the options of pgoutput.' },
    { names: 'xmin.fetch.interval.ms', accepted: ['0'], reason: 'source.xmin is always null.' },
    { names: 'database.sslfactory driver.*', reason: 'It configures the JDBC driver.' },
    { names: 'database.ssl', accepted: ['false'], reason: 'Use database.sslmode.' },
  ],
  check: (values, properties) => [
    ...sharedProblems(values, properties, ['schema', 'message.prefix']),
    ...tlsProblems(values),
    ...signalProblems(values),
    ...COMPONENTS.problems(properties),
  ],
  rejectedByJava: (_values, properties) => brokenRules(RULES, properties),
  warn: (values, properties, { strict }) => [
    ...signalWarnings(values),
    ...COMPONENTS.warnings(properties),
    // Outside strict mode, the task only warns about these modes.
    ...(strict === true ? differentModes(values) : []),
  ],
})

/** Describes valid settings that select behaviour which the connector does not have. */
export function differentModes(values: PostgresValues): string[] {
  const messages: string[] = []
  if (values['plugin.name'].toLowerCase() === 'decoderbufs') {
    messages.push(
      `The connector always decodes with pgoutput. Without plugin.name=pgoutput, ${DEBEZIUM} uses decoderbufs, and fails unless the server has that extension.`,
    )
  }
  if (values['lsn.flush.mode'].toLowerCase() === 'connector_and_driver') {
    messages.push(
      `lsn.flush.mode=connector_and_driver acts like connector. In ${DEBEZIUM}, the driver also advances the slot past the stored offset.`,
    )
  }
  return messages
}

/** PostgreSQL's JDBC driver also needs a root certificate for verify-ca. */
function tlsProblems(values: PostgresValues): readonly SettingProblem[] {
  const name = 'database.sslrootcert'
  if (values['database.sslmode'].toLowerCase() !== 'verify-ca' || values[name] !== '') return []
  return [{ name, message: `database.sslmode=verify-ca requires ${name}.` }]
}

/** Parses `replica.identity.autoset.values`. Returns null if it is invalid. */
export function identityRules(setting: string): readonly IdentityRule[] | null {
  const rules: IdentityRule[] = []
  for (const entry of splitPatterns(setting)) {
    const match = /^(\S+):(?:(DEFAULT|FULL|NOTHING)|INDEX +(\S+))$/i.exec(entry)
    if (match === null) return null
    const [, tablePattern = '', identity = 'INDEX', index = null] = match
    rules.push({ tablePattern, identity: identity.toUpperCase(), index })
  }
  return rules
}

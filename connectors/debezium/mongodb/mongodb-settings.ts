import {
  choiceSetting,
  ConnectorSettings,
  problemFromError,
  type Properties,
  type SettingProblem,
  type SettingTable,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { invalidValue, type ConfigValue } from '../../../src/base/config-value.ts'
import type { ConfigProblem } from '../../../src/base/errors.ts'
import { isDocument, type BsonDocument } from '../../databases/bson/bson-values.ts'
import { parseBsonDocument, parseBsonValue } from '../../databases/bson/json-parser.ts'
import { parseMongoUri } from '../../databases/mongodb-uri.ts'
import { patternListProblem } from '../common/name-filters.ts'
import {
  patternsSetting,
  SHARED_INEFFECTIVE,
  SHARED_SETTINGS,
  SHARED_UNSUPPORTED,
} from '../common/shared-settings.ts'
import {
  SIGNAL_FAMILIES,
  SIGNAL_SETTINGS,
  signalProblems,
  signalTableOf,
  signalWarnings,
} from '../signals/signal-settings.ts'

export const DEBEZIUM = 'Debezium 3.6.1'
export const URI = 'mongodb.connection.string'
export const FILTER_OVERRIDES = 'snapshot.collection.filter.overrides'

const FIELD_PATH = String.raw`[*|\w\s-]+(?:\.[*|\w-]+){2,}`
/** Debezium does not validate these settings, and replaces an unknown value with the first choice. */
const LENIENT_CHOICES = {
  'capture.mode.full.update.type': ['lookup', 'post_image'],
  'capture.scope': ['deployment', 'database', 'collection'],
  'cursor.oversize.handling.mode': ['fail', 'skip', 'split'],
  'cursor.pipeline.order': ['internal_first', 'user_first', 'user_only'],
  'filters.match.mode': ['regex', 'literal'],
} as const

type LenientName = keyof typeof LENIENT_CHOICES

const SETTINGS = {
  ...shared(
    'topic.prefix',
    'schema.name.adjustment.mode',
    'tombstones.on.delete',
    'provide.transaction.metadata',
    'extended.headers.enabled',
    'event.processing.failure.handling.mode',
    'topic.delimiter',
    'topic.transaction',
    'topic.heartbeat.prefix',
    'topic.heartbeat.name',
    'heartbeat.interval.ms',
    'snapshot.delay.ms',
    'streaming.delay.ms',
    'max.batch.size',
    'max.queue.size',
    'max.queue.size.in.bytes',
    'poll.interval.ms',
    'errors.max.retries',
    'retriable.restart.connector.wait.ms',
  ),
  [URI]: {
    type: 'password',
    importance: 'high',
    check: (value) => problemOf(URI, () => parseMongoUri(String(value))),
    documentation: 'The connection string. Its options and credentials override the settings.',
  },
  'mongodb.user': text('The database user.'),
  'mongodb.password': { type: 'password', default: null, documentation: "The user's password." },
  'mongodb.authsource': {
    type: 'string',
    default: 'admin',
    documentation: 'The database that has the credentials of mongodb.user.',
  },
  'mongodb.ssl.enabled': flag('Whether to connect with TLS.'),
  'mongodb.ssl.invalid.hostname.allowed': flag("Whether to skip the check of the server's name."),
  'mongodb.ssl.keystore': text('The path of the key store with the client certificate.'),
  'mongodb.ssl.keystore.password': {
    type: 'password',
    default: null,
    documentation: 'The password of the key store.',
  },
  'mongodb.ssl.keystore.type': choiceSetting(['PKCS12', 'JKS'], 'The format of the key store.'),
  'mongodb.ssl.truststore': text('The path of the trust store.'),
  'mongodb.ssl.truststore.password': {
    type: 'password',
    default: null,
    documentation: 'The password of the trust store.',
  },
  'mongodb.ssl.truststore.type': choiceSetting(['PKCS12', 'JKS'], 'The format of the trust store.'),
  'mongodb.connect.timeout.ms': count(10_000, 'The timeout for opening a connection.'),
  'mongodb.server.selection.timeout.ms': count(30_000, 'How long a request waits for a server.'),
  'mongodb.socket.timeout.ms': count(0, 'The timeout for a response. 0 means no limit.'),
  'mongodb.heartbeat.frequency.ms': count(10_000, "The interval of the driver's server checks."),
  'database.include.list': text('The databases to capture.'),
  'database.exclude.list': text('The databases to ignore.'),
  'collection.include.list': text('The collections to capture, as DATABASE.COLLECTION.'),
  'collection.exclude.list': text('The collections to ignore, as DATABASE.COLLECTION.'),
  'filters.match.mode': lenientChoice(
    'filters.match.mode',
    'Whether the database and collection lists have patterns or names.',
  ),
  'field.exclude.list': {
    ...text(
      'The fields to omit, as DATABASE.COLLECTION.FIELD.NESTED. * matches any text in the first two parts.',
    ),
    check: checkFieldRules('field.exclude.list', '', ''),
  },
  'field.renames': {
    ...text('The fields to rename, as DATABASE.COLLECTION.FIELD.NESTED:NAME.'),
    check: checkFieldRules('field.renames', String.raw`:[*|\w-]+`, ':NAME'),
  },
  'skipped.operations': {
    ...SHARED_SETTINGS['skipped.operations'],
    documentation: 'The operations to omit while streaming: c, u and d, or none.',
    check: (value) =>
      /^(?:none|[rcudt](?:,[rcudt])*)$/.test(String(value))
        ? null
        : invalidValue(
            'skipped.operations',
            String(value),
            'Expected a list of c, u and d, or none',
          ),
  },
  'capture.mode': choiceSetting(
    [
      'change_streams_update_full',
      'change_streams',
      'change_streams_with_pre_image',
      'change_streams_update_full_with_pre_image',
    ],
    'Whether an update has the whole new document, and whether changes have the old one.',
  ),
  'capture.mode.full.update.type': lenientChoice(
    'capture.mode.full.update.type',
    "Whether an update has the document's current state or its stored post-image.",
  ),
  'capture.scope': lenientChoice('capture.scope', 'The scope of the change stream.'),
  'capture.target': text('The DATABASE or DATABASE.COLLECTION of capture.scope.'),
  'capture.start.op.time': {
    type: 'long',
    default: -1,
    documentation:
      'Without an offset or a snapshot, streaming starts at this BSON timestamp, as one 64-bit integer.',
  },
  'cursor.max.await.time.ms': count(
    0,
    "How long the server waits for changes. 0 means the server's default.",
  ),
  'cursor.pipeline': {
    ...text('A JSON array of aggregation stages for the change stream.'),
    check: (value) => problemOf('cursor.pipeline', () => parsePipeline(String(value ?? ''))),
  },
  'cursor.pipeline.order': lenientChoice(
    'cursor.pipeline.order',
    "Whether cursor.pipeline follows, precedes or replaces the connector's own filters.",
  ),
  'cursor.oversize.handling.mode': lenientChoice(
    'cursor.oversize.handling.mode',
    'How to handle a change event above the limit of 16 MiB.',
  ),
  'cursor.oversize.skip.threshold': count(
    0,
    'The document size in bytes above which skip omits a change.',
  ),
  'snapshot.mode': choiceSetting(
    ['initial', 'always', 'initial_only', 'no_data', 'when_needed', 'configuration_based'],
    'When to take a snapshot.',
  ),
  'snapshot.mode.configuration.based.snapshot.data': flag(
    'Whether configuration_based takes a snapshot at each start.',
  ),
  'snapshot.mode.configuration.based.start.stream': flag(
    'Whether configuration_based streams changes.',
  ),
  'snapshot.mode.configuration.based.snapshot.on.data.error': flag(
    'Whether configuration_based discards an offset that is no longer in the oplog.',
  ),
  'snapshot.include.collection.list': patternsSetting(
    'Patterns for the captured collections that the snapshot reads. By default it reads all of them.',
  ),
  [FILTER_OVERRIDES]: {
    type: 'list',
    default: [],
    documentation: `The collections whose snapshot filter is in ${FILTER_OVERRIDES}.DATABASE.COLLECTION.`,
  },
  'snapshot.fetch.size': count(0, 'The number of documents in a batch. 0 lets the server choose.'),
  ...SIGNAL_SETTINGS,
} as const satisfies SettingTable

export type MongoValues = ValuesOf<typeof SETTINGS>

export const MONGODB_SETTINGS = new ConnectorSettings({
  javaPlugin: DEBEZIUM,
  settings: SETTINGS,
  families: [`${FILTER_OVERRIDES}.*`, ...SIGNAL_FAMILIES],
  removed: {
    'mongodb.name': 'topic.prefix',
    'mongodb.hosts': URI,
    'mongodb.members.auto.discover': URI,
    'database.whitelist': 'database.include.list',
    'database.blacklist': 'database.exclude.list',
    'collection.whitelist': 'collection.include.list',
    'collection.blacklist': 'collection.exclude.list',
    'field.blacklist': 'field.exclude.list',
    'heartbeat.topics.prefix': 'topic.heartbeat.prefix',
    'transaction.topic': 'topic.transaction',
    'sanitize.field.names': 'field.name.adjustment.mode of ExtractNewDocumentState',
    'field.name.adjustment.mode': 'field.name.adjustment.mode of ExtractNewDocumentState',
    'connect.backoff.initial.delay.ms': 'retriable.restart.connector.wait.ms',
    'connect.backoff.max.delay.ms': 'retriable.restart.connector.wait.ms',
    'connect.max.attempts': 'errors.max.retries',
  },
  ineffective: [
    {
      names: `database.history database.history.* schema.history.internal.* initial.sync.max.threads
        mongodb.connection.mode mongodb.poll.interval.* mongodb.task.id heartbeat.action.query
        include.schema.changes skip.messages.without.change
        snapshot.mode.configuration.based.snapshot.schema
        snapshot.mode.configuration.based.snapshot.on.schema.error`,
      inJava: 'ignored',
      reason: `${DEBEZIUM} does not use it for MongoDB either.`,
    },
    ...SHARED_INEFFECTIVE,
  ],
  unsupported: [
    {
      names: 'mongodb.authentication.class sourceinfo.struct.maker',
      accepted: [
        'io.debezium.connector.mongodb.connection.DefaultMongoDbAuthProvider',
        'io.debezium.connector.mongodb.MongoDbSourceInfoStructMaker',
      ],
      reason: 'It names a Java class.',
    },
    {
      names: 'topic.naming.strategy',
      accepted: ['io.debezium.schema.DefaultTopicNamingStrategy'],
      reason: 'It names a Java class.',
    },
    {
      names: 'mongodb.connection.string.shard.params',
      inJava: 'rejected',
      reason: `${DEBEZIUM} rejects it too. Put the options in ${URI}.`,
    },
    ...SHARED_UNSUPPORTED,
  ],
  check: (values, properties) => [
    ...listProblems(values),
    ...signalProblems(values),
    ...captureProblems(values, properties),
    ...formatProblems(properties),
    ...values[FILTER_OVERRIDES].flatMap((collection) => {
      const name = `${FILTER_OVERRIDES}.${collection}`
      const problem = problemOf(name, () => parseBsonDocument(properties[name] ?? '{}'))
      return problem === null ? [] : [{ name: FILTER_OVERRIDES, ...problem }]
    }),
  ],
  warn: (values, properties) => [
    ...describeMistakes(values, properties),
    ...signalWarnings(values),
  ],
})

/** Reads a setting of `LENIENT_CHOICES`. */
export function choiceOf<Name extends LenientName>(
  values: MongoValues,
  name: Name,
): (typeof LENIENT_CHOICES)[Name][number] {
  const choices: readonly (typeof LENIENT_CHOICES)[Name][number][] = LENIENT_CHOICES[name]
  const value = String(values[name]).toLowerCase()
  return choices.find((choice) => choice === value) ?? LENIENT_CHOICES[name][0]
}

export function parsePipeline(json: string): readonly BsonDocument[] {
  const stages = json === '' ? [] : parseBsonValue(json)
  if (Array.isArray(stages) && stages.every(isDocument)) return stages
  throw new TypeError('Expected a JSON array of stages')
}

/** Debezium does not trim the names, so it finds no filter for one that follows a space. */
export function filteredCollections(properties: Properties): readonly string[] {
  const names = properties[FILTER_OVERRIDES]?.split(',') ?? []
  return names.filter((name) => `${FILTER_OVERRIDES}.${name}` in properties)
}

function listProblems(values: MongoValues): SettingProblem[] {
  const isLiteral = choiceOf(values, 'filters.match.mode') === 'literal'
  return (['database', 'collection'] as const).flatMap((kind) => {
    const [include, exclude] = [`${kind}.include.list`, `${kind}.exclude.list`] as const
    if (values[include] !== null && values[exclude] !== null) {
      return [{ name: exclude, message: `${include} and ${exclude} cannot be combined.` }]
    }
    const name = values[include] === null ? exclude : include
    const list = values[name] ?? ''
    const entry = kind === 'database' ? /\S/ : /\S\.\S/
    const hasNames =
      list === '' ||
      list
        .replace(/,+$/, '')
        .split(',')
        .every((each) => entry.test(each))
    const expected = kind === 'database' ? 'DATABASE' : 'DATABASE.COLLECTION'
    const literalProblem = hasNames ? null : { message: `Expected a list of ${expected}` }
    const problem = isLiteral ? literalProblem : patternListProblem(list)
    if (problem === null) return []
    return [{ ...problem, name, message: invalidValue(name, list, problem.message) }]
  })
}

function captureProblems(values: MongoValues, properties: Properties): SettingProblem[] {
  const scope = choiceOf(values, 'capture.scope')
  const target = values['capture.target'] ?? ''
  const problems: SettingProblem[] = []
  if (scope === 'database' ? target === '' : scope === 'collection' && !/.\../.test(target)) {
    const form = scope === 'database' ? 'DATABASE' : 'DATABASE.COLLECTION'
    const message = `capture.scope=${scope} requires capture.target=${form}.`
    problems.push({ name: 'capture.target', message })
  }
  if (properties['mongodb.connection.mode'] === 'replica_set') {
    const message = `${DEBEZIUM} rejects mongodb.connection.mode=replica_set. Remove the setting.`
    problems.push({ name: URI, message })
  }
  if (values['max.queue.size'] <= values['max.batch.size']) {
    const message = 'max.queue.size must be larger than max.batch.size.'
    problems.push({ name: 'max.queue.size', message })
  }
  return problems
}

/** Debezium's validation rejects these values, or throws on them. */
function formatProblems(properties: Properties): SettingProblem[] {
  const { 'topic.prefix': prefix = '', 'custom.metric.tags': tags = '' } = properties
  const hasWholeLogin = 'mongodb.user' in properties === 'mongodb.password' in properties
  const rules = [
    ['topic.prefix', prefix === prefix.trim(), 'must not start or end with white space'],
    ['custom.metric.tags', /^(?:[^=,]+=[^=,]+(?:,|$))*$/.test(tags), 'must list key=value pairs'],
    ['mongodb.user', hasWholeLogin, 'and mongodb.password must be set together'],
  ] as const
  return rules.flatMap(([name, isMet, text]) =>
    isMet ? [] : { name, message: `${name} ${text}.` },
  )
}

function describeMistakes(values: MongoValues, properties: Properties): string[] {
  const { ignoredOptions, usesTls } = parseMongoUri(values[URI])
  const warnings = ignoredOptions.map((option) => `The option ${option} of ${URI} has no effect`)
  for (const name of ['mongodb.ssl.keystore', 'mongodb.ssl.truststore'] as const) {
    if (values[name] && !usesTls && !values['mongodb.ssl.enabled'])
      warnings.push(`${name} has no effect without mongodb.ssl.enabled=true`)
  }
  for (const name of Object.keys(LENIENT_CHOICES) as LenientName[]) {
    const choice = choiceOf(values, name)
    if (values[name].toLowerCase() === choice) continue
    const expected = LENIENT_CHOICES[name].join(', ')
    warnings.push(`${name} is not one of ${expected}, so ${choice} applies, as in ${DEBEZIUM}`)
  }
  const applied = new Set(
    filteredCollections(properties).map((name) => `${FILTER_OVERRIDES}.${name}`),
  )
  for (const name of Object.keys(properties)) {
    if (!name.startsWith(`${FILTER_OVERRIDES}.`) || applied.has(name)) continue
    warnings.push(
      `${name} has no effect, unless ${FILTER_OVERRIDES} lists the collection, without spaces`,
    )
  }
  const target = values['capture.target']
  const signals = signalTableOf(values)?.join('.')
  if (target !== null && choiceOf(values, 'capture.scope') === 'deployment') {
    warnings.push('capture.target has no effect with capture.scope=deployment')
  } else if (target !== null && signals !== undefined && !`${signals}.`.startsWith(`${target}.`)) {
    warnings.push(
      'Signals and watermarks will not arrive, because signal.data.collection is outside capture.target',
    )
  }
  if (values['skipped.operations'].includes('r')) {
    warnings.push('The r in skipped.operations has no effect. Use snapshot.mode=no_data')
  }
  return warnings
}

function problemOf(name: string, parse: () => unknown): ConfigProblem | null {
  try {
    parse()
    return null
  } catch (error) {
    return problemFromError(error, `Invalid value for configuration ${name}: `)
  }
}

function checkFieldRules(
  name: string,
  suffix: string,
  suffixText: string,
): (value: ConfigValue) => string | null {
  return (value) => {
    const rules = value === null ? [] : String(value).replace(/,+$/, '').split(',')
    const invalid = rules.find((rule) => !new RegExp(`^${FIELD_PATH}${suffix}\\s*$`).test(rule))
    if (invalid === undefined) return null
    return invalidValue(name, invalid, `Expected DATABASE.COLLECTION.FIELD${suffixText}`)
  }
}

function shared<Name extends keyof typeof SHARED_SETTINGS>(
  ...names: readonly Name[]
): Pick<typeof SHARED_SETTINGS, Name> {
  const entries = names.map((name) => [name, SHARED_SETTINGS[name]])
  return Object.fromEntries(entries) as Pick<typeof SHARED_SETTINGS, Name>
}

interface Setting<Type, Default> {
  readonly type: Type
  readonly default: Default
  readonly documentation: string
}

function lenientChoice(name: LenientName, documentation: string): Setting<'string', string> {
  const choices = LENIENT_CHOICES[name]
  const list = choices.join(', ')
  return { type: 'string', default: choices[0], documentation: `${documentation} One of ${list}.` }
}

function text(documentation: string): Setting<'string', null> {
  return { type: 'string', default: null, documentation }
}

function flag(documentation: string): Setting<'boolean', boolean> {
  return { type: 'boolean', default: false, documentation }
}

function count(value: number, documentation: string): Setting<'int', number> & { valid: string } {
  return { type: 'int', default: value, valid: '[0,...]', documentation }
}

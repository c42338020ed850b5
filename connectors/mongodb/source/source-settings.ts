import {
  choiceSetting,
  ConnectorSettings,
  type SettingProblem,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { bsonTimestamp } from '../../databases/bson/bson-values.ts'
import { parseBsonDocument, parseBsonValue } from '../../databases/bson/json-parser.ts'
import { parseIsoTime } from '../../databases/bson/json-wrappers.ts'
import { BSON_TYPE, RawValue } from '../../databases/bson/raw-bson.ts'
import {
  classSetting,
  connectionSettings,
  connectionWarnings,
  countSetting,
  CUSTOM_AUTHENTICATION,
  flagSetting,
  optionalChoice,
  JAVA_CONNECTOR,
  parseDocumentSetting,
  parsedSetting,
  parseListSetting,
  problemsOf,
  PROVIDER,
  textSetting,
} from '../shared-settings.ts'
import { parseAvroSchema } from './avro-schemas.ts'
import { TopicMapper } from './topic-mapper.ts'

export const FORMATTER_PACKAGE = 'source.json.formatter'
export const FORMATTERS = ['DefaultJson', 'ExtendedJson', 'SimplifiedJson'] as const
const FORMATS = ['json', 'bson', 'schema'] as const
const FULL_DOCUMENT = ['default', 'updateLookup', 'whenAvailable', 'required'] as const
const BEFORE_CHANGE = ['default', 'off', 'whenAvailable', 'required'] as const
const START_TIME = 'startup.mode.timestamp.start.at.operation.time'

const SETTINGS = {
  ...connectionSettings('mongodb://localhost:27017,localhost:27018,localhost:27019'),
  database: textSetting('The database to watch. Empty means all databases.'),
  collection: textSetting('The collection to watch. Empty means all collections.'),
  pipeline: parsedSetting(parseListSetting, 'Aggregation stages for the change events.', '[]'),
  collation: parsedSetting(parseBsonDocument, 'The collation of the pipeline, as a JSON document.'),
  'batch.size': countSetting("The cursor's batch size. 0 means poll.max.batch.size."),
  'poll.max.batch.size': countSetting('The maximum number of records per poll.', 1000, 1),
  'poll.await.time.ms': {
    ...countSetting('How long the server waits for a change before it responds.', 5000, 1),
    type: 'long',
  },
  'publish.full.document.only': flagSetting('Whether the value is the document, not the event.'),
  'publish.full.document.only.tombstone.on.delete': flagSetting(
    'Whether an event without a document becomes a tombstone instead of being skipped.',
  ),
  'change.stream.document.key.as.key': flagSetting(
    "Whether the key is the document's key, not the resume token.",
    true,
  ),
  'change.stream.full.document': optionalChoice(FULL_DOCUMENT, 'Adds the document to updates.'),
  'change.stream.full.document.before.change': optionalChoice(BEFORE_CHANGE, 'Adds pre-images.'),
  'change.stream.show.expanded.events': flagSetting('Whether to publish DDL events.'),
  'topic.mapper': classSetting('source.topic.mapping', ['DefaultTopicMapper'], 'Names the topics.'),
  'topic.separator': textSetting('Joins the parts of a topic name.', '.'),
  'topic.prefix': textSetting('The first part of every topic name.'),
  'topic.suffix': textSetting('The last part of every topic name.'),
  'topic.namespace.map': parsedSetting(parseDocumentSetting, 'Maps namespaces to topics, in JSON.'),
  'output.format.key': choiceSetting(FORMATS, 'The format of keys.'),
  'output.format.value': choiceSetting(FORMATS, 'The format of values.'),
  'output.json.formatter': classSetting(FORMATTER_PACKAGE, FORMATTERS, 'The dialect of JSON.'),
  'output.schema.infer.value': flagSetting("Whether to derive each value's schema from its data."),
  'output.schema.key': parsedSetting(parseAvroSchema, 'The Avro schema of keys. Default: _id.'),
  'output.schema.value': parsedSetting(
    parseAvroSchema,
    'The Avro schema of values. Default: the fields of a change event.',
  ),
  'startup.mode': optionalChoice(
    ['latest', 'timestamp', 'copy_existing'],
    'Where to start if there is no offset.',
  ),
  [START_TIME]: parsedSetting(parseStartTime, 'Epoch seconds, an ISO 8601 time or a $timestamp.'),
  'startup.mode.copy.existing.pipeline': parsedSetting(
    parseListSetting,
    'Aggregation stages for the documents to copy.',
  ),
  'startup.mode.copy.existing.namespace.regex': parsedSetting(
    (text) => new JavaPattern(text),
    'Copies only the namespaces that contain a match.',
  ),
  'startup.mode.copy.existing.allow.disk.use': flagSetting(
    'Whether the copying pipeline may use temporary files.',
    true,
  ),
  'copy.existing': flagSetting('An older form of startup.mode=copy_existing.'),
  'mongo.errors.tolerance': choiceSetting(
    ['none', 'all'],
    'Replaces errors.tolerance for the connector itself.',
  ),
  'mongo.errors.log.enable': flagSetting('Replaces errors.log.enable for the connector itself.'),
  'errors.deadletterqueue.topic.name': textSetting(
    'The topic for events that do not fit a schema.',
  ),
  'mongo.errors.deadletterqueue.topic.name': textSetting(
    'Replaces errors.deadletterqueue.topic.name.',
  ),
  'heartbeat.interval.ms': {
    ...countSetting('How often an idle task stores its position. 0 means never.'),
    type: 'long',
  },
  'heartbeat.topic.name': {
    ...textSetting('The topic for heartbeats.', '__mongodb_heartbeats'),
    valid: 'non-empty string',
  },
  'offset.partition.name': textSetting('Names the offset. Default: the hosts and the namespace.'),
} as const

export type MongoSourceValues = ValuesOf<typeof SETTINGS>

export const mongoSourceSettings = new ConnectorSettings({
  javaPlugin: JAVA_CONNECTOR,
  settings: SETTINGS,
  renamed: {
    'copy.existing.pipeline': 'startup.mode.copy.existing.pipeline',
    'copy.existing.namespace.regex': 'startup.mode.copy.existing.namespace.regex',
    'copy.existing.allow.disk.use': 'startup.mode.copy.existing.allow.disk.use',
  },
  ineffective: [
    {
      names: `startup.mode.copy.existing.max.threads startup.mode.copy.existing.queue.size
        copy.existing.max.threads copy.existing.queue.size`,
      reason: 'Collections are copied one at a time, in batches of poll.max.batch.size.',
    },
    PROVIDER,
  ],
  unsupported: [CUSTOM_AUTHENTICATION],
  check: (values) => [
    ...problemsOf('collection', () => {
      if (values.collection !== '' && values.database === '')
        throw new ConfigError('Missing database configuration `database`')
    }),
    ...problemsOf('topic.namespace.map', () => new TopicMapper(values)),
    ...spellingProblems(values),
  ],
  warn: (values) => [...connectionWarnings(values), ...overriddenSettings(values)],
})

export function startupModeOf(values: MongoSourceValues): string {
  const mode = values['startup.mode'].toLowerCase()
  if (mode !== '') return mode
  return values['copy.existing'] ? 'copy_existing' : 'latest'
}

/** Returns null unless the stream starts at a configured time. */
export function startTimeOf(values: MongoSourceValues): RawValue | null {
  const isSet = startupModeOf(values) === 'timestamp' && values[START_TIME] !== ''
  return isSet ? parseStartTime(values[START_TIME]) : null
}

function parseStartTime(text: string): RawValue {
  const epochMs = /T/i.test(text) ? parseIsoTime(text) : null
  const seconds = /^[+-]?\d+$/.test(text)
    ? Number(text)
    : Math.floor((epochMs ?? Number.NaN) / 1000)
  if (seconds === (seconds | 0)) return bsonTimestamp(seconds, 0)
  const value = /^(?:\{|Timestamp)/.test(text) ? parseBsonValue(text) : null
  if (value instanceof RawValue && value.type === BSON_TYPE.timestamp) return value
  throw new ConfigError(
    'Expected seconds since the epoch, a time such as 1970-01-01T00:00:30Z, or {"$timestamp": {"t": 30, "i": 0}}',
  )
}

/** MongoDB's connector accepts any case in validation, and then fails the task. */
function spellingProblems(values: MongoSourceValues): SettingProblem[] {
  const names = [
    'change.stream.full.document',
    'change.stream.full.document.before.change',
  ] as const
  return names.slice(values['publish.full.document.only'] ? 1 : 0).flatMap((name) => {
    const exact = [...FULL_DOCUMENT, ...BEFORE_CHANGE].find(
      (each) => each.toLowerCase() === values[name].toLowerCase(),
    )
    if (exact === undefined || exact === values[name]) return []
    return [{ name, message: `${name} is case-sensitive. Write ${exact}` }]
  })
}

function overriddenSettings(values: MongoSourceValues): string[] {
  const mode = startupModeOf(values)
  const onlyDocuments = values['publish.full.document.only']
  const hasSchema = values['output.format.value'].toLowerCase() === 'schema'
  const copies = mode === 'copy_existing'
  const requirements: readonly (readonly [keyof MongoSourceValues, boolean, string])[] = [
    ['copy.existing', copies, 'startup.mode=copy_existing'],
    ['startup.mode.copy.existing.pipeline', copies, 'startup.mode=copy_existing'],
    ['startup.mode.copy.existing.namespace.regex', copies, 'startup.mode=copy_existing'],
    [START_TIME, mode === 'timestamp', 'startup.mode=timestamp'],
    ['publish.full.document.only.tombstone.on.delete', onlyDocuments, 'publish.full.document.only'],
    ['output.schema.infer.value', hasSchema, 'output.format.value=schema'],
    ['output.schema.value', hasSchema, 'output.format.value=schema'],
    [
      'output.schema.key',
      values['output.format.key'].toLowerCase() === 'schema',
      'output.format.key=schema',
    ],
  ]
  return requirements
    .filter(([name, isMet]) => !isMet && values[name] !== '' && values[name] !== false)
    .map(([name, , needed]) => `${name} has no effect without ${needed}`)
}

// The sink's settings that `topic.override.TOPIC.NAME` can set for one topic.
import {
  choiceSetting,
  type SettingOptions,
  type SettingProblem,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import {
  countSetting,
  failureOf,
  flagSetting,
  optionalChoice,
  parsedSetting,
  parseListSetting,
  problemsOf,
  textSetting,
} from '../shared-settings.ts'
import { fullClassName, sinkClassOf, type SinkClass, type SinkPackage } from './sink-classes.ts'
import { DEFAULT_TIME_FORMAT, TimeFormat } from './time-format.ts'

export type RecordPart = 'key' | 'value'

export interface RenamingRule {
  readonly path: JavaPattern
  readonly pattern: JavaPattern
  readonly replacement: string
}

const PROJECTIONS = ['none', 'allowlist', 'blocklist', 'whitelist', 'blacklist'] as const
const KEY_STRATEGIES = new Set(['FullKeyStrategy', 'PartialKeyStrategy', 'ProvidedInKeyStrategy'])

export const TOPIC_SETTINGS = {
  database: {
    type: 'string',
    importance: 'high',
    valid: 'non-empty string',
    documentation: 'The database to write to.',
  },
  collection: textSetting("The collection to write to. Default: the topic's name."),
  'namespace.mapper': sinkClass(
    'sink.namespace.mapping',
    'DefaultNamespaceMapper',
    'Chooses the collection.',
  ),
  'namespace.mapper.key.database.field': textSetting('The key field that names the database.'),
  'namespace.mapper.key.collection.field': textSetting('The key field that names the collection.'),
  'namespace.mapper.value.database.field': textSetting('The value field that names the database.'),
  'namespace.mapper.value.collection.field': textSetting(
    'The value field that names the collection.',
  ),
  'namespace.mapper.error.if.invalid': flagSetting(
    'Whether a record without that field is an error.',
  ),
  'writemodel.strategy': sinkClass(
    'sink.writemodel.strategy',
    'DefaultWriteModelStrategy',
    'Writes a value.',
  ),
  'delete.on.null.values': flagSetting('Whether a tombstone deletes a document.'),
  'delete.writemodel.strategy': sinkClass(
    'sink.writemodel.strategy',
    'DeleteOneDefaultStrategy',
    'Writes a tombstone.',
  ),
  'max.batch.size': countSetting('The maximum number of records per bulk write. 0 means no limit.'),
  'bulk.write.ordered': flagSetting('Whether a bulk write stops at its first error.', true),
  'rate.limiting.timeout': countSetting('The pause after rate.limiting.every.n writes, in ms.'),
  'rate.limiting.every.n': countSetting('The number of bulk writes between pauses.'),
  'post.processor.chain': {
    type: 'list',
    default: [fullClassName('sink.processor', 'DocumentIdAdder')],
    documentation: 'The steps that edit each document.',
    check: (names) =>
      failureOf(() => (names as string[]).map((name) => sinkClassOf('sink.processor', name))),
  },
  'key.projection.type': choiceSetting(PROJECTIONS, 'How PartialKeyStrategy reads the list.'),
  'key.projection.list': textSetting('The key fields to keep or remove.'),
  'value.projection.type': choiceSetting(PROJECTIONS, 'How PartialValueStrategy reads the list.'),
  'value.projection.list': textSetting('The value fields to keep or remove.'),
  'field.renamer.mapping': parsedSetting(parseRenamings, 'Objects with oldName and newName.', '[]'),
  'field.renamer.regexp': parsedSetting(
    parseRenamingRules,
    'Objects with regexp, pattern and replace.',
    '[]',
  ),
  'document.id.strategy': sinkClass(
    'sink.processor.id.strategy',
    'BsonOidStrategy',
    'Creates the _id.',
  ),
  'document.id.strategy.overwrite.existing': flagSetting("Whether to replace a value's own _id."),
  'document.id.strategy.uuid.format': choiceSetting(
    ['string', 'binary'],
    'The type of a random UUID.',
  ),
  'document.id.strategy.partial.key.projection.type': optionalChoice(
    PROJECTIONS,
    'Replaces key.projection.type for the ID.',
  ),
  'document.id.strategy.partial.key.projection.list': textSetting(
    'Replaces key.projection.list for the ID.',
  ),
  'document.id.strategy.partial.value.projection.type': optionalChoice(
    PROJECTIONS,
    'Replaces value.projection.type for the ID.',
  ),
  'document.id.strategy.partial.value.projection.list': textSetting(
    'Replaces value.projection.list for the ID.',
  ),
  'change.data.capture.handler': parsedSetting(
    (name) => sinkClassOf('sink.cdc', name),
    'Applies change events instead of storing them.',
  ),
  'mongo.errors.tolerance': choiceSetting(
    ['none', 'data', 'all'],
    'Replaces errors.tolerance for the connector itself. With data, an outage fails the task.',
  ),
  'timeseries.timefield': textSetting(
    'The time field. Setting it creates a time series collection.',
  ),
  'timeseries.metafield': textSetting('The field that identifies a series.'),
  'timeseries.expire.after.seconds': {
    ...countSetting('How long the server keeps a measurement. 0 means forever.'),
    type: 'long',
  },
  'timeseries.granularity': optionalChoice(['seconds', 'minutes', 'hours'], 'The usual interval.'),
  'timeseries.timefield.auto.convert': flagSetting('Whether a number or a string becomes a date.'),
  'timeseries.timefield.auto.convert.date.format': parsedSetting(
    (pattern) => new TimeFormat(pattern),
    'The DateTimeFormatter pattern of such a string.',
    DEFAULT_TIME_FORMAT,
  ),
  'timeseries.timefield.auto.convert.locale.language.tag': {
    ...textSetting('The language of month names. Only English is supported.'),
    check: (tag) =>
      /^(?:en(?:-.+)?)?$/i.test(String(tag))
        ? null
        : { kind: 'unsupported', message: 'Only English is supported' },
  },
} as const satisfies Record<string, SettingOptions>

export type TopicValues = ValuesOf<typeof TOPIC_SETTINGS>

function sinkClass<Package extends SinkPackage>(
  prefix: Package,
  name: SinkClass<Package>,
  documentation: string,
): ReturnType<typeof textSetting> {
  return {
    ...textSetting(documentation, fullClassName(prefix, name)),
    check: (value) => failureOf(() => sinkClassOf(prefix, String(value))),
  }
}

export function idStrategyOf(values: TopicValues): SinkClass<'sink.processor.id.strategy'> {
  return sinkClassOf('sink.processor.id.strategy', values['document.id.strategy'])
}

export function mapsFields(values: TopicValues): boolean {
  return values['namespace.mapper'].endsWith('.FieldPathNamespaceMapper')
}

/** The projection of PartialKeyStrategy or PartialValueStrategy. Throws `ConfigError`. */
export function idProjectionOf(
  values: TopicValues,
  part: RecordPart,
): { readonly isAllowList: boolean; readonly list: string } {
  const read = (name: 'type' | 'list'): string =>
    values[`document.id.strategy.partial.${part}.projection.${name}`] ||
    values[`${part}.projection.${name}`]
  const type = read('type').toLowerCase()
  if (type === 'none')
    throw new ConfigError(`${part}.projection.type must be AllowList or BlockList`)
  return { isAllowList: type === 'allowlist' || type === 'whitelist', list: read('list') }
}

/** The new name of each field, by its path, such as `value.address.zip`. */
export function parseRenamings(text: string): Map<string, string> {
  return new Map(
    readStrings(text, ['oldName', 'newName']).map(([from = '', to = '']) => [from, to]),
  )
}

export function parseRenamingRules(text: string): RenamingRule[] {
  return readStrings(text, ['regexp', 'pattern', 'replace']).map(
    ([path = '', pattern = '', replacement = '']) => ({
      path: new JavaPattern(path),
      pattern: new JavaPattern(pattern),
      replacement,
    }),
  )
}

function readStrings(text: string, names: readonly string[]): string[][] {
  return parseListSetting(text).map((document) => {
    const strings = names.map((name) => document.get(name))
    if (strings.every((each) => typeof each === 'string')) return strings
    throw new ConfigError(`Each object needs the strings ${names.join(', ')}`)
  })
}

/** Checks the combinations of one topic's settings. */
export function topicProblems(values: TopicValues): SettingProblem[] {
  const strategy = idStrategyOf(values)
  const problems = problemsOf('document.id.strategy', () => {
    if (strategy === 'PartialKeyStrategy') idProjectionOf(values, 'key')
    if (strategy === 'PartialValueStrategy') idProjectionOf(values, 'value')
  })
  const deletesById = values['delete.writemodel.strategy'].endsWith('.DeleteOneDefaultStrategy')
  if (values['delete.on.null.values'] && deletesById && !KEY_STRATEGIES.has(strategy)) {
    const message = `delete.on.null.values needs an ID from the key. Set document.id.strategy to ${[...KEY_STRATEGIES].join(', ')}`
    problems.push({ name: 'delete.on.null.values', message })
  }
  for (const option of ['metafield', 'expire.after.seconds', 'granularity'] as const) {
    const name = `timeseries.${option}` as const
    if (values['timeseries.timefield'] === '' && values[name] !== '' && values[name] !== 0)
      problems.push({ name, message: `${name} needs timeseries.timefield` })
  }
  return [...problems, ...namespaceProblems(values)]
}

function namespaceProblems(values: TopicValues): SettingProblem[] {
  if (!mapsFields(values)) return problemsOf('database', () => checkDatabaseName(values.database))
  const pairs = (['database', 'collection'] as const).map(
    (kind) =>
      [`namespace.mapper.key.${kind}.field`, `namespace.mapper.value.${kind}.field`] as const,
  )
  if (pairs.flat().every((name) => values[name] === '')) {
    const message = `FieldPathNamespaceMapper needs one of ${pairs.flat().join(', ')}`
    return [{ name: 'namespace.mapper', message }]
  }
  return pairs
    .filter((names) => names.every((name) => values[name] !== ''))
    .map(([name, other]) => ({ name, message: `Cannot set both: '${name}' and '${other}'` }))
}

/** Throws `ConfigError`. */
export function checkDatabaseName(name: string): void {
  if (name === '' || /[/\\ ".]/.test(name) || name.includes('\0'))
    throw new ConfigError(`"${name}" is not a database name, which has none of /\\ ".`)
}

/** Names the settings that only a class which is not configured would read. */
export function unreadSettings(values: TopicValues): string[] {
  const classes = [
    values['document.id.strategy'],
    values['namespace.mapper'],
    ...values['post.processor.chain'],
  ].join()
  const readers: readonly (readonly [keyof TopicValues, RegExp, string])[] = [
    ['key.projection.list', /KeyProjector|PartialKey/, 'a key projector in post.processor.chain'],
    [
      'value.projection.list',
      /ValueProjector|PartialValue/,
      'a value projector in post.processor.chain',
    ],
    ['field.renamer.mapping', /RenameByMapping/, 'RenameByMapping in post.processor.chain'],
    ['field.renamer.regexp', /RenameByRegExp/, 'RenameByRegExp in post.processor.chain'],
    ['namespace.mapper.key.database.field', /FieldPath/, 'FieldPathNamespaceMapper'],
    ['namespace.mapper.key.collection.field', /FieldPath/, 'FieldPathNamespaceMapper'],
    ['namespace.mapper.value.database.field', /FieldPath/, 'FieldPathNamespaceMapper'],
    ['namespace.mapper.value.collection.field', /FieldPath/, 'FieldPathNamespaceMapper'],
  ]
  const isSet = (name: keyof TopicValues): boolean =>
    String(values[name]) !== String(Reflect.get(TOPIC_SETTINGS[name], 'default'))
  const bypassed = [
    'post.processor.chain',
    'document.id.strategy',
    'writemodel.strategy',
    'delete.on.null.values',
  ] as const
  return [
    ...readers
      .filter(([name, reader]) => isSet(name) && !reader.test(classes))
      .map(([name, , needed]) => `${name} has no effect without ${needed}`),
    ...bypassed
      .filter((name) => isSet(name) && isSet('change.data.capture.handler'))
      .map((name) => `${name} has no effect with change.data.capture.handler`),
  ]
}

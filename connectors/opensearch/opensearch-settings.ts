import {
  choiceSetting,
  ConnectorSettings,
  type Properties,
  type ValuesOf,
} from '../../connect/api/index.ts'
import {
  COMMON_SETTINGS,
  findProblems,
  resourceMappingRules,
  tlsSettings,
  type SettingRule,
} from '../search/common-settings.ts'
import { indexNameProblem } from '../search/index-names.ts'

export const TLS_PREFIX = 'connection.'
export const RESOURCE_MAPPING = 'topic.to.existing.resource.mapping'
export const ROUTING_PATH = 'routing.type.record.value.path'
const MAX_RESOURCE_MAPPINGS = 10

const SETTINGS = {
  ...COMMON_SETTINGS,
  'index.write.method': choiceSetting(
    ['insert', 'upsert'],
    'Whether a record replaces its document, or is merged into it.',
  ),
  'key.ignore.id.strategy': choiceSetting(
    ['topic.partition.offset', 'record.key', 'none'],
    'The document ID if key.ignore applies. With none, the server generates it.',
  ),
  'behavior.on.null.values': choiceSetting(
    ['ignore', 'delete', 'fail'],
    'What to do with a tombstone.',
  ),
  'behavior.on.malformed.documents': choiceSetting(
    ['fail', 'ignore', 'warn', 'report'],
    'What to do with a document that the server rejects. If unset, errors.tolerance decides.',
  ),
  'behavior.on.version.conflict': choiceSetting(
    ['fail', 'ignore', 'warn', 'report'],
    'What to do with a record that is not newer than its document. If unset, errors.tolerance decides.',
  ),
  'routing.type': choiceSetting(
    ['none', 'key', 'value'],
    'The part of a record that selects the shard.',
  ),
  [ROUTING_PATH]: {
    type: 'string',
    default: null,
    documentation: 'The JSON Pointer to the routing value, for routing.type=value.',
  },
  'data.stream.enabled': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to write to data streams instead of indices.',
  },
  'data.stream.prefix': {
    type: 'string',
    default: null,
    valid: 'non-empty string',
    documentation: 'If set, a data stream is named PREFIX-TOPIC.',
  },
  'data.stream.timestamp.field': {
    type: 'string',
    default: '@timestamp',
    valid: 'non-empty string',
    documentation:
      'The timestamp field of new data streams. A missing @timestamp is set to the record timestamp.',
  },
  'data.streams.existing.index.template.name': {
    type: 'string',
    default: null,
    documentation: 'The index template for data streams. It is created if it does not exist.',
  },
  'existing.resource.type': choiceSetting(
    ['none', 'index', 'data_stream', 'index_alias'],
    `The kind of the existing resources in ${RESOURCE_MAPPING}.`,
  ),
  [RESOURCE_MAPPING]: {
    type: 'list',
    default: [],
    documentation: 'Pairs of the form topic:resource. The resources must exist.',
  },
  ...tlsSettings(TLS_PREFIX),
  'connection.trust.all.certificates': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to accept any server certificate. It also skips the host name check.',
  },
} as const

export type OpenSearchValues = ValuesOf<typeof SETTINGS>

export const openSearchSettings = new ConnectorSettings({
  javaPlugin: "Aiven's OpenSearch sink 4.0.1",
  settings: SETTINGS,
  // Aiven added these settings after release 4.0.1.
  removed: { 'existing.resource.type': null, [RESOURCE_MAPPING]: null },
  ineffective: [
    {
      names: 'index.prefix index.suffix type.name',
      inJava: 'ignored',
      reason: "Aiven's connector does not have it either. Rename indices with RegexRouter.",
    },
    {
      names: 'write.method',
      inJava: 'ignored',
      reason: "Aiven's connector does not have it either. Use index.write.method.",
    },
  ],
  unsupported: [{ names: 'aws.*', reason: 'Requests are not signed. Use basic authentication.' }],
  check: (values, properties) =>
    findProblems(values, [...writeRules(values), ...reportRules(values, properties)]),
})

export function usesDataStreams(values: OpenSearchValues): boolean {
  const type = values['existing.resource.type'].toLowerCase()
  return type === 'none' ? values['data.stream.enabled'] : type === 'data_stream'
}

function writeRules(values: OpenSearchValues): readonly SettingRule[] {
  const isUpsert = values['index.write.method'].toLowerCase() === 'upsert'
  const idStrategy = values['key.ignore.id.strategy'].toLowerCase()
  const isRoutedByValue = values['routing.type'].toLowerCase() === 'value'
  const resourceType = values['existing.resource.type'].toLowerCase()
  const entries = resourceType === 'none' ? [] : values[RESOURCE_MAPPING]
  const prefix = values['data.stream.prefix']
  const lacksKeyIds = values['key.ignore']
    ? idStrategy !== 'record.key'
    : idStrategy === 'none' && values['topic.key.ignore'].length > 0
  return [
    [
      'index.write.method',
      isUpsert && usesDataStreams(values),
      'cannot be upsert for a data stream',
    ],
    ['key.ignore.id.strategy', isUpsert && lacksKeyIds, 'must be record.key for upserts'],
    [
      ROUTING_PATH,
      isRoutedByValue && values[ROUTING_PATH]?.startsWith('/') !== true,
      'must be a JSON Pointer such as /customer/id if routing.type=value',
    ],
    [
      'routing.type',
      isRoutedByValue && values['behavior.on.null.values'].toLowerCase() === 'delete',
      'cannot be value if behavior.on.null.values=delete',
    ],
    [
      'data.stream.prefix',
      prefix !== null && indexNameProblem(`${prefix}-topic`) !== null,
      'must be valid as the start of an index name',
    ],
    [
      'data.stream.enabled',
      values['data.stream.enabled'] && resourceType === 'data_stream',
      'cannot be combined with existing.resource.type=data_stream',
    ],
    [
      RESOURCE_MAPPING,
      resourceType !== 'none' && entries.length === 0,
      'is required unless existing.resource.type=none',
    ],
    ...resourceMappingRules(RESOURCE_MAPPING, entries, MAX_RESOURCE_MAPPINGS),
  ]
}

function reportRules(values: OpenSearchValues, properties: Properties): readonly SettingRule[] {
  const hasReporter =
    (properties['errors.deadletterqueue.topic.name']?.trim() ?? '') !== '' ||
    properties['errors.log.enable']?.trim().toLowerCase() === 'true'
  return (['behavior.on.malformed.documents', 'behavior.on.version.conflict'] as const).map(
    (name) => [
      name,
      values[name].toLowerCase() === 'report' && !hasReporter,
      'can be report only with errors.deadletterqueue.topic.name or errors.log.enable=true',
    ],
  )
}

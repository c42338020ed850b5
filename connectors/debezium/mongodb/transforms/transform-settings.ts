import {
  choiceSetting,
  ConnectorSettings,
  type SettingTable,
  type ValuesOf,
} from '../../../../connect/api/index.ts'
import { eventRouterSettings, placementProblem } from '../../transforms/event-router-settings.ts'
import { extractStateSettings } from '../../transforms/extract-state-settings.ts'
import { DEBEZIUM } from '../mongodb-settings.ts'

const MODE = 'delete.tombstone.handling.mode'
const RECORD_STATE = extractStateSettings.definition.settings
const ROUTER = eventRouterSettings.definition.settings

const DOCUMENT_STATE = {
  [MODE]: RECORD_STATE[MODE],
  [`${MODE}.rewrite-with-id` as const]: {
    type: 'boolean',
    default: false,
    documentation: 'Whether the rewrite modes add _id to a value that lacks it.',
  },
  'add.fields': RECORD_STATE['add.fields'],
  'add.fields.prefix': RECORD_STATE['add.fields.prefix'],
  'add.headers': RECORD_STATE['add.headers'],
  'add.headers.prefix': RECORD_STATE['add.headers.prefix'],
  'array.encoding': choiceSetting(
    ['array', 'document'],
    'Whether an array becomes an array, or a struct with the fields _0, _1 and so on.',
  ),
  'flatten.struct': {
    type: 'boolean',
    default: false,
    documentation: 'Whether the fields of nested documents become top-level fields.',
  },
  'flatten.struct.delimiter': {
    type: 'string',
    default: '_',
    documentation: 'Separates the parts of a flattened name.',
  },
  'field.name.adjustment.mode': choiceSetting(
    ['none', 'avro', 'avro_unicode'],
    'How characters that Avro forbids are replaced in field and schema names.',
  ),
} as const satisfies SettingTable

export type DocumentStateValues = ValuesOf<typeof DOCUMENT_STATE>

export const documentStateSettings = new ConnectorSettings({
  javaPlugin: DEBEZIUM,
  settings: DOCUMENT_STATE,
  removed: {
    ...extractStateSettings.definition.removed,
    'sanitize.field.names': 'field.name.adjustment.mode',
  },
  ineffective: [
    {
      names: 'route.by.field drop.fields.*',
      inJava: 'ignored',
      reason: `${DEBEZIUM} does not use it in this transform either.`,
    },
    {
      names: 'replace.null.with.default',
      reason: 'The fields of a document have no defaults.',
    },
  ],
})

const OUTBOX = {
  'collection.field.event.id': field('_id', 'The field that becomes the header "id".'),
  'collection.field.event.key': field('aggregateid', 'The field that becomes the key.'),
  'collection.field.event.payload': field('payload', 'The field that becomes the value.'),
  'collection.field.event.timestamp': {
    type: 'string',
    default: null,
    documentation: "The 64-bit integer field that becomes the record's timestamp, in milliseconds.",
  },
  'collection.field.event.schema.version': {
    type: 'string',
    default: null,
    documentation: 'The 32-bit integer field that becomes the schema version of an envelope.',
  },
  'collection.fields.additional.placement': {
    type: 'list',
    default: [],
    check: (value) => placementProblem('collection.fields.additional.placement', value),
    documentation: 'More fields to emit, as field:header|envelope|partition[:alias].',
  },
  'collection.field.additional.missing': choiceSetting(
    ['error', 'ignore'],
    'How to handle an additional field that the document does not have.',
  ),
  'collection.expand.json.payload': {
    type: 'boolean',
    default: false,
    documentation: 'Whether a payload that is a document becomes a struct instead of JSON text.',
  },
  'table.op.invalid.behavior': ROUTER['table.op.invalid.behavior'],
  'route.by.field': field('aggregatetype', 'The string field from which the topic is derived.'),
  'route.topic.regex': ROUTER['route.topic.regex'],
  'route.topic.replacement': ROUTER['route.topic.replacement'],
  'route.tombstone.on.empty.payload': ROUTER['route.tombstone.on.empty.payload'],
} as const satisfies SettingTable

export type OutboxValues = ValuesOf<typeof OUTBOX>

export const outboxSettings = new ConnectorSettings({
  javaPlugin: DEBEZIUM,
  settings: OUTBOX,
  ineffective: [
    {
      names: 'collection.op.invalid.behavior',
      inJava: 'ignored',
      reason: `${DEBEZIUM} does not read it either. Use table.op.invalid.behavior.`,
    },
    {
      names: 'collection.field.event.type',
      accepted: ['type'],
      inJava: 'ignored',
      reason: `${DEBEZIUM} does not use it either. Use collection.fields.additional.placement.`,
    },
    {
      names: 'table.field.* table.fields.* table.expand.json.payload table.json.*',
      inJava: 'ignored',
      reason: `${DEBEZIUM} does not read it either. The names of these settings start with "collection".`,
    },
    { names: 'tracing.*', reason: 'Kafkette does not create OpenTelemetry spans.' },
  ],
})

function field(
  name: string,
  documentation: string,
): { readonly type: 'string'; readonly default: string; readonly documentation: string } {
  return { type: 'string', default: name, documentation }
}

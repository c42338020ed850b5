import {
  ConnectorSettings,
  type SettingOptions,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { invalidValue, type ConfigValue } from '../../../src/base/config-value.ts'
import { ADJUSTMENT_MODES } from '../common/avro-names.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import { checkRegex } from './transform-plugin.ts'

export interface Placement {
  readonly column: string
  readonly place: 'header' | 'envelope' | 'partition'
  readonly alias: string
}

export const PLACEMENT = 'table.fields.additional.placement'

const SETTINGS = {
  'table.field.event.id': {
    type: 'string',
    default: 'id',
    documentation: 'The column that becomes the header "id".',
  },
  'table.field.event.key': {
    type: 'string',
    default: 'aggregateid',
    documentation: 'The column that becomes the key.',
  },
  'table.field.event.payload': {
    type: 'string',
    default: 'payload',
    documentation: 'The column that becomes the value.',
  },
  'table.field.event.timestamp': {
    type: 'string',
    default: null,
    documentation: "The column that becomes the record's timestamp, instead of the event's ts_ms.",
  },
  'table.field.event.schema.version': {
    type: 'string',
    default: null,
    documentation: 'The INT32 column that becomes the schema version of an envelope.',
  },
  [PLACEMENT]: {
    type: 'list',
    default: [],
    check: (value) => placementProblem(PLACEMENT, value),
    documentation: 'More columns to emit, as column:header|envelope|partition[:alias].',
  },
  'table.field.additional.missing': {
    type: 'string',
    default: 'error',
    valid: '(case insensitive) [error, ignore]',
    documentation: 'How to handle an additional column that the table does not have.',
  },
  'table.op.invalid.behavior': {
    type: 'string',
    default: 'warn',
    valid: '(case insensitive) [warn, error, fatal]',
    documentation: 'An update of an outbox row is skipped with a warning, unless this is fatal.',
  },
  'table.expand.json.payload': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to convert a payload that is a JSON object to a struct.',
  },
  'table.json.payload.null.behavior': {
    type: 'string',
    default: 'ignore',
    valid: '(case insensitive) [ignore, optional_bytes]',
    documentation: 'Whether an expanded payload omits a null member or keeps it as BYTES.',
  },
  'table.json.payload.empty.array.behavior': {
    type: 'string',
    default: 'ignore',
    valid: '(case insensitive) [ignore, optional_string]',
    documentation: 'Whether an expanded payload omits an empty array or types it as strings.',
  },
  'field.name.adjustment.mode': {
    type: 'string',
    default: 'none',
    valid: ADJUSTMENT_MODES,
    documentation: 'How to make the member names of an expanded payload valid in Avro.',
  },
  'route.by.field': {
    type: 'string',
    default: 'aggregatetype',
    documentation: 'The string column from which the topic is derived.',
  },
  'route.topic.regex': {
    type: 'string',
    default: '(?<routedByValue>.*)',
    check: checkRegex('route.topic.regex'),
    documentation: "Matched against that column's value. Without a match, the value is the topic.",
  },
  'route.topic.replacement': {
    type: 'string',
    default: 'outbox.event.${routedByValue}',
    documentation: 'The topic, with references to the groups of route.topic.regex.',
  },
  'route.tombstone.on.empty.payload': {
    type: 'boolean',
    default: false,
    documentation: 'Whether a null or blank payload becomes a tombstone.',
  },
  'table.field.event.payload.id': {
    type: 'string',
    default: null,
    importance: 'low',
    documentation: 'The key column if table.field.event.key is unset or null, as in Debezium 1.9.',
  },
  'table.fields.additional.error.on.missing': {
    type: 'boolean',
    default: null,
    importance: 'low',
    documentation: 'False means table.field.additional.missing=ignore, as in Debezium 3.5.',
  },
} as const satisfies Record<string, SettingOptions>

export type EventRouterValues = ValuesOf<typeof SETTINGS>

export const eventRouterSettings = new ConnectorSettings({
  javaPlugin: DEBEZIUM,
  settings: SETTINGS,
  renamed: { 'debezium.op.invalid.behavior': 'table.op.invalid.behavior' },
  removed: {
    'debezium.op.invalid.behavior': 'table.op.invalid.behavior',
    // This setting still applies beside its replacement, if the key column is null.
    'table.field.event.payload.id': 'only table.field.event.key',
    'table.fields.additional.error.on.missing': 'table.field.additional.missing',
  },
  ineffective: [
    {
      names: 'table.field.event.type',
      reason: `Debezium ignores it too. To emit the column, list it in ${PLACEMENT}.`,
      accepted: ['type'],
    },
    {
      names: 'tracing.span.context.field tracing.operation.name tracing.with.context.field.only',
      reason: 'Kafkette does not create OpenTelemetry spans.',
    },
  ],
})

/** Returns null for an invalid entry. */
export function parsePlacement(text: string): Placement | null {
  const [column = '', name = '', alias = '', ...rest] = text.split(':').map((part) => part.trim())
  const place = name.toLowerCase()
  const isPlace = place === 'header' || place === 'envelope' || place === 'partition'
  return isPlace && rest.length === 0 ? { column, place, alias: alias || column } : null
}

export function placementProblem(name: string, value: ConfigValue): string | null {
  const entries = Array.isArray(value) ? value.map(String) : []
  const invalid = entries.find((text) => parsePlacement(text) === null)
  const expected = 'Expected column:place[:alias], where place is header, envelope or partition'
  return invalid === undefined ? null : invalidValue(name, invalid, expected)
}

import {
  ConnectorSettings,
  type SettingOptions,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { invalidValue } from '../../../src/base/config-value.ts'
import { DEBEZIUM } from '../common/java-validation.ts'

export interface DeleteHandling {
  /** `null-value` keeps the row's schema, whereas a `tombstone` has no schema. */
  readonly deletes: 'drop' | 'null-value' | 'tombstone' | 'rewrite'
  readonly keepsTombstones: boolean
}

const MODE = 'delete.tombstone.handling.mode'
const DEFAULT_HANDLING: DeleteHandling = { deletes: 'null-value', keepsTombstones: false }
const HANDLING_BY_MODE = new Map<string, DeleteHandling>([
  ['drop', { deletes: 'drop', keepsTombstones: false }],
  ['tombstone', DEFAULT_HANDLING],
  ['rewrite', { deletes: 'rewrite', keepsTombstones: false }],
  ['rewrite-with-tombstone', { deletes: 'rewrite', keepsTombstones: true }],
  ['delete-to-tombstone', { deletes: 'tombstone', keepsTombstones: false }],
])

const SETTINGS = {
  [MODE]: {
    type: 'string',
    default: null,
    check: (value) => {
      if (value === null || HANDLING_BY_MODE.has(String(value).toLowerCase())) return null
      const modes = [...HANDLING_BY_MODE.keys()].join(', ')
      return {
        kind: 'unknown-choice',
        message: invalidValue(
          MODE,
          String(value),
          `String must be one of (case insensitive): ${modes}`,
        ),
      }
    },
    documentation:
      'How to handle delete events and tombstones: drop, tombstone (the default), rewrite, rewrite-with-tombstone or delete-to-tombstone.',
  },
  'route.by.field': {
    type: 'string',
    default: '',
    documentation: 'A string column whose value replaces the topic, unless it is null or blank.',
  },
  'add.fields': {
    type: 'list',
    default: [],
    check: checkReferences('add.fields'),
    documentation: 'Fields of the change event to add to the value, as [struct.]field[:alias].',
  },
  'add.fields.prefix': {
    type: 'string',
    default: '__',
    documentation: 'The prefix of the field names that add.fields creates.',
  },
  'add.headers': {
    type: 'list',
    default: [],
    check: checkReferences('add.headers'),
    documentation: 'Fields of the change event to add as headers, as [struct.]field[:alias].',
  },
  'add.headers.prefix': {
    type: 'string',
    default: '__',
    documentation: 'The prefix of the header names that add.headers creates.',
  },
  'replace.null.with.default': {
    type: 'boolean',
    default: true,
    documentation: "Whether the rewrite modes replace a null column with the column's default.",
  },
  'drop.fields.header.name': {
    type: 'string',
    default: '',
    documentation: 'The header that lists the fields to remove from a record.',
  },
  'drop.fields.from.key': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to remove the listed fields from the key as well.',
  },
  'drop.fields.keep.schema.compatible': {
    type: 'boolean',
    default: true,
    documentation: 'Whether to remove a listed field only if it is optional.',
  },
  'delete.handling.mode': {
    type: 'string',
    default: null,
    importance: 'low',
    valid: '(case insensitive) [drop, rewrite, none]',
    documentation:
      'How to handle delete events, as in Debezium 3.1. The default is drop if drop.tombstones is set.',
  },
  'drop.tombstones': {
    type: 'boolean',
    default: null,
    importance: 'low',
    documentation: 'Whether to drop tombstones, as in Debezium 3.1. The default is true.',
  },
  'add.source.fields': {
    type: 'list',
    default: [],
    importance: 'low',
    documentation: 'Fields of the source block to add with the prefix __, as in Debezium 1.1.',
  },
  'operation.header': {
    type: 'boolean',
    default: false,
    importance: 'low',
    documentation: 'Whether to add the header __debezium-operation, as in Debezium 1.1.',
  },
} as const satisfies Record<string, SettingOptions>

export type ExtractStateValues = ValuesOf<typeof SETTINGS>

export const extractStateSettings = new ConnectorSettings({
  javaPlugin: DEBEZIUM,
  settings: SETTINGS,
  removed: {
    'delete.handling.mode': MODE,
    'drop.tombstones': MODE,
    'add.source.fields': 'add.fields',
    'operation.header': 'add.headers',
  },
})

/** The older pair of settings applies if either is set and the current setting is not. */
export function deleteHandlingOf(values: ExtractStateValues): DeleteHandling {
  const { [MODE]: mode, 'delete.handling.mode': older, 'drop.tombstones': drops } = values
  if (mode !== null || (older === null && drops === null)) {
    return HANDLING_BY_MODE.get(mode?.toLowerCase() ?? '') ?? DEFAULT_HANDLING
  }
  const name = older?.toLowerCase()
  const deletes = name === 'none' ? 'null-value' : name === 'rewrite' ? 'rewrite' : 'drop'
  return { deletes, keepsTombstones: drops === false }
}

function checkReferences(name: string): SettingOptions['check'] {
  return (value) => {
    const references = Array.isArray(value) ? value.map(String) : []
    const invalid = references.find((text) => text.replace(/:+$/, '').split(':').length > 2)
    if (invalid === undefined) return null
    return invalidValue(name, invalid, 'Expected [struct.]field or [struct.]field:alias')
  }
}

// Follows the topic and the columns of a table through a connector's transforms.
import {
  deleteHandlingOf,
  extractStateSettings,
} from '../../../../../connectors/debezium/transforms/extract-state-settings.ts'
import { JavaPattern } from '../../../../../src/base/patterns/java-pattern.ts'
import { splitList } from '../../../../../src/base/split-list.ts'
import { isTrue, transformsOf, type Settings, type Transform } from '../settings.ts'

/** These transforms keep the fields of the value, or only add fields. */
const NEUTRAL =
  /^(?:InsertHeader|DropHeaders|SetSchemaMetadata.*|TimestampRouter|PartitionRouting|.*\$Key)$/

export type Conversion =
  | { readonly to: 'number'; readonly limit: number }
  | {
      readonly to: 'time'
      readonly format?: string | undefined
      readonly unit?: string | undefined
    }

/** The records of one table at one point of the pipeline. */
export interface TransformTrace {
  readonly topic: string
  /** The name of each column's field. A column that is not published has none. */
  readonly fields: ReadonlyMap<string, string>
  /** The columns whose values are masked or converted. */
  readonly altered: readonly string[]
  /** How a transform first parses a column. */
  readonly conversions: ReadonlyMap<string, Conversion>
  /** The added field that has the name of the source's table. */
  readonly tableField?: string | undefined
  readonly added: readonly string[]
  /** The columns that are copied to the key. */
  readonly keyed: readonly string[]
  readonly isEnvelope: boolean
  readonly isOutbox: boolean
  /** The field that marks a rewritten delete. */
  readonly deletedField: string
  /** Whether a delete causes a record that has a value, and how many that have none. */
  readonly deletes: { readonly hasValue: boolean; readonly tombstones: number }
  /** Why the fields cannot be followed any further. */
  readonly untraceableReason: string | null
}

export function startTrace(topic: string, columns: readonly string[] = []): TransformTrace {
  return {
    topic,
    fields: new Map(columns.map((name) => [name, name])),
    altered: [],
    conversions: new Map(),
    added: [],
    keyed: [],
    isEnvelope: false,
    isOutbox: false,
    deletedField: '__deleted',
    deletes: { hasValue: false, tombstones: 0 },
    untraceableReason: null,
  }
}

/** `outboxTopic` is where an EventRouter sends the generated rows. */
export function traceTransforms(
  settings: Settings,
  start: TransformTrace,
  outboxTopic = start.topic,
): TransformTrace {
  const step = (trace: TransformTrace, transform: Transform): TransformTrace => {
    const scope = scopeOf(settings, transform, trace.topic)
    if (scope === 'tombstones' && transform.type === 'Filter') {
      return { ...trace, deletes: { ...trace.deletes, tombstones: 0 } }
    }
    if (scope === 'rows' && transform.type === 'EventRouter') {
      return { ...trace, topic: outboxTopic, isOutbox: true, untraceableReason: 'it is an outbox' }
    }
    if (scope === 'unknown') return blocked(trace, transform)
    return scope === 'rows' ? applyTransform(trace, transform) : trace
  }

  return transformsOf(settings).reduce(step, start)
}

/** The name that a field must have in a sink's input to end up with this name. */
export function undoRenames(settings: Settings, name: string): string {
  return transformsOf(settings)
    .filter(({ type }) => type === 'ReplaceField$Value')
    .reduceRight(
      (current, { values }) =>
        pairsOf(values['renames']).find(([, to]) => to === current)?.[0] ?? current,
      name,
    )
}

export function route(topic: string, regex = '', replacement = ''): string {
  const pattern = new JavaPattern(regex)
  return pattern.test(topic) ? pattern.replaceFirst(topic, replacement) : topic
}

/** A Java pattern for exactly this text, without the commas and colons that separate list entries. */
export function escapePattern(text: string): string {
  return text.replaceAll(/\W/gu, (each) => `\\x{${each.codePointAt(0)?.toString(16)}}`)
}

function scopeOf(
  settings: Settings,
  { values }: Transform,
  topic: string,
): 'rows' | 'tombstones' | 'none' | 'unknown' {
  const { predicate = '', negate } = values
  const type = settings[`predicates.${predicate}.type`] ?? ''
  if (predicate === '') return 'rows'
  if (type.endsWith('RecordIsTombstone')) return isTrue(negate) ? 'rows' : 'tombstones'
  if (!type.endsWith('TopicNameMatches')) return 'unknown'

  const matches = new JavaPattern(settings[`predicates.${predicate}.pattern`] ?? '').test(topic)
  return matches === isTrue(negate) ? 'none' : 'rows'
}

function applyTransform(trace: TransformTrace, transform: Transform): TransformTrace {
  const { type, values } = transform
  if (NEUTRAL.test(type)) return trace

  switch (type) {
    case 'RegexRouter':
      return { ...trace, topic: route(trace.topic, values['regex'], values['replacement']) }
    case 'ByLogicalTableRouter':
    case 'ToLogicalTopicRouter':
      return {
        ...trace,
        topic: route(trace.topic, values['topic.regex'], values['topic.replacement']),
      }
    case 'Filter':
      // An unconditional filter drops every record, which an empty topic name represents.
      return 'condition' in values ? blocked(trace, transform) : { ...trace, topic: '' }
    case 'ExtractNewRecordState':
      return unwrap(trace, values)
    case 'InsertField$Value': {
      const names = Object.keys(values).filter((name) => name.endsWith('.field'))
      const added = names.map((name) => values[name]?.replace(/[!?]$/, '') ?? '')
      return { ...trace, added: [...trace.added, ...added] }
    }
    default:
      return (trace.isEnvelope ? null : changeRow(trace, transform)) ?? blocked(trace, transform)
  }
}

function changeRow(trace: TransformTrace, { type, values }: Transform): TransformTrace | null {
  const named = splitList(values['fields'] ?? values['field'])
  const columns = columnsOf(trace, named)

  switch (type) {
    case 'Flatten$Value':
      return trace
    case 'ValueToKey':
      return { ...trace, keyed: [...trace.keyed, ...columns] }
    case 'MaskField$Value':
      return { ...trace, altered: [...trace.altered, ...columns] }
    case 'Cast$Value':
      return pairsOf(values['spec']).reduce(
        (each, [field = '', to]) =>
          convertFields(each, [field], { to: 'number', limit: to === 'int8' ? 127 : 32_767 }),
        trace,
      )
    case 'TimestampConverter$Value':
      return convertFields(trace, named, {
        to: 'time',
        format: values['format'],
        unit: values['unix.precision'],
      })
    case 'ReplaceField$Value': {
      const included = splitList(values['include'] ?? values['whitelist'])
      const excluded = splitList(values['exclude'] ?? values['blacklist'])
      const renames = new Map(pairsOf(values['renames']).map(([from, to]) => [from, to]))
      const rename = (field: string): string => renames.get(field) ?? field
      const { fields, added } = selectFields(trace, included, excluded)
      return {
        ...trace,
        fields: new Map([...fields].map(([column, field]) => [column, rename(field)])),
        added: added.map(rename),
        deletedField: rename(trace.deletedField),
        tableField: trace.tableField && rename(trace.tableField),
      }
    }
    default:
      return null
  }
}

export function convertFields(
  trace: TransformTrace,
  fields: readonly string[],
  conversion: Conversion,
): TransformTrace {
  const columns = columnsOf(trace, fields)
  return {
    ...trace,
    altered: [...trace.altered, ...columns],
    conversions: new Map([
      ...columns.map((each) => [each, conversion] as const),
      ...trace.conversions,
    ]),
  }
}

function columnsOf(trace: TransformTrace, fields: readonly string[]): readonly string[] {
  return [...trace.fields].flatMap(([column, field]) => (fields.includes(field) ? column : []))
}

/** An empty `included` selects every field. */
export function selectFields(
  trace: TransformTrace,
  included: readonly string[],
  excluded: readonly string[],
): TransformTrace {
  const isKept = (field: string): boolean =>
    !excluded.includes(field) && (included.length === 0 || included.includes(field))
  return { ...trace, fields: new Map([...trace.fields].filter(([, field]) => isKept(field))) }
}

function unwrap(trace: TransformTrace, settings: Settings): TransformTrace {
  const values = extractStateSettings.read(settings)
  const { deletes, keepsTombstones } = deleteHandlingOf(values)
  const tombstones = keepsTombstones ? trace.deletes.tombstones : 0
  if (!trace.isEnvelope) return { ...trace, deletes: { ...trace.deletes, tombstones } }

  const added = pairsOf(settings['add.fields']).map(
    ([name = '', alias]) => values['add.fields.prefix'] + (alias ?? name.replace('.', '_')),
  )
  const hasValue = deletes === 'rewrite'
  return {
    ...trace,
    isEnvelope: false,
    tableField: added[values['add.fields'].findIndex((each) => /^(?:source\.)?table\b/.test(each))],
    added: hasValue ? [...added, '__deleted'] : added,
    deletes: { hasValue, tombstones: tombstones + Number(!hasValue && deletes !== 'drop') },
  }
}

function blocked(trace: TransformTrace, { alias }: Transform): TransformTrace {
  const untraceableReason = `the runner cannot follow a row through the transform "${alias}"`
  return { ...trace, untraceableReason: trace.untraceableReason ?? untraceableReason }
}

export function pairsOf(list: string | undefined): readonly (readonly string[])[] {
  return splitList(list).map((entry) => entry.split(':').map((part) => part.trim()))
}

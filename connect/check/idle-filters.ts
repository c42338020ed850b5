// Reports the transforms and predicates that select nothing, or drop everything.
import { splitList } from '../../src/base/split-list.ts'
import { Struct } from '../api/data/struct.ts'
import { isMap, type Value } from '../api/data/value.ts'
import type { ConnectRecord } from '../api/plugin-types.ts'
import { simpleName } from '../plugins/plugins.ts'
import type { Aliased, CheckedConnector } from './checked-connector.ts'
import { hasPlaceholder } from './placeholders.ts'
import { predicateOf } from './record-trace.ts'
import { canMatchTopic } from './sink-topics.ts'
import type { RecordTraceStep, RecordTrace } from './trace-types.ts'

const MAX_LISTED_TOPICS = 3
const ANY_TOPIC = '.*'
const FIELD_SETTINGS = new Map([
  ['Cast', ['spec']],
  ['MaskField', ['fields']],
  ['ReplaceField', ['exclude', 'include', 'renames']],
  ['TimestampConverter', ['field']],
])

/** One record at one transform. */
interface Visit {
  readonly trace: RecordTrace
  readonly before: ConnectRecord
  readonly step: RecordTraceStep
}

export interface SampleCoverage {
  /** Whether the traces cover every topic of the connector. */
  readonly hasAllTopics: boolean
  /** Whether the generated rows have every field that the settings name. */
  readonly hasAllFields: boolean
  readonly hasOnlySamples: boolean
}

export function checkFilters(
  connector: CheckedConnector,
  traces: readonly RecordTrace[],
  { hasAllTopics, hasAllFields, hasOnlySamples }: SampleCoverage,
): void {
  let knowsFields = hasAllFields
  let otherTopics = hasAllTopics ? null : possibleTopics(connector, traces)
  for (const transform of connector.transforms) {
    const visits = traces.flatMap((trace) => visitOf(trace, transform) ?? [])
    const isCutShort = traces.some((trace) => trace.isMain && stopsBy(trace, transform))
    const isUnknown = Object.values(transform.settings).some(hasPlaceholder)
    if (visits.length === 0 || isCutShort || isUnknown) return

    checkTopicPatterns(connector, transform, visits, otherTopics)
    if (knowsFields) checkFields(connector, transform, visits)
    checkDrops(connector, transform, visits, otherTopics === null)

    // A generated row lacks the nested fields that Flatten would move up.
    if (nameOf(transform) === 'Flatten') knowsFields &&= hasOnlySamples

    // Only RegexRouter chooses the topic without looking at the data.
    const isRouter = nameOf(transform).endsWith('Router') || visits.some(changesTopic)
    const staysKnown = otherTopics === null && nameOf(transform) === 'RegexRouter'
    if (isRouter && !staysKnown) otherTopics = ANY_TOPIC
  }
}

/** Returns a pattern that matches every topic that the connector's records may have. */
function possibleTopics(
  { plugin, properties }: CheckedConnector,
  traces: readonly RecordTrace[],
): string {
  if (plugin.kind === 'sink') return properties['topics.regex']?.trim() || ANY_TOPIC

  const prefix = properties['topic.prefix']?.trim() ?? ''
  const hasPrefix = traces.every(
    ({ isMain, steps }) => !isMain || steps[0]?.record?.topic.startsWith(prefix),
  )
  return hasPrefix && !hasPlaceholder(prefix) ? `\\Q${prefix}\\E.*` : ANY_TOPIC
}

/** `otherTopics` matches the topics that may reach the transform besides those of `visits`. */
function checkTopicPatterns(
  connector: CheckedConnector,
  transform: Aliased,
  visits: readonly Visit[],
  otherTopics: string | null,
): void {
  const { findings, redactor, properties } = connector
  const topics = [...new Set(visits.map(({ before }) => before.topic))]
  const listed = topics.slice(0, MAX_LISTED_TOPICS).join(', ')
  const more = topics.length > MAX_LISTED_TOPICS || otherTopics !== null ? ' and others' : ''
  const report = (setting: string): void => {
    const pattern = properties[setting]?.trim() ?? ''
    if (hasPlaceholder(pattern) || (otherTopics !== null && canMatchTopic(pattern, otherTopics)))
      return

    const message = `${setting} matches none of the topics that reach it (${listed}${more}); a pattern must match the whole name`
    findings.add('doubtful', setting, redactor.redact(message))
  }

  const predicate = predicateOf(connector, transform)
  const applied = visits.filter(({ step }) => step.outcome !== 'skipped')
  if (predicate !== undefined && nameOf(predicate) === 'TopicNameMatches') {
    const isNegated = transform.settings.negate?.trim().toLowerCase() === 'true'
    if (applied.length === (isNegated ? visits.length : 0)) report(`${predicate.prefix}pattern`)
  }

  const isIdle = applied.length > 0 && applied.every(({ before, step }) => step.record === before)
  if (isIdle && nameOf(transform) === 'RegexRouter') report(`${transform.prefix}regex`)
  if (isIdle && 'topic.regex' in transform.settings) report(`${transform.prefix}topic.regex`)
}

/** Reports field names that no record has at its top level, which these transforms ignore. */
function checkFields(
  { findings }: CheckedConnector,
  transform: Aliased,
  visits: readonly Visit[],
): void {
  const name = nameOf(transform)
  const side = transform.plugin?.className.endsWith('$Key') === true ? 'key' : 'value'
  const applied = visits.filter(({ step }) => step.outcome === 'ok')
  const fields = applied.flatMap(({ before }) => fieldsOf(before[side]))
  if (fields.length === 0) return

  for (const setting of FIELD_SETTINGS.get(name) ?? []) {
    const wanted = splitList(transform.settings[setting]).map((item) => item.replace(/\s*:.*/, ''))
    const missing = wanted.filter((field) => !fields.includes(field))
    // A sample may omit some fields, so we report a name only if all are missing or its case differs.
    const reported = missing.filter(
      (field) =>
        missing.length === wanted.length ||
        fields.some((each) => each.toLowerCase() === field.toLowerCase()),
    )
    if (reported.length === 0) continue

    const message = `${transform.prefix}${setting}: no checked record has the field ${reported.join(' or ')}; ${name} reads only top-level fields, and their names are case-sensitive`
    findings.add('doubtful', transform.prefix + setting, message)
  }
}

function checkDrops(
  connector: CheckedConnector,
  transform: Aliased,
  visits: readonly Visit[],
  areTopicsFixed: boolean,
): void {
  const predicate = predicateOf(connector, transform)
  const test = predicate === undefined ? null : nameOf(predicate)
  const isCertain =
    test === null || test === 'RecordIsTombstone' || (test === 'TopicNameMatches' && areTopicsFixed)
  const data = visits.filter(({ trace, before }) => trace.isMain && before.value !== null)
  if (nameOf(transform) !== 'Filter' || !isCertain || data.length === 0) return

  if (data.every(({ step }) => step.outcome === 'dropped')) {
    const message = `the transform ${transform.alias} (Filter) drops every record that has data`
    connector.findings.add('doubtful', transform.setting, message)
  }
}

function visitOf(trace: RecordTrace, { alias }: Aliased): Visit | null {
  const index = trace.steps.findIndex((each) => each.alias === alias)
  const step = trace.steps[index]
  const before = trace.steps[index - 1]?.record
  return step === undefined || before === undefined ? null : { trace, before, step }
}

/** Whether the record fails or becomes unchecked at or before the transform. */
function stopsBy(trace: RecordTrace, transform: Aliased): boolean {
  const step = visitOf(trace, transform)?.step ?? trace.steps.at(-1)
  return step?.outcome === 'failed' || step?.outcome === 'unchecked'
}

function changesTopic({ before, step: { record = before } }: Visit): boolean {
  return record.topic !== before.topic
}

function fieldsOf(data: Value): readonly string[] {
  if (data instanceof Struct) return data.schema.fields.map(({ name }) => name)
  return isMap(data) ? [...data.keys()].filter((key) => typeof key === 'string') : []
}

function nameOf({ plugin }: Aliased): string {
  return simpleName(plugin?.className ?? '').replace(/\$.*/, '')
}

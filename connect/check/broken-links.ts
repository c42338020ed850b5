// Reports sinks that run without an error but do not receive the records meant for them.
import type { ConnectRecord } from '../api/plugin-types.ts'
import type { SinkPreview } from '../api/preview.ts'
import type { CheckedConnector } from './checked-connector.ts'
import { describeConverter, formatOf } from './converter-formats.ts'
import { describeWriter } from './converter-problems.ts'
import type { GeneratedRun } from './generated-problems.ts'
import type { Pipeline } from './pipeline.ts'
import { hasPlaceholder } from './placeholders.ts'
import { outputsOf } from './sample-runs.ts'
import { topicsOf } from './sink-topics.ts'
import { firstError, type RecordTrace, type TopicRecord } from './trace-types.ts'

const HISTORY_TOPIC = 'schema.history.internal.kafka.topic'

/** Each element of `runs` holds the traces of one source row. */
export function checkLinks(
  pipeline: Pipeline,
  sinks: readonly CheckedConnector[],
  runs: readonly (readonly RecordTrace[])[],
): void {
  // Table patterns ignore case, so the real case of a source's topics is not known.
  const outputs = new Set(runs.flatMap(outputsOf).map((topic) => topic.toLowerCase()))
  const unwritten = sinks.flatMap((sink) =>
    topicsOf(sink).flatMap(({ topic, isAssumed }) =>
      isAssumed || outputs.has(topic.toLowerCase()) ? [] : { sink, topic },
    ),
  )

  for (const [main] of runs) {
    const output = main?.written?.stored.topic
    if (main === undefined || output === undefined || pipeline.readersOf(output).length > 0)
      continue

    for (const { sink, topic } of unwritten) {
      if (topic !== main.steps[0]?.record?.topic && tableOf(topic) !== tableOf(output)) continue

      const message = `topics: no source in these files writes ${topic}, and no sink reads ${output}, which "${nameOf(main.connector)}" writes`
      sink.findings.add('doubtful', 'topics', message)
    }
  }
}

export function checkHistoryReaders(pipeline: Pipeline, source: CheckedConnector): void {
  const topic = source.properties[HISTORY_TOPIC]?.trim()
  for (const { properties, findings } of topic === undefined ? [] : pipeline.readersOf(topic)) {
    if (!properties['topics.regex']?.trim()) continue

    const message = `topics.regex also matches ${topic}, the schema history of "${nameOf(source)}", whose records are plain JSON and have no key`
    findings.add('doubtful', 'topics.regex', message)
  }
}

/** Reports a source that writes a topic in another format than an earlier source. */
export function checkSharedTopics(
  sinks: readonly CheckedConnector[],
  runs: readonly GeneratedRun[],
): void {
  const setting = 'value.converter'
  const named = new Set(sinks.flatMap(topicsOf).map(({ topic }) => topic))
  const writers = new Map<string, TopicRecord>()

  for (const { entry, best, isRealistic } of runs) {
    const written = best.traces[0]?.written ?? null
    if (written === null || entry.isAssumed || !isRealistic) continue

    // A router may have taken the topic from a generated field.
    const { topic } = written.stored
    if (hasPlaceholder(topic) || (topic !== entry.topic && !named.has(topic))) continue

    const { source } = written
    const own = source.converters[setting]
    if (['string', 'bytes', 'unknown'].includes(formatOf(own))) continue

    // Files with the same connector name are versions of one connector, and never run together.
    const first = writers.get(topic) ?? written
    writers.set(topic, first)
    if (nameOf(first.source) === nameOf(source)) continue

    const other = first.source.converters[setting]
    if (other.plugin === own.plugin && formatOf(other) === formatOf(own)) continue

    const message = `${setting}: ${describeWriter(first, setting)}, and this source writes it with ${describeConverter(source, own)}, so the topic has two formats`
    source.findings.add('doubtful', setting, message)
  }
}

export function checkDeletes(
  sink: CheckedConnector,
  { deleteSetting: setting, appliesDeleteEvents = false }: SinkPreview,
  runs: readonly (readonly RecordTrace[])[],
): void {
  if (setting === undefined) return

  const isDelete = ({ kind, steps }: RecordTrace): boolean => {
    const record = steps.at(-2)?.record
    return (
      record?.value === null || (appliesDeleteEvents && kind === 'delete' && hasEnvelope(record))
    )
  }

  for (const traces of runs) {
    const own = traces.filter(({ connector }) => connector === sink)
    const deleted = traces.find(({ kind }) => kind === 'delete')
    if (deleted === undefined || !own.some((trace) => trace.isMain && reachesSink(trace))) continue

    const isCutShort = traces.some(
      (trace) =>
        trace.isRare !== true && (firstError(trace) || trace.steps.at(-1)?.outcome === 'unchecked'),
    )
    if (isCutShort || own.filter(reachesSink).some(isDelete)) continue

    const message = `${setting}: a delete in "${nameOf(deleted.connector)}" does not reach this sink as a tombstone, so the sink deletes nothing. Check tombstones.on.delete, delete.tombstone.handling.mode and any Filter`
    sink.findings.add('doubtful', setting, message)
  }
}

function hasEnvelope(record: ConnectRecord | undefined): boolean {
  const schema = record?.valueSchema
  return (
    schema?.type === 'STRUCT' && (schema.name?.endsWith('Envelope') ?? schema.field('op') !== null)
  )
}

function reachesSink({ steps }: RecordTrace): boolean {
  return steps.at(-1)?.stage === 'connector'
}

function tableOf(topic: string): string {
  return topic.slice(topic.lastIndexOf('.') + 1).toLowerCase()
}

function nameOf({ definition }: CheckedConnector): string {
  return definition.name || definition.path
}

// Reports the sinks that run without an error, but do not get the records that they are meant for.
import type { CheckedConnector } from './checked-connector.ts'
import type { Pipeline } from './pipeline.ts'
import { outputsOf } from './sample-runs.ts'
import { topicsOf } from './sink-topics.ts'
import { firstError, type Trace } from './trace-types.ts'

const HISTORY_TOPIC = 'schema.history.internal.kafka.topic'

/** Each of `runs` has the traces of one row of a source. */
export function checkLinks(
  pipeline: Pipeline,
  sinks: readonly CheckedConnector[],
  runs: readonly (readonly Trace[])[],
): void {
  // A pattern ignores case, so it does not show how its table is spelled.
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

/** `setting` makes the sink delete on a tombstone. */
export function checkDeletes(
  sink: CheckedConnector,
  setting: string,
  runs: readonly (readonly Trace[])[],
): void {
  for (const traces of runs) {
    const own = traces.filter(({ connector }) => connector === sink)
    const deleted = traces.find(({ kind }) => kind === 'delete')
    if (deleted === undefined || !own.some((trace) => trace.isMain && reachesSink(trace))) continue

    const isCutShort = traces.some(
      (trace) =>
        trace.isRare !== true && (firstError(trace) || trace.steps.at(-1)?.outcome === 'unchecked'),
    )
    const hasTombstone = own.some(
      (trace) => reachesSink(trace) && trace.steps.at(-2)?.record?.value === null,
    )
    if (isCutShort || hasTombstone) continue

    const message = `${setting}: a delete in "${nameOf(deleted.connector)}" does not reach this sink as a tombstone, so the sink deletes nothing. Check tombstones.on.delete, delete.tombstone.handling.mode and any Filter`
    sink.findings.add('doubtful', setting, message)
  }
}

function reachesSink({ steps }: Trace): boolean {
  return steps.at(-1)?.stage === 'connector'
}

function tableOf(topic: string): string {
  return topic.slice(topic.lastIndexOf('.') + 1).toLowerCase()
}

function nameOf({ definition }: CheckedConnector): string {
  return definition.name || definition.path
}

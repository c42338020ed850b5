// Chooses the records that reach each connector. A sink gets what its source has written.
import { messageOf } from '../../src/base/errors.ts'
import { closeConverters, type TaskPlugins } from '../runtime/task-plugins.ts'
import type { CheckedConnector } from './checked-connector.ts'
import { createOfflinePlugins, needsRegisteredSchemas } from './offline-plugins.ts'
import { RecordTrace, type TraceStep } from './record-trace.ts'
import type { StoredRecord } from './record-views.ts'
import type { SampleRecord } from './sample-records.ts'
import { candidateTopics, namedTopics, subscriptionOf, type Link } from './topic-links.ts'

const DEFAULT_TOPIC = 'sample'

/** In-memory registries last until the process exits, so each check needs a new name. */
let checks = 0

/** Returns the steps of each record, by connector. */
export async function traceSamples(
  connectors: readonly CheckedConnector[],
  links: readonly Link[],
  samples: readonly SampleRecord[],
): Promise<ReadonlyMap<CheckedConnector, readonly (readonly TraceStep[])[]>> {
  const registry = `connect-check-${++checks}`
  const traces = new Map<CheckedConnector, (readonly TraceStep[])[]>()
  const run = async <Input>(
    connector: CheckedConnector,
    inputs: readonly Input[],
    pass: (trace: RecordTrace, input: Input) => Promise<void>,
  ): Promise<void> => {
    const plugins = createPlugins(connector, registry)
    if (plugins === null) return
    const all: (readonly TraceStep[])[] = []
    for (const input of inputs) {
      const trace = new RecordTrace(connector, plugins)
      await pass(trace, input).catch((error: unknown) => {
        const reason = connector.redactor.redact(messageOf(error))
        connector.findings.add('record-fails', null, `the sample record cannot be used: ${reason}`)
      })
      if (trace.steps.length > 0) all.push(trace.steps)
    }
    traces.set(connector, all)
    closeConverters(plugins)
    for (const { instance } of plugins.transforms) instance.close?.()
  }

  const written: StoredRecord[] = []
  for (const source of connectors.filter(({ plugin }) => plugin.kind === 'source')) {
    const linked = links.find((link) => link.source === source)?.originalTopic
    const topic = linked ?? candidateTopics(source, [])[0] ?? DEFAULT_TOPIC
    await run(source, samples, async (trace, sample) => {
      const record = await trace.throughSource(sample, sample.topic ?? topic)
      if (record !== null) written.push(record)
    })
  }
  for (const sink of connectors.filter(({ plugin }) => plugin.kind === 'sink')) {
    const reads = subscriptionOf(sink)
    const records = written.filter(({ topic }) => reads(topic))
    const hasSource = records.length > 0 || links.some((link) => link.sink === sink)
    const own = hasSource ? [] : samples.filter(({ topic }) => topic === null || reads(topic))
    const [topic = DEFAULT_TOPIC] = namedTopics(sink)
    if (records.length + own.length === 0) {
      sink.findings.add('unchecked', null, 'no sample record reaches a topic of this sink')
    } else if (hasSource) await run(sink, records, (trace, record) => trace.throughSink(record))
    else {
      await run(sink, own, async (trace, sample) => {
        await trace.throughSink(await trace.serialize(sample, sample.topic ?? topic))
      })
    }
  }
  return traces
}

function createPlugins(connector: CheckedConnector, registry: string): TaskPlugins | null {
  const { findings, converters, redactor } = connector
  const warn = (message: string): void => {
    // Warnings about settings have been reported already.
    if (isCreated) findings.add('doubtful', null, redactor.redact(message))
  }
  let isCreated = false
  for (const { setting } of Object.values(converters).filter(needsRegisteredSchemas)) {
    const message = `${setting}: the sample record used its own schema, and was not checked against the registry's`
    findings.add('unchecked', setting, message)
  }
  try {
    const plugins = createOfflinePlugins(connector, {}, { registry, warn })
    isCreated = true
    return plugins
  } catch (error) {
    const reason = redactor.redact(messageOf(error))
    findings.add('unchecked', null, `the sample record was not processed: ${reason}`)
    return null
  }
}

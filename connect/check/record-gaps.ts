// Reports the parts of a connector that no record of the check exercised.
import { simpleName } from '../plugins/plugins.ts'
import type { CheckedConnector } from './checked-connector.ts'
import type { GeneratedRun } from './generated-problems.ts'
import { needsRegisteredSchemas, usesRegistry } from './offline-plugins.ts'
import type { OfflineTask } from './offline-task.ts'
import type { Pipeline } from './pipeline.ts'
import { outputsOf } from './sample-runs.ts'
import { isStub } from './stub-plugins.ts'
import type { RecordTrace } from './trace-types.ts'

/** `sampled` is null if the user gave no sample. */
export function reportGaps(
  connector: CheckedConnector,
  failure: string | null,
  sampled: readonly RecordTrace[] | null,
): void {
  const { findings, plugin, converters } = connector
  const hasError = findings.has(({ severity }) => severity === 'error')

  if (plugin.preview === undefined && !isStub(plugin) && !hasError) {
    const message = `the record code of ${simpleName(plugin.className)} was not run, because its task may need a server`
    findings.add('note', 'connector.class', message)
  }

  if (sampled === null) {
    if (
      failure !== null &&
      !hasError &&
      !findings.has(({ severity }) => severity === 'unchecked')
    ) {
      findings.add('note', null, `records were not followed to the end: ${failure}`)
    }
    return
  }

  for (const { setting } of Object.values(converters).filter(needsRegisteredSchemas)) {
    const message = `${setting}: the sample record used its own schema, and was not checked against the registry's`
    findings.add('unchecked', setting, message)
  }

  if (failure !== null) {
    findings.add('unchecked', null, `the sample record was not processed: ${failure}`)
  } else if (sampled.length === 0 && plugin.kind === 'sink') {
    findings.add('unchecked', null, 'no sample record reaches a topic of this sink')
  } else if (sampled.length === 0 && !hasError) {
    const message =
      'no sample record has a topic that this source writes, so it was checked only with generated rows'
    findings.add('doubtful', null, message)
  }
}

/** Adds a note if no sink reads the topics of `source`. `runs` are that source's generated runs. */
export function reportUnreadSource(
  pipeline: Pipeline,
  source: CheckedConnector,
  runs: readonly GeneratedRun[],
  sampled: readonly RecordTrace[],
): void {
  const outputs = outputsOf([...runs.flatMap(({ best }) => best.traces), ...sampled])
  if (outputs.some((topic) => pipeline.readersOf(topic).length > 0)) return

  const isAssumed = runs.some(({ entry }) => entry.isAssumed)
  const reason =
    outputs.length > 0 && runs.every(({ isRealistic }) => isRealistic)
      ? `no sink in these files reads ${isAssumed ? 'a topic such as ' : ''}${[...new Set(outputs)].join(' or ')}`
      : 'the topics of this source are not known'
  const message = `${reason}, so the source's records were not checked against a sink`
  source.findings.add('note', null, source.redactor.redact(message))
}

export function listServerNeeds(
  connector: CheckedConnector,
  tasks: readonly OfflineTask[],
): readonly string[] {
  const previews = tasks.filter(({ hasPreview }) => hasPreview)
  const own =
    previews.length > 0
      ? [...new Set(previews.flatMap(({ sink, source }) => (sink ?? source).needsServer))]
      : ["everything that the connector's tasks do"]
  const hasRegistry = Object.values(connector.converters).some(usesRegistry)

  const needs = hasRegistry ? [...own, 'the schemas in the registry'] : own
  return needs.map((need) => connector.redactor.redact(need))
}

// The inputs of a single rule of the check, built without files and without running records.
import type { Value } from '../../../../connect/api/data/value.ts'
import { sourceRecord, type NewSourceRecord } from '../../../../connect/api/source-record.ts'
import { bundledPlugins } from '../../../../connectors/index.ts'
import {
  prepareConnector,
  type CheckedConnector,
  type ResolvedConnector,
} from '../../../../connect/check/checked-connector.ts'
import { ConnectorFindings } from '../../../../connect/check/findings.ts'
import type { GeneratedRun } from '../../../../connect/check/generated-problems.ts'
import { BARE_ROW } from '../../../../connect/check/generated-rows.ts'
import type { JarResult } from '../../../../connect/check/jars/plugin-jars.ts'
import type { OfflineTask } from '../../../../connect/check/offline-task.ts'
import {
  createOfflineWorker,
  type OfflineWorker,
  type WorkerSettings,
} from '../../../../connect/check/offline-worker.ts'
import { toData, type SampleRecord } from '../../../../connect/check/sample-records.ts'
import type {
  Problem,
  RecordTraceStep,
  RecordTrace,
  TopicRecord,
} from '../../../../connect/check/trace-types.ts'
import type { Json } from '../../../../src/base/exact-json.ts'
import { Redactor } from '../../../../src/base/redaction.ts'
import { FILE_SINK, FILE_SOURCE, type Settings } from './check-files.ts'

export type Case<Input = Settings> = [name: string, input: Input, ...expected: string[]]

export const UNRESOLVED = '${env:A}'
export const STRINGS = { 'value.converter': 'StringConverter' }
export const BYTES = { 'value.converter': 'ByteArrayConverter' }
export const UNKNOWN_CLASS = { 'connector.class': 'com.example.Own' }
export const UNKNOWN_CONVERTER = { 'value.converter': 'com.example.XmlConverter' }
export const WORKER = await workerOf()

export function workerOf(settings: Partial<WorkerSettings> = {}): Promise<OfflineWorker> {
  const defaults = { properties: {}, isComplete: false, isLocal: false, strict: true }
  return createOfflineWorker({ ...defaults, ...settings }, bundledPlugins, [])
}

export function resolvedOf(
  config: Settings,
  parts: Partial<ResolvedConnector> = {},
): ResolvedConnector {
  const place = { path: 'file', line: 1, lines: new Map<string, number>(), problems: [] }
  const definition = {
    ...place,
    name: config['name'] ?? '',
    config,
    format: 'properties',
    target: 'STARTED',
  } as const
  const findings = new ConnectorFindings(definition, { strict: true, isAllowed: () => false })

  return {
    definition,
    findings,
    worker: WORKER,
    properties: config,
    redactor: new Redactor(),
    jarPlugins: [],
    jars: new Map(),
    ...parts,
  }
}

/** It has no findings yet, not even of unknown classes or unresolved values. */
export function connectorOf(
  config: Settings,
  parts: Partial<CheckedConnector> = {},
): CheckedConnector {
  const connector = prepareConnector(resolvedOf(config))
  if (connector === null) throw new Error('The settings name no connector')
  return { ...connector, findings: resolvedOf(config).findings, ...parts }
}

export function sourceOf(settings: Settings = {}): CheckedConnector {
  return connectorOf({ ...FILE_SOURCE, ...settings })
}

export function sinkOf(settings: Settings = {}): CheckedConnector {
  return connectorOf({ ...FILE_SINK, ...settings })
}

export function jarOf(parts: Partial<JarResult> = {}): JarResult {
  return {
    className: 'Jar',
    version: '1',
    names: new Set(),
    verdict: 'accepted',
    hasConstant: () => false,
    ...parts,
  }
}

export function kindsOf({ findings }: Pick<ResolvedConnector, 'findings'>): string[] {
  return findings.list().map(({ kind }) => kind)
}

export function messagesOf({ findings }: Pick<ResolvedConnector, 'findings'>): string {
  return findings
    .list()
    .map(({ message }) => message)
    .join('\n')
}

/** What a rule reports to the connector's task. */
export function harmsOf(connector: CheckedConnector, rule: (task: OfflineTask) => void): string[] {
  const harms: string[] = []
  rule({ connector, report: (harm: string) => harms.push(harm) } as never)
  return harms
}

export function recordOf(parts: Partial<NewSourceRecord> = {}) {
  return sourceRecord({
    topic: 'orders',
    value: 'a',
    sourcePartition: {},
    sourceOffset: {},
    ...parts,
  })
}

/** A Struct whose field `a` has this JsonConverter schema. */
export function structOf(field: Record<string, Json>, a: Json, name = 'Row'): Value {
  const schema = { type: 'struct', name, fields: [{ field: 'a', ...field }] }
  return toData({ schema, payload: { a } }, name).value
}

export function sampleOf(parts: Partial<SampleRecord> = {}): SampleRecord {
  return {
    topic: null,
    partition: null,
    timestampMs: 0,
    key: null,
    value: 'a',
    headers: [],
    ...parts,
  }
}

export function writtenBy(source: CheckedConnector, record = recordOf()): TopicRecord {
  const bytes = { key: Buffer.from('k'), value: Buffer.from('v'), headers: [] }
  return { source, record, stored: { topic: record.topic, partition: 0, timestampMs: 0, ...bytes } }
}

export function stepOf(parts: Partial<RecordTraceStep> = {}): RecordTraceStep {
  return { stage: 'transform', name: 'step', outcome: 'ok', record: recordOf(), ...parts }
}

export function problemOf(parts: Partial<Problem> = {}): Problem {
  return { step: 2, harm: 'fails', setting: null, message: 'bad', ...parts }
}

export function traceOf(
  connector: CheckedConnector,
  parts: Partial<RecordTrace> = {},
): RecordTrace {
  return {
    connector,
    kind: 'insert',
    isMain: true,
    steps: [],
    problems: [],
    written: null,
    ...parts,
  }
}

/** By default, the record fails in the step with index 2. */
export function failureOf(
  connector: CheckedConnector,
  parts: Partial<RecordTrace> = {},
): RecordTrace {
  const steps = [stepOf(), stepOf(), stepOf({ outcome: 'failed', message: 'bad' })]
  return traceOf(connector, { steps, problems: [problemOf()], ...parts })
}

export interface Route {
  readonly from?: string
  readonly to?: string
  readonly isAssumed?: boolean
  readonly isRealistic?: boolean
}

/** A generated row that a source has written. */
export function runOf(connector: CheckedConnector, route: Route = {}): GeneratedRun {
  const { from = 'orders', to = from, isAssumed = false, isRealistic = true } = route
  const steps = [from, to].map((topic) => stepOf({ record: recordOf({ topic }) }))
  const written = writtenBy(connector, recordOf({ topic: to }))
  const best = { row: BARE_ROW, isRetyped: false, traces: [traceOf(connector, { steps, written })] }

  return {
    entry: { connector, topic: from, isAssumed },
    isRealistic,
    best,
    others: [],
    hasAllFields: true,
  }
}

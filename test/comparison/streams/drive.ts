// Executes a run in Kafkette's TopologyTestDriver, and compares the result with Java's.
import { TopologyTestDriver } from '../../../platform/streams/index.ts'
import { APPLICATION_ID } from './java-runner.ts'
import { topologyFromSpec } from './topology-from-spec.ts'
import type { InputRecord, ProducedRecord, ProducedTopics, Run } from './topology-spec.ts'

const CONTEXT_STEPS = 6

/** Uses LMDB if there is a `stateDir`. */
export function drive(run: Run, stateDir?: string): ProducedTopics {
  using driver = new TopologyTestDriver(topologyFromSpec(run), {
    applicationId: APPLICATION_ID,
    initialWallClockMs: 0,
    cacheMaxBytes: run.cacheMaxBytes,
    emitIntervalMs: run.emitIntervalMs,
    stateDir,
  })
  const topics: Record<string, ProducedRecord[]> = {}
  for (const [index, step] of run.steps.entries()) {
    if ('topic' in step) {
      const { topic, ...record } = withHeaderBytes(step)
      driver.createInputTopic<string | null, string | null>(topic).pipeRecord(record)
    } else driver.advanceWallClockTime(step.advanceWallClockMs)
    for (const topic of driver.producedTopicNames()) {
      for (const { key, value, timestampMs, headers } of driver.readRawRecords(topic)) {
        const headerTexts = headers.map((header) => [header.key, text(header.value)] as const)
        ;(topics[topic] ??= []).push([
          index,
          text(key),
          text(value),
          timestampMs ?? null,
          headerTexts,
        ])
      }
    }
  }
  return topics
}

export function withHeaderBytes(record: InputRecord) {
  const headers = record.headers.map(([key, value]) => ({
    key,
    value: value === null ? null : Buffer.from(value, 'latin1'),
  }))
  return { ...record, headers }
}

/** Describes the earliest record that differs and the steps that led to it, or returns null. */
export function firstDifference(
  run: Run,
  java: ProducedTopics,
  ours: ProducedTopics,
): string | null {
  const differences = Object.keys({ ...java, ...ours }).flatMap((topic) => {
    const [expected, actual] = [java[topic] ?? [], ours[topic] ?? []]
    const offset = (expected.length > actual.length ? expected : actual).findIndex(
      (_, index) => JSON.stringify(expected[index]) !== JSON.stringify(actual[index]),
    )
    if (offset === -1) return []
    const step = Math.min(expected[offset]?.[0] ?? Infinity, actual[offset]?.[0] ?? Infinity)
    return [{ topic, offset, step }]
  })
  const [first] = differences.toSorted((a, b) => a.step - b.step)
  if (first === undefined) return null
  const { topic, offset, step } = first
  const recordsOf = (topics: ProducedTopics): string[] =>
    (topics[topic] ?? []).flatMap((record, index) =>
      record[0] === step ? `  ${index === offset ? '>' : ' '} ${printable(record.slice(1))}` : [],
    )
  const from = Math.max(0, step + 1 - CONTEXT_STEPS)
  return [
    `${topic} differs at offset ${offset}, in step ${step}. The last steps were:`,
    ...run.steps.slice(from, step + 1).map((each, at) => `    ${from + at}: ${printable(each)}`),
    'In the last step, Java wrote these records (key, value, timestamp, headers):',
    ...recordsOf(java),
    'Kafkette wrote:',
    ...recordsOf(ours),
  ].join('\n')
}

function text(bytes: Buffer | null): string | null {
  return bytes?.toString('latin1') ?? null
}

function printable(value: unknown): string {
  return JSON.stringify(value)
    .replaceAll(/k{100,}/g, 'k...k')
    .replaceAll(String.raw`\u00`, String.raw`\x`)
    .replaceAll(/[\u007F-\u00FF]/g, (byte) => String.raw`\x${byte.codePointAt(0)!.toString(16)}`)
}

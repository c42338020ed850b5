import { invariantCode, invariantLabel } from '../../simulator/invariants.ts'
import { faultName } from '../../../failures/faults/index.ts'
import { encodeRow, type Trace, type TraceRow } from '../../../src/sim/trace.ts'
import { runAnyPlan } from '../campaign/run-seed.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import type { ScheduleExpectation } from '../../simulator/plan/plan-file.ts'
import type { RunObserver } from '../../simulator/run/run-plan.ts'
import type { FiredFault, RunResult } from '../../simulator/run/run-result.ts'
import { sequenceDiagram, type TimedEvent } from '../../simulator/replay/sequence-diagram.ts'

const TIMELINE_KINDS =
  /^(node\.|fault\.|disk\.|partition\.(leader-changed|isr-|offline)|quorum\.(elected|resigned|truncated|failed)|controller\.(activated|resigned|broker-fenced)|replica\.truncated|coordinator\.(loaded|unloaded|load-failed)|group\.state|broker\.fenced|log\.(flush-failed|storage-error|tail-cut)|run\.phase)/
/** A follower's leader change only repeats the leader's. */
const ECHO = 'follower'
const UNAVAILABLE_NOTE =
  "This is not a failure: the faults exceed the cluster's fault tolerance, so it need not recover."

export interface RunReport {
  readonly result: RunResult
  /** The plan, timeline and verdict for a terminal. */
  readonly text: string
  /** The same with a sequence diagram. */
  readonly markdown: string
}

export interface ReportOptions {
  /** Shows every retained trace row instead of only the main events. */
  readonly isVerbose?: boolean
  readonly observer?: RunObserver
}

export async function runWithReport(
  plan: Plan,
  { isVerbose = false, observer }: ReportOptions = {},
): Promise<RunReport> {
  const events: TimedEvent[] = []
  const kept: { trace: Trace | null } = { trace: null }
  const fromMs = performance.now()
  const result = await runAnyPlan(plan, {
    observer,
    onTrace: (trace) => {
      kept.trace = trace
    },
    onEvent: (event) => {
      events.push({ atMs: event.atMs, event })
    },
  })
  const wallMs = performance.now() - fromMs
  const rows = kept.trace?.rows() ?? []
  const timeline = isVerbose
    ? rows.map((row) => encodeRow(row).trimEnd())
    : rows.filter(isInTimeline).map(timelineLine)
  const body = [...planLines(plan), '', ...timeline, '', ...result.fired.map(firedLine)]
  return {
    result,
    text: [...body, ...endingOf(result, wallMs)].join('\n'),
    markdown: pageOf(result, body, events),
  }
}

/** Returns text such as `pass` or `fail (R14)`. */
export function verdictOf({ verdict, invariant }: ScheduleExpectation): string {
  return invariant === null ? verdict : `${verdict} (${invariantCode(invariant)})`
}

function pageOf(result: RunResult, body: readonly string[], events: readonly TimedEvent[]): string {
  return [
    `# ${result.plan.name}: ${result.verdict}`,
    '',
    ...(result.reason === null ? [] : [firstLine(reasonOf(result)), '']),
    '```',
    ...body,
    '```',
    '',
    '```mermaid',
    sequenceDiagram(result, events).trimEnd(),
    '```',
    '',
  ].join('\n')
}

function isInTimeline({ kind, fields }: TraceRow): boolean {
  return TIMELINE_KINDS.test(kind) && fields['role'] !== ECHO
}

function planLines({ name, cluster, topics, workload, faults, chaosMs }: Plan): readonly string[] {
  const { layout, brokers, controllers } = cluster
  const size =
    layout === 'combined'
      ? `${brokers} combined nodes, ${controllers} of them voters`
      : `${brokers} brokers, ${controllers} controllers`
  return [
    `plan ${name}: ${size}, ${chaosMs / 1000} s chaos phase, ${faults.length} faults`,
    ...topics.map(
      (topic) =>
        `  topic ${topic.name}: ${topic.partitions} partitions, ${topic.replicationFactor} replicas, ${JSON.stringify(topic.configs)}`,
    ),
    ...workload.map((client) => `  client ${JSON.stringify(client)}`),
  ]
}

function timelineLine({ atUs, node, kind, fields }: TraceRow): string {
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${JSON.stringify(value)}`)
  return `${seconds(atUs / 1000)}  ${node.padEnd(12)} ${kind.padEnd(24)} ${pairs.join(' ')}`
}

function firedLine({ row, node, atMs, isIdle }: FiredFault): string {
  const where = node === '' || node === row.target ? row.target : `${node} (${row.target})`
  const idle = isIdle ? ': had no effect' : ''
  return `${seconds(atMs)}  fault ${faultName(row.kind)} on ${where}${idle}`
}

function endingOf(result: RunResult, wallMs: number): readonly string[] {
  const { verdict, reason, atMs, virtualMs, eventsRun, traceHash } = result
  return [
    ...(reason === null ? [] : [`${seconds(atMs)}  ${reasonOf(result)}`]),
    ...(verdict === 'unavailable'
      ? [`${' '.repeat(seconds(atMs).length)}  ${UNAVAILABLE_NOTE}`]
      : []),
    `${(virtualMs / 1000).toFixed(1)} virtual seconds, ${eventsRun} events in ${Math.round(wallMs)} ms`,
    `trace: ${traceHash ?? 'none'}`,
    `verdict: ${verdictOf(result)}`,
  ]
}

function reasonOf({ invariant, reason }: RunResult): string {
  return [invariant === null ? null : invariantLabel(invariant), reason].filter(Boolean).join(': ')
}

function firstLine(text: string): string {
  const [first = ''] = text.split('\n')
  return first
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(3).padStart(9)} s`
}

// Explains an application that has stopped making progress, or keeps crashing.
import type { CrashLoopEntry, TimeoutEntry } from '../history/evidence.ts'
import { blameLibrary } from '../history/clients.ts'
import { hasFired } from '../history/fault-record.ts'
import { eventsOf, type History } from '../history/history.ts'
import { formatMs } from '../format-ms.ts'
import type {
  Cause,
  LaggingPartition,
  LastRequest,
  RecordPosition,
  StallReport,
  Violation,
} from '../report.ts'
import { plainViolation } from './explain.ts'
import { evidenceOf, type RunEvidence } from './run-evidence.ts'
import { findLaggingPartitions } from './lagging-partitions.ts'
import { quote } from '../record-id.ts'
import type { Rules } from './rules.ts'
import { ErrorCode, isRetriable } from '../../../src/wire/error-codes.ts'
import { KAFKAJS_HANG, showsKafkajsHang } from './kafkajs-defect.ts'
import { LAG_PATTERNS } from '../../../platform/causes/lagging-consumer.ts'

const MAX_PARTITIONS = 12

/** A client recovers from these errors by itself, by refreshing its metadata. */
const STALE_METADATA = new Set(['NOT_LEADER_OR_FOLLOWER', 'FENCED_LEADER_EPOCH', 'NOT_COORDINATOR'])

/** The state at `end`. `missing` has the inputs that lack an output. */
export function diagnoseStall(
  history: History,
  rules: Rules,
  end: TimeoutEntry | CrashLoopEntry,
  missing: readonly RecordPosition[] = [],
): StallReport {
  const events = history.events.slice(0, history.events.indexOf(end))
  const quietMs = end.kind === 'timeout' ? end.quietMs : Infinity
  const crashes = eventsOf({ events }, 'process').filter(({ crash }) => crash !== undefined)
  const last = crashes.at(-1)

  const evidence = {
    events,
    inputTopic: history.contents.inputs[0]?.topic,
    missing,
    recentMs: end.kind === 'timeout' ? end.atMs - quietMs / 2 : (crashes.at(-2)?.atMs ?? 0),
    crashes: crashes.filter(({ atMs }) => atMs >= end.atMs - quietMs),
    isCrashLoop: end.kind === 'crash-loop',
  }
  return {
    partitions: rules.hasRequests ? findLaggingPartitions(evidence) : [],
    lastCrash: last?.crash === undefined ? null : { atMs: last.atMs, ...last.crash },
  }
}

/** `details` are further paragraphs, which may already have the output of the crash. */
export function describeStall(
  heading: string,
  { partitions, lastCrash }: StallReport,
  details: readonly string[],
): string {
  const lines = [heading, ...partitions.slice(0, MAX_PARTITIONS).flatMap(describePartition)]
  if (partitions.length > MAX_PARTITIONS)
    lines.push(`  (${partitions.length - MAX_PARTITIONS} more partitions)`)
  lines.push(...details)
  if (lastCrash === null) return lines.join('\n')

  const output = lastCrash.output.replaceAll(/^/gm, '  ')
  const isNew = lastCrash.output !== '' && !lines.join('\n').includes(output)
  lines.push(`The last crash was at ${formatMs(lastCrash.atMs)}: ${lastCrash.message}`)
  if (isNew) lines.push('The output of that process ends with:', output)
  return lines.join('\n')
}

export function explainStall(
  history: History,
  rules: Rules,
  timeout: TimeoutEntry,
  stall: StallReport,
): Violation {
  const { quietMs, silent, details } = timeout
  const text =
    silent === null
      ? `The application made no progress for ${formatMs(quietMs)}, although the cluster was healthy and input remained`
      : `${silent} is still running, but has stopped consuming: it made no progress for ${formatMs(quietMs)}, and sends no heartbeats`
  const cause = silent === null ? causeWithoutFault(history, rules, stall) : 'consumer-stopped'

  const isHang = silent !== null && showsKafkajsHang(history.events)
  const pointsAtLibrary = isHang || (silent === null && stall.partitions.some(isStuckInLibrary))
  const summary = describeStall(
    text,
    stall,
    pointsAtLibrary ? [blameLibrary(history.events), ...details] : details,
  )
  return {
    ...plainViolation('stalled', summary, lastStepOf(history, rules, timeout), cause),
    ...(pointsAtLibrary && { pointsAtLibrary }),
    ...(isHang && { remedy: KAFKAJS_HANG }),
  }
}

export function explainCrashLoop(
  history: History,
  rules: Rules,
  entry: CrashLoopEntry,
  stall: StallReport,
): Violation {
  const [heading = '', ...details] = entry.message.split('\n')
  const title = heading.charAt(0).toUpperCase() + heading.slice(1)
  // The trace of a failed task says more than its offsets.
  const summary =
    rules.app === 'connectors'
      ? [title, ...details].join('\n')
      : describeStall(title, stall, details)
  const cause = causeWithoutFault(history, rules, stall)
  return plainViolation('crashed', summary, lastStepOf(history, rules, entry), cause)
}

function lastStepOf(
  history: History,
  rules: Rules,
  end: TimeoutEntry | CrashLoopEntry,
): RunEvidence {
  // The application had recovered from the earlier faults that have a kind.
  const before = history.events.slice(0, history.events.indexOf(end))
  const fired = history.faults.filter(hasFired)
  const logged = eventsOf({ events: before }, 'action').findLast(({ fault }) => fault !== null)
  const last = fired.find(({ number }) => number === logged?.fault) ?? fired.at(-1)
  const faults = fired.filter(({ step, fault }) => step === last?.step || fault.kind === undefined)

  const run = evidenceOf({ ...history, faults }, rules)
  const sinceMs = Math.min(...run.faults.map(({ firedMs }) => firedMs ?? Infinity))
  return { ...run, evidence: before.filter(({ atMs }) => atMs >= sinceMs) }
}

/** An undecodable record explains nothing if the application is stuck before it gets to that record. */
function causeWithoutFault(
  { faults }: History,
  { hasUndecodable }: Rules,
  { partitions }: StallReport,
): Cause {
  const mayHaveRecord =
    partitions.length === 0 ||
    partitions.some(
      ({ pattern, fetchedOffset, committedOffset }) =>
        pattern !== 'request-loop' && (fetchedOffset ?? 0) > (committedOffset ?? 0),
    )
  return hasUndecodable && !faults.some(hasFired) && mayHaveRecord ? 'undecodable-input' : 'unknown'
}

/** The application's own code takes no part in finding a leader or validating a position. */
function isStuckInLibrary({ pattern, lastRequest }: LaggingPartition): boolean {
  if (pattern === 'not-retried')
    return isRetriable(ErrorCode[lastRequest?.error as keyof typeof ErrorCode])
  if (lastRequest === null || (pattern !== 'request-loop' && pattern !== 'not-fetched'))
    return false
  return (
    lastRequest.api === 'OffsetForLeaderEpoch' ||
    (pattern === 'request-loop' && STALE_METADATA.has(lastRequest.error ?? ''))
  )
}

function describePartition(lagging: LaggingPartition): readonly string[] {
  const { topic, partition, group, owner, committedOffset, fetchedOffset, endOffset, lastRequest } =
    lagging

  return [
    `  ${topic}-${partition}${group === null ? '' : ` in group ${quote(group)}`}: ${LAG_PATTERNS[lagging.pattern]}`,
    ...(owner === null ? [] : [`    owner: ${owner.memberId}`]),
    `    offsets: committed ${committedOffset ?? 'none'}, fetched ${fetchedOffset ?? 'none'}, end ${endOffset}`,
    `    last request: ${lastRequest === null ? 'none' : describeRequest(lastRequest)}`,
  ]
}

function describeRequest({ api, atMs, offset, error, count, isPending }: LastRequest): string {
  const request = `${api}${offset === null ? '' : ` from offset ${offset}`} at ${formatMs(atMs)}`
  if (count === 0) return `${request}, no response`

  const result =
    (error === null ? 'no error' : `rejected with ${error}`) +
    (count > 1 ? ` (${count} times)` : '')
  return `${request}, ${isPending ? 'no response yet; before that, ' : ''}${result}`
}

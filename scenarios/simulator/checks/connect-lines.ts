import type { LineOperation, TaskFailureOperation } from '../history/operation.ts'
import { PLANNED_FAILURE } from '../plan/planned-failure.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'

/** Every line up to the committed source offset is in Kafka, as `task#sequence`. */
export const committedLines: HistoryRule = {
  invariant: 'source-records-durable',
  check(history, recorder) {
    if (!keepsLines(history)) return
    const furthest = furthestOf(history, ['line-committed'])
    if (furthest.size === 0) return
    const written = writtenLines(history)
    if (written === null) return recorder.unknown()
    checkAll(furthest, (line) => written.has(line), 'is not in Kafka', recorder)
  },
}

/**
 * A source's committed offset never decreases. Without exactly-once support, a zombie worker may
 * still commit an offset that its successor has passed, and lines are then copied again.
 */
export const sourceOffsets: HistoryRule = {
  invariant: 'source-offsets-monotonic',
  check(history, recorder) {
    const last = new Map<string, number>()
    const mayGoBack = history.planInfo.connectGroups.filter(
      ({ exactlyOnce }) => !exactlyOnce && !history.planInfo.hasNoZombies,
    )
    const resets = history
      .entriesOf('connector-asked')
      .filter(({ operation }) => operation.ask === 'reset-offsets' && operation.error === undefined)
    for (const { operation, atMs, index } of history.lines) {
      if (operation.op !== 'line-committed') continue
      while ((resets[0]?.index ?? Infinity) < index) {
        resets.shift()
        last.clear()
      }
      if (mayGoBack.some(({ name }) => operation.task.startsWith(`${name}-`))) continue
      const { task, sequence } = operation
      const before = last.get(task)
      last.set(task, Math.max(sequence, before ?? -1))
      if (before === undefined) continue
      recorder.evaluated()
      if (sequence >= before) continue
      recorder.violated(
        atMs,
        `the source offset of ${task} went from ${before} back to ${sequence}`,
      )
    }
  },
}

/** After healing, the sink has received every line up to the last one committed or written. */
export const sunkLines: HistoryRule = {
  invariant: 'sink-receives-all',
  check(history, recorder) {
    if (!keepsLines(history)) return
    const furthest = furthestOf(history, ['line-committed', 'line-sunk', 'line-refused'])
    if (furthest.size === 0) return
    if (!history.evidence.isFinalReadComplete) return recorder.unknown()
    const sunk = new Set<string>()
    for (const { operation } of history.lines) {
      if (operation.op !== 'line-committed') sunk.add(`${operation.task}#${operation.sequence}`)
    }
    checkAll(furthest, (line) => sunk.has(line), 'never reached the sink', recorder)
  },
}

/**
 * No fault within the budget fails a task. Data loss may, because an idempotent producer then gets
 * an out-of-order sequence error.
 */
export const runningTasks: HistoryRule = {
  invariant: 'groups-and-tasks-run',
  check(history, recorder) {
    if (!history.isDurable) return
    recorder.evaluated(new Set(history.lines.map(({ operation }) => operation.task)).size)
    for (const { operation, atMs } of history.entriesOf('task-failed')) {
      if (isExpectedFailure(history, operation)) continue
      recorder.violated(atMs, `task ${operation.task} failed: ${operation.error}`)
    }
  },
}

/** Planned failures are expected, and an exactly-once task must fail if fenced or timed out. */
function isExpectedFailure(history: HistoryIndex, { task, error }: TaskFailureOperation): boolean {
  if (error.includes(PLANNED_FAILURE)) return true
  return history.planInfo.connectGroups.some(
    ({ name, exactlyOnce }) => exactlyOnce && task.startsWith(`${name}-`),
  )
}

/** Whether every stored line stays readable until the end of the run. */
function keepsLines(history: HistoryIndex): boolean {
  const topics = [...history.planInfo.foreignTopics]
  return history.isDurable && topics.every((topic) => history.keepsAllRecords(topic))
}

interface Furthest {
  readonly sequence: number
  readonly atMs: number
}

/** Returns the highest sequence of each task. */
function furthestOf(
  history: HistoryIndex,
  ops: readonly LineOperation['op'][],
): ReadonlyMap<string, Furthest> {
  const furthest = new Map<string, Furthest>()
  for (const { operation, atMs } of history.lines) {
    const { op, task, sequence } = operation
    const known = furthest.get(task)?.sequence ?? -1
    if (ops.includes(op) && sequence > known) furthest.set(task, { sequence, atMs })
  }
  return furthest
}

function checkAll(
  furthest: ReadonlyMap<string, Furthest>,
  has: (line: string) => boolean,
  problem: string,
  recorder: CheckRecorder,
): void {
  for (const [task, { sequence, atMs }] of furthest) {
    for (let each = 0; each <= sequence; each += 1) {
      recorder.evaluated()
      if (has(`${task}#${each}`)) continue
      recorder.violated(
        atMs,
        `line ${each} of ${task} ${problem}; the task had reached line ${sequence}`,
      )
    }
  }
}

/** Returns the final values of the topics that Connect writes, or null if they were not read. */
function writtenLines(history: HistoryIndex): ReadonlySet<string> | null {
  if (!history.evidence.isFinalReadComplete) return null
  const values = new Set<string>()
  let isRead = false
  for (const partition of history.lastingPartitions()) {
    if (!history.planInfo.foreignTopics.has(partition.topic)) continue
    isRead ||= partition.hasFinalRead
    for (const { value } of partition.finalLog.values()) values.add(value)
  }
  return isRead ? values : null
}

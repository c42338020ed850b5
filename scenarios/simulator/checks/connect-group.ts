import { actorOf } from '../history/process-name.ts'
import type { TaskRunOperation } from '../history/operation.ts'
import { DEAD_LETTERS } from '../plan/poison.ts'
import type { ConnectGroupPlan } from '../plan/workload-plan.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import type { EntryOf } from './indexed-operations.ts'

/** Time allowed for a status to be written, replicated and read. */
const STATUS_MS = 2000
/** Longer than the group takes to detect an unresponsive worker. */
const SESSION_MS = 8000
/** Other clients write to the topic too, such as the final availability check. */
const LINE = /^[^:]+#\d+$/

/** A read_committed consumer finds every source line exactly once, without gaps. */
export const exactlyOnceLines: HistoryRule = {
  invariant: 'exactly-once-source',
  check(history, recorder) {
    for (const { topic, name, exactlyOnce } of history.planInfo.connectGroups) {
      if (!exactlyOnce || !history.isDurable || !history.keepsAllRecords(topic)) continue
      const lines = committedValues(history, topic)
      if (lines === null) {
        recorder.unknown()
        continue
      }
      const sequences = new Map<string, number[]>()
      for (const line of lines) {
        const [task = '', sequence = ''] = line.split('#')
        if (!task.startsWith(`${name}-`)) continue
        sequences.set(task, [...(sequences.get(task) ?? []), Number(sequence)])
      }
      for (const [task, found] of sequences) checkSequences(task, found, recorder)
    }
  },
}

function checkSequences(task: string, found: readonly number[], recorder: CheckRecorder): void {
  const sorted = found.toSorted((a, b) => a - b)
  recorder.evaluated(sorted.length)
  let next = 0
  for (const sequence of sorted) {
    if (sequence < next) recorder.violated(0, `line ${sequence} of ${task} is in Kafka twice`)
    else if (sequence > next) recorder.violated(0, `line ${next} of ${task} is missing`)
    next = Math.max(next, sequence + 1)
  }
}

/**
 * A task starts on only one worker per generation. If no fault was active for a session timeout, it
 * also stops on one worker before it starts on another.
 */
export const oneWorkerPerTask: HistoryRule = {
  invariant: 'one-worker-per-task',
  check(history, recorder) {
    const crashed = new Set(history.evidence.plan.faults.map(({ target }) => target))
    const last = new Map<string, EntryOf<TaskRunOperation>>()
    for (const entry of history.entriesOf('task-started', 'task-stopped')) {
      const { task, op, generation } = entry.operation
      const before = last.get(task)
      if (op === 'task-stopped') {
        if (before?.process === entry.process) last.set(task, entry)
        continue
      }
      last.set(task, entry)
      if (before === undefined || actorOf(before.process) === actorOf(entry.process)) continue
      recorder.evaluated()
      const where = `${task} started on ${entry.process}`
      if (generation >= 0 && before.operation.generation === generation) {
        const text = `${where} in generation ${generation}, in which ${before.process} already ran it`
        recorder.violated(entry.atMs, text)
      }
      if (before.operation.op === 'task-stopped' || crashed.has(actorOf(before.process))) continue
      if (history.isQuietExcept('', entry.atMs - SESSION_MS, entry.atMs)) {
        recorder.violated(entry.atMs, `${where} while ${before.process} still ran it`)
      }
    }
  },
}

/**
 * At the end, all tasks of a connector run with the same configuration: the last acknowledged one,
 * or any one if an update had an unknown outcome.
 */
export const settledConnectors: HistoryRule = {
  invariant: 'configs-converge',
  check(history, recorder) {
    if (!history.isDurable || !history.evidence.isFinalReadComplete) return
    const starts = history.entriesOf('task-started')
    const editions = new Map(starts.map(({ operation }) => [operation.task, operation.edition]))
    const updates = history.entriesOf('connector-changed').map(({ operation }) => operation)
    for (const [connector, changes] of Map.groupBy(updates, (update) => update.connector)) {
      const own = [...editions].filter(
        ([task]) => task.slice(0, task.lastIndexOf('-')) === connector,
      )
      const found = new Set(own.map(([, edition]) => edition))
      if (found.size === 0) continue
      recorder.evaluated()
      const description = `${connector} runs with configuration versions ${[...found].join(', ')}`
      if (found.size > 1) recorder.violated(0, description)
      const lastKnown = changes.findLast(({ isUnknown }) => isUnknown !== true)?.edition
      const isUnsure = changes.some(({ isUnknown }) => isUnknown === true)
      if (isUnsure || lastKnown === undefined || found.has(lastKnown)) continue
      recorder.violated(0, `${description}, but the last accepted version is ${lastKnown}`)
    }
  },
}

/** A running task's status is RUNNING and names its worker. */
export const ownStatuses: HistoryRule = {
  invariant: 'task-status-correct',
  check(history, recorder) {
    for (const { operation, process, atMs } of history.entriesOf('task-status')) {
      if (operation.forMs < STATUS_MS) continue
      recorder.evaluated()
      const { task, state, isHere } = operation
      if (isHere && state === 'RUNNING') continue
      const description = isHere ? state : `${state} on another worker`
      recorder.violated(atMs, `${task} runs on ${process}, but its status is ${description}`)
    }
  },
}

/** The dead letter queue contains exactly the lines that the sink rejected. */
export const deadLetters: HistoryRule = {
  invariant: 'dead-letters-exact',
  check(history, recorder) {
    const groups = history.planInfo.connectGroups.filter(
      ({ poisonEvery }) => poisonEvery !== undefined,
    )
    if (groups.length === 0 || !history.isDurable || !history.keepsAllRecords(DEAD_LETTERS)) return
    const queue = valuesOf(history, DEAD_LETTERS)
    if (queue === null) return recorder.unknown()
    for (const { operation, atMs } of history.lines) {
      if (operation.op !== 'line-refused') continue
      recorder.evaluated()
      const line = `${operation.task}#${operation.sequence}`
      if (queue.has(line)) continue
      recorder.violated(atMs, `${line} was rejected by the sink but is not in ${DEAD_LETTERS}`)
    }
    for (const line of queue) {
      if (!LINE.test(line)) continue
      recorder.evaluated()
      if (groups.some((group) => isPoison(group, line))) continue
      recorder.violated(0, `${line} is in ${DEAD_LETTERS}, although it is a valid record`)
    }
  },
}

function isPoison({ name, poisonEvery = 1 }: ConnectGroupPlan, line: string): boolean {
  const sequence = Number(line.slice(line.indexOf('#') + 1))
  return line.startsWith(`${name}-`) && sequence % poisonEvery === poisonEvery - 1
}

/** Returns the values of the final read_committed read, or null if it was incomplete. */
function committedValues(history: HistoryIndex, topic: string): readonly string[] | null {
  if (!history.evidence.isFinalReadComplete) return null
  const values: string[] = []
  for (const partition of history.partitions.values()) {
    if (partition.topic !== topic) continue
    if (!partition.hasCommittedRead) return null
    for (const [offset, { value }] of partition.finalLog) {
      if (partition.committedOffsets.has(offset)) values.push(value)
    }
  }
  return values
}

function valuesOf(history: HistoryIndex, topic: string): ReadonlySet<string> | null {
  if (!history.evidence.isFinalReadComplete) return null
  const values = new Set<string>()
  for (const partition of history.partitions.values()) {
    if (partition.topic !== topic) continue
    for (const { value } of partition.finalLog.values()) values.add(value)
  }
  return values
}

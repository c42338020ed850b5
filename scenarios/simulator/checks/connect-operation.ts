import type { HistoryIndex } from './history-index.ts'
import type { HistoryRule } from './history-rule.ts'

/** How long other tasks may stall after a failure, since they may be reassigned. */
const MAX_STALL_MS = 2500
const FLOWING_MS = 1000

/** A configuration update, as history indexes. */
interface Change {
  readonly requested: number
  /** `Infinity` if the outcome is unknown. */
  ended: number
  isRejected: boolean
}

/**
 * A read after a configuration update returns that update, a concurrent one or a later one. It
 * never returns a rejected update.
 */
export const readBackSettings: HistoryRule = {
  invariant: 'config-read-your-writes',
  check(history, recorder) {
    const changes = new Map<string, Change>()
    /** The last successful update by connector and worker. */
    const held = new Map<string, number>()
    const steps = ['settings-asked', 'settings-refused', 'settings-read'] as const
    const entries = history.entriesOf(...steps, 'connector-changed')
    for (const { operation, process, index, atMs } of entries) {
      const { op, connector, edition } = operation
      const key = `${connector} ${edition}`
      const change = changes.get(key)
      if (op === 'settings-asked') {
        changes.set(key, { requested: index, ended: Infinity, isRejected: false })
      } else if (op === 'settings-read') {
        recorder.evaluated()
        const since = changes.get(`${connector} ${held.get(`${connector} ${process}`)}`)
        const problem = problemOf(change, since)
        if (problem !== null) {
          recorder.violated(
            atMs,
            `${process} read configuration version ${edition} of ${connector}, ${problem}`,
          )
        }
      } else if (change !== undefined && !('isUnknown' in operation)) {
        change.ended = index
        change.isRejected = op === 'settings-refused'
        if (!change.isRejected) held.set(`${connector} ${process}`, edition)
      }
    }
  },
}

function problemOf(found: Change | undefined, since: Change | undefined): string | null {
  if (found === undefined) return 'which was never requested'
  if (found.isRejected) return 'which was rejected'
  const isStale = since !== undefined && found.ended < since.requested
  return isStale ? 'although a later one was accepted' : null
}

/**
 * When a task fails or hangs, the other source tasks of its worker keep running, there or on
 * another worker. This is checked only if lines were flowing and no other fault starts.
 */
export const isolatedTasks: HistoryRule = {
  invariant: 'task-isolation',
  check(history, recorder) {
    const isSteady = history.planInfo.connectGroups.every(
      ({ steps, sinkOutage }) => steps === undefined && sinkOutage === undefined,
    )
    if (!isSteady) return
    const lastMs = history.lines.at(-1)?.atMs ?? 0
    const running = new Map<string, string>()
    const entries = history.entriesOf('task-started', 'task-stopped', 'task-misfortune')
    for (const { operation, process, atMs } of entries) {
      if (operation.op === 'task-started') running.set(operation.task, process)
      if (operation.op === 'task-stopped') running.delete(operation.task)
      if (operation.op !== 'task-misfortune') continue
      const untilMs = atMs + MAX_STALL_MS
      if (lastMs < untilMs || isDisturbed(history, atMs, untilMs)) continue
      for (const [task, owner] of running) {
        if (owner !== process || task === operation.task) continue
        if (!hasLine(history, task, atMs - FLOWING_MS, atMs)) continue
        recorder.evaluated()
        if (hasLine(history, task, atMs, untilMs)) continue
        const text = `${task} stalled after the failure of ${operation.task}`
        recorder.violated(atMs, `${text} on the same worker ${process}`)
      }
    }
  },
}

/** Whether a fault starts or tasks are reconfigured in the interval. */
function isDisturbed(history: HistoryIndex, fromMs: number, untilMs: number): boolean {
  const { chaosAtMs = 0, plan } = history.evidence
  const hasFault = plan.faults.some(
    ({ atMs, atProbe }) =>
      atProbe !== undefined ||
      (chaosAtMs + atMs >= fromMs - FLOWING_MS && chaosAtMs + atMs <= untilMs),
  )
  const hasChange = history
    .entriesOf('connector-changed')
    .some(({ atMs }) => atMs >= fromMs - FLOWING_MS && atMs <= untilMs)
  return hasFault || hasChange
}

/** Whether the sink received a line of the source task in the interval. */
function hasLine(history: HistoryIndex, task: string, fromMs: number, untilMs: number): boolean {
  return history.lines.some(
    ({ operation, atMs }) =>
      operation.task === task &&
      operation.op !== 'line-committed' &&
      atMs > fromMs &&
      atMs <= untilMs,
  )
}

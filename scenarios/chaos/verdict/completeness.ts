// A pass needs evidence that the application has finished. This finds the part that is missing.
import { eventsOf, type History } from '../history/history.ts'
import { quote } from '../record-id.ts'
import { findDetour } from './accounting.ts'
import { allowHint } from './coverage.ts'
import { describePosition } from './delivery.ts'
import { isConsumed, type HistoryFindings } from './findings.ts'
import { endsWithRestart, isOpaque, type Rules } from './rules.ts'

export const ENDED_EARLY = 'the run ended before the application had finished'

/** Returns null if the history shows that every output has arrived, and that no other will. */
export function findIncomplete(
  history: History,
  rules: Rules,
  findings: HistoryFindings,
): string | null {
  const { afterFaults, afterRestart, gaps, deliveries } = findings
  const [gap] = gaps
  if (gap !== undefined) {
    const { id, input } = gap.record
    return `record ${quote(id)} (${describePosition(input)}) has no output, but too little input followed it to tell a loss from a delay. Provide more records`
  }
  if (afterFaults === undefined || findings.wrongValues > 0) return ENDED_EARLY
  if (rules.targets.length > 0 && afterRestart === undefined) return ENDED_EARLY

  const since = endsWithRestart(rules) ? (afterRestart ?? afterFaults) : afterFaults
  const unconfirmed = [afterFaults, since].flatMap((each) => findings.findUnconfirmed(each))
  if (unconfirmed.length > 0) return findDetour(deliveries) ?? ENDED_EARLY

  const readings = eventsOf(history, 'reading').toReversed()
  if (isOpaque(rules) && !readings.some((each) => isConsumed(findings.required, each, rules))) {
    return ENDED_EARLY
  }

  return findUncommitted(history, rules, findings)
}

/** Whether the application is expected to commit its input. */
export function needsCommits({ contents }: History, { app, hasRequests }: Rules): boolean {
  return app !== 'none' && hasRequests && (contents.inputs[0]?.partition ?? -1) >= 0
}

/** Describes the group that has not committed the input from the time of the faults. */
export function findUncommitted(
  history: History,
  rules: Rules,
  findings: HistoryFindings,
): string | null {
  const { afterFaults, last } = findings
  if (afterFaults === undefined || !needsCommits(history, rules)) return null

  // An application that never commits loses nothing, but only because it starts over every time.
  const hasCommitted = eventsOf(history, 'commit').some(({ error }) => error === 'NONE')
  if (!hasCommitted && !rules.allowUntested.includes('commits')) {
    return `the application never committed an offset, so no fault could test its commits. ${allowHint('commits')}`
  }

  // After the final stop, the groups of earlier processes look like those of the last one.
  const beforeStop = eventsOf(history, 'reading').at(-2) ?? last
  const [group] = findings.findLagging(afterFaults)
  if (group === undefined || findings.findLagging(afterFaults, beforeStop).length === 0) return null

  const name = `the group ${quote(group.groupId)}`
  return group.offsets.size === 0
    ? `${name} never committed an offset, so it may have outputs left to write. ${allowHint('commits')}`
    : `${name} did not commit its input, even after a restart, so it may have outputs left to write`
}

import { offsetAssignment, realTimeOrder } from './append-order.ts'
import { acknowledgedOffset } from './acknowledged-offset.ts'
import { allOrNothing, noAbortedReads, noEarlyReads, zombiesFenced } from './atomicity.ts'
import { committedRegister, staleCommits } from './committed-register.ts'
import { committedLines, runningTasks, sourceOffsets, sunkLines } from './connect-lines.ts'
import {
  deadLetters,
  exactlyOnceLines,
  oneWorkerPerTask,
  ownStatuses,
  settledConnectors,
} from './connect-group.ts'
import { isolatedTasks, readBackSettings } from './connect-operation.ts'
import { cooperativeRebalance } from './cooperative-rebalance.ts'
import { groupDelivery } from './delivery.ts'
import { durability } from './durability.ts'
import { exactlyOnce } from './exactly-once.ts'
import { compaction } from './compaction.ts'
import type { CheckOutcome, HistoryEvidence } from './history-check.ts'
import { HistoryIndex } from './history-index.ts'
import { outcomeOf, type HistoryRule } from './history-rule.ts'
import { requestsComplete, reachedEnd } from './liveness.ts'
import { completeAssignment, singleOwner } from './ownership.ts'
import { epochFencing, noDuplicates, noGaps, sessionOrder } from './producer-session.ts'
import { readOrder } from './read-order.ts'
import { consistentReads, noFailedReads, noPhantoms, readableBytes } from './reads.ts'
import { sharedAll, sharedOnce } from './shared-records.ts'
import { staticMembers } from './static-members.ts'
import { visibleEnd } from './visible-end.ts'

/** One rule for each invariant that can be verified from the client history. */
export const HISTORY_RULES: readonly HistoryRule[] = [
  offsetAssignment,
  realTimeOrder,
  visibleEnd,
  durability,
  compaction,
  noPhantoms,
  consistentReads,
  noFailedReads,
  readOrder,
  acknowledgedOffset,
  readableBytes,
  noDuplicates,
  noGaps,
  epochFencing,
  sessionOrder,
  singleOwner,
  staleCommits,
  committedRegister,
  groupDelivery,
  cooperativeRebalance,
  staticMembers,
  completeAssignment,
  committedLines,
  sourceOffsets,
  sunkLines,
  runningTasks,
  exactlyOnceLines,
  oneWorkerPerTask,
  settledConnectors,
  ownStatuses,
  deadLetters,
  readBackSettings,
  isolatedTasks,
  requestsComplete,
  reachedEnd,
  allOrNothing,
  noAbortedReads,
  noEarlyReads,
  zombiesFenced,
  exactlyOnce,
  sharedOnce,
  sharedAll,
]

/** Runs all checks on one shared index. */
export function checkHistory(evidence: HistoryEvidence): readonly CheckOutcome[] {
  const history = new HistoryIndex(evidence)
  return HISTORY_RULES.map((rule) => outcomeOf(rule, history))
}

export type { CheckOutcome, HistoryEvidence } from './history-check.ts'
